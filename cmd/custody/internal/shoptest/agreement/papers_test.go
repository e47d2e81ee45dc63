package agreement

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPapersAgreeWithTheRecord(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := newWorld(t)
	b := w.holder
	t.Run("owners and routes", func(t *testing.T) { try(t, "a ring with a new stone", func() { checkOwnersAndRoutes(t, w) }) })
	for seed := range suitetest.Size(6, 36) {
		r := &randomGoods{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), company: b, stock: fmt.Sprintf("G-%03d", seed)}
		t.Run(r.stock, func(t *testing.T) {
			try(t, r, func() {
				r.make(seed)
				r.checkPapers(t)
			})
		})
	}
}

// randomGoods are made up, and recorded with the shop's commands.
type randomGoods struct {
	*rand.Rand
	*company
	stock, name string
	typed       []string
	inBook      bool // the book corrects the record
}

func (r *randomGoods) String() string { return strings.Join(r.typed, "\n\t") }

func (r *randomGoods) record(args ...string) {
	r.typed = append(r.typed, strings.Join(args, " "))
	r.types(args...)
}

func (r *randomGoods) oneOf(words ...string) string { return words[r.IntN(len(words))] }

// amount has four decimals, so that a multiple of it divides into equal pieces.
func (r *randomGoods) amount(least, span float64) float64 {
	return math.Round((least+span*r.Float64())*1e4) / 1e4
}

// stones returns a line for a number of pieces, each with one stone or several.
func (r *randomGoods) stones(pieces int, loose bool) string {
	line := r.oneOf(
		"material=diamond nature=natural stage=polished origin=BW", "material=diamond nature=natural stage=polished origin=CA/NA",
		"material=diamond nature=lab-grown stage=polished origin=grown_in_IN", "material=diamond nature=imitation stage=polished",
		"material=gem species=ruby nature=composite stage=polished", "material=gem species=ruby nature=natural stage=polished origin=MZ",
		"material=gem species=sapphire nature=lab-grown stage=polished origin=lab-grown treatments=H@2020",
		"material=pearl species=freshwater nature=cultured origin=farmed_in_JP", "material=gem species=emerald nature=unknown stage=polished",
	)
	if loose {
		line = strings.Replace(line, "nature=unknown", "nature=natural", 1)
	}
	count := pieces * []int{1, 1, 3, 12}[r.IntN(4)]
	if count > 1 {
		line += fmt.Sprintf(" count=%d", count)
	}
	each := []float64{0.4996, 0.5, 0.9991, 1.004, 0.004, r.amount(0.1, 2)}[r.IntN(6)]
	return fmt.Sprintf("%s mass=%.4fct", line, each*float64(count))
}

func (r *randomGoods) metal(pieces int) string {
	alloy := r.oneOf("gold 14k origin=PE", "gold 18k origin=recycled", "silver 925")
	return fmt.Sprintf("%s form=part count=%d %.4fg", alloy, pieces, r.amount(2, 6)*float64(pieces))
}

// make records loose stones, a piece or a lot by turns, and then works on them or corrects them.
func (r *randomGoods) make(turn int) {
	register := []string{"register", "--stock", r.stock, "--acquired=bought-from-non-member"}
	if turn%4 == 3 {
		r.record(append(register, "--is", r.stones(1, true))...)
		return
	}
	pieces := []int{1, 3, 1}[turn%4]
	r.name = r.oneOf("ring", "natural diamond ring", "2.50 ct ruby ring", "22K gold pendant", "Burma ruby ring", "pearl studs")
	register = append(register, "--name", r.name, "--is", fmt.Sprintf("form=piece count=%d", pieces), "--bill", r.metal(pieces))
	for range 1 + r.IntN(3) {
		register = append(register, "--bill", r.stones(pieces, false))
	}
	r.record(register...)
	switch step := r.IntN(4); {
	case turn%8 == 4: // an earlier release has kept these in the book
		r.record("transform", "size", r.stock, "--less=0.1234g", "--yes")
		item := r.idOf(r.stock)
		metal := r.summaryOf(item).Parts[0].Matter
		of, lower := summary.MaterialOf(metal), "4170"
		if of == "silver" {
			lower = "8000"
		}
		r.storeCorrection(item, 1, summary.Change{Of: of, Field: summary.FieldFineness, Was: fmt.Sprint(unrecorded.Fineness(metal)), Now: lower})
		r.storeCorrection(item, 1, summary.Change{Of: of, Field: summary.FieldWeight, Was: fmt.Sprint(metal.Mass), Now: fmt.Sprint(metal.Mass + 123_400)})
		r.inBook = true
	case step == 0:
		r.record("correct", r.stock, "--set", "1.material=gold 10k", "--yes")
	case step == 1:
		r.record("correct", r.stock, "--set", "2.weight=0.0031ct", "--yes")
	case pieces > 1:
	case step == 2:
		r.record("transform", "size", r.stock, "--less=0.1234g", "--yes")
	default:
		line, stone := r.stones(1, true), r.stock+"S"
		r.record("register", "--stock", stone, "--acquired=bought-from-non-member", "--is", line)
		if strings.Contains(line, "count=") {
			stone = "--take=" + stone + "=1"
		}
		r.record("transform", "replace-stone", r.stock, stone, "--stone=2", "--count=all", "--old=lost", "--yes")
	}
}

