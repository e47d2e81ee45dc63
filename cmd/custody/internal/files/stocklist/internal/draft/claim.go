package draft

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Claim is a statement with the cell that it stands in.
type Claim struct {
	*parse.Statement
	Rank   table.Rank
	Column *table.Column
}

// NamedStones are stones that a claim names.
type NamedStones struct {
	parse.Part
	Claim Claim
}

func (b *Bill) AnyClaim(fits func(Claim) bool) bool { return slices.ContainsFunc(b.Claims, fits) }

// Asserted returns the materials of a column's cell, less those that it hedges, names as a color, or names again to weigh them.
func (b *Bill) Asserted(c *table.Column) (alloys []parse.Alloy, parts []parse.Part) {
	namesMore := func(k Claim) bool {
		return k.Column == c && (k.Hedged != nil || k.Toned || k.Weighing.Unplaced != nil && len(k.Parts) < len(c.StonesIn(b.Text(c))))
	}
	if !b.AnyClaim(namesMore) {
		return c.MetalsIn(b.Text(c)), c.StonesIn(b.Text(c))
	}
	for _, k := range b.Claims {
		if k.Column == c {
			alloys = append(alloys, k.Metals...)
			parts = append(parts, k.Parts...)
		}
	}
	return alloys, parts
}

func (b *Bill) IsWatch() bool {
	return b.AnyClaim(func(k Claim) bool { return k.Watch && (k.Rank != table.InDescription || b.ByRole["name"] == nil) })
}

// ImpliedParts returns the words of a claim that imply a part which the bill may lack.
func (b *Bill) ImpliedParts(k Claim) (found []string) {
	impliesNothing := b.Form != terms.Finished || k.Unnamed == nil && k.Settings == nil && k.Accents == nil
	if impliesNothing {
		return nil
	}
	if k.Rank > table.InColumn && (len(b.Stones) == 0 || !b.IsSettledByColumns()) {
		found = append(found, k.Unnamed...)
	}
	if len(b.Stones) == 0 {
		found = append(found, k.Settings...)
	}
	if !b.HasStone(func(s *StoneLine) bool { return s.Material == terms.Diamond || s.Name != "" }) {
		found = append(found, k.Accents...)
	}
	return slices.DeleteFunc(found, func(word string) bool { return slices.Contains(b.Explained, word) })
}

// IsSettledByColumns reports whether columns name the metal and all stones, so that other words are a model's name.
func (b *Bill) IsSettledByColumns() bool {
	listed := func(k Claim) bool { return k.Rank == table.InColumn && k.Metals != nil }
	if !b.AnyClaim(listed) && !slices.ContainsFunc(b.Metals, func(m *MetalLine) bool { return !m.Proposed }) {
		return false
	}
	known, unknown := b.Weighed()
	addsUp := b.Gross != 0 && unknown == 0 && known+terms.Rounding(b.Gross) >= b.Gross
	return b.Form != terms.Finished || b.Stated || addsUp || b.HasStone(func(s *StoneLine) bool { return s.ByName }) ||
		b.IsConfirmed && b.columnSaysNoStones() ||
		b.AnyClaim(func(k Claim) bool { return listed(k) && b.Prose.ListsStones[k.Column.Index] })
}

// columnSaysNoStones reports whether the list's only column of stones says that the piece has none.
func (b *Bill) columnSaysNoStones() bool {
	columns := b.ByRole["stones"]
	return len(columns) == 1 && columns[0].Role.Slot == "" && terms.NoStones.MatchString(b.Cells.Cell(columns[0].Index))
}

// SaysNoStones reports whether a column or a text says that the piece has no stones.
func (b *Bill) SaysNoStones() bool {
	return b.AnyClaim(func(k Claim) bool { return k.Stoneless && k.Rank > table.InColumn }) || b.columnSaysNoStones()
}

func (b *Bill) HasStone(fits func(*StoneLine) bool) bool { return slices.ContainsFunc(b.Stones, fits) }

// NoteRival notes a column that is not read, and names materials that the bill lacks.
func (b *Bill) NoteRival(c *table.Column) {
	if !slices.Contains(b.Rivals, c) {
		b.Rivals = append(b.Rivals, c)
	}
}

// CheckNatures rules out "natural" where any text speaks of growth or imitation, and for precious stones in cheap metal.
func (b *Bill) CheckNatures() {
	var growth []string
	for _, k := range b.Claims {
		if k.Rank > table.InColumn || k.Parts == nil || k.Hedged != nil {
			growth = append(growth, k.Growth...)
		}
	}
	isExplained := b.HasStone(func(s *StoneLine) bool { return s.Nature > terms.Natural && s.Material != terms.Pearl })
	isFine := slices.ContainsFunc(b.Metals, func(m *MetalLine) bool { return !terms.IsCheap(m.Alloy) })
	isCostume := !isFine && (len(b.Metals) > 0 || b.Prose.Costume) && !b.IsWatch() && !b.SaysLoose() && !b.MeantLoose
	for _, s := range b.Stones {
		if s.Nature == terms.Natural && growth != nil && !isExplained {
			s.Nature = 0
		}
		isDear := s.Material == terms.Diamond || slices.Contains([]string{"ruby", "sapphire", "emerald"}, s.Species)
		s.Doubtful = s.Material != terms.OtherMaterial && (s.Doubtful || growth != nil || isCostume && isDear && s.Proposed)
		if s.Doubtful && s.Nature == 0 && b.Nature != terms.LabGrown {
			b.Doubt(readout.UnclearNature, words.Join(" beside ", terms.PartName(s.Part), cmp.Or(growth...)))
		}
	}
}
