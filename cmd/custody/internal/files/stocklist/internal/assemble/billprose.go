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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// proseReader adds to a bill what names, descriptions and remarks say beyond the columns.
type proseReader struct{ *draft.Bill }

// propose adds what the row's texts assert, as far as no text of a higher rank says otherwise.
func (b proseReader) propose() {
	for _, s := range b.Stones {
		if !terms.HasAmount(s.Part) && b.ByRole["carat"] == nil && b.ByRole["pieces"] == nil {
			s.AmountsFrom = &parse.Statement{}
		}
	}
	for level := table.InName; level < table.InAside; level++ {
		var mentions []parse.Alloy
		isListed := b.HasStone(func(s *draft.StoneLine) bool { return s.ByName })
		for _, k := range b.Claims {
			if k.Rank == level {
				mentions = append(mentions, k.Metals...)
				b.proposeStones(k, isListed)
			}
		}
		b.proposeMetals(mentions)
	}
	b.dropDenied()
	b.addImpliedParts()
	b.dropColors()
	b.dropPartialAmounts()
	b.placeTotalCarats()
	for _, k := range b.Claims {
		if k.Rank > table.InColumn && k.Rank < table.InAside {
			b.annotate(k)
		}
	}
}

// dropDenied removes stones that only prose names, if the row also says that it has none or that the word is a name.
func (b proseReader) dropDenied() {
	none := b.SaysNoStones()
	b.Stones = slices.DeleteFunc(b.Stones, func(s *draft.StoneLine) bool {
		isMoreThanProse := !s.Proposed || s.ByName || s.Slot != "" || s.Material == terms.OtherMaterial
		if isMoreThanProse {
			return false
		}
		drop := none || !terms.HasAmount(s.Part) && b.AnyClaim(func(k draft.Claim) bool {
			return k.Namesake && slices.ContainsFunc(slices.Concat(k.Parts, parse.Stones(strings.Join(k.Hedged, "; "))), s.SameKind)
		})
		if drop {
			b.Doubt(readout.Hedged, terms.PartName(s.Part))
		}
		return drop
	})
}

// dropPartialAmounts removes a weight or count that may be of some of the stones only, since other sentences have more.
func (b proseReader) dropPartialAmounts() {
	for _, s := range b.Stones {
		from := s.AmountsFrom
		cannotBePartial := from == nil || from.Total || !terms.HasAmount(s.Part) || len(b.LinesOf(s.Part)) > 1
		if cannotBePartial {
			continue
		}
		hasMore := func(k draft.Claim) bool {
			namesThem := slices.ContainsFunc(k.Parts, func(p parse.Part) bool { return p.SameKind(s.Part) && !terms.HasAmount(p) })
			return k.Rank < table.InAside && k.Accents != nil && s.Material == terms.Diamond && !from.Plural ||
				k.Statement != from && k.Rank == table.InDescription && namesThem && (k.Plural != from.Plural || k.Amounts != nil)
		}
		if b.AnyClaim(hasMore) {
			b.DropAmounts(s)
		}
	}
}

// proposeMetals takes solid metals if none is known, and otherwise only a fineness. Plating counts wherever it is said.
func (b proseReader) proposeMetals(mentions []parse.Alloy) {
	if mentions == nil {
		return
	}
	var known, stated []parse.Alloy
	for _, m := range b.Metals {
		if known = append(known, m.Alloy); !m.Proposed {
			stated = append(stated, m.Alloy)
		}
	}
	all := slices.Clone(known)
	for _, a := range mentions {
		if a.Micrograms = 0; b.Assay != 0 {
			a.Fineness = 0
		}
		all = append(all, a)
	}
	merged := parse.MergeMetals(all)
	// A name's bare "gold" may be a color, so it does not shut out the metal that a description gives.
	isSettled := slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool {
		return !m.Plating && !(m.Proposed && terms.IsBare(m.Alloy)) && !slices.Contains(merged, parse.Alloy{Metal: m.Metal, Plating: true})
	})
	var lines []*draft.MetalLine
	for _, a := range merged {
		rival := slices.IndexFunc(lines, func(m *draft.MetalLine) bool { return m.Metal == a.Metal })
		switch {
		case slices.Contains(known, a), a.Plating:
		case rival >= 0:
			b.Doubt(readout.Competing, terms.AlloyName(lines[rival].Alloy), terms.AlloyName(a))
			if !slices.Contains(stated, lines[rival].Alloy) {
				lines[rival].Fineness = 0
			}
			continue
		case isSettled && !b.HasMetal(a):
			b.Doubt(readout.Competing, terms.AlloyName(a))
			continue
		}
		if a.Plating && slices.ContainsFunc(known, func(k parse.Alloy) bool { return k.Metal == a.Metal && k.Fineness != 0 }) {
			b.Doubt(readout.Competing, terms.AlloyName(a))
		}
		lines = append(lines, &draft.MetalLine{Alloy: a, Proposed: !slices.Contains(stated, a)})
	}
	b.Metals = lines
}

