package stocklist

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	gold          = custodyv1.Metal_METAL_GOLD
	silver        = custodyv1.Metal_METAL_SILVER
	otherMaterial = custodyv1.Material_MATERIAL_OTHER
)

func isCheap(a parse.Alloy) bool { return a.Plating || !typedgoods.IsPrecious(a.Metal) }

// proseReader adds to a bill what names, descriptions and remarks say beyond the columns.
type proseReader struct{ *bill }

// propose adds what the row's texts assert, as far as no text of a higher rank says otherwise.
func (b proseReader) propose() {
	for _, s := range b.stones {
		if !hasAmount(s.Part) && b.byRole["carat"] == nil && b.byRole["pieces"] == nil {
			s.amountsFrom = &parse.Statement{}
		}
	}
	for level := inName; level < inAside; level++ {
		var mentions []parse.Alloy
		isListed := b.hasStone(func(s *stoneLine) bool { return s.byName })
		for _, k := range b.claims {
			if k.rank == level {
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
	for _, k := range b.claims {
		if k.rank > inColumn && k.rank < inAside {
			b.annotate(k)
		}
	}
}

// dropDenied removes stones that only prose names, if the row also says that it has none or that the word is a name.
func (b proseReader) dropDenied() {
	none := b.anyClaim(func(k claim) bool { return k.Stoneless && k.rank > inColumn }) ||
		slices.ContainsFunc(b.byRole["stones"], func(c *column) bool {
			return len(b.byRole["stones"]) == 1 && c.role.slot == "" && noStones.MatchString(b.cells.Cell(c.index))
		})
	b.stones = slices.DeleteFunc(b.stones, func(s *stoneLine) bool {
		isMoreThanProse := !s.proposed || s.byName || s.slot != "" || s.Material == otherMaterial
		if isMoreThanProse {
			return false
		}
		drop := none || !hasAmount(s.Part) && b.anyClaim(func(k claim) bool {
			return k.Namesake && slices.ContainsFunc(slices.Concat(k.Parts, parse.Stones(strings.Join(k.Hedged, "; "))), s.SameKind)
		})
		if drop {
			b.doubt(Hedged, partName(s.Part))
		}
		return drop
	})
}

// dropPartialAmounts removes a weight or count that may be of some of the stones only, since other sentences have more.
func (b proseReader) dropPartialAmounts() {
	for _, s := range b.stones {
		from := s.amountsFrom
		cannotBePartial := from == nil || from.Total || !hasAmount(s.Part) || len(b.linesOf(s.Part)) > 1
		if cannotBePartial {
			continue
		}
		hasMore := func(k claim) bool {
			namesThem := slices.ContainsFunc(k.Parts, func(p parse.Part) bool { return p.SameKind(s.Part) && !hasAmount(p) })
			return k.rank < inAside && k.Accents != nil && s.Material == diamond && !from.Plural ||
				k.Statement != from && k.rank == inDescription && namesThem && (k.Plural != from.Plural || k.Amounts != nil)
		}
		if b.anyClaim(hasMore) {
			b.dropAmounts(s)
		}
	}
}

func (b *bill) dropAmounts(s *stoneLine) {
	b.doubt(UnclearAmount, partName(s.Part))
	s.Micrograms = 0
	s.Count = 0
	s.amountsFrom = nil
}

func (b *bill) hasMetal(a parse.Alloy) bool {
	return slices.ContainsFunc(b.metals, func(m *metalLine) bool {
		return m.Metal == a.Metal && (a.Fineness == 0 || m.Fineness == 0 || a.Fineness == m.Fineness) && (m.Plating || !a.Plating)
	})
}

// proposeMetals takes solid metals if none is known, and otherwise only a fineness. Plating counts wherever it is said.
func (b proseReader) proposeMetals(mentions []parse.Alloy) {
	if mentions == nil {
		return
	}
	var known, stated []parse.Alloy
	for _, m := range b.metals {
		if known = append(known, m.Alloy); !m.proposed {
			stated = append(stated, m.Alloy)
		}
	}
	all := slices.Clone(known)
	for _, a := range mentions {
		if a.Micrograms = 0; b.assay != 0 {
			a.Fineness = 0
		}
		all = append(all, a)
	}
	merged := parse.MergeMetals(all)
	// A name's bare "gold" may be a color, so it does not shut out the metal that a description gives.
	isSettled := slices.ContainsFunc(b.metals, func(m *metalLine) bool {
		return !m.Plating && !(m.proposed && isBare(m.Alloy)) && !slices.Contains(merged, parse.Alloy{Metal: m.Metal, Plating: true})
	})
	var lines []*metalLine
	for _, a := range merged {
		rival := slices.IndexFunc(lines, func(m *metalLine) bool { return m.Metal == a.Metal })
		switch {
		case slices.Contains(known, a), a.Plating:
		case rival >= 0:
			b.doubt(Competing, alloyName(lines[rival].Alloy), alloyName(a))
			if !slices.Contains(stated, lines[rival].Alloy) {
				lines[rival].Fineness = 0
			}
			continue
		case isSettled && !b.hasMetal(a):
			b.doubt(Competing, alloyName(a))
			continue
		}
		if a.Plating && slices.ContainsFunc(known, func(k parse.Alloy) bool { return k.Metal == a.Metal && k.Fineness != 0 }) {
			b.doubt(Competing, alloyName(a))
		}
		lines = append(lines, &metalLine{Alloy: a, proposed: !slices.Contains(stated, a)})
	}
	b.metals = lines
}

func isBare(a parse.Alloy) bool { return !isCheap(a) && a.Fineness == 0 }

// isMetalAndNoColor reports whether a cell says "14K" or "platinum", and not just "gold".
func isMetalAndNoColor(text string) bool {
	return !isMass(text) && slices.ContainsFunc(parse.MergeMetals(parse.Metals(text)), func(a parse.Alloy) bool {
		return a.Fineness != 0 || a.Metal == custodyv1.Metal_METAL_PLATINUM
	})
}

// dropColors doubts precious metal that a text names without a fineness, and removes it where cheap metal is near.
func (b proseReader) dropColors() {
	isListed := func(m *metalLine) bool {
		return b.anyClaim(func(k claim) bool {
			return k.rank == inColumn && slices.ContainsFunc(k.Metals, func(a parse.Alloy) bool { return a.Metal == m.Metal })
		})
	}
	hasPlating := slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Plating })
	hasBase := slices.ContainsFunc(b.metals, func(m *metalLine) bool { return !typedgoods.IsPrecious(m.Metal) })
	isToned := b.anyClaim(func(k claim) bool { return k.Toned && k.rank < inAside }) && !b.isWatch()
	b.doubtShortPlatings()
	isMixed := len(b.metals) > 1 && !hasPlating
	b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool {
		cannotBeColor := !m.proposed || !isBare(m.Alloy) || b.assay != 0 || b.form != finished || isListed(m)
		if cannotBeColor {
			return false
		}
		if answer := b.list.answers[words.Of(m.Metal)]; answer != "" && (m.Metal == gold || answer != unknownAnswer) {
			// "Solid" does not overrule a row that speaks of a tone.
			if answer != "solid" || !isToned {
				m.Plating = answer == "plated"
				return answer == "color"
			}
		}
		drop := hasBase || isToned || m.Metal == silver && isMixed || m.Metal == gold && b.prose.costume && !b.isWatch()
		mayBeColor := drop || isMixed || m.Metal == gold || b.prose.costume && !hasPlating
		if mayBeColor {
			b.doubt(MayBeColor, alloyName(m.Alloy))
		}
		if drop && m.Metal == gold {
			b.assumeNoGold()
		}
		return drop
	})
}

