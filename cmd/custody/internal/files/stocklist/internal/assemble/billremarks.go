package assemble

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// readRemarks holds the cells that nothing else reads against the bill.
func (b proseReader) readRemarks() {
	if b.IsExported() {
		return
	}
	doubtful := b.Heading.Nature > terms.Natural || b.List.Named.Nature > terms.Natural ||
		slices.ContainsFunc(b.Captions, func(c table.Caption) bool { return c.Kind.Nature > terms.Natural })
	for _, c := range b.Columns {
		text := b.Text(c)
		isNoRemark := text == "" || c.Ignored || c.IsCommon() || c.Role.Meaning != "" && !c.Plays("name", "description")
		if isNoRemark {
			continue
		}
		if c.Role.Meaning != "" {
			doubtful = b.readGrownName(text) || doubtful
			continue
		}
		remark := c.Remarks.Of(text, readRemark)
		doubtful = doubtful || remark.Grown || c.Topics.Has(parse.Growth) && (terms.IsYes(text) != c.Topics.Has(parse.Affirms))
		switch {
		case c.IsUnreadPart && (terms.IsYes(text) || !terms.IsYesNo(text)):
			b.Blocking = append(b.Blocking, c.Question(dialog.MayBePart, text))
		case c.Topics.Has(parse.Party) || c.Key == "tags":
		case c.HasOptions && b.IsConfirmed: // the shop has confirmed that the options are a note
		case c.HasOptions:
			if slices.ContainsFunc(parse.MergeMetals(parse.Metals(text)), func(a parse.Alloy) bool { return !b.HasMetal(a) }) {
				b.Doubt(readout.Hedged, c.Name())
				b.NoteRival(c)
			}
		default:
			b.applyRemark(remark, text)
		}
	}
	for _, s := range b.Stones {
		s.Doubtful = s.Doubtful || doubtful
	}
	marked := slices.IndexFunc(b.Stones, func(s *draft.StoneLine) bool {
		return (s.Material == terms.Gem || s.Material == terms.Pearl) && s.Nature != terms.LabGrown
	})
	if marked >= 0 {
		if codes := markedTreatments(b.Reading, stoneName(b.Stones[marked])); codes != nil {
			b.applyRemark(table.Remark{Note: parse.Part{Treatments: codes}}, strings.Join(codes, " "))
		}
	}
}

func readRemark(text string) (r table.Remark) {
	if parse.Link(text) || terms.IsMass(text) {
		return r
	}
	r.Grown = parse.TopicsOf(text).Has(parse.Growth) || parse.GrownCode(text)
	if len(text) >= terms.NameBytesMax {
		return r
	}
	if alloys := parse.Metals(text); slices.ContainsFunc(alloys, func(a parse.Alloy) bool { return a.Plating }) {
		r.Plating = alloys
	}
	if r.Stones = parse.Stones(text); r.Stones == nil && r.Plating == nil {
		r.Note = parse.Annotation(text)
	}
	return r
}

var metalTone = lazyregexp.New(`(?i)\b(gold|silver|platinum)[ -]?(toned?|colou?r(ed)?|look)\b|` +
	`\b(not (real |solid )?(gold|silver|platinum)|fake|brass|base metal)\b`)

// readPassedOver flags a piece for such words. Its stones are then of unknown nature, and its metal is plated.
func (b proseReader) readPassedOver() {
	for _, c := range b.Columns {
		text := b.PassedOverText(c)
		if text == "" && c.IsRemark() && !b.CellTopics(c, b.Cells.Cell(c.Index)).Has(parse.Treatment) { // else it is read as one
			text = b.RemarkText(c)
		}
		if text == "" {
			continue
		}
		example := fmt.Sprintf("%s %s", c.Name(), terms.Quoted(words.OneLine(text)))
		mayBeNatural := len(b.Stones) == 0 || b.HasStone(func(s *draft.StoneLine) bool { return s.Nature <= terms.Natural })
		if c.SaysNotNatural(text) && mayBeNatural {
			b.Heeded = append(b.Heeded, c)
			b.Doubt(readout.UnclearNature, example)
			for _, s := range b.Stones {
				if s.Nature <= terms.Natural && s.Material != terms.OtherMaterial {
					s.Nature, s.Doubtful = 0, true
				}
			}
		}
		mayNameMissingStones := c.NamesStone && len(b.Stones) == 0 && !c.SaysNoStones(text) && !c.IsEmpty(text)
		if mayNameMissingStones {
			b.Heeded = append(b.Heeded, c)
			b.Doubt(readout.UnnamedParts, example)
		}
		if c.HasOptions {
			continue
		}
		if metalTone.MatchString(text) {
			b.Heeded = append(b.Heeded, c)
			b.Doubt(readout.MayBeColor, example)
		}
		for _, st := range b.Prose.Statements(c, text) {
			at := slices.IndexFunc(st.Metals, func(a parse.Alloy) bool { return a.Plating && !b.HasMetal(a) })
			if at < 0 {
				continue
			}
			b.Heeded = append(b.Heeded, c)
			if plating := st.Metals[at].Metal; plating == 0 || b.HasMetal(parse.Alloy{Metal: plating}) {
				b.proposeMetals(slices.Clone(st.Metals))
				b.Doubt(readout.MayBeColor, example)
			} else {
				b.Doubt(readout.UnnamedParts, example)
			}
		}
	}
}

