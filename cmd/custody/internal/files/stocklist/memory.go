package stocklist

import (
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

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
		for _, c := range append(slices.Clone(t.titles), newTitle("", filepath.Base(l.Name))) {
			t.overruledIn(c, add)
		}
		for _, row := range slices.Concat(t.above, t.notes) {
			t.overruledIn(newTitle("", rowText(row)), add)
		}
		t.overruledCells(add)
	}
	return found
}

func (t *table) overruledIn(c caption, add func(key, text string)) {
	if c.kind.Nature > natural {
		add(KeyGemNature, words.Of(c.kind.Nature))
		for group, facts := range t.mapping.Groups {
			if facts.nature() == natural {
				add(groupNaturePrefix+group, words.Of(c.kind.Nature))
			}
		}
	}
	if c.kind.Nature != 0 && c.kind.Nature != t.nature {
		add(KeyNature, words.Of(c.kind.Nature))
		add(KeyHeading, c.text)
	}
	if c.kind.Species != t.stone.Species && (c.kind.Material != 0 || c.kind.Species != "") {
		add(KeyMaterial, c.kind.Species)
		add(KeySpecies, c.kind.Species)
	}
	namesOtherStage := t.stage == rough && strings.Contains(strings.ToLower(c.text), "polished") ||
		t.stage == polished && c.topics.Has(parse.Stage)
	if namesOtherStage {
		add(KeyStage, c.text)
	}
	if c.topics.Has(parse.Ownership) {
		add(KeyOwner, c.text)
	}
	if c.topics.Has(parse.Treatment) {
		add(KeyTreatment, c.text)
	}
}

func (t *table) overruledCells(add func(key, text string)) {
	isMuted := func(c *column) bool { return c.ignored || c.means("note") }
	saidStone := t.material != 0 || t.stone != parse.Kind{}
	if !saidStone && t.nature <= natural && !slices.ContainsFunc(t.columns, isMuted) {
		return
	}
	seen := make([]memo[bool], len(t.columns))
	for row := range t.rows {
		for i, c := range t.columns {
			seen[i].of(row.Cell(i), func(text string) bool {
				isNoDiamondColor := func() bool {
					return c.means("color") && !c.isEmpty(text) && !isDiamondColour(text) && (t.material == diamond || t.stone.Material == diamond)
				}
				switch {
				case isMuted(c) && t.mayMatter(c, text):
					add(ColumnKey(c.name()), text)
				case c.field == nil && !c.ignored && !c.isAside(), c.means("name"):
					kind, _ := mentions(text)
					t.overruledIn(caption{kind: kind}, add)
				case isNoDiamondColor():
					add(KeyMaterial, text)
					add(KeySpecies, text)
				}
				return true
			})
		}
	}
}

// mayMatter reports whether a cell could raise a question if its column had no answer.
func (t *table) mayMatter(c *column, text string) bool {
	if c.isEmpty(text) || parse.Link(text) {
		return false
	}
	said := newCaption("", text)
	own, known := parse.Owned(text)
	return said.topics != 0 || said.kind.Nature > natural || said.kind.Jewelry || isOtherStone(said.kind) ||
		isEnhancedCode(text) || namesTreatment(text) || parse.Sold(text) || known && !own || otherParty.MatchString(text) ||
		c.topics&^(parse.Aside|parse.Party|parse.Purchase) != 0 ||
		!c.isAside() && (isYesNo(text) || (t.isForeign(c) || !t.hasDiamonds) && c.hasUnknownWord(text))
}
