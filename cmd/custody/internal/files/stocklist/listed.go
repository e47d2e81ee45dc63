package stocklist

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Wording has hashes of a row's cells, which tell a changed row from a changed reading of it.
// They ignore the order and headers of columns, and are empty for loose stones.
type Wording struct {
	Materials string `json:"materials"`     // the cells that name the parts
	Goods     string `json:"goods"`         // all that describe the goods, and the answers that complete them
	Edit      string `json:"edit,omitzero"` // the materials that the shop typed instead, if any
	// Answers is the hash of the answers that say how the row's origins, treatments and natures are read. Release 0.6.0 kept none.
	Answers string `json:"answers,omitzero"`
}

// SameAnswers reports whether a row's cells are read as an earlier row's were, as far as the book knows.
func (w Wording) SameAnswers(earlier Wording) bool {
	return earlier.Answers == "" || w.Answers == earlier.Answers
}

// Claims says which of the facts that a shop can withdraw are meant.
type Claims struct{ Origin, Treatment bool }

// Within reports whether c has one of the other claims.
func (c Claims) Within(other Claims) bool {
	return c.Origin && other.Origin || c.Treatment && other.Treatment
}

// claimsInCells includes the cells that an answer has set aside, or whose column is now a note.
func (r bookRow) claimsInCells() (found Claims) {
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		if text == "" {
			continue
		}
		meanings := []string{c.use.Meaning, c.ownMeaning}
		for _, answer := range r.of.cellAnswers {
			if answer.concerns(c, text) {
				meanings = append(meanings, answer.meaning)
			}
		}
		found.Origin = found.Origin || hasAnyOf(meanings, []string{"origin", "metal-origin", "cultivated", "made-in"})
		found.Treatment = found.Treatment || slices.Contains(meanings, KeyTreatment)
	}
	return found
}

// cellAnswer is an answer that says how to read an origin or a treatment.
type cellAnswer struct {
	meaning string
	subject string   // a cell's text, "MARK under HEADER" or "HEADER or HEADER", in lower case
	headers []string // the subject, split at " or "
	text    string   // the key and the answer
}

// aboutCells returns the answers about origins and treatments in cells. It leaves out an origin or treatment that was
// stated for the whole list, since that is meant only for the list's new rows.
func (a Answers) aboutCells() []cellAnswer {
	var found []cellAnswer
	for key, answer := range a {
		meaning, subject, isOfCell := strings.Cut(key, ":")
		if isOfCell && slices.Contains([]string{"origin", "metal-origin", KeyTreatment}, meaning) {
			subject = strings.ToLower(subject)
			found = append(found, cellAnswer{meaning: meaning, subject: subject, headers: strings.Split(subject, " or "), text: key + "=" + answer})
		}
	}
	return found
}

// concerns reports whether the answer may be about a filled cell.
func (a cellAnswer) concerns(c *column, text string) bool {
	header := strings.ToLower(c.name())
	return strings.EqualFold(a.subject, text) || strings.HasSuffix(a.subject, " under "+header) || slices.Contains(a.headers, header)
}

// SameMaterials reports whether a row names its parts as an earlier one did, and has no new edit.
func (w Wording) SameMaterials(earlier Wording) bool {
	return w.Materials == earlier.Materials && (w.Edit == "" || w.Edit == earlier.Edit)
}

// SameGoods is like SameMaterials for all that describes the goods.
func (w Wording) SameGoods(earlier Wording) bool {
	return w.Goods == earlier.Goods && w.SameMaterials(earlier) && w.SameAnswers(earlier)
}

// bookRow prepares a good row for the private book.
type bookRow struct {
	*reading
	of *List
}

