package assemble

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// billEditor applies the shop's answer for a row or its group to a checked bill.
type billEditor struct{ *draft.Bill }

// confirm applies the shop's answer for the row, or else for its group.
func (b billEditor) confirm() {
	group := ""
	if b.isProposed() {
		group = b.groupKey()
	}
	needsID := group != "" || b.List.Reviewed || b.MayHaveAnswer()
	if needsID && b.ID == "" { // edited loose stones have theirs already
		b.ID = b.RowID()
	}
	if b.Answer = b.OwnAnswer(group); dialog.IsTyped(b.Answer) {
		if err := b.edit(b.Answer); err != nil {
			b.Fail(nil, err.Error())
		} else {
			b.yieldToEdit()
		}
		b.Warn("materials as you edited them", b.Stock)
	} else if b.Answer != "" {
		b.choose(b.Answer)
	} else if group != "" {
		b.confirmGroup(group)
	}
}

// yieldToEdit drops what was wrong with the cells that an edit has replaced.
func (b billEditor) yieldToEdit() {
	replaced := append(slices.Clip(dialog.PartMeanings), "fineness")
	if b.Typed.HasGross {
		replaced = append(replaced, "gross-weight", "weight")
	}
	var kept []*readout.Problem
	for _, p := range b.Problems {
		if p.Column > 0 && !b.Columns[p.Column-1].Plays(replaced...) {
			kept = append(kept, p)
		}
	}
	if b.Problems = kept; kept == nil {
		b.Questions = nil
	}
	if b.Typed.HasGross || b.GrossIsFromText && slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Micrograms != 0 }) {
		b.Gross = 0
	}
	b.Assumptions = slices.DeleteFunc(b.Assumptions, func(a readout.Assumption) bool {
		return a.About == readout.AboutWords || a.About == dialog.KeyMetal || a.Value == readout.GrossFromText && b.Gross == 0
	})
}

// groupKey returns the key that the row's group is answered under. Earlier releases left origins out of it, and their
// answers still hold.
func (b billEditor) groupKey() string {
	l := b.List
	key, old := dialog.ProposalPrefix+strings.ToLower(b.materials(true)), dialog.ProposalPrefix+b.materials(false)
	hasOnlyOldAnswer := l.Answers[key] == "" &&
		(l.Saved.Stated[old] != "" || l.Saved.Groups[old] != "" && l.Saved.Imported[[2]string{b.Stock, b.Name}])
	if hasOnlyOldAnswer {
		return old
	}
	if b.Loose { // they took these stones for a piece
		if old = dialog.ProposalPrefix + readout.UnknownSetting + ", " + terms.PartName(b.Stones[0].Part); l.Answers[key] == "" && l.Answers[old] == dialog.ConfirmLoose {
			return old
		}
	}
	return key
}

func (b billEditor) confirmGroup(key string) {
	l := b.List
	materials, shown := b.materials(true), b.materialsIn(Hallmark, true)
	answer := l.Use(key)
	if l.Saved.Imported[[2]string{b.Stock, b.Name}] {
		if before := l.Saved.Groups[key]; before != "" && l.Saved.Stated[key] == "" {
			answer = before
		}
	}
	b.Answer = answer
	switch {
	case answer == "" && l.Answers[dialog.KeyConfirm] != "":
		answer = dialog.Confirmed
	case !dialog.IsTyped(answer):
		b.choose(answer)
	case b.replaceMaterials(answer, key != dialog.ProposalPrefix+b.materials(false)):
		b.Answer = materialsText(b.Bill)
	default:
		answer = ""
		b.Answer = ""
	}
	b.Proposal = &readout.Proposal{Key: key, Materials: materials, Shown: shown, Answer: answer, NeedsKind: b.needsKind()}
}

func isOnlyProposed(s *draft.StoneLine) bool { return s.Proposed && s.Slot == "" && !s.ByName }

// needsKind reports whether the row is loose stones that would have no kind without their proposal.
func (b billEditor) needsKind() bool { return b.Loose && isOnlyProposed(b.Stones[0]) }

// choose applies an answer that names no materials.
func (b billEditor) choose(answer string) {
	switch answer {
	case dialog.ConfirmPart:
		b.Incomplete = true
	case dialog.ConfirmLoose:
		if b.Loose = mayBeLoose(b.Bill); !b.Loose {
			b.Fail(nil, "one kind of stone and no metal, since you said that these are loose")
		}
	case dialog.Skip:
		b.Skip = "left out, as you said"
	case dialog.ConfirmNone:
		if b.needsKind() {
			b.Fail(nil, "the kind of stone, since these are loose: only a piece can be of unknown materials")
			return
		}
		b.Incomplete = true
		b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Proposed })
		b.Stones = slices.DeleteFunc(b.Stones, isOnlyProposed)
		for _, s := range b.Stones {
			s.DropProposedOrigin()
		}
	}
}

