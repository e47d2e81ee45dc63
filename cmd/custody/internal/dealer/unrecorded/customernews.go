package unrecorded

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// A buyer outside the ledger learns of news about its goods only from the seller, so the book tracks what each buyer
// knows. These notes hold a gist, and their subject is a saleSubject.
const (
	customerKnowsNote book.Kind = "customer knows" // the gist at the sale, or at the last reply to the buyer
	customerNewsNote  book.Kind = "customer news"  // today's gist, if it differs
)

// customerKnowsAnswersNote also has a saleSubject. It holds a hash of the suppliers' contrary answers that the last
// reply reported, since no summary has these answers.
const customerKnowsAnswersNote book.Kind = "customer knows answers"

// gist has short hashes of what a buyer cares about in a summary. concerns is empty if no concern is adverse.
type gist struct{ origins, concerns string }

func (g gist) String() string { return g.origins + " " + g.concerns }

// gistOf returns the gist of a summary. It ignores late origins unless withLate is set. A listed country counts as
// a concern.
func gistOf(parts []summary.Part, concerns summary.Concerns, withLate bool) gist {
	var origins, adverse []string
	for _, p := range parts {
		for _, o := range p.Origins {
			if o.Late && !withLate {
				o.Source = *cmp.Or(o.Recorded, &rules.Source{})
			}
			origins = append(origins, fmt.Sprint(o.Kind, o.Countries, o.Producer, o.Refiner))
		}
		if late := p.LateCountries(); withLate && len(late) > 0 {
			adverse = append(adverse, slices.DeleteFunc(policies.Listed(p), func(c string) bool {
				return !slices.Contains(late, c)
			})...)
		}
	}
	for _, c := range concerns.Public().Adverse().Filter(records.IsChecked) {
		adverse = append(adverse, fmt.Sprint(c.Code, c.Rank))
	}
	g := gist{origins: fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, origins)))}
	if adverse != nil {
		g.concerns = fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, slices.Compact(slices.Sorted(slices.Values(adverse))))))
	}
	return g
}

// saleSubject identifies a sale by its item and the index of its entry.
func saleSubject(row *book.Row) string {
	return fmt.Sprint(row.ID, " ", row.View.GetTitle().GetManagingOwner().GetOutside().GetSinceIndex())
}

// FindCustomerNews compares the new summary of sold goods with what their buyer knows. It follows the goods of
// businesses, and of any customer that has asked.
func (s *Finder) FindCustomerNews(stored *book.Summary, row *book.Row, now *summary.Summary) error {
	if !s.IsCustomers(row.View) {
		return nil
	}
	subject := saleSubject(row)
	known, err := s.Book.Note(customerKnowsNote, subject)
	if err != nil || known == "" && now.Owner.Role != summary.NonMember {
		return err
	}

	// The first time, assume that the buyer knows the cached summary or, without one, the origins as first recorded.
	if known == "" {
		known = gistOf(now.Parts, nil, false).String()
		err = s.Book.Summaries([]ledger.ItemID{row.ID}, func(_ ledger.ItemID, body []byte) error {
			var before summary.Summary
			if err := json.Unmarshal(body, &before); err != nil {
				return err
			}
			known = gistOf(before.Parts, row.Cached.Concerns, true).String()
			return nil
		})
		if err != nil {
			return err
		}
		stored.Suggested = append(stored.Suggested, book.Note{Kind: customerKnowsNote, Subject: subject, Value: known})
	}
	news := book.Note{Kind: customerNewsNote, Subject: subject, Value: gistOf(now.Parts, now.Concerns, true).String()}
	if news.Value == known {
		news.Value = ""
	}
	was, err := s.Book.Note(news.Kind, subject)
	if err != nil {
		return err
	}
	if was != news.Value {
		stored.Notes = append(stored.Notes, news)
	}
	return nil
}

