package doubt

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// checkClaims raises a doubt for every word that the finished bill does not account for.
func (b billChecker) checkClaims() {
	allWeighed := len(b.Stones) > 0 && !b.HasStone(func(s *draft.StoneLine) bool { return s.Micrograms == 0 && s.Material != terms.OtherMaterial })
	mayBeNatural := b.HasStone(func(s *draft.StoneLine) bool { return s.Nature == 0 })
	settled := b.IsSettledByColumns()
	raise := func(code readout.DoubtCode, concerned []string, applies bool) {
		if applies && len(concerned) > 0 {
			b.Doubt(code, concerned...)
		}
	}
	for _, k := range b.Claims {
		if k.Rank == table.InAside {
			b.checkAside(k)
			continue
		}
		for _, word := range k.Unknown {
			switch {
			case k.Column.Plays("metal") && len(b.Metals) > 0 && len(b.Problems) == 0: // readMetals has understood it
			case k.Rank == table.InColumn, b.Form == terms.Finished && slices.Contains(k.Suspect, word), mayBeNatural && slices.Contains(k.Brands, word):
				b.Doubt(readout.UnknownWords, word)
				b.Suspects = append(b.Suspects, word)
			case b.MeantLoose && !terms.IsAbbreviation(word): // a loose stone has no further parts that the word could name
			case !settled && !b.Prose.Boilerplate[k.Statement] && !b.isMakersName(word):
				b.Doubt(readout.UnknownWords, word)
			case k.Rank == table.InName && slices.Contains(k.UnknownNeighbors, word) && !b.isMakersName(word):
				b.Mark(readout.UnknownWords, word) // the columns list all parts, but the word may change what one of them is
			}
		}
		if k.Column.Plays("stones") {
			b.checkMetalsAmongStones(k)
		}
		raise(readout.Hedged, k.Hedged, k.Rank < table.InDescription || slices.ContainsFunc(k.Hedged, b.lacks))
		b.checkTones(k)
		raise(readout.UnnamedParts, b.ImpliedParts(k), true)
		raise(readout.UnclearAmount, k.Amounts, k.Rank > table.InColumn && !allWeighed && slices.ContainsFunc(k.Amounts, b.isNoKarat))
	}
	raise(readout.UnnamedParts, []string{"watch"}, b.IsWatch())
	raise(readout.MayBeColor, []string{"plating"}, !slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Plating }) &&
		b.AnyClaim(func(k draft.Claim) bool {
			return k.Rank < table.InAside && slices.Contains(k.Metals, parse.Alloy{Plating: true}) && len(k.Metals) < 3
		}))
	hasBody := b.AnyClaim(func(k draft.Claim) bool { return k.Rank < table.InAside && k.Metals != nil && !k.FittingOnly })
	raise(readout.UnnamedParts, []string{"all but the clasp, hook or post"}, b.Form == terms.Finished && !hasBody && !settled &&
		b.AnyClaim(func(k draft.Claim) bool { return k.FittingOnly && k.Rank < table.InAside }))
	b.CheckNatures()
}

// checkMetalsAmongStones doubts a cell of stones that has a metal or plating which the bill lacks. A bare "gold" or
// "silver" there is the color of the stones.
func (b billChecker) checkMetalsAmongStones(k draft.Claim) {
	isMissing := func(a parse.Alloy) bool {
		isColor := terms.IsBare(a) && (a.Metal == terms.Gold || a.Metal == terms.Silver)
		return !isColor && !b.HasMetal(a)
	}
	isPlatedWithAnything := slices.Contains(k.Metals, parse.Alloy{Plating: true})
	if k.SettingNeighbors != nil && (isPlatedWithAnything || slices.ContainsFunc(parse.MergeMetals(k.Metals), isMissing)) {
		b.Doubt(readout.UnusedCell, b.Cite(k.Column))
	}
}

// isMakersName reports whether the row gives a word as its brand, collection or supplier too.
func (b billChecker) isMakersName(word string) bool {
	return slices.ContainsFunc(b.Columns, func(c *table.Column) bool {
		return slices.Contains([]string{"brand", "vendor", "supplier", "designer", "maker", "collection"}, c.Key) &&
			slices.Contains(parse.Words(b.Text(c)), word)
	})
}

