package registry

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (x *itemFix) describe() {
	clauses := x.inTradeWords(x.withKnownTotals())
	was, now := x.spokenValues(x.goods), x.spokenValues(x.wanted)
	was["weight"], now["weight"] = x.weights(weightOfOne(x.goods), weightOfOne(x.wanted), x.wanted.Material)
	var unsaid []string
	saysGross := slices.ContainsFunc(x.changes, func(c summary.Change) bool { return c.Field == summary.FieldWeight && c.Of == "" })
	if len(clauses) == 0 {
		unsaid = slices.Sorted(maps.Keys(now))
	} else if len(x.wanted.Bill) > 0 && !saysGross {
		unsaid = []string{"weight"}
	}
	for _, name := range unsaid {
		if was[name] != now[name] {
			clauses = append(clauses, fmt.Sprintf("its %s was %s, now %s", name, cmp.Or(was[name], "not given"), cmp.Or(now[name], "not given")))
		}
	}
	x.change = strings.Join(clauses, "; ")
	x.SayOf("Fix", "Fixed", x.Goods.Label+": "+x.change)
	if len(x.Goods.Raw().View.Matter.GetChildren()) == 0 && records.Unregistered(x.wanted).Stone != x.Goods.Description {
		x.result = x.nameOf(x.wanted)
	}
}

// labelsMax is how many items a sentence about a lot names.
const labelsMax = 4

// describeFixes words the fixes of a lot. Items with the same change share a sentence.
func describeFixes(fixed []*record) (question, done string) {
	var changes []string
	labels := map[string][]string{}
	pieces := map[string]int{}
	hasLoose := map[string]bool{}
	for _, r := range fixed {
		changes = words.AppendOnce(changes, r.change)
		labels[r.change] = append(labels[r.change], r.Goods.Label)
		if r.goods.Form == custodyv1.Form_FORM_PIECE {
			pieces[r.change] += int(max(r.goods.Count, 1))
		} else {
			hasLoose[r.change] = true
		}
	}
	for _, change := range changes {
		what := words.Some(labels[change], labelsMax, "and")
		if len(labels[change]) > 1 && !hasLoose[change] {
			what += " (" + telling.Count(pieces[change], "piece") + ")"
		}
		question = words.Join(" ", question, "Fix "+what+": "+change+"?")
		done = words.Join("\n", done, "Fixed "+what+": "+change+".")
	}
	if len(fixed) == 1 && fixed[0].result != "" {
		question += " It becomes: " + fixed[0].result + "."
	}
	var remarks, thefts []string
	for _, r := range fixed {
		for _, remark := range r.remarks {
			remarks = words.AppendOnce(remarks, remark)
		}
		thefts = append(thefts, r.thefts...)
	}
	question = words.Join(" ", question, strings.Join(remarks, " "))
	done = words.Join("\n", done, strings.Join(thefts, "\n"))
	if thefts == nil && !slices.ContainsFunc(fixed, func(r *record) bool { return !r.harmless || r.isMarked }) {
		question += " This shows in the history, and adds no warning."
	}
	return words.Join(" ", question, undoText(fixed)), done
}

// undoText says whether fixes can be undone.
func undoText(fixed []*record) string {
	if slices.ContainsFunc(fixed, func(r *record) bool { return r.plans != nil && !r.undoable }) {
		return "This fix cannot be undone, but you can fix the values again."
	}
	return "You can undo this until the goods move, change or get a document."
}

// joinWarnings makes one warning of those that say the same about several items.
func joinWarnings(all []business.Warning, fixed []*record) (joined []business.Warning) {
	labels := map[string][]string{}
	place := map[string]int{}
	for _, w := range all {
		if !slices.ContainsFunc(fixed, func(r *record) bool { return w.IsAbout(r.Goods.Label) }) {
			joined = append(joined, w)
			continue
		}
		clause := w.Clause
		if labels[clause] == nil {
			place[clause] = len(joined)
			joined = append(joined, w)
		}
		labels[clause] = append(labels[clause], w.Subject)
		joined[place[clause]] = joined[place[clause]].About(words.Some(labels[clause], labelsMax, "and"), clause)
	}
	return joined
}

