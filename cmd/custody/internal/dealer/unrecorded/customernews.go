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

// A business outside the ledger hears of news on the goods that it bought only from its supplier.

// Notes by item and entry of its sale. Each has a gist.
const (
	customerKnowsNote book.Kind = "customer knows" // at the sale, or at the last reply
	customerNewsNote  book.Kind = "customer news"  // today, if that differs
)

// customerKnowsAnswersNote has the same subject as those notes. It stands for the suppliers' contrary answers that the
// last reply reported, since no summary has them.
const customerKnowsAnswersNote book.Kind = "customer knows answers"

// gist stands for what a buyer cares about in a summary.
type gist struct{ origins, concerns string }

func (g gist) String() string { return g.origins + " " + g.concerns }

// gistOf leaves out late origins unless withLate is set. A listed country counts as a concern.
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
			adverse = append(adverse, slices.DeleteFunc(policies.Listed(p), func(c string) bool { return !slices.Contains(late, c) })...)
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
	if known == "" {
		known = gistOf(now.Parts, nil, false).String()
		err = s.Book.Summaries([]ledger.ItemID{row.ID}, func(_ ledger.ItemID, body []byte) error {
			var before summary.Summary
			err := json.Unmarshal(body, &before)
			known = gistOf(before.Parts, row.Cached.Concerns, true).String()
			return err
		})
		stored.Suggested = append(stored.Suggested, book.Note{Kind: customerKnowsNote, Subject: subject, Value: known})
	}
	news := book.Note{Kind: customerNewsNote, Subject: subject, Value: gistOf(now.Parts, now.Concerns, true).String()}
	if news.Value == known {
		news.Value = ""
	}
	was, wasErr := s.Book.Note(news.Kind, subject)
	if was != news.Value {
		stored.Notes = append(stored.Notes, news)
	}
	return cmp.Or(err, wasErr)
}

// CustomerNews returns the sold goods whose origin, stops or warnings their buyer has not been told. The value says
// whether it is bad news. It asks no node.
func (s *Finder) CustomerNews() (map[ledger.ItemID]bool, error) {
	all, err := s.newsInSummaries()
	if err != nil {
		return nil, err
	}
	untold, err := s.untoldAnswers()
	if len(untold) > 0 && all == nil {
		all = map[ledger.ItemID]bool{}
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
	maps.DeleteFunc(news, func(_, value string) bool { return value == "" })
	if len(news) == 0 {
		return nil, err
	}
	var items []ledger.ItemID
	for subject := range news {
		id, _, _ := strings.Cut(subject, " ")
		item, _ := ledger.ParseItemID(id) // a damaged one finds no goods
		items = append(items, item)
	}
	known, knownErr := s.Book.Notes(customerKnowsNote)
	rows, err := s.Book.RowsByID(items)
	all := map[ledger.ItemID]bool{}
	for id, row := range rows {
		if today, told := news[saleSubject(row)], known[saleSubject(row)]; s.IsCustomers(row.View) && today != "" && today != told {
			_, concerns, _ := strings.Cut(today, " ")
			all[id] = concerns != "" && !strings.HasSuffix(told, " "+concerns)
		}
	}
	return all, cmp.Or(knownErr, err)
}

// CustomerNewsMark changes whenever CustomerNews may.
func (s *Finder) CustomerNewsMark() (string, error) {
	return s.Book.MarkOfNotes(customerNewsNote, customerKnowsAnswersNote, book.SupplierSaid, book.ContraryAnswers)
}

// ToldNote returns the note that the buyer of sold goods knows a summary of them.
func ToldNote(row *book.Row, s *summary.Summary) book.Note {
	return book.Note{Kind: customerKnowsNote, Subject: saleSubject(row), Value: gistOf(s.Parts, s.Concerns, true).String()}
}
