package agreement

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func (b *company) printShipment(number string) string {
	file := b.path(".html")
	b.types("shipment", "print", number, "--out", file)
	return read(file)
}

// rowsOf returns the text of each wanted element, in lower case.
func rowsOf(page string, isWanted func(*html.Node) bool) (rows []string) {
	for n := range must(html.Parse(strings.NewReader(page))).Descendants() {
		if n.Type == html.ElementNode && isWanted(n) {
			var texts []string
			for inner := range n.Descendants() {
				if inner.Type == html.TextNode {
					texts = append(texts, strings.Fields(inner.Data)...)
				}
			}
			rows = append(rows, strings.ToLower(strings.Join(texts, " ")))
		}
	}
	return rows
}

// materialRows returns those of a certificate, an invoice or a memo.
func materialRows(page string) []string {
	return rowsOf(page, func(n *html.Node) bool { return attribute(n, "class") == "material" })
}

func tableRows(page, id string) []string {
	return rowsOf(page, func(n *html.Node) bool { return n.Parent.Data == "tbody" && attribute(n.Parent.Parent, "id") == id })
}

// mixedMaterials demands a row for each part, and that each row of a stone or a precious metal has exactly the
// countries of one such part.
func mixedMaterials(s *summary.Summary, rows []string) (faults []string) {
	for _, row := range rows {
		isOfPart := func(p summary.Part) bool { return describesPart(row, p) }
		if !strings.Contains(row, "in the alloy") && !slices.ContainsFunc(s.Parts, isOfPart) {
			faults = append(faults, fmt.Sprintf("%q is true of no material", row))
		}
	}
	for _, p := range s.Parts {
		if !slices.ContainsFunc(rows, func(row string) bool { return describesPart(row, p) }) {
			faults = append(faults, fmt.Sprintf("no row of %q is that of the %s", rows, telling.PartNameOf(p)))
		}
	}
	return faults
}

func describesPart(row string, p summary.Part) bool {
	var origins, allowed []string
	for _, o := range p.Origins {
		origins = append(origins, strings.Fields(o.Countries)...)
		allowed = slices.Concat(allowed, origins, o.Earlier.Countries, p.Route.ProcessedIn)
	}
	for name, code := range countries {
		if named := strings.Contains(row, name); named && !slices.Contains(allowed, code) || !named && slices.Contains(origins, code) {
			return false
		}
	}
	if stone := stoneClaim.FindStringSubmatch(row); stone != nil {
		return isStone(stone, p.Matter)
	}
	return strings.Contains(row, summary.MaterialOf(p.Matter))
}

func (p *player) playAll(lines ...string) {
	for _, line := range lines {
		p.play(line)
	}
}

// wantRow demands a row about a material, and that all such rows have one text and lack the others.
func wantRow(t *testing.T, rows []string, material, has string, lacks ...string) {
	t.Helper()
	about := slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return !strings.Contains(row, material) })
	isWrong := func(row string) bool {
		return !strings.Contains(row, has) || slices.ContainsFunc(lacks, func(text string) bool { return strings.Contains(row, text) })
	}
	if len(about) == 0 || slices.ContainsFunc(about, isWrong) {
		t.Errorf("the %s must have %q and lack %q: %q", material, has, lacks, rows)
	}
}

const (
	madeUpRing = `--is "form=piece" --bill "gold 18k 4g origin=PE" --acquired bought-from-non-member --yes ` +
		`--bill "material=gem species=ruby nature=natural stage=polished mass=1ct origin=MZ"`
	madeUpStone = `--is "material=diamond nature=natural stage=polished mass=1ct origin=BW" --acquired bought-from-non-member --yes`
)

// checkOwnersAndRoutes sets a cutter's stone, which was cut in India, in a ring that was made in Thailand.
func checkOwnersAndRoutes(t *testing.T, w *world) {
	w.equip(w.cutter)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "cutter": w.cutter})
	p.playAll("inbox", "register --stock RING --supplier Castings --processed-in TH "+madeUpRing,
		"as cutter", "login", "register --stock STONE --processed-in IN "+madeUpStone,
		"shipment send STONE=900EUR --to {owner} --number C-1 --yes", "as owner", "shipment accept C-1 --yes")
	stone := decode[struct{ Lines []struct{ Label string } }](p.json("shipment", "show", "C-1")).Lines[0].Label
	p.play(`transform add RING --add "material=gem species=emerald nature=natural stage=polished mass=0.1ct" --yes`)
	p.play("transform replace-stone RING " + stone + " --stone=2 --count=all --old=lost --yes")
	for _, destination := range []string{"", "US"} {
		folder := p.path("")
		p.types("declare", "RING", "--for="+destination, "--out", folder)
		page := read(folder, "declaration.html")
		wantRow(t, tableRows(page, "materials"), "diamond", "india", "thailand", "peru")
		wantRow(t, tableRows(page, "materials"), "gold", "peru", "india", "botswana", "mozambique")
		wantRow(t, tableRows(page, "owners"), "diamond", "a cutter")
		wantRow(t, tableRows(page, "owners"), "emerald", "workshop", "supplier", "a cutter")
		wantRow(t, tableRows(page, "owners"), "gold", "supplier 1")
		wantRow(t, tableRows(page, "owners"), "gold", "a retailer", "a cutter")
	}
}