// dropColors doubts precious metal that a text names without a fineness, and removes it where cheap metal is near.
func (b proseReader) dropColors() {
	isListed := func(m *draft.MetalLine) bool {
		return b.AnyClaim(func(k draft.Claim) bool {
			return k.Rank == table.InColumn && slices.ContainsFunc(k.Metals, func(a parse.Alloy) bool { return a.Metal == m.Metal })
		})
	}
	hasPlating := slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Plating })
	hasBase := slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return !typedgoods.IsPrecious(m.Metal) })
	isToned := b.AnyClaim(func(k draft.Claim) bool { return k.Toned && k.Rank < table.InAside }) && !b.IsWatch()
	b.doubtShortPlatings()
	isMixed := len(b.Metals) > 1 && !hasPlating
	b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool {
		cannotBeColor := !m.Proposed || !terms.IsBare(m.Alloy) || b.Assay != 0 || b.Form != terms.Finished || isListed(m)
		if cannotBeColor {
			return false
		}
		if answer := b.List.Answers[words.Of(m.Metal)]; answer != "" && (m.Metal == terms.Gold || answer != dialog.UnknownAnswer) {
			// "Solid" does not overrule a row that speaks of a tone.
			if answer != "solid" || !isToned {
				m.Plating = answer == "plated"
				return answer == "color"
			}
		}
		drop := hasBase || isToned || m.Metal == terms.Silver && isMixed || m.Metal == terms.Gold && b.Prose.Costume && !b.IsWatch()
		mayBeColor := drop || isMixed || m.Metal == terms.Gold || b.Prose.Costume && !hasPlating
		if mayBeColor {
			b.Doubt(readout.MayBeColor, terms.AlloyName(m.Alloy))
		}
		if drop && m.Metal == terms.Gold {
			assumeNoGold(b.Bill)
		}
		return drop
	})
}

// doubtShortPlatings keeps gold from being solid beside a word that usually means plated, until the shop has said so.
func (b proseReader) doubtShortPlatings() {
	mayBePlated := b.AnyClaim(func(k draft.Claim) bool {
		return k.Rank < table.InAside && slices.ContainsFunc(k.Unknown, func(word string) bool {
			return len(word) < 4 && slices.ContainsFunc(b.List.Suggestions(word), table.NamesPlating)
		})
	})
	if mayBePlated {
		b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Proposed && m.Metal == terms.Gold && !m.Plating })
	}
}

// proposeStones adds the stones of a claim, or what it says of known ones. With isListed, a column has named them all.
func (b proseReader) proposeStones(k draft.Claim, isListed bool) {
	for i, part := range k.Parts {
		lines := b.LinesOf(part)
		// "A 1 ct diamond and 12 diamonds" are two lines.
		isFurther := slices.ContainsFunc(k.Parts[:i], func(p parse.Part) bool {
			return p.SameKind(part) && (terms.HasAmount(p) || p.Nature != 0 && part.Nature != 0 && p.Nature != part.Nature)
		})
		isRivalStone := lines == nil && part.Material != terms.OtherMaterial && (isListed || k.Column.Plays("kind") && len(b.Stones) > 0)
		switch {
		case b.IsWatch() && (part.Species == "sapphire" || part.Species == "quartz"), lines == nil && b.mayBeImitated(k, part):
			b.Doubt(readout.Hedged, terms.PartName(part))
		case isRivalStone:
			b.Unlisted = append(b.Unlisted, draft.NamedStones{Part: part, Claim: k})
		case lines == nil:
			b.Stones = append(b.Stones, &draft.StoneLine{Part: part, Proposed: true, AmountsFrom: k.Statement,
				OriginProposed: true})
		case isFurther && lines[0].AmountsFrom == k.Statement:
			if b.Stones = append(b.Stones, &draft.StoneLine{Part: part, Proposed: true, OriginProposed: true}); !terms.HasAmount(part) {
				b.Doubt(readout.UnclearAmount, terms.PartName(part))
			}
		default:
			for _, s := range lines {
				refine(b.Bill, s, part, k)
			}
			if len(lines) == 1 && terms.HasAmount(part) {
				b.refineAmounts(lines[0], part, k)
			}
		}
	}
}