func (b billChecker) isNoKarat(amount string) bool {
	fineness := parse.Karat(strings.TrimSuffix(amount, " ct"))
	return fineness == 0 || !b.HasMetal(parse.Alloy{Metal: terms.Gold, Fineness: fineness})
}

// lacks reports whether a word is anything but a material of the bill.
func (b billChecker) lacks(word string) bool {
	if alloys := parse.MergeMetals(parse.Metals(word)); len(alloys) > 0 {
		return !b.HasMetal(alloys[0])
	}
	if parse.Karat(word) != 0 || word == "ct" { // of "14ct gold"
		return len(b.Metals) == 0
	}
	parts := parse.Stones(word)
	if parts == nil {
		return true
	}
	isNamed := func(s *draft.StoneLine) bool {
		return s.Material != terms.Gem || s.Species != "" || parts[0].Species == ""
	}
	return !slices.ContainsFunc(b.LinesOf(parts[0]), isNamed) // "ruby-colored stones" leaves a stone without a name
}

// namesPiece reports whether a claim stands in the piece's name, or in the description of a list that has no names.
func (b billChecker) namesPiece(k draft.Claim) bool {
	return k.Rank == table.InName || k.Rank == table.InDescription && b.ByRole["name"] == nil
}

// checkTones marks a solid precious metal that the name of the piece calls only a look: "gold-look bangle".
func (b billChecker) checkTones(k draft.Claim) {
	if !b.namesPiece(k) {
		return
	}
	for _, tone := range k.Tones {
		isAsserted := slices.ContainsFunc(k.Metals, func(a parse.Alloy) bool { return a.Metal == tone.Metal })
		isSolid := slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool {
			return m.Metal == tone.Metal && !terms.IsCheap(m.Alloy)
		})
		if isSolid && !isAsserted {
			b.Mark(readout.MayBeColor, b.Cite(k.Column))
		}
	}
}

// checkAside holds tags, remarks and the like against the bill.
func (b billChecker) checkAside(k draft.Claim) {
	if slices.Contains(b.Prose.Dismissed, k.Column) {
		return
	}
	isLook := terms.OfLooks.MatchString(k.Column.Key)
	for _, a := range parse.MergeMetals(k.Metals) {
		isRivalMetal := !b.HasMetal(a) && b.Form == terms.Finished && (!isLook || k.Column.Plays("color") && len(b.Metals) > 0 && b.Metals[0].Proposed)
		if isRivalMetal {
			b.Doubt(readout.Competing, terms.AlloyName(a))
			b.NoteRival(k.Column)
		}
	}
	for _, part := range k.Parts {
		if !isLook && b.LinesOf(part) == nil {
			b.Doubt(readout.Competing, terms.PartName(part))
			b.NoteRival(k.Column)
		}
	}
}

// checkStyleNames marks a material that only the name of the piece has, and only as the first word of a style such as
// "Amber Sunset" or "wooden texture".
func (b billChecker) checkStyleNames() {
	for _, k := range b.Claims {
		if k.Parts == nil || !b.namesPiece(k) {
			continue
		}
		text := b.Text(k.Column)
		ownWords := slices.Concat(k.Unknown, k.Column.Gloss(text).Words, []string{"texture"})
		all := parse.Words(text)
		for i := 1; i < len(all); i++ {
			meaning := cmp.Or(b.List.Glossary[all[i]], parse.NoMaterial)
			isStyle := slices.Contains(ownWords, all[i]) && meaning == parse.NoMaterial && len(all[i]) > 3 && b.List.Suggestions(all[i]) == nil
			isWord := len(all[i-1]) > 3 // no style is named with shorthand such as DIA or CZ
			if isStyle && isWord && slices.ContainsFunc(parse.Stones(all[i-1]), func(p parse.Part) bool { return b.isOnlyNamedIn(k.Column, p) }) {
				b.Mark(readout.StyleName, all[i-1]+" "+all[i])
			}
		}
	}
}

// isOnlyNamedIn reports whether the bill has some stones, and no other cell names, weighs or counts them.
func (b billChecker) isOnlyNamedIn(c *table.Column, part parse.Part) bool {
	isBare := func(s *draft.StoneLine) bool { return s.Proposed && !s.ByName && !terms.HasAmount(s.Part) }
	return slices.ContainsFunc(b.LinesOf(part), isBare) &&
		!b.AnyClaim(func(k draft.Claim) bool { return k.Column != c && slices.ContainsFunc(k.Parts, part.SameKind) })
}