// Hallmark is AlloyName for a person.
func Hallmark(a parse.Alloy) string {
	if karat := telling.Karat(uint64(a.Fineness)); karat != "" && a.Metal == custodyv1.Metal_METAL_GOLD && !a.Plating {
		return karat + " gold"
	}
	return terms.AlloyName(a)
}

// materials names what the piece is made of, without weights, in the same way for like pieces.
func (b billEditor) materials(withOrigins bool) string {
	return b.materialsIn(terms.AlloyName, withOrigins)
}

func (b billEditor) materialsIn(name func(parse.Alloy) string, withOrigins bool) string {
	var metals, stones []string
	for _, m := range b.Metals {
		metals = append(metals, name(m.Alloy))
	}
	for _, s := range b.Stones {
		name := terms.PartName(s.Part)
		if withOrigins && s.OriginColumns == nil {
			name = words.Join(" ", name, s.OriginText())
		}
		stones = append(stones, name)
	}
	if b.Loose {
		return "loose " + stones[0]
	}
	if metals == nil {
		metals = []string{readout.UnknownSetting}
	}
	slices.Sort(metals)
	slices.Sort(stones)
	return strings.Join(slices.Compact(slices.Concat(metals, stones)), ", ")
}

// isProposed reports whether a material, or the absence of stones, is known only from a name or description.
func (b billEditor) isProposed() bool {
	if slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Proposed }) || slices.ContainsFunc(b.Stones, func(s *draft.StoneLine) bool { return s.Proposed }) {
		return true
	}
	namesMetal := func(isGuessed bool) bool {
		return b.AnyClaim(func(k draft.Claim) bool {
			return k.Rank == table.InColumn && k.Metals != nil && k.Column.IsKnownByCells == isGuessed
		})
	}
	if namesMetal(true) && !namesMetal(false) {
		return true
	}
	mayBeNoPiece := len(b.Metals) == 0 && !b.Loose && b.Blocking == nil && !b.IsExported()
	if mayBeNoPiece { // it may be no piece at all
		return true
	}
	isWeighed := len(b.Metals) == 1 && b.Gross != 0 && b.Metals[0].Micrograms == b.Gross
	return len(b.Metals) > 0 && len(b.Stones) == 0 && b.Slots == nil && !b.Stated && !isWeighed && (b.Form == terms.Finished || b.Form == terms.Component)
}

// replaceMaterials makes the bill what the dealer typed, and keeps what is known of the materials that stay.
// A metal that a column names is no part of the proposal, and stays. If the origins were shown, one that the dealer left out goes.
func (b billEditor) replaceMaterials(text string, originsShown bool) bool {
	alloys, parts := parse.MergeMetals(parse.Metals(text)), parse.TypedStones(text)
	if alloys == nil && parts == nil || parse.UnreadNeighbors(text) != nil {
		return false
	}
	metals, stones := b.Metals, b.Stones
	b.Metals = slices.DeleteFunc(slices.Clone(metals), func(m *draft.MetalLine) bool { return alloys != nil || m.Proposed })
	for _, alloy := range alloys {
		line := &draft.MetalLine{Alloy: alloy}
		if len(alloys) == 1 && len(metals) == 1 && !alloy.Plating {
			line.Micrograms, line.Origin = metals[0].Micrograms, metals[0].Origin
		}
		b.Metals = append(b.Metals, line)
	}
	metalReader(b).settleMetals()
	b.Stones = nil
	for _, part := range parts {
		kept := slices.DeleteFunc(slices.Clone(stones), func(s *draft.StoneLine) bool { return !s.SameKind(part) || slices.Contains(b.Stones, s) })
		for _, s := range kept {
			s.Nature = cmp.Or(part.Nature, s.Nature)
			if part.Countries != nil || originsShown {
				s.Countries, s.Cultivation = part.Countries, part.Cultivation
			}
		}
		if len(kept) == 0 {
			kept = []*draft.StoneLine{{Part: part}}
		}
		b.Stones = append(b.Stones, kept...)
	}
	b.Loose = b.Loose && mayBeLoose(b.Bill)
	return true
}