// doubtShortPlatings keeps gold from being solid beside a word that usually means plated, until the shop has said so.
func (b proseReader) doubtShortPlatings() {
	mayBePlated := b.anyClaim(func(k claim) bool {
		return k.rank < inAside && slices.ContainsFunc(k.Unknown, func(word string) bool {
			return len(word) < 4 && slices.ContainsFunc(b.list.suggestions(word), namesPlating)
		})
	})
	if mayBePlated {
		b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.proposed && m.Metal == gold && !m.Plating })
	}
}

// linesOf returns the lines that may be the stones that a text names. "Garnet" may be the tsavorite of another cell.
func (b *bill) linesOf(part parse.Part) (lines []*stoneLine) {
	for _, s := range b.stones {
		isGem := s.Material == gem && part.Material == gem
		isBroader := isGem && s.Name == part.Name && part.Species == vocabulary.SpeciesGroup(s.Species)
		mayBeTheSame := s.SameKind(part) || isBroader || isGem && (s.Species == "" || part.Species == "")
		if mayBeTheSame {
			lines = append(lines, s)
		}
	}
	return lines
}

func hasAmount(p parse.Part) bool { return p.Micrograms != 0 || p.Count != 0 }

// proposeStones adds the stones of a claim, or what it says of known ones. With isListed, a column has named them all.
func (b proseReader) proposeStones(k claim, isListed bool) {
	for i, part := range k.Parts {
		lines := b.linesOf(part)
		// "A 1 ct diamond and 12 diamonds" are two lines.
		isFurther := slices.ContainsFunc(k.Parts[:i], func(p parse.Part) bool {
			return p.SameKind(part) && (hasAmount(p) || p.Nature != 0 && part.Nature != 0 && p.Nature != part.Nature)
		})
		isRivalStone := lines == nil && part.Material != otherMaterial && (isListed || k.column.plays("kind") && len(b.stones) > 0)
		switch {
		case b.isWatch() && (part.Species == "sapphire" || part.Species == "quartz"), lines == nil && b.mayBeImitated(k, part):
			b.doubt(Hedged, partName(part))
		case isRivalStone:
			b.doubt(Competing, partName(part))
		case lines == nil:
			b.stones = append(b.stones, &stoneLine{Part: part, proposed: true, amountsFrom: k.Statement,
				originProposed: true})
		case isFurther && lines[0].amountsFrom == k.Statement:
			if b.stones = append(b.stones, &stoneLine{Part: part, proposed: true, originProposed: true}); !hasAmount(part) {
				b.doubt(UnclearAmount, partName(part))
			}
		default:
			for _, s := range lines {
				b.refine(s, part, k)
			}
			if len(lines) == 1 && hasAmount(part) {
				b.refineAmounts(lines[0], part, k)
			}
		}
	}
}