// settleUnlisted holds the stones that only a text had named against the finished bill. A group's usual kind or a further
// row may have added them since.
func (b proseReader) settleUnlisted() {
	for _, named := range b.Unlisted {
		lines := b.LinesOf(named.Part)
		if lines == nil {
			b.Doubt(readout.Competing, terms.PartName(named.Part))
		}
		for _, s := range lines {
			refine(b.Bill, s, named.Part, named.Claim)
		}
	}
}

// mayBeImitated reports whether "diamond" may be the sales name of an imitation that another sentence names.
func (b proseReader) mayBeImitated(k draft.Claim, part parse.Part) bool {
	isImitation := func(p parse.Part) bool { return p.Name != "" && p.Nature > terms.Natural }
	return part.Material == terms.Diamond && k.Rank > table.InColumn && !slices.ContainsFunc(k.Parts, isImitation) &&
		b.AnyClaim(func(o draft.Claim) bool { return o.Rank < table.InAside && slices.ContainsFunc(o.Parts, isImitation) })
}

func refine(b *draft.Bill, s *draft.StoneLine, part parse.Part, k draft.Claim) {
	before := s.Part
	if s.Species == "" || len(part.Species) > len(s.Species) && s.SameKind(part) {
		s.Species = part.Species
		s.Name = part.Name
	}
	nameContradictsColumn := s.Nature == terms.Natural && part.Nature > terms.Natural && !s.Proposed && k.Rank == table.InName && !b.IsConfirmed
	switch {
	case nameContradictsColumn:
		b.Fail(nil, "one nature: a column says natural, but the name or description does not; correct one of the two")
	case s.Nature != 0 && part.Nature != 0 && s.Nature != part.Nature:
		b.Doubt(readout.Competing, terms.PartName(s.Part), terms.PartName(part))
		if s.Nature == terms.Natural {
			s.Nature = 0
			s.Doubtful = true
		}
	default:
		s.Nature = cmp.Or(s.Nature, part.Nature)
	}
	s.Doubtful = s.Doubtful || part.Doubtful
	s.ProposeOrigin(part)
	addTreatments(s, part)
	s.Proposed = s.Proposed || s.Species != before.Species || s.Nature == terms.Natural && before.Nature == 0
}

// refineAmounts fills in the weight and count that no column gives. Texts that disagree cancel each other.
func (b proseReader) refineAmounts(s *draft.StoneLine, part parse.Part, k draft.Claim) {
	differs := func(a, b uint64) bool { return a != 0 && b != 0 && a != b }
	areUnrelatedAmounts := terms.HasAmount(s.Part) && (s.Micrograms == 0 || part.Micrograms == 0) && (s.Count == 0 || part.Count == 0)
	switch {
	case differs(s.Micrograms, part.Micrograms) || differs(uint64(s.Count), uint64(part.Count)):
		if s.AmountsFrom != nil {
			b.DropAmounts(s)
		} else if part.Micrograms > s.Micrograms { // less may be the center stone alone
			b.Doubt(readout.Competing, terms.PartName(part)+" "+typedgoods.ExactWeight(part.Micrograms, terms.Gem))
		}
	case s.AmountsFrom == nil:
	case areUnrelatedAmounts:
		// One has the weight and the other the count, perhaps of other stones.
		b.Doubt(readout.UnclearAmount, terms.PartName(part))
	default:
		s.Micrograms = cmp.Or(s.Micrograms, part.Micrograms)
		s.Count = cmp.Or(s.Count, part.Count)
		s.AmountsFrom = k.Statement
	}
}

