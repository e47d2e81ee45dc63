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
	"github.com/custodyledger/custodyledger/ledger/telling"
)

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

// badNewsOf names what hasBadNews has found, in a few words.
func badNewsOf(goods *summary.Summary) string {
	var news []string
	for _, c := range goods.Concerns.Public().Adverse() {
		news = words.AppendOnce(news, telling.Label(c))
	}
	for _, p := range goods.Parts {
		for _, country := range policies.Listed(p) {
			news = words.AppendOnce(news, "its record names "+telling.Country(country))
		}
	}
	if news == nil {
		return "flagged in screening"
	}
	return telling.List(news, "and")
}

// openNews finds the lines with bad news that open goods may be. It looks at each list of lines once for each shape.
type openNews struct {
	index  *lineIndex
	byList map[listAndShape][]string
}

type listAndShape struct {
	first *int
	shape matching.Shape
}

func newOpenNews(index *lineIndex) openNews { return openNews{index, map[listAndShape][]string{}} }

func (n openNews) among(lines *matching.Set) []string { return n.at(lines.Positions(), 0) }

func (n openNews) at(positions []int, shape matching.Shape) []string {
	if len(positions) == 0 {
		return nil
	}
	key := listAndShape{&positions[0], shape}
	numbers, isKnown := n.byList[key]
	if isKnown {
		return numbers
	}
	for _, at := range positions {
		if l := n.index.lines[at]; l.isBad && len(numbers) < unplacedMax && !shape.Excludes(l.facts.Shape()) {
			numbers = append(numbers, l.SupplierStock)
		}
	}
	n.byList[key] = numbers
	return numbers
}

// doubtMatch keeps the notice on goods that are matched against the facts, given the bad lines that they may be instead.
// Outside a reply, those lines are registered with their news.
func (r *planner) doubtMatch(g openGoods, numbers []string) {
	if numbers == nil || !r.IsReply || r.further {
		return
	}
	r.unplaced[g.ID], r.settled[g.ID], r.doubtsMatch = numbers, false, true
	r.Notices = append(r.Notices, fmt.Sprintf("Your %s does not fit the line that you chose, and may be the supplier's %s, which has a stop, "+
		"a warning or a listed country. The inbox says so until you correct or confirm the match.",
		r.core.RowLabel(g.Row), words.Some(numbers, unplacedMax, "or")))
}

// concerning looks at the lines of the goods' number, at those that fit them, and at the spare lines of their invoice.
func (n openNews) concerning(g openGoods, spare []int) []string {
	facts := matching.OfRegistration(g.View.Registration)
	numbers := slices.Concat(n.at(g.Named, facts.Shape()), n.among(g.Fitting), n.at(spare, facts.Shape()))
	if len(g.Named) == 1 && !matching.CannotBe(facts, n.index.lines[g.Named[0]].facts) { // such as a ring entered as its stone
		numbers = append(numbers, n.at(g.Named, 0)...)
	}
	if g.Reason == matching.OtherNature { // stones that were bought as natural may be laboratory-grown
		numbers = append(numbers, n.index.lines[g.Named[0]].SupplierStock)
	}
	if len(numbers) == 0 {
		return nil
	}
	return set(numbers)
}

// noteUnplaced has the book keep bad news that is filed on nothing. Only a match or a person's word ends such a note.
func (r *planner) noteUnplaced() {
	before := r.unplacedBefore
	for _, q := range r.Questions {
		r.settled[q.Item] = r.further
	}
	isCurrent := r.Count(Outdated) == 0
	for subject, u := range before {
		if r.settled[u.Item] && isCurrent {
			r.notes = append(r.notes, unplacedNote.Deletion(subject))
		}
	}
	for item, numbers := range r.unplaced {
		if !r.further && !slices.Equal(numbers, before[item.String()].Numbers) {
			r.openNews = append(r.openNews, unplacedNote.Note(item.String(), unplaced{item, numbers}))
		}
	}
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
	all, err := unplacedNote.All(s.book)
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
	ours := map[string]map[string][]string{} // by invoice, and by the supplier's numbers that the goods may be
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
			if ours[from] == nil {
				ours[from] = map[string][]string{}
			}
			theirs := words.Some(u.Numbers, unplacedMax, "or")
			ours[from][theirs] = append(ours[from][theirs], s.core.RowLabel(row))
		}
	}
	for _, from := range slices.Sorted(maps.Keys(ours)) {
		text := "A supplier's file (" + from + ") has a stop, a warning, a listed country or stones of another nature on goods that may be yours."
		for n, theirs := range slices.Sorted(maps.Keys(ours[from])) {
			if n == unplacedMax {
				text += " There are more such goods."
				break
			}
			text += fmt.Sprintf(" Your %s may be the supplier's %s.", words.Some(set(ours[from][theirs]), unplacedMax, "or"), theirs)
		}
		warnings = append(warnings, business.Warning{
			Code: UnplacedNews, Message: text + " Before you sell them, import the file again and say which lines they are.",
		})
	}
	return warnings, nil
}