// mayBeImitated reports whether "diamond" may be the sales name of an imitation that another sentence names.
func (b proseReader) mayBeImitated(k claim, part parse.Part) bool {
	isImitation := func(p parse.Part) bool { return p.Name != "" && p.Nature > natural }
	return part.Material == diamond && k.rank > inColumn && !slices.ContainsFunc(k.Parts, isImitation) &&
		b.anyClaim(func(o claim) bool { return o.rank < inAside && slices.ContainsFunc(o.Parts, isImitation) })
}

func (b *bill) refine(s *stoneLine, part parse.Part, k claim) {
	before := s.Part
	if s.Species == "" || len(part.Species) > len(s.Species) && s.SameKind(part) {
		s.Species = part.Species
		s.Name = part.Name
	}
	nameContradictsColumn := s.Nature == natural && part.Nature > natural && !s.proposed && k.rank == inName && !b.isConfirmed
	switch {
	case nameContradictsColumn:
		b.fail(nil, "one nature: a column says natural, but the name or description does not; correct one of the two")
	case s.Nature != 0 && part.Nature != 0 && s.Nature != part.Nature:
		b.doubt(Competing, partName(s.Part), partName(part))
		if s.Nature == natural {
			s.Nature = 0
			s.Doubtful = true
		}
	default:
		s.Nature = cmp.Or(s.Nature, part.Nature)
	}
	s.Doubtful = s.Doubtful || part.Doubtful
	s.proposeOrigin(part)
	s.addTreatments(part)
	s.proposed = s.proposed || s.Species != before.Species || s.Nature == natural && before.Nature == 0
}

// refineAmounts fills in the weight and count that no column gives. Texts that disagree cancel each other.
func (b proseReader) refineAmounts(s *stoneLine, part parse.Part, k claim) {
	differs := func(a, b uint64) bool { return a != 0 && b != 0 && a != b }
	areUnrelatedAmounts := hasAmount(s.Part) && (s.Micrograms == 0 || part.Micrograms == 0) && (s.Count == 0 || part.Count == 0)
	switch {
	case differs(s.Micrograms, part.Micrograms) || differs(uint64(s.Count), uint64(part.Count)):
		if s.amountsFrom != nil {
			b.dropAmounts(s)
		} else if part.Micrograms > s.Micrograms { // less may be the center stone alone
			b.doubt(Competing, partName(part)+" "+typedgoods.ExactWeight(part.Micrograms, gem))
		}
	case s.amountsFrom == nil:
	case areUnrelatedAmounts:
		// One has the weight and the other the count, perhaps of other stones.
		b.doubt(UnclearAmount, partName(part))
	default:
		s.Micrograms = cmp.Or(s.Micrograms, part.Micrograms)
		s.Count = cmp.Or(s.Count, part.Count)
		s.amountsFrom = k.Statement
	}
}

