package transfer

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// unplacedNote is JSON by item: bad news on lines that the item may be. Earlier releases wrote one for each invoice.
const unplacedNote book.Kind = "unplaced news"

// UnplacedNews is the code of the warning about it.
const UnplacedNews fault.Code = "news-unmatched"

// unplacedMax bounds the lines that are collected from one list. One is enough for the warning.
const unplacedMax = 5

type unplaced struct {
	Item    ledger.ItemID `json:"item"`
	Numbers []string      `json:"numbers"` // the supplier's
}

// hasBadNews reports whether goods have a stop, a warning, or a country that the built-in or the business's rules list.
func (r *planner) hasBadNews(goods *summary.Summary) bool {
	namesListedCountry := func(p summary.Part) bool { return len(policies.Listed(p)) > 0 }
	return len(goods.Concerns.Public().Adverse().Filter(records.IsChecked)) > 0 || slices.ContainsFunc(goods.Parts, namesListedCountry) ||
		r.screener.Summary(ledger.ItemID{}, goods, r.filer.Now, 0).Verdict == screen.Flagged
}

// openNews finds the lines with bad news that open goods may be. It looks at each list of lines once.
type openNews struct {
	index  *lineIndex
	byList map[*int][]string
}

func newOpenNews(index *lineIndex) openNews { return openNews{index, map[*int][]string{}} }

func (n openNews) among(lines *matching.Set) []string { return n.at(lines.Positions()) }

func (n openNews) at(positions []int) []string {
	if len(positions) == 0 {
		return nil
	}
	numbers, isKnown := n.byList[&positions[0]]
	if isKnown {
		return numbers
	}
	for _, at := range positions {
		if l := n.index.lines[at]; l.isBad && len(numbers) < unplacedMax {
			numbers = append(numbers, l.SupplierStock)
		}
	}
	n.byList[&positions[0]] = numbers
	return numbers
}

// concerning looks at the lines of the goods' number, at those that fit them, and at the spare lines of their invoice.
func (n openNews) concerning(g openGoods, spare []int) []string {
	numbers := slices.Concat(n.at(g.Named), n.among(g.Fitting), n.at(spare))
	if g.Reason == matching.OtherNature { // stones that were bought as natural may be laboratory-grown
		numbers = append(numbers, n.index.lines[g.Named[0]].SupplierStock)
	}
	if len(numbers) == 0 {
		return nil
	}
	return set(numbers)
}

// noteUnplaced has the book keep bad news that is filed on nothing. Only a match or a person's word ends such a note.
func (r *planner) noteUnplaced() error {
	before, err := book.JSONNotes[unplaced](r.book, unplacedNote)
	if err != nil {
		return err
	}
	for _, q := range r.Questions {
		r.settled[q.Item] = r.further
	}
	isCurrent := r.Count(Outdated) == 0
	for subject, u := range before {
		if r.settled[u.Item] && isCurrent {
			r.notes = append(r.notes, book.Note{Kind: unplacedNote, Subject: subject})
		}
	}
	for item, numbers := range r.unplaced {
		if !r.further && !slices.Equal(numbers, before[item.String()].Numbers) {
			r.openNews = append(r.openNews, book.Note{Kind: unplacedNote, Subject: item.String(), Value: book.JSONText(unplaced{item, numbers})})
		}
	}
	return nil
}

// KeepOpenNews puts the bad news that may concern unmatched goods into the inbox. Commit does that too, so call it for
// an import that ends at its Refusal.
func (s *Service) KeepOpenNews(p *Purchase) error {
	if s.core.DryRun {
		return nil
	}
	return s.core.WriteNotes(p.openNews...)
}

// Warnings returns one for each invoice with such news.
func (s *Service) Warnings() (warnings []business.Warning, _ error) {
	all, err := book.JSONNotes[unplaced](s.book, unplacedNote)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	var items []ledger.ItemID
	for _, u := range all {
		items = append(items, u.Item)
	}
	rows, err := s.book.RowsByID(items)
	if err != nil {
		return nil, err
	}
	ours, theirs := map[string][]string{}, map[string][]string{}
	for _, u := range all {
		row := rows[u.Item]
		if row == nil || !stands(row) {
			continue
		}
		left, err := s.book.OutgoingOf(row.Copy)
		if err != nil {
			return nil, err
		}
		from, err := s.core.Lineage.SupplierOf(u.Item)
		if err != nil {
			return nil, err
		}
		if left == nil || left.Purpose != book.ForReturn { // returning the goods settles it too
			ours[from], theirs[from] = append(ours[from], s.core.RowLabel(row)), append(theirs[from], u.Numbers...)
		}
	}
	for _, from := range slices.Sorted(maps.Keys(ours)) {
		warnings = append(warnings, business.Warning{Code: UnplacedNews, Message: fmt.Sprintf(
			"A supplier's file (%s) has a stop, a warning, a listed country or stones of another nature on its %s, which may be your %s. "+
				"Import it again, and say which.", from, words.Some(set(theirs[from]), 5, "and"), words.Some(set(ours[from]), 5, "or"))})
	}
	return warnings, nil
}
