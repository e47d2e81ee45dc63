package origin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Free text can take back what the columns of origin say, in any language, and no program understands all of it.
// So a person must read whatever a supplier has written outside those columns before the answer is recorded.

// UnreadText is the code of the warning about such text.
const UnreadText fault.Code = "unread-text"

// requestTexts has the texts that the business has written into its requests. Digits do not count, because a
// spreadsheet reformats dates, and weights change with bench work.
type requestTexts map[string]bool

func newRequestTexts(materials []*Material) requestTexts {
	// An invoice's row counts the rows below it, and spreadsheet programs number pages and sheets.
	own := requestTexts{"": true, "row": true, "rows": true, "page": true, "pageof": true, "sheet": true}
	for _, m := range materials {
		texts := []string{m.goods, inquiry.LooseGoods(m.goods), m.invoiceGoods(), m.Name, m.Quantity, m.Stock, m.SupplierStock, m.Invoice}
		for _, text := range texts {
			own[lettersOf(text)] = true
		}
	}
	return own
}

// lettersOf keeps pictographs too, because a flag can name a country.
func lettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Letter, unicode.So) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}

func (own requestTexts) has(text string) bool { return own[lettersOf(text)] }

// addedTo returns the cells of a row that the supplier has changed or added, apart from its reply and its remarks.
func (own requestTexts) addedTo(row inquiry.Answered) []string {
	cells := []string{row.Invoice, row.Date, row.SupplierStock, row.Stock, row.Goods, row.Material, row.Quantity, row.Beside}
	if _, isUnderstood := parse.YesNo(row.Standing); !isUnderstood {
		cells = append(cells, row.Standing)
	}
	return slices.DeleteFunc(cells, own.has)
}

// readFreeText sets a.Unread. It returns the rows that say something, and the notes that name a listed country or firm.
// A cell that names one outside the columns of origin joins the remarks of its row.
func (a *Answer) readFreeText(t inquiry.Table, materials []*Material, supplierNames []string) ([]inquiry.Answered, []inquiry.Note) {
	own := newRequestTexts(materials)
	isNews := func(text string) bool { return a.ownNames.listedInText(text) != nil }
	a.Unread = slices.Clone(t.Unread)
	isShown := map[string]bool{"": true} // suppliers copy one remark down a column, and an e-mail has its text in two forms
	show := func(place, text string) {
		if key := cmp.Or(parse.Key(text), text); !isShown[key] {
			isShown[key] = true
			a.Unread = append(a.Unread, fmt.Sprintf("%s says %q", place, text))
		}
	}

	t.Rows = slices.Clone(t.Rows)
	for i, row := range t.Rows {
		cells := own.addedTo(row)
		show(fmt.Sprint("row ", row.Line), words.Join("; ", append(slices.Clone(cells), row.Remarks)...))
		for _, name := range []string{row.Producer, row.Refiner, row.RefinerID} {
			if name != "" && a.ownNames.match(name).Listed == "" { // as in "a Russian refinery"
				cells = append(cells, name)
			}
		}
		for _, cell := range cells {
			if isNews(cell) {
				t.Rows[i].Remarks = words.Join("; ", t.Rows[i].Remarks, cell)
			}
		}
	}

	notes := slices.DeleteFunc(slices.Clone(t.Notes), func(note inquiry.Note) bool { return own.has(note.Text) })
	isSupplier := func(name string) bool {
		return slices.ContainsFunc(supplierNames, func(own string) bool { return equalNames(name, own) })
	}
	if len(t.Addressees) > 0 && !slices.ContainsFunc(t.Addressees, isSupplier) { // the supplier has added to the title
		notes = append(notes, inquiry.Note{Line: 1, Place: "the title", Text: t.Addressees[len(t.Addressees)-1]})
	}
	for i, note := range notes {
		show(note.Place, note.Text)
		for _, name := range slices.Concat(supplierNames, t.Askers) { // such as "Russian Gems" below a letter
			notes[i].Text = strings.ReplaceAll(notes[i].Text, name, "")
		}
	}
	return t.Filled(), slices.DeleteFunc(notes, func(note inquiry.Note) bool { return !isNews(note.Text) })
}

func unreadWarning(unread string) business.Warning {
	return business.Warning{Code: UnreadText, Message: "Read this yourself, because the program does not understand free text: " + unread +
		". If it gives another origin for any goods, type that answer in first."}
}