// annotate gives a note such as "Burma / heated" to the stone that it is about.
func (b proseReader) annotate(k claim) {
	note := k.Note
	s := b.subjectOf(note)
	if s != nil && (note.Treatments != nil || note.Treated) {
		s.addTreatments(note)
		s.proposed = true
	}
	stones := slices.DeleteFunc(slices.Clone(b.stones), func(s *stoneLine) bool { return s.Material == otherMaterial })
	switch {
	case note.Countries != nil && len(stones) == 1:
		stones[0].proposeOrigin(note)
	case note.Countries != nil && len(stones) > 1:
		b.mark(UnclearOrigin, typedgoods.CountryNames(note.Countries))
	case note.Places == nil:
	case s != nil && k.NoteIsOfStone && s.ComesFrom(note.Places):
		s.proposeOrigin(parse.Part{Countries: parse.CountriesOf(note.Places)})
	case k.NoteIsOfStone && len(stones) > 0, b.hasStone(func(s *stoneLine) bool { return s.ComesFrom(note.Places) }):
		b.mark(UnclearOrigin, note.Places...)
	}
}

// proposeOrigin adds what one more text says of the origin. Texts that disagree cancel each other.
func (s *stoneLine) proposeOrigin(part parse.Part) {
	s.Places = slices.Concat(s.Places, part.Places)
	switch {
	case part.Countries == nil || slices.Equal(s.Countries, part.Countries):
	case s.Countries == nil && s.rivals == nil:
		s.Countries, s.Cultivation = part.Countries, part.Cultivation
		s.proposed, s.originProposed = true, true
	default:
		s.rivals = append(s.rivals, typedgoods.CountryNames(s.Countries), typedgoods.CountryNames(part.Countries))
		s.dropProposedOrigin()
	}
}

func (s *stoneLine) dropProposedOrigin() {
	if s.originProposed {
		s.Countries, s.Cultivation = nil, 0
	}
}

// dropMovement removes the quartz of a watch, which is its movement and no stone.
func (b proseReader) dropMovement() {
	isQuartz := func(s *stoneLine) bool { return s.Species == "quartz" && s.Micrograms == 0 }
	if !b.hasStone(isQuartz) || b.isExported() {
		return
	}
	hasMovement := slices.ContainsFunc(b.columns, func(c *column) bool { return strings.Contains(c.key, "movement") && b.text(c) != "" })
	if hasMovement || b.anyClaim(func(k claim) bool { return k.Watch }) {
		b.stones = slices.DeleteFunc(b.stones, isQuartz)
		b.doubt(UnnamedParts, "watch")
	}
}

// addImpliedParts adds what the shop says that "halo" or "bead" stands for, where the row lacks such a part.
func (b proseReader) addImpliedParts() {
	if len(b.list.glossary) == 0 {
		return
	}
	for _, k := range b.claims {
		if k.rank == inAside {
			continue
		}
		for _, word := range b.impliedParts(k) {
			meaning := b.list.glossary[word]
			if meaning == "" || !slices.Contains(b.impliedParts(k), word) {
				continue
			}
			st := parse.ReadStatement(meaning)
			if st.Parts == nil && st.Metals == nil && meaning != parse.NoMaterial {
				continue
			}
			b.noteWord(word)
			b.explained = append(b.explained, word)
			b.proposeMetals(st.Metals)
			b.proposeStones(claim{st, inDescription, k.column}, false)
		}
	}
}

// readClaims reads every text of the row, in the order of rank.
func (b proseReader) readClaims() {
	if b.prose == nil {
		b.prose = b.surveyProse()
	}
	if b.isExported() || b.isLong {
		return
	}
	for _, c := range b.prose.order {
		if c.plays("stones") && c.saysNoStones(b.text(c)) {
			continue
		}
		for _, st := range b.prose.statements(c, b.text(c)) {
			b.claims = append(b.claims, claim{st, b.prose.ranks[c.index], c})
		}
		for _, word := range c.gloss(b.text(c)).words {
			b.noteWord(word)
		}
	}
}
