package transfer

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// UnplacedNews is the code of the warning about it.
const UnplacedNews = unrecorded.NewsUnmatched

// unplacedMax bounds the lines that are collected from one list. One is enough for the warning.
const unplacedMax = 5

// hasBadNews reports whether goods have a stop, a warning, or a country that the built-in or the business's rules list.
func (r *planner) hasBadNews(goods *summary.Summary) bool {
	namesListedCountry := func(p summary.Part) bool { return len(builtin.Listed(p)) > 0 }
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
		for _, country := range builtin.Listed(p) {
			news = words.AppendOnce(news, "its record names "+telling.Country(country))
		}
	}
	if news == nil {
		return "flagged in screening"
	}
	return telling.List(news, "and")
}

func joinSuspects(all ...unrecorded.Suspects) (joined unrecorded.Suspects) {
	for _, s := range all {
		joined.Numbers = append(joined.Numbers, s.Numbers...)
		joined.Causes = append(joined.Causes, s.Causes...)
	}
	if joined.Numbers == nil {
		return unrecorded.Suspects{}
	}
	return unrecorded.Suspects{Numbers: set(joined.Numbers), Causes: set(joined.Causes)}
}

func sameSuspects(a, b unrecorded.Suspects) bool {
	return slices.Equal(a.Numbers, b.Numbers) && slices.Equal(a.Causes, b.Causes)
}

// lesserNatures names the stones of a line that are not natural, if the goods have that material and no such stones.
// Such a line is bad news for the goods, although nothing is wrong with the line itself.
func lesserNatures(goods, line matching.Facts) (stones []string) {
	for _, theirs := range line.Parts {
		if theirs.IsMetal || theirs.Nature == 0 || theirs.Nature == custodyv1.Nature_NATURE_NATURAL {
			continue
		}
		hasOtherNature := func(ours matching.Part) bool {
			mayPassForNatural := ours.Nature == 0 || ours.Nature == custodyv1.Nature_NATURE_NATURAL
			return ours.Material == theirs.Material && mayPassForNatural
		}
		if slices.ContainsFunc(goods.Parts, hasOtherNature) {
			stones = words.AppendOnce(stones, words.InFull(theirs.Nature)+" "+theirs.Material)
		}
	}
	return stones
}

// openNews finds the lines with bad news that open goods may be. It looks at each list of lines once for each kind of goods.
type openNews struct {
	index  *lineIndex
	byList map[listAndKind]unrecorded.Suspects
}

type listAndKind struct {
	first  *int
	shape  matching.Shape
	stones string // the materials and natures of the goods
}

func newOpenNews(index *lineIndex) openNews {
	return openNews{index, map[listAndKind]unrecorded.Suspects{}}
}

// at looks at the lines in some positions. It passes over the lines that a shape other than zero excludes.
func (n openNews) at(positions []int, goods matching.Facts, shape matching.Shape) unrecorded.Suspects {
	if len(positions) == 0 {
		return unrecorded.Suspects{}
	}
	key := listAndKind{first: &positions[0], shape: shape}
	for _, p := range goods.Parts {
		key.stones += fmt.Sprintln(p.Material, p.Nature)
	}
	found, isKnown := n.byList[key]
	if isKnown {
		return found
	}
	for _, at := range positions {
		l := n.index.lines[at]
		if len(found.Numbers) == unplacedMax || shape.Excludes(l.facts.Shape()) {
			continue
		}
		causes := lesserNatures(goods, l.facts)
		if l.badNews != "" {
			causes = append(causes, l.badNews)
		}
		if causes != nil {
			found.Numbers = append(found.Numbers, l.SupplierStock)
			found.Causes = append(found.Causes, causes...)
		}
	}
	n.byList[key] = found
	return found
}

// amongFitting looks at the lines that fit the goods.
func (n openNews) amongFitting(g openGoods) unrecorded.Suspects {
	return n.at(g.Fitting.Positions(), matching.OfRegistration(g.View.Registration), 0)
}

// doubtMatch keeps the notice on goods that are matched against the facts, given the bad lines that they may be instead.
// Outside a reply, those lines are registered with their news.
func (r *planner) doubtMatch(g openGoods, lines unrecorded.Suspects) {
	if lines.Numbers == nil || !r.IsReply || r.further {
		return
	}
	r.unplaced[g.ID], r.settled[g.ID], r.doubtsMatch = lines, false, true
	r.Notices = append(r.Notices, fmt.Sprintf("Your %s does not fit the line that you chose, and may be the supplier's %s. "+
		"The inbox says so until you correct or confirm the match.", r.core.RowLabel(g.Row), lines.Text()))
}

// concerning looks at the lines of the goods' number, at those that fit them, and at the spare lines of their invoice.
func (n openNews) concerning(g openGoods, spare []int) unrecorded.Suspects {
	facts := matching.OfRegistration(g.View.Registration)
	found := []unrecorded.Suspects{n.at(g.Named, facts, facts.Shape()), n.amongFitting(g), n.at(spare, facts, facts.Shape())}
	if len(g.Named) == 1 && !matching.CannotBe(facts, n.index.lines[g.Named[0]].facts) { // such as a ring entered as its stone
		found = append(found, n.at(g.Named, facts, 0))
	}
	if g.Reason == matching.OtherNature { // the goods' own line is news whichever side has the natural stones
		l := n.index.lines[g.Named[0]]
		causes := lesserNatures(facts, l.facts)
		if causes == nil {
			causes = []string{"stones of another nature"}
		}
		found = append(found, unrecorded.Suspects{Numbers: []string{l.SupplierStock}, Causes: causes})
	}
	return joinSuspects(found...)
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
			r.notes = append(r.notes, unrecorded.UnmatchedNotes.Deletion(subject))
		}
	}
	for item, lines := range r.unplaced {
		if !r.further && !sameSuspects(lines, before[item.String()].Suspects) {
			r.openNews = append(r.openNews, unrecorded.UnmatchedNotes.Note(item.String(), unrecorded.Unmatched{Item: item, Suspects: lines}))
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
	all, err := unrecorded.UnmatchedNotes.All(s.book)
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
		if row == nil || !isNotVoid(row) {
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
			theirs := u.Text()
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