var grownWords = lazyregexp.New(`(?i)\blab(oratory)?[ -]?(grown|created)\b`)

// readGrownName reports whether a name or description speaks of growth that no stone of the bill accounts for.
// "Lab grown solitaire" is said of the only stone.
func (b proseReader) readGrownName(text string) bool {
	isGrown, isOpen := func(s *draft.StoneLine) bool { return s.Nature > terms.Natural }, func(s *draft.StoneLine) bool { return s.Nature == 0 }
	if !b.IsLong && !b.AnyClaim(func(k draft.Claim) bool { return k.Growth != nil && k.Hedged == nil }) {
		return false
	}
	isAccountedFor := slices.ContainsFunc(b.Stones, isGrown) || !slices.ContainsFunc(b.Stones, isOpen) ||
		!parse.TopicsOf(text).Has(parse.Growth) && !parse.GrownCode(text)
	if isAccountedFor {
		return false
	}
	callsOnlyStoneGrown := len(b.Stones) == 1 && len(text) < terms.NameBytesMax && grownWords.MatchString(text) && !parse.Negated(text)
	if callsOnlyStoneGrown {
		b.Stones[0].Nature, b.Stones[0].Proposed = terms.LabGrown, true
	}
	return true
}

func (b proseReader) applyRemark(r table.Remark, text string) {
	if r.Plating != nil {
		b.proposeMetals(slices.Clone(r.Plating))
	}
	for _, part := range r.Stones {
		subjects := slices.DeleteFunc(slices.Clone(b.Stones), func(s *draft.StoneLine) bool { return !s.SameKind(part) })
		for _, s := range subjects {
			addTreatments(s, part)
		}
	}
	if r.Note.Treatments == nil && !r.Note.Treated {
		return
	}
	if s := subjectOf(b.Bill, r.Note); s != nil {
		addTreatments(s, r.Note)
	} else if len(b.Stones) > 0 && b.IsConfirmed {
		b.Mark(readout.UnclearTreatment, terms.Quoted(text))
	} else if len(b.Stones) > 0 {
		b.Fail(nil, `the stone that is treated, as in "ruby glass filled"`).Got = terms.Quoted(text)
	}
}

func addTreatments(s *draft.StoneLine, from parse.Part) {
	s.Treatments, s.Treated = slices.Concat(s.Treatments, from.Treatments), s.Treated || from.Treated
}

// subjectOf returns the stone that a note without a stone's name is about: the only one, else the only
// coloured one, or for a treatment of diamonds the only diamond. It returns nil if that is open.
func subjectOf(b *draft.Bill, note parse.Part) *draft.StoneLine {
	if len(b.Stones) == 1 {
		return b.Stones[0]
	}
	wanted := terms.Gem
	if slices.Contains(note.Treatments, "L") || slices.Contains(note.Treatments, "HP") {
		wanted = terms.Diamond
	}
	subjects := slices.DeleteFunc(slices.Clone(b.Stones), func(s *draft.StoneLine) bool { return s.Material != wanted })
	if len(subjects) != 1 || note.Treated && note.Treatments == nil {
		return nil
	}
	return subjects[0]
}

var (
	notStock    = lazyregexp.New(`(?i)\b(sold|repair)\b`)
	howItIsSold = lazyregexp.New(`(?i)\bsold (as|by|in|per|with|without|separately|individually)\b`)
)

func saysNotStock(c *table.Column, text string) bool {
	if !strings.ContainsAny(text, "sSrR") { // most cells are numbers, which would only fill the memo
		return false
	}
	return c.NotStock.Of(text, func(text string) bool {
		return notStock.MatchString(text) && !howItIsSold.MatchString(text)
	})
}
