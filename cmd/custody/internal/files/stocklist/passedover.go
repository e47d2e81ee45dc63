package stocklist

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// isPassedOver reports whether the dealer said to keep a column as a note, or to leave it out. That answer is about the
// column, so it settles no row whose cell speaks of growth, imitation or plating.
func (t *table) isPassedOver(c *column) bool {
	return c.ignored || c.means("note") && c.why == asAnswered
}

// isRemark reports whether the header calls a column a note, and nobody has given it another meaning.
func (c *column) isRemark() bool {
	return !c.ignored && (c.field == nil || c.means("note")) && c.callsRemark
}

func (c *column) saysNotNatural(text string) bool {
	return c.notNatural.of(text, parse.SaysNotNatural)
}

var metalTone = lazyregexp.New(`(?i)\b(gold|silver|platinum)[ -]?(toned?|colou?r(ed)?|look)\b|` +
	`\b(not (real |solid )?(gold|silver|platinum)|fake|brass|base metal)\b`)

// readPassedOver flags a piece for such words. Its stones are then of unknown nature, and its metal is plated.
func (b proseReader) readPassedOver() {
	for _, c := range b.columns {
		text := b.passedOverText(c)
		if text == "" && c.isRemark() && !b.cellTopics(c, b.cells.Cell(c.index)).Has(parse.Treatment) { // else it is read as one
			text = b.remarkText(c)
		}
		if text == "" {
			continue
		}
		example := fmt.Sprintf("%s %s", c.name(), quoted(words.OneLine(text)))
		mayBeNatural := len(b.stones) == 0 || b.hasStone(func(s *stoneLine) bool { return s.Nature <= natural })
		if c.saysNotNatural(text) && mayBeNatural {
			b.heeded = append(b.heeded, c)
			b.doubt(UnclearNature, example)
			for _, s := range b.stones {
				if s.Nature <= natural && s.Material != otherMaterial {
					s.Nature, s.Doubtful = 0, true
				}
			}
		}
		mayNameMissingStones := c.namesStone && len(b.stones) == 0 && !c.saysNoStones(text) && !c.isEmpty(text)
		if mayNameMissingStones {
			b.heeded = append(b.heeded, c)
			b.doubt(UnnamedParts, example)
		}
		if c.hasOptions {
			continue
		}
		if metalTone.MatchString(text) {
			b.heeded = append(b.heeded, c)
			b.doubt(MayBeColor, example)
		}
		for _, st := range b.prose.statements(c, text) {
			at := slices.IndexFunc(st.Metals, func(a parse.Alloy) bool { return a.Plating && !b.hasMetal(a) })
			if at < 0 {
				continue
			}
			b.heeded = append(b.heeded, c)
			if plating := st.Metals[at].Metal; plating == 0 || b.hasMetal(parse.Alloy{Metal: plating}) {
				b.proposeMetals(slices.Clone(st.Metals))
				b.doubt(MayBeColor, example)
			} else {
				b.doubt(UnnamedParts, example)
			}
		}
	}
}
