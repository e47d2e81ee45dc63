package relay

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Limits of a request.
const (
	RowsMax      = 50_000
	cellBytesMax = 256
)

// request is one workbook or letter. The book stores it as JSON.
type request struct {
	Came  time.Time           `json:"came"`
	Rows  []askedRow          `json:"rows,omitzero"`
	Lines []origin.MemberLine `json:"lines,omitzero"`
}

// askedRow has the cells that the customer filled in.
type askedRow struct {
	Reference inquiry.Reference `json:"reference"`
	Invoice   string            `json:"invoice,omitzero"`
	Date      string            `json:"date,omitzero"`
	Ours      string            `json:"ours,omitzero"`
	Theirs    string            `json:"theirs"`
	Goods     string            `json:"goods,omitzero"`
	Material  string            `json:"material"`
	Quantity  string            `json:"quantity,omitzero"`
}

// place is an invoice and a number. Either may be inquiry.Any.
type place struct {
	Invoice string `json:"invoice"`
	Number  string `json:"number"`
}

// line is a question, with the sales that it may be about.
type line struct {
	askedRow
	came  time.Time
	at    place
	sales []sold
	state inquiry.State
}

// Asker returns the customer whose name a request's title has; "" if there is none. choices then has all customers, the
// likely ones first. The invoices in a request say nothing of who sent it.
func (s *Service) Asker(t inquiry.Table) (name string, choices []string, _ error) {
	all, err := s.customers()
	_, exact := named(all, func(name string) bool {
		return slices.ContainsFunc(t.Askers, func(asker string) bool { return parse.Key(asker) == parse.Key(name) })
	})
	if len(slices.Compact(exact)) == 1 {
		return exact[0], nil, err
	}
	isLikely := func(name string) bool {
		return slices.ContainsFunc(t.Askers, func(asker string) bool { return origin.MayBeSame(asker, name) })
	}
	_, likely := named(all, isLikely)
	_, others := named(all, func(name string) bool { return !isLikely(name) })
	return "", append(likely, others...), err
}

// Open keeps a customer's request, and passes it on. The same request again changes nothing. Call Sync first.
// A dry run only matches it.
func (s *Service) Open(ctx context.Context, t inquiry.Table, name string) (*Customer, error) {
	if len(t.Rows) > RowsMax {
		return nil, fault.New(fault.Invalid, "", "the request has %d rows: expected at most %d; ask the customer to divide it", len(t.Rows), RowsMax)
	}
	c, err := s.customerNamed(name)
	if err != nil {
		return nil, err
	}
	r := request{Came: s.core.Now()}
	cut := func(text string) string { return strings.ToValidUTF8(text[:min(len(text), cellBytesMax)], "") }
	for _, row := range t.Rows {
		if row.Reference != (inquiry.Reference{}) && row.Stock != "" && row.Material != "" { // the rows of whole invoices add nothing
			r.Rows = append(r.Rows, askedRow{
				row.Reference, cut(row.Invoice), cut(row.Date), cut(row.SupplierStock), cut(row.Stock), cut(row.Goods), cut(row.Material), cut(row.Quantity),
			})
		}
	}
	if len(r.Rows) == 0 {
		return nil, fault.New(origin.EmptyAnswer, "", "the request names no goods; ask the customer for the workbook as its program wrote it")
	}
	slices.SortStableFunc(r.Rows, func(a, b askedRow) int { return a.Reference.Row - b.Reference.Row })
	if s.core.DryRun {
		lines, err := s.match(c, []request{r})
		return standingOf(c, lines), err
	}
	if err := s.keep(c, r); err != nil {
		return nil, err
	}
	return s.Customer(ctx, c.Name)
}

// keep stores a request, unless the book has one with the same rows or lines.
func (s *Service) keep(c *customer, r request, more ...book.Note) error {
	question := book.JSONText(r.Lines)
	for _, row := range r.Rows {
		question += fmt.Sprint(row.Reference, " ", inquiry.InvoiceKey(row.Invoice), " ", inquiry.InvoiceKey(row.Ours))
	}
	subject := fmt.Sprintf("%s %.8x", c.id(), sha256.Sum256([]byte(question)))
	known, err := s.book.Note(requestNote, subject)
	if err != nil {
		return err
	}
	if known == "" && len(r.Rows)+len(r.Lines) > 0 {
		more = append(more, book.Note{Kind: requestNote, Subject: subject, Value: book.JSONText(r)})
	}
	return s.core.WriteNotes(append(more, book.Note{Kind: book.AskingCustomer, Subject: c.id(), Value: book.JSONText(c)})...)
}

// requests returns those of each customer, oldest first.
func (s *Service) requests() (map[string][]request, error) {
	notes, err := book.JSONNotes[request](s.book, requestNote)
	all := map[string][]request{}
	for _, subject := range slices.SortedFunc(maps.Keys(notes), func(a, b string) int {
		return cmp.Or(notes[a].Came.Compare(notes[b].Came), strings.Compare(a, b))
	}) {
		id, _, _ := strings.Cut(subject, " ")
		all[id] = append(all[id], notes[subject])
	}
	return all, err
}

func matchSubject(c *customer, theirs string) string {
	return fmt.Sprintf("%s %.8x", c.id(), sha256.Sum256([]byte(words.Lower(theirs))))
}