func (b *company) summaryOf(item ledger.ItemID) (recorded *summary.Summary) {
	b.withShop(func(s *shop.Service) { recorded = must(s.FreshSummary(b.t.Context(), nil, item)).Summary })
	return recorded
}

var (
	// storedCorrection matches a correction with both values. Its group is the recorded one.
	storedCorrection = regexp.MustCompile(`the \w+ (?:is|weighs) [^|(]*\(recorded: ([^)]*)\)`)
	declarantsWeight = regexp.MustCompile(`[\d.]+ g\*`)
)

func (r *randomGoods) checkPapers(t *testing.T) {
	products := r.path(".json")
	r.types("origins", r.stock, "--no-links", "--out", products)
	product := decode[papers.OriginList](read(products)).Products[0]
	s := r.summaryOf(must(ledger.ParseItemID(product.Item)))
	check := func(paper string, c claims, texts ...string) {
		text := strings.Join(texts, " | ")
		if paper != "workbook" && storedCorrection.MatchString(text) != r.inBook {
			t.Errorf("%s: %s\ngives a correction: %t", paper, r, !r.inBook)
		}
		// The figures follow the record, and the correction stands beside them.
		text = declarantsWeight.ReplaceAllString(storedCorrection.ReplaceAllString(text, "$1"), "")
		if faults := c.faults(text); faults != nil {
			t.Errorf("%s: %s\n%s", paper, r, strings.Join(faults, "\n"))
		}
	}
	printed := func(args ...string) string {
		file := r.path(".html")
		r.types(append(args, file)...)
		return read(file)
	}

	one := claims{of: s, onePiece: true, complete: true}
	check("web shop", one, product.Name, product.Text)
	checkRows := func(paper string, of *summary.Summary, rows []string) {
		if faults := mixedMaterials(of, rows); faults != nil {
			t.Errorf("%s: %s\n%s", paper, r, strings.Join(faults, "\n"))
		}
	}
	certificate := printed("paper", "certificate", r.stock, r.siteFlag(), "--html")
	check("certificate", one, textsOf(certificate, "main")...)
	checkRows("certificate", s, materialRows(certificate))
	check("tag", claims{of: s, onePiece: true}, textsOf(printed("paper", "tags", r.stock, "--html"), "li")...)

	folder := r.path("")
	r.types("declare", r.stock, "--out", folder)
	isMarked := func(text string) bool { return text == r.name } // the declaration's tests check its asterisk
	check("declaration", claims{of: s, complete: true}, slices.DeleteFunc(textsOf(read(folder, "declaration.html"), "td", "th", "h3"), isMarked)...)
	checkRows("declaration", s, tableRows(read(folder, "declaration.html"), "materials"))
	check("workbook", claims{of: s, complete: true, exact: true}, recordedCells(filepath.Join(folder, "declaration.xlsx"))...)

	// Both copies of a memo to a member, and then an invoice to a business outside the ledger.
	memo := "M" + r.stock
	r.prospect.types("inbox") // it opens the mailbox
	r.record("shipment", "send", r.stock+"=100EUR", "--to", r.prospect.dealer.Party().String(), "--number", memo, "--kind=memo", "--until=14d", "--yes")
	for _, side := range []*company{r.company, r.prospect} {
		page := side.printShipment(memo)
		check("memo", claims{of: s, complete: true, exact: true}, textsOf(page, "td")...)
		checkRows("memo", s, materialRows(page))
	}
	r.record("shipment", "withdraw", memo, "--yes")

	send := []string{"send", r.stock, "--to=Example Gallery", "--non-member", "--mode=sale", "--price=100EUR", "--invoice=I" + r.stock, "--yes"}
	part := s.Matter.Form == custodyv1.Form_FORM_PIECE && s.Matter.Count > 1 && r.IntN(2) == 0
	if part {
		send = append(send, "--part=1")
	}
	r.record(send...)
	invoice := r.printShipment("I" + r.stock)
	check("invoice", claims{of: s, onePiece: part, complete: true, exact: true}, textsOf(invoice, "td")...)
	checkRows("invoice", s, materialRows(invoice))
}

// textsOf returns the texts within elements, without drawings and the legal wording of statements.
func textsOf(page string, elements ...string) (texts []string) {
	for n := range must(html.Parse(strings.NewReader(page))).Descendants() {
		if n.Type != html.TextNode {
			continue
		}
		around := slices.Collect(n.Ancestors())
		isWanted := func(e *html.Node) bool { return slices.Contains(elements, e.Data) }
		isSkipped := func(e *html.Node) bool {
			return e.Data == "svg" || strings.Contains(attribute(e, "class"), "statement")
		}
		if slices.ContainsFunc(around, isWanted) && !slices.ContainsFunc(around, isSkipped) {
			texts = append(texts, n.Data)
		}
	}
	return texts
}

// recordedCells returns the rows on goods, without the columns that are marked as the declarant's word.
func recordedCells(file string) (texts []string) {
	workbook := must(excelize.OpenFile(file))
	defer workbook.Close()
	for _, sheet := range []string{"Totals", "Materials"} {
		rows := must(workbook.GetRows(sheet, excelize.Options{RawCellValue: true}))
		for _, row := range rows[1:] {
			for i, cell := range row {
				if header := rows[0][i]; header == "Unit" {
					texts[len(texts)-1] += " " + cell
				} else if !strings.HasSuffix(header, "*") {
					texts = append(texts, cell)
				}
			}
		}
	}
	return texts
}
