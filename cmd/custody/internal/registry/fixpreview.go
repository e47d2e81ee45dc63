package registry

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (x *itemFix) describe() {
	clauses := telling.Amended(x.changes)
	was, now := stocklist.ValuesOf(x.goods), stocklist.ValuesOf(x.wanted)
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
	text := x.Line.Label + ": " + strings.Join(clauses, "; ")
	x.SayOf("Fix", "Fixed", text)
	result := dealer.Unregistered(x.wanted).Stone
	if len(x.Line.View.Matter.GetChildren()) == 0 && result != x.Line.Stone {
		x.Question = x.Line.Label + " becomes: " + result + ". " + x.Question
	}
}

func (x *itemFix) warn(code fault.Code, clause string) {
	x.Warn(dealer.Warning{Code: code, Routine: code != GradesPublished, Message: x.Line.Label + ": " + clause + "."})
}

func (x *itemFix) warnIfPublished() {
	if x.sealed && described(x.wanted) != described(x.goods) {
		x.warn(GradesPublished, "this cannot be kept discreet; every association can read its grades and numbers")
		x.Change().Notes = append(x.Change().Notes, book.Note{Kind: book.Sealed, Subject: x.Item.String()})
	}
}

// warnOfDocuments names the documents of the parts that are stated anew.
func (x *itemFix) warnOfDocuments(keeps func(line int) bool) {
	var lost []string
	for i, part := range x.Line.Summary.Parts {
		if keeps(int(x.Line.Summary.Places[i].Line)) {
			continue
		}
		for _, d := range part.Documents {
			lost = append(lost, words.Join(" ", "the", vocabulary.Word(d.Kind), words.After("of ", d.Issuer),
				words.After("for the ", summary.MaterialOf(part.Matter))))
		}
	}
	if len(lost) > 0 {
		x.warn(DocumentsLapse, "these stop counting: "+telling.List(slices.Compact(lost), "and")+". Add them again if they fit the new values")
	}
}

func (x *itemFix) warnOfAmendment(lot *Lot) {
	marked := slices.DeleteFunc(slices.Clone(x.changes), func(c summary.Change) bool {
		return !c.Upgrade && (c.Field != summary.FieldCountries || c.Was == "" || c.Now == "")
	})
	x.warnIfLasting(lot, strings.Join(telling.Amended(marked), "; "))
}

func (x *itemFix) warnOfSteps(steps []proto.Message, lot *Lot) {
	var marked []string
	for _, step := range steps {
		switch body := step.(type) {
		case *custodyv1.Downgrade:
			marked = append(marked, "corrected to "+format.Downgraded(body))
		case *custodyv1.Correct:
			if len(body.Origin) > 0 {
				marked = append(marked, "the origin was corrected")
			}
		case *custodyv1.Specify:
			warnOfWeights(x.Plan, body)
		}
	}
	x.warnIfLasting(lot, strings.Join(marked, "; "))
}

// warnIfLasting says whether buyers get a warning about a change, as they do once somebody may have relied on the lot.
func (x *itemFix) warnIfLasting(lot *Lot, change string) {
	v := x.Line.View
	hasDocuments := slices.ContainsFunc(x.Line.Summary.Parts, func(p summary.Part) bool { return len(p.Documents) > 0 })
	hasPast := v.Registration == nil || !x.Line.Summary.Current || slices.ContainsFunc(x.Fetched().History, func(e client.Entry) bool {
		switch e.Event.Body.(type) {
		case *custodyv1.Attest, *custodyv1.Release, *custodyv1.Accept:
			return true
		}
		return false
	})
	switch {
	case change != "" && (len(lot.Sold) > 0 || hasDocuments || !v.Amendable):
		x.warn(LastingWarning, "buyers will see a lasting warning, since others may have relied on the record: "+change)
	case change != "" && (hasPast || len(x.Line.Concerns) > 0):
		x.warn(LastingWarning, "buyers may see a lasting warning, unless the record shows them that nobody relied on it: "+change)
	default:
		x.Question = "The change shows in its history, and adds no warning. " + x.Question
	}
}
