package stocklist

import (
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Overruled returns the words of the list that its answers overrule: for a hash of each, the answer's key.
// An answer holds for a later list only if it overrules nothing new there.
func (l *List) Overruled() map[string]string {
	found := map[string]string{}
	add := func(key, text string) {
		if answer := l.answers[key]; answer != "" {
			letters := strings.Join(strings.FieldsFunc(parse.Key(text), unicode.IsDigit), "") // dates and numbers change
			sum := sha256.Sum256([]byte(key + "\n" + answer + "\n" + letters))
			found[hex.EncodeToString(sum[:8])] = key
		}
	}
	for _, t := range l.tables {
		for _, c := range append(slices.Clone(t.Titles), table.NewTitle("", filepath.Base(l.Name))) {
			overruledIn(t, c, add)
		}
		for _, row := range slices.Concat(t.Above, t.Notes) {
			overruledIn(t, table.NewTitle("", table.RowText(row)), add)
		}
		overruledCells(t, add)
	}
	return found
}

func overruledIn(t *table.Table, c table.Caption, add func(key, text string)) {
	if c.Kind.Nature > terms.Natural {
		add(dialog.KeyGemNature, words.Of(c.Kind.Nature))
		for group, facts := range t.Mapping.Groups {
			if facts.NatureValue() == terms.Natural {
				add(dialog.GroupNaturePrefix+group, words.Of(c.Kind.Nature))
			}
		}
	}
	if c.Kind.Nature != 0 && c.Kind.Nature != t.Nature {
		add(dialog.KeyNature, words.Of(c.Kind.Nature))
		add(dialog.KeyHeading, c.Text)
	}
	if c.Kind.Species != t.Stone.Species && (c.Kind.Material != 0 || c.Kind.Species != "") {
		add(dialog.KeyMaterial, c.Kind.Species)
		add(dialog.KeySpecies, c.Kind.Species)
	}
	namesOtherStage := t.Stage == terms.Rough && strings.Contains(strings.ToLower(c.Text), "polished") ||
		t.Stage == terms.Polished && c.Topics.Has(parse.Stage)
	if namesOtherStage {
		add(dialog.KeyStage, c.Text)
	}
	if c.Topics.Has(parse.Ownership) {
		add(dialog.KeyOwner, c.Text)
	}
	if c.Topics.Has(parse.Treatment) {
		add(dialog.KeyTreatment, c.Text)
	}
}

func overruledCells(t *table.Table, add func(key, text string)) {
	isMuted := func(c *table.Column) bool { return c.Ignored || c.Means("note") }
	saidStone := t.Material != 0 || t.Stone != parse.Kind{}
	if !saidStone && t.Nature <= terms.Natural && !slices.ContainsFunc(t.Columns, isMuted) {
		return
	}
	seen := make([]table.Memo[bool], len(t.Columns))
	for row := range t.Rows {
		for i, c := range t.Columns {
			seen[i].Of(row.Cell(i), func(text string) bool {
				isNoDiamondColor := func() bool {
					return c.Means("color") && !c.IsEmpty(text) && !terms.IsDiamondColour(text) && (t.Material == terms.Diamond || t.Stone.Material == terms.Diamond)
				}
				switch {
				case isMuted(c) && mayMatter(t, c, text):
					add(dialog.ColumnKey(c.Name()), text)
				case c.Field == nil && !c.Ignored && !c.IsAside(), c.Means("name"):
					kind, _ := terms.Mentions(text)
					overruledIn(t, table.Caption{Kind: kind}, add)
				case isNoDiamondColor():
					add(dialog.KeyMaterial, text)
					add(dialog.KeySpecies, text)
				}
				return true
			})
		}
	}
}

// mayMatter reports whether a cell could raise a question if its column had no answer.
func mayMatter(t *table.Table, c *table.Column, text string) bool {
	if c.IsEmpty(text) || parse.Link(text) {
		return false
	}
	said := table.NewCaption("", text)
	own, known := parse.Owned(text)
	return said.Topics != 0 || said.Kind.Nature > terms.Natural || said.Kind.Jewelry || terms.IsOtherStone(said.Kind) ||
		terms.IsEnhancedCode(text) || terms.NamesTreatment(text) || parse.Sold(text) || known && !own || terms.OtherParty.MatchString(text) ||
		c.Topics&^(parse.Aside|parse.Party|parse.Purchase) != 0 ||
		!c.IsAside() && (terms.IsYesNo(text) || (t.IsForeign(c) || !t.HasDiamonds) && c.HasUnknownWord(text))
}