// CustomerNews returns the sold goods whose origin, stops or warnings their buyer has not been told. The value says
// whether it is bad news. It asks no node.
func (s *Finder) CustomerNews() (map[ledger.ItemID]bool, error) {
	all, err := s.newsInSummaries()
	if err != nil {
		return nil, err
	}
	untold, err := s.untoldAnswers()
	if err != nil {
		return nil, err
	}
	corrected, err := s.untoldProposals()
	if len(untold)+len(corrected) > 0 && all == nil {
		all = map[ledger.ItemID]bool{}
	}
	for _, item := range corrected {
		if _, hasNews := all[item]; !hasNews {
			all[item] = false
		}
	}
	for _, item := range untold {
		all[item] = true
	}
	return all, err
}

// untoldAnswers returns the goods, sold to a business outside the ledger or to a customer that has asked, on which the
// book has a contrary answer that no reply has reported.
func (s *Finder) untoldAnswers() (items []ledger.ItemID, _ error) {
	answers, err := s.ContraryAnswers()
	if err != nil || len(answers) == 0 {
		return nil, err
	}
	rows, err := s.Book.RowsByID(slices.Collect(maps.Keys(answers)))
	if err != nil {
		return nil, err
	}
	followed, err := s.Book.Notes(customerKnowsNote)
	if err != nil {
		return nil, err
	}
	told, err := s.Book.Notes(customerKnowsAnswersNote)
	if err != nil {
		return nil, err
	}
	for id, row := range rows {
		note := ToldAnswersNote(row, answers[id])
		if s.IsCustomers(row.View) && followed[note.Subject] != "" && told[note.Subject] != note.Value {
			items = append(items, id)
		}
	}
	return items, nil
}

// ToldAnswersNote returns the note that the buyer of sold goods knows of some contrary answers.
func ToldAnswersNote(row *book.Row, answers summary.Concerns) book.Note {
	note := book.Note{Kind: customerKnowsAnswersNote, Subject: saleSubject(row)}
	var said []string
	for _, answer := range answers {
		said = append(said, book.JSONText(answer.Found))
	}
	if said != nil {
		slices.Sort(said)
		note.Value = business.Digest(slices.Compact(said))
	}
	return note
}

// newsInSummaries is CustomerNews for what the ledger knows.
func (s *Finder) newsInSummaries() (map[ledger.ItemID]bool, error) {
	news, err := s.Book.Notes(customerNewsNote)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(news, func(_, value string) bool { return value == "" })
	if len(news) == 0 {
		return nil, nil
	}
	var items []ledger.ItemID
	for subject := range news {
		id, _, _ := strings.Cut(subject, " ")
		item, _ := ledger.ParseItemID(id) // a damaged id matches no goods
		items = append(items, item)
	}
	known, err := s.Book.Notes(customerKnowsNote)
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.RowsByID(items)
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID]bool{}
	for id, row := range rows {
		today := news[saleSubject(row)]
		told := known[saleSubject(row)]
		if s.IsCustomers(row.View) && today != "" && today != told {
			// The news is bad if the goods have concerns, and these differ from the concerns that the buyer knows.
			_, concerns, _ := strings.Cut(today, " ")
			all[id] = concerns != "" && !strings.HasSuffix(told, " "+concerns)
		}
	}
	return all, nil
}

// CustomerNewsMark returns a value that changes whenever the result of CustomerNews may change.
func (s *Finder) CustomerNewsMark() (string, error) {
	return s.Book.MarkOfNotes(customerNewsNote, customerKnowsAnswersNote, book.SupplierSaid, book.ContraryAnswers,
		ReceivedProposals, OutgoingProposals, toldProposals)
}

// ToldNote returns the note that the buyer of sold goods knows a summary of them.
func ToldNote(row *book.Row, s *summary.Summary) book.Note {
	return book.Note{Kind: customerKnowsNote, Subject: saleSubject(row), Value: gistOf(s.Parts, s.Concerns, true).String()}
}