// addListing gives a row of jewelry or metal its Wording, and names it by its description instead of its category.
func (r bookRow) addListing(row *Row) {
	if !r.goods {
		return
	}
	row.Category = row.Name
	row.Name = r.shownName()
	var materials []string
	goods := []string{r.list.answers[KeyNature]}
	answers := []string{r.list.answers[KeyGemNature]}
	if r.hasCell("origin") {
		answers = append(answers, r.list.answers[KeyOrigin])
	}
	columns := r.columns
	if !r.isConfirmed {
		columns = r.of.guesses[r.table].columns // the hashes in a book were made from these meanings
	}
	for _, c := range columns {
		saysNothingOfGoods := c.ignored || c.isCharge || c.field == nil && c.plays("") || c.means(priceFields...) ||
			c.plays("stock", "quantity", "supplier", "supplier-stock", "invoice", "purchased", "cost") ||
			c.means("stock", "in-stock", "customer", "status", "available", "sold", "discount")
		if saysNothingOfGoods {
			continue
		}
		for _, cells := range append([]sheet.Row{r.cells}, r.more...) {
			text := cells.Cell(c.index)
			if text == "" {
				continue
			}
			goods = append(goods, c.role.meaning+" "+text)
			for _, answer := range r.of.cellAnswers {
				if answer.concerns(c, text) {
					answers = append(answers, answer.text)
				}
			}
			if c.plays("name", "kind", "description", "materials", "metal", "fineness", "stones", "nature") || c.means("nature") {
				materials = append(materials, text)
			}
		}
	}
	row.Wording = Wording{Materials: hashOfSet(materials), Goods: hashOfSet(goods), Answers: hashOfSet(answers)}
	if IsTyped(r.answer) {
		row.Wording.Edit = hashOfSet([]string{r.answer})
	} else if r.spelled != nil {
		row.Wording.Edit = hashOfSet(r.spelled)
	}
}

// shownName returns what papers call the goods.
func (r *reading) shownName() string {
	if !r.goods || len(r.labels("name")) > 0 {
		return r.Name
	}
	if texts := r.labels("description"); len(texts) > 0 && len(firstLine(texts[0])) < nameBytesMax {
		return words.OneLine(firstLine(texts[0]))
	}
	return r.Name
}

func hashOfSet(texts []string) string {
	slices.Sort(texts)
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(texts, "\n"))))
}

// saysMoreThanRecord reports whether a cell about the kind or treatment of loose stones has words that the record lacks.
func (r bookRow) saysMoreThanRecord(c *column) bool {
	if !c.means("species", "material", "kind", "treatment") {
		return false
	}
	g := r.Register
	recorded := words.Join(" ", words.InFull(g.Nature), words.Of(g.Material), g.Description.GetSpecies())
	for _, code := range g.Treatments.GetCodes() {
		recorded += " " + parse.TreatmentWords(code)
	}
	return slices.ContainsFunc(parse.Words(r.cells.Cell(c.index)), func(word string) bool { return !strings.Contains(recorded, word) })
}

// withDetails gives the row with the cells that only the private book keeps.
func (r bookRow) withDetails() *Row {
	_, acquired := r.cell("acquired")
	r.AcquisitionAssumed = acquired == "" && r.list.answers[KeyAcquired] == ""
	row := r.Row
	row.Speaks = r.claimsInCells()
	r.addListing(&row)
	if item := r.exportedCell("ledgeritem"); item != "" {
		row.Item, _ = ledger.ParseItemID(item)
	}
	row.Details = map[string]string{}
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		isLeftOut := text == "" || c.ignored || r.goods && len(text) > detailBytesMax
		if isLeftOut {
			continue
		}
		isKept := c.plays(sourceMeanings...) || r.goods && !r.isExported() && !c.means("stock", "customer") && !c.means(priceFields...) && text != row.Name
		isMissingFromRecord := isKept || r.saysMoreThanRecord(c) || c.field == nil || c.means("status", "available", "sold", "owner", "note", "discount", "price-per-carat") ||
			slices.Contains(r.partly, c) || r.isUnread(c) || c.means("stones-per-carat", "quantity-unit")
		if isMissingFromRecord {
			key := strings.TrimSuffix(c.text, AsListed)
			if key == "" || row.Details[key] != "" {
				key = strings.TrimSpace(fmt.Sprintf("%s column %d", key, c.index+1))
			}
			row.Details[key] = text
		}
	}
	if r.goods {
		r.of.misread.vouchFor(&row)
		r.keepPlatings(&row)
	}
	return &row
}