// match returns each of a customer's questions once. Those that fit no sale have their state.
func (s *Service) match(c *customer, requests []request) (lines []*line, _ error) {
	all, index, err := s.soldTo(c)
	chosen, chosenErr := book.JSONNotes[place](s.book, matchNote)
	byOffer := map[origin.SaleID][]sold{}
	for _, l := range all {
		byOffer[origin.SaleID(l.Event)] = []sold{l}
	}
	seen, fits := map[string]bool{}, map[string]bool{}
	for _, r := range slices.Backward(requests) {
		var added []*line
		for _, row := range r.Rows {
			key := fmt.Sprintf("%q %q %q %q", row.Invoice, row.Ours, row.Theirs, row.Material)
			l := &line{askedRow: row, came: r.Came}
			l.find(index, chosen[matchSubject(c, row.Theirs)])
			isCorrected := l.sales == nil && fits[row.Theirs] // by a later request
			if !seen[key+row.Reference.String()] && !seen[key] && !isCorrected {
				seen[key+row.Reference.String()], added = true, append(added, l)
			}
		}
		for _, l := range added { // one request may have several parts of a piece that are of one material
			seen[fmt.Sprintf("%q %q %q %q", l.Invoice, l.Ours, l.Theirs, l.Material)] = true
			fits[l.Theirs] = fits[l.Theirs] || l.sales != nil
		}
		for _, asked := range r.Lines {
			if key := string(asked.Sale[:]) + asked.Material; !seen[key] && byOffer[asked.Sale] != nil {
				seen[key], added = true, append(added, &line{askedRow: askedRow{Material: asked.Material}, came: r.Came, sales: byOffer[asked.Sale]})
			}
		}
		lines = append(added, lines...)
	}
	return lines, cmp.Or(err, chosenErr)
}

// find looks for the goods by the business's own number, or else by the customer's. Without either they may be any of the invoice.
func (l *line) find(index *inquiry.Index[sold], chosen place) {
	invoice := cmp.Or(l.Invoice, inquiry.Any)
	tries := []place{chosen, {invoice, cmp.Or(l.Ours, l.Theirs)}}
	if l.Ours == "" && l.Invoice != "" {
		tries = append(tries, place{invoice, inquiry.Any})
	}
	for _, l.at = range tries {
		if l.sales = index.Find(l.at.Invoice, l.at.Number); l.sales != nil {
			return
		}
	}
	l.at, l.state = place{}, inquiry.StateNoSale
}

// Match says which sales a customer means. Each key is the customer's number in its request. Its value is the business's own
// number or invoice, or both as "INVOICE NUMBER".
func (s *Service) Match(name string, chosen map[string]string) error {
	c, err := s.customerNamed(name)
	if err != nil {
		return err
	}
	_, index, indexErr := s.soldTo(c)
	requests, err := s.requests()
	if err := cmp.Or(indexErr, err); err != nil {
		return err
	}
	var notes []book.Note
	for _, theirs := range slices.Sorted(maps.Keys(chosen)) {
		hasIt := func(r request) bool {
			return slices.ContainsFunc(r.Rows, func(row askedRow) bool { return words.Lower(row.Theirs) == words.Lower(theirs) })
		}
		if !slices.ContainsFunc(requests[c.id()], hasIt) {
			return fault.New(fault.Invalid, "match", "no request of %s has the number %.40q", c.Name, theirs)
		}
		ours := words.OneLine(chosen[theirs])
		invoice, number, _ := strings.Cut(ours, " ")
		tries := []place{{inquiry.Any, ours}, {ours, inquiry.Any}, {invoice, number}}
		at := slices.IndexFunc(tries, func(p place) bool { return ours != "" && index.Find(p.Invoice, p.Number) != nil })
		if at < 0 {
			return fault.New(fault.Invalid, "match", "%.40q is no stock number or invoice of a sale to %s", ours, c.Name)
		}
		notes = append(notes, book.Note{Kind: matchNote, Subject: matchSubject(c, theirs), Value: book.JSONText(tries[at])})
	}
	return s.core.WriteNotes(notes...)
}

// Dismiss drops a customer's requests, and takes the news on its goods as told.
func (s *Service) Dismiss(name string) error {
	c, err := s.customerNamed(name)
	if err != nil {
		return err
	}
	all, _, soldErr := s.soldTo(c)
	news, newsErr := s.core.Unrecorded.CustomerNews()
	var rows []*book.Row
	for _, l := range all {
		if _, has := news[l.Item]; has {
			rows = append(rows, l.row)
		}
	}
	summaries, summariesErr := s.core.Records.SummariesOf(rows)
	notes, err := s.deletions(c.id())
	if err := cmp.Or(soldErr, newsErr, summariesErr, err); err != nil {
		return err
	}
	proposed, err := s.core.Unrecorded.ProposalsBySale()
	if err != nil {
		return err
	}
	for _, l := range all {
		if outgoing, has := proposed[l.Event]; has {
			notes = append(notes, unrecorded.ToldProposalNote(l.Event, outgoing.Changes))
		}
	}
	for _, row := range rows {
		notes = append(notes, unrecorded.ToldNote(row, summaries[row.ID].Summary))
	}
	return s.core.WriteNotes(notes...)
}

// deletions returns the notes that delete all that a customer has asked.
func (s *Service) deletions(id string) (notes []book.Note, _ error) {
	for _, kind := range []book.Kind{book.AskingCustomer, requestNote, matchNote, repliedNote, origin.SourcesNote} {
		all, err := s.book.Notes(kind)
		if err != nil {
			return nil, err
		}
		for subject := range all {
			if strings.HasPrefix(subject, id) {
				notes = append(notes, book.Note{Kind: kind, Subject: subject})
			}
		}
	}
	return notes, nil
}
