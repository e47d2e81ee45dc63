package origin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// A workbook may name a listed country or firm where it is no origin, or in a row that fits no goods. The program does
// not guess what that means. The row is an error, and the book keeps the mention as a warning on the goods in question.
// The warning ends with an undo of the answer, or once a later answer states that country or firm.

// The values of book.Mentioned.Where.
const (
	inRemark    = "in a remark"
	amongOwners = "among the earlier owners"
	inBadRow    = "in a row with an error"
	inUnfitRow  = "in a row that fits no goods" // any later answer on the goods says whether they were meant
)

// listedInOrigin returns the listed countries and firms that an origin states.
func (n *OwnNames) listedInOrigin(o inquiry.Origin) (all []string) {
	for _, country := range o.AllCountries() {
		if builtin.Mentions([]string{country}, nil) {
			all = append(all, telling.Country(country))
		}
	}
	for _, name := range []string{o.Producer, o.Refiner} {
		if listed := n.match(name).Listed; listed != "" {
			all = append(all, listed)
		}
	}
	return all
}

// mentionsIn returns the listed countries and firms that a row has beyond the origin that was read from it.
func (n *OwnNames) mentionsIn(row inquiry.Answered, read inquiry.Origin) (all []book.Mentioned) {
	known := n.listedInOrigin(read)
	add := func(where string, cells ...string) {
		for _, name := range n.listedInText(strings.Join(cells, "; ")) {
			if !slices.Contains(known, name) {
				known = append(known, name)
				all = append(all, book.Mentioned{Name: name, Where: where})
			}
		}
	}
	add(inRemark, row.Remarks)
	add(amongOwners, row.Owners)
	add(inBadRow, row.Source, row.Countries, row.GrownIn)
	return all
}

// placeNotes keeps the mentions outside the rows on all goods of the request and of its invoices, unless the answer
// gives that name as their origin.
func (r *answerReader) placeNotes(notes []inquiry.Note, rows []inquiry.Answered, materials []*Material) {
	if len(notes) == 0 {
		return
	}
	invoices, requests := map[string]bool{}, map[string]bool{}
	for _, row := range rows {
		requests[row.Reference.Request] = true
	}
	for id := range requests {
		for _, asked := range r.requests[id].Rows {
			invoices[parse.InvoiceKey(asked.Invoice)] = asked.Invoice != ""
			for _, place := range asked.places() {
				r.asked[place] = true
			}
		}
	}
	stated := map[records.PartPlace][]string{}
	for _, st := range r.statements {
		stated[st.id] = r.ownNames.listedInOrigin(st.origin)
	}
	for _, note := range notes {
		before := len(r.mentions)
		names := r.ownNames.listedInText(note.Text)
		for _, m := range materials {
			isMeant := r.wasAsked(m) || invoices[parse.InvoiceKey(m.Invoice)]
			for _, name := range names {
				if isMeant && !slices.Contains(stated[m.id()], name) {
					r.keepMention(book.Mentioned{Name: name, Where: inRemark}, m)
				}
			}
		}
		if len(r.mentions) > before {
			r.Errors = append(r.Errors, RowError{note.Line, fmt.Sprintf("%s outside the table: %s says %.300q. %s",
				r.mentions[before].Mentioned, note.Place, note.Text, remarkAdvice)})
		}
	}
}

const remarkAdvice = "If that is about these goods, put the name in its column; if not, undo this answer, and import the workbook without that text"

// remarkOnLastingMentions tells of the mentions on the answered goods that the answer does not end.
func (a *Answer) remarkOnLastingMentions(b *book.Book) error {
	stored, err := book.SupplierStatements.All(b)
	if err != nil || len(stored) == 0 || len(a.mentions) > 0 {
		return err
	}
	stated := a.statementsByPlace()
	var lasting []string
	for _, old := range stored {
		st := stated[records.PartPlace{Item: old.Item, Line: old.Line}]
		if st != nil && old.Mentioned.Name != "" && !a.settles(old, st) {
			lasting = words.AppendOnce(lasting, old.Mentioned.String())
		}
	}
	slices.Sort(lasting)
	for _, mention := range lasting {
		a.Remarks = words.AppendOnce(a.Remarks, "an earlier answer: the warning that "+mention+" stays. If it is mistaken, undo that answer")
	}
	return nil
}

func (a *Answer) statementsByPlace() map[records.PartPlace]*Statement {
	stated := map[records.PartPlace]*Statement{}
	for _, st := range a.statements {
		stated[st.id] = st
	}
	return stated
}

// keepMention has the book keep a mention on a material.
func (r *answerReader) keepMention(mention book.Mentioned, m *Material) {
	r.mentions = append(r.mentions, book.SupplierStatement{
		Supplier: r.Supplier, Item: m.id().Item, Line: m.id().Line, IsBadNews: true, Mentioned: mention,
		Answer: book.ContraryAnswer{Material: m.Name, File: r.files[0].SHA256()},
	})
}

// placeMentions keeps the mentions of the rows that fit their goods, and drops the statements that have nothing else.
func (r *answerReader) placeMentions() {
	for _, st := range r.statements {
		if m := r.materials[st.id]; m != nil && m.id() == st.id {
			for _, mention := range st.mentions {
				r.keepMention(mention, m)
			}
		}
	}
	r.statements = slices.DeleteFunc(r.statements, func(st *Statement) bool { return st.neverSigned != "" && st.origin.IsZero() })
}

// placeUnfitRow keeps the bad news of a row that fits no goods. A row that has only lost its reference, or that the
// supplier has added, is about the goods that it names. Any other may be about all goods of the request.
func (r *answerReader) placeUnfitRow(row inquiry.Answered, materials []*Material) {
	read := row.Names()
	read.Countries = row.CountriesNamed()
	names := r.ownNames.listedInOrigin(read)
	for _, mention := range r.ownNames.mentionsIn(row, read) {
		names = append(names, mention.Name)
	}
	if len(names) == 0 {
		return
	}
	goods := slices.DeleteFunc(slices.Clone(materials), func(m *Material) bool {
		isNamed := row.Stock != "" && equalNames(row.Stock, m.Stock) || row.Stock == "" && row.Invoice != "" && sameInvoice(row.Invoice, m.Invoice)
		return row.Reference != inquiry.Reference{} || !isNamed || !SameStuff(cmp.Or(row.Material, m.Name), m.Name)
	})
	if len(goods) == 0 {
		goods = slices.DeleteFunc(slices.Clone(materials), func(m *Material) bool { return !r.wasAsked(m) })
	}
	for _, m := range goods {
		for _, name := range names {
			r.keepMention(book.Mentioned{Name: name, Where: inUnfitRow}, m)
		}
	}
}

// settles reports whether the answer ends a mention that the book has. st is its statement on that material, or nil.
func (a *Answer) settles(old book.SupplierStatement, st *Statement) bool {
	isLaterAnswer := st != nil && st.neverSigned == "" && !st.origin.IsZero() && !a.old && len(a.mentions) == 0
	if old.Mentioned.Name == "" || !isLaterAnswer {
		return false
	}
	return old.Mentioned.Where == inUnfitRow || slices.Contains(a.ownNames.listedInOrigin(st.origin), old.Mentioned.Name)
}