// An invoice that is printed again has the goods that were sent, whatever either side has done since.
func TestInvoicesPrintedAgain(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "buyer": w.holder})
	p.playAll("as buyer", "inbox", "register --stock NEW "+madeUpStone, "as owner",
		`business --invoice-text "First <warranty>"`, "each RING,LENT register --stock % "+madeUpRing,
		"register --stock MEL --carat 4 --pieces 200 --nature natural --origin CA --acquired stock-before-joining --yes",
		"shipment send RING=900EUR MEL=900EUR --part MEL=1ct/50 --to {buyer} --number I-1 --yes",
		"shipment send LENT=900EUR --to {buyer} --number M-1 --kind memo --until 14d --yes")
	checkAsSent := func(side *company) {
		t.Helper()
		page := side.printShipment("I-1")
		wantRow(t, materialRows(page), "ruby", "mozambique")
		wantRow(t, materialRows(page), "diamond", "canada", "200", "150")
		wantRow(t, []string{page}, "I-1", "First &lt;warranty&gt;", "Second", "Botswana", "data-concern", "data-origins")
	}
	checkAsSent(w.owner)
	checkAsSent(w.holder)

	p.playAll("as buyer", "each I-1,M-1 shipment accept % --yes",
		"as owner", `business --invoice-text Second`, "incident MEL damaged", "as buyer")
	checkAsSent(w.holder)
	p.playAll("transform replace-stone {RING} NEW --stone=2 --count=all --old=lost --yes",
		"shipment send {LENT} --to {owner} --kind return --number R-1 --yes", "as owner", "shipment accept R-1 --yes")
	checkAsSent(w.owner)
	wantRow(t, []string{w.holder.printShipment("I-1")}, "I-1", `data-origins="altered"`, "Botswana")
	wantRow(t, materialRows(w.owner.printShipment("M-1")), "ruby", "mozambique")

	p.playAll("register --stock NEW "+madeUpStone, "transform replace-stone LENT NEW --stone=2 --count=all --old=lost --yes")
	for _, side := range []*company{w.owner, w.holder} {
		wantRow(t, []string{side.printShipment("M-1")}, "M-1", "ruby", "Botswana")
	}
}

// Neither copy of an invoice gives what the buyer did later as the seller's word.
func TestInvoicesKeepTheSellersWord(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "buyer": w.holder})
	const diamonds = ` --bill "material=diamond stage=polished mass=0.2ct count=4 nature=`
	p.playAll("as buyer", "inbox", "as owner",
		"each KARAT,SIZED register --stock % "+madeUpRing+diamonds+`natural"`+diamonds+`lab-grown origin=grown_in_IN"`,
		"each MOVED,TREATED register --stock % --supplier Gems "+madeUpStone,
		`register --stock LOT --is "form=piece count=20 mass=40g" --bill "gold 14k form=part count=20 40g origin=PE" `+
			"--acquired stock-before-joining --yes",
		"each KARAT,SIZED,MOVED,TREATED shipment send %=900EUR --to {buyer} --number I-% --yes",
		"shipment send LOT=900EUR --part LOT=5 --to {buyer} --number I-LOT --yes",
		"as buyer", "each KARAT,SIZED,MOVED,TREATED,LOT shipment accept I-% --yes",
		`correct {KARAT} --set "1.material=gold 14k" --yes`, "correct {MOVED} --set origin=NA --yes",
		"transform size {SIZED} --less 0.2g --yes", "transform treat {TREATED} --treatments F@2020 --yes")

	for number, want := range map[string]struct{ material, origin, buyersNote string }{
		"I-KARAT":   {"18k gold", "peru", `data-origins="restated"`},
		"I-MOVED":   {"diamond", "botswana", `data-origins="restated"`},
		"I-SIZED":   {"18k gold", "peru", `data-since="sized"`},
		"I-TREATED": {"diamond", "botswana", `data-since="treated"`},
		"I-LOT":     {"14k gold", "peru", "Mined in Peru"},
	} {
		sellers, buyers := w.owner.printShipment(number), w.holder.printShipment(number)
		wantRow(t, materialRows(sellers), want.material, want.origin)
		wantRow(t, textsAfterStyle(sellers), number, "Mined in", "data-since", "data-origins", "1 more")
		wantRow(t, textsAfterStyle(buyers), number, want.buyersNote, "Mined in Namibia", "now says")
		for _, row := range materialRows(buyers) {
			if number != "I-SIZED" && !slices.Contains(materialRows(sellers), row) {
				t.Errorf("%s: the seller never said %q", number, row)
			}
		}
	}

	// The buyer's own papers on the ring, whose gold alone was said to be from Peru.
	ring, file, folder := p.expand("{SIZED}", ""), p.path(".html"), p.path("")
	p.types("paper", "certificate", ring, p.siteFlag(), "--html", file)
	wantRow(t, []string{textOfPaper(read(file))}, "Certificate", "4 natural diamonds", "natural 4")
	wantRow(t, []string{p.play("page do/certificate?item={SIZED}")}, "QR code", "owners by role and country")
	p.types("declare", ring, "--for=US", "--out", folder)
	wantRow(t, tableRows(read(folder, "declaration.html"), "materials"), "other metal", "not known separately", "seller")
	wantRow(t, tableRows(read(folder, "declaration.html"), "goods"), "gold", "peru", "other metal")

	// The seller can amend only the goods that it still has.
	const answer = "answer Gems --material diamond --countries RU --by-phone --yes"
	p.play("as owner")
	wantRow(t, []string{p.play(answer)}, "Russia", "--file-finding", "--amend")
	p.play("register --stock KEPT --supplier Gems " + madeUpStone)
	wantRow(t, []string{p.play(answer)}, "Russia", "--amend")
	wantRow(t, []string{p.play("page item/{KEPT}")}, "Russia", "Amend the record")
	wantRow(t, []string{p.types("declare", "KEPT", "--out", p.path(""))}, "Supplier 1", "answered:", "no answer on record")
}

// textsAfterStyle returns the markup of a paper's body as one row for wantRow.
func textsAfterStyle(page string) []string {
	_, body, _ := strings.Cut(page, "<main")
	return []string{body}
}