// annotate gives a note such as "Burma / heated" to the stone that it is about.
func (b proseReader) annotate(k draft.Claim) {
	note := k.Note
	s := subjectOf(b.Bill, note)
	if s != nil && (note.Treatments != nil || note.Treated) {
		addTreatments(s, note)
		s.Proposed = true
	}
	stones := slices.DeleteFunc(slices.Clone(b.Stones), func(s *draft.StoneLine) bool { return s.Material == terms.OtherMaterial })
	switch {
	case note.Countries != nil && len(stones) == 1:
		stones[0].ProposeOrigin(note)
	case note.Countries != nil && len(stones) > 1:
		b.Mark(readout.UnclearOrigin, typedgoods.CountryNames(note.Countries))
	case note.Places == nil:
	case s != nil && k.NoteIsOfStone && s.ComesFrom(note.Places):
		s.ProposeOrigin(parse.Part{Countries: parse.CountriesOf(note.Places)})
	case k.NoteIsOfStone && len(stones) > 0, b.HasStone(func(s *draft.StoneLine) bool { return s.ComesFrom(note.Places) }):
		b.Mark(readout.UnclearOrigin, note.Places...)
	}
}

// dropMovement removes the quartz of a watch, which is its movement and no stone.
func (b proseReader) dropMovement() {
	isQuartz := func(s *draft.StoneLine) bool { return s.Species == "quartz" && s.Micrograms == 0 }
	if !b.HasStone(isQuartz) || b.IsExported() {
		return
	}
	hasMovement := slices.ContainsFunc(b.Columns, func(c *table.Column) bool { return strings.Contains(c.Key, "movement") && b.Text(c) != "" })
	if hasMovement || b.AnyClaim(func(k draft.Claim) bool { return k.Watch }) {
		b.Stones = slices.DeleteFunc(b.Stones, isQuartz)
		b.Doubt(readout.UnnamedParts, "watch")
	}
}

// addImpliedParts adds what the shop says that "halo" or "bead" stands for, where the row lacks such a part.
func (b proseReader) addImpliedParts() {
	if len(b.List.Glossary) == 0 {
		return
	}
	for _, k := range b.Claims {
		if k.Rank == table.InAside {
			continue
		}
		for _, word := range b.ImpliedParts(k) {
			meaning := b.List.Glossary[word]
			if meaning == "" || !slices.Contains(b.ImpliedParts(k), word) {
				continue
			}
			st := parse.ReadStatement(meaning)
			if st.Parts == nil && st.Metals == nil && meaning != parse.NoMaterial {
				continue
			}
			b.NoteWord(word)
			b.Explained = append(b.Explained, word)
			b.proposeMetals(st.Metals)
			b.proposeStones(draft.Claim{Statement: st, Rank: table.InDescription, Column: k.Column}, false)
		}
	}
}

// readClaims reads every text of the row, in the order of rank.
func (b proseReader) readClaims() {
	if b.Prose == nil {
		b.Prose = b.SurveyProse()
	}
	if b.IsExported() || b.IsLong {
		return
	}
	for _, c := range b.Prose.Order {
		if c.Plays("stones") && c.SaysNoStones(b.Text(c)) {
			continue
		}
		for _, st := range b.Prose.Statements(c, b.Text(c)) {
			b.Claims = append(b.Claims, draft.Claim{Statement: st, Rank: b.Prose.Ranks[c.Index], Column: c})
		}
		for _, word := range c.Gloss(b.Text(c)).Words {
			b.NoteWord(word)
		}
	}
}

// placeTotalCarats gives "Total carat weight: 0.50" to the row's only stones.
func (b proseReader) placeTotalCarats() {
	totals := b.StatedWeights(func(w parse.Weighing) []uint64 {
		return slices.DeleteFunc([]uint64{w.Stones}, func(weight uint64) bool { return weight == 0 })
	})
	hasNoSoleOwner := len(totals) != 1 || len(b.Stones) != 1 || b.Stones[0].Material == terms.OtherMaterial || b.Stones[0].AmountsFrom == nil
	if hasNoSoleOwner {
		return
	}
	s := b.Stones[0]
	mayHaveOthers := b.AnyClaim(func(k draft.Claim) bool {
		return k.Rank < table.InAside && (k.Suspect != nil || k.Unnamed != nil || k.Accents != nil && s.Material != terms.Diamond)
	})
	switch {
	case mayHaveOthers, s.Micrograms == totals[0]:
	case s.Micrograms == 0:
		s.Micrograms = totals[0]
	default:
		b.DropAmounts(s)
	}
}
