package stocklist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/assemble"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// bookRow prepares a good row for the private book.
type bookRow struct {
	*draft.Reading
	of *List
}

// withDetails gives the row with the cells that only the private book keeps.
func (r bookRow) withDetails() *readout.Row {
	_, acquired := r.Cell("acquired")
	r.AcquisitionAssumed = acquired == "" && r.List.Answers[dialog.KeyAcquired] == ""
	row := r.Row
	row.Speaks = r.decidedClaims()
	r.addListing(&row)
	if item := r.ExportedCell("ledgeritem"); item != "" {
		row.Item, _ = ledger.ParseItemID(item)
	}
	row.Details = map[string]string{}
	for _, c := range r.Columns {
		text := r.Cells.Cell(c.Index)
		isLeftOut := text == "" || c.Ignored || r.Goods && len(text) > detailBytesMax
		if isLeftOut {
			continue
		}
		isKept := c.Plays(table.SourceMeanings...) || r.Goods && !r.IsExported() && !c.Means("stock", "customer") && !c.Means(dialog.PriceFields...) && text != row.Name
		isMissingFromRecord := isKept || r.saysMoreThanRecord(c) || c.Field == nil || c.Means("status", "available", "sold", "owner", "note", "discount", "price-per-carat") ||
			slices.Contains(r.Partly, c) || r.IsUnread(c) || c.Means("stones-per-carat", "quantity-unit")
		if isMissingFromRecord {
			key := strings.TrimSuffix(c.Text, dialog.AsListed)
			if key == "" || row.Details[key] != "" {
				key = strings.TrimSpace(fmt.Sprintf("%s column %d", key, c.Index+1))
			}
			row.Details[key] = text
		}
	}
	if r.Goods {
		r.of.misread.VouchFor(&row)
		r.keepPlatings(&row)
		r.keepKaratOfPlating(&row)
	}
	r.keepApproximations(&row)
	row.Misnamed = r.misnamedGoods()
	return &row
}

// decidedClaims includes the claims of cells that an answer has set aside, or whose column is now a note.
func (r bookRow) decidedClaims() (found []readout.Claim) {
	if r.IsExported() {
		return nil
	}
	if r.List.Answers[dialog.KeyGemNature] != "" || r.List.Answers[dialog.KeyNature] == dialog.UnknownAnswer {
		found = append(found, readout.Nature)
	}
	for _, c := range r.Columns {
		text, isAnswered := r.Raw(c)
		if r.IsUnread(c) {
			text = r.Cells.Cell(c.Index)
		}
		// "None" may be an answer to "treated?", and "unknown" is no empty cell.
		isBlank := !isAnswered && c.IsEmpty(text) && !strings.EqualFold(text, "none") && !strings.EqualFold(text, dialog.UnknownAnswer)
		if isBlank {
			continue
		}
		meanings := []string{c.Use.Meaning, c.OwnMeaning}
		if terms.HasAnyOf(meanings, []string{"origin", "metal-origin", "cultivated", "made-in"}) {
			found = append(found, readout.Origin, readout.MadeIn)
		}
		awaitsNoHeat := r.List.Answers[dialog.KeyNoHeat] == "" && c.Plays("treatment") && c.Denies.Of(text, parse.RulesOutOneTreatment)
		statesTreatment := slices.Contains(meanings, dialog.KeyTreatment) && !awaitsNoHeat
		if statesTreatment || c.IsRemark() && assemble.HasTreatmentMark(text) {
			found = append(found, readout.Treatments)
		}
	}
	return found
}

// addListing gives a row of jewelry or metal its Wording, and names it by its description instead of its category.
func (r bookRow) addListing(row *readout.Row) {
	if !r.Goods {
		return
	}
	row.Category = row.Name
	row.Name = shownName(r.Reading)
	var materials, goods []string
	columns := r.Columns
	if !r.IsConfirmed {
		columns = r.of.guesses[r.Table].Columns // the hashes in a book were made from these meanings
	}
	for _, c := range columns {
		saysNothingOfGoods := c.Ignored || c.IsCharge || c.Field == nil && c.Plays("") || c.Means(dialog.PriceFields...) ||
			c.Plays("stock", "quantity", "supplier", "supplier-stock", "invoice", "purchased", "cost") ||
			c.Means("stock", "in-stock", "customer", "status", "available", "sold", "discount")
		if saysNothingOfGoods {
			continue
		}
		for _, cells := range append([]sheet.Row{r.Cells}, r.More...) {
			text := cells.Cell(c.Index)
			if text == "" {
				continue
			}
			// A denominator is no word of the row. The hashes that release 0.8.0 stored include it, so the rows that it
			// misread as pure metal count as changed, and can be corrected.
			if strings.ContainsAny(text, "/⁄") {
				text = parse.WithoutThousandths(text)
			}
			goods = append(goods, c.Role.Meaning+" "+text)
			if c.Plays("name", "kind", "description", "materials", "metal", "fineness", "stones", "nature") || c.Means("nature") {
				materials = append(materials, text)
			}
		}
	}
	row.Wording = readout.Wording{Materials: readout.HashOfSet(materials), Cells: readout.HashOfSet(goods)}
	row.Wording.Goods = readout.HashOfSet(append(goods, r.List.Answers[dialog.KeyNature]))
	if dialog.IsTyped(r.Answer) {
		row.Wording.Edit = readout.HashOfSet([]string{r.Answer})
	} else if r.Spelled != nil {
		row.Wording.Edit = readout.HashOfSet(r.Spelled)
	}
}

// shownName returns what papers call the goods.
func shownName(r *draft.Reading) string {
	if !r.Goods || len(r.Labels("name")) > 0 {
		return r.Name
	}
	if texts := r.Labels("description"); len(texts) > 0 && len(assemble.FirstLine(texts[0])) < terms.NameBytesMax {
		return words.OneLine(assemble.FirstLine(texts[0]))
	}
	return r.Name
}

// saysMoreThanRecord reports whether a cell about the kind or treatment of loose stones has words that the record lacks.
func (r bookRow) saysMoreThanRecord(c *table.Column) bool {
	if !c.Means("species", "material", "kind", "treatment") {
		return false
	}
	g := r.Register
	recorded := words.Join(" ", words.InFull(g.Nature), words.Of(g.Material), g.Description.GetSpecies())
	for _, code := range g.Treatments.GetCodes() {
		recorded += " " + parse.TreatmentWords(code)
	}
	return slices.ContainsFunc(parse.Words(r.Cells.Cell(c.Index)), func(word string) bool { return !strings.Contains(recorded, word) })
}

// detailBytesMax keeps a web shop's sales talk out of the book.
const detailBytesMax = 500

// keepPlatings adds a detail with the platings that papers could not read from the row's name and other details.
// Those come from an answer, from the shop's own abbreviation, or from a cell that is too long to keep.
func (r bookRow) keepPlatings(row *readout.Row) {
	platings := parse.Platings(format.PlatingKey, row.Plating)
	for _, c := range r.Columns {
		if r.SaysRhodium(c) { // any other plating has a line in the bill
			platings = append(platings, custodyv1.Metal_METAL_RHODIUM)
			break
		}
	}
	if platings == nil {
		return
	}
	readable := parse.Platings("", row.Name)
	for header, text := range row.Details {
		readable = append(readable, parse.Platings(header, text)...)
	}
	for _, metal := range platings {
		if !slices.Contains(readable, metal) {
			row.Details[format.PlatingKey] = words.Join(" and ", row.Details[format.PlatingKey], words.Of(metal))
		}
	}
}