func (x *itemFix) warn(code fault.Code, clause string) {
	isForGood := code == GradesPublished || code == DocumentsLapse || code == LastingWarning
	x.Warn(business.Warning{Code: code, Routine: !isForGood}.About(x.Goods.Label, clause+"."))
}

func (x *itemFix) warnIfPublished() {
	if x.sealed && described(x.wanted) != described(x.goods) {
		x.warn(GradesPublished, "this cannot be kept discreet; its grades and numbers go on the ledger for all its readers")
		x.Change().Notes = append(x.Change().Notes, book.Sealed.Deletion(x.Item))
	}
}

// lapsing names the documents of the parts that are stated anew.
func (x *itemFix) lapsing(keeps func(line int) bool) (lost []string) {
	for i, part := range x.Goods.RawSummary().Parts {
		if keeps(int(x.Goods.RawSummary().Places[i].Line)) {
			continue
		}
		for _, d := range part.Documents {
			if isAnswer(d) && x.refiled[x.Goods.RawSummary().Places[i].Line] {
				continue
			}
			lost = append(lost, documentName(d, part))
		}
	}
	return slices.Compact(lost)
}

func documentName(d summary.Document, of summary.Part) string {
	return words.Join(" ", "the", vocabulary.Word(d.Kind), words.After("of ", d.Issuer), words.After("for the ", summary.MaterialOf(of.Matter)))
}

func (x *itemFix) warnOfLost(lost []string) {
	if len(lost) > 0 {
		x.warn(DocumentsLapse, "these documents will no longer count as evidence for the goods: "+telling.List(lost, "and")+". Add them again if they fit the new values")
	}
	stays := func(c summary.Concern) bool { return records.IsChecked(c) && !x.ends(c) }
	if len(x.Goods.RawSummary().Concerns.Filter(stays).Adverse()) > 0 {
		x.warn(WarningsStay, "this fix does not remove the stops and warnings of the goods, or what documents have found against them")
	}
}

// ends reports whether a concern says only that the lot has got values which this fix gives to the item too.
func (x *itemFix) ends(c summary.Concern) bool {
	isLeftOut := func(ofLot summary.Change) bool {
		return !slices.ContainsFunc(x.changes, func(own summary.Change) bool {
			return own.Of == ofLot.Of && own.Field == ofLot.Field && own.Now == ofLot.Now
		})
	}
	return c.Code == summary.LotAmended && len(c.Changes) > 0 && !slices.ContainsFunc(c.Changes, isLeftOut)
}

// warnIfLasting says whether buyers get a warning about a change, as they do once somebody may have relied on the lot.
// look is from lookOfWarning, or "".
func (x *itemFix) warnIfLasting(lot *Lot, change, look string) {
	v := x.Goods.Raw().View
	hasDocuments := slices.ContainsFunc(x.Goods.RawSummary().Parts, func(p summary.Part) bool { return len(p.Documents) > 0 })
	hasPast := v.Registration == nil || !x.Goods.RawSummary().Current || slices.ContainsFunc(x.Record().History, func(e client.Entry) bool {
		switch e.Event.Body.(type) {
		case *custodyv1.Attest, *custodyv1.Release, *custodyv1.Accept:
			return true
		}
		return false
	})
	switch {
	case change != "" && (len(lot.Sold) > 0 || hasDocuments || !v.Amendable):
		x.warn(LastingWarning, "buyers of this item will see a lasting warning, since others may have relied on the record: "+change+words.After(". ", look))
	case change != "" && (hasPast || len(x.Goods.Concerns) > 0):
		x.warn(LastingWarning, "buyers may see a lasting warning, unless the record shows them that nobody relied on it: "+change+words.After(". ", look))
	default:
		x.harmless = true
	}
}
