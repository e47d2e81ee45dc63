package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// remark is what a cell that has no role says of a piece. It can only make the piece less valuable or less certain.
type remark struct {
	grown   bool
	plating []parse.Alloy // with the metal under it
	stones  []parse.Part
	note    parse.Part // what it says without naming a stone
}

func readRemark(text string) (r remark) {
	if parse.Link(text) || isMass(text) {
		return r
	}
	r.grown = parse.TopicsOf(text).Has(parse.Growth) || parse.GrownCode(text)
	if len(text) >= nameBytesMax {
		return r
	}
	if alloys := parse.Metals(text); slices.ContainsFunc(alloys, func(a parse.Alloy) bool { return a.Plating }) {
		r.plating = alloys
	}
	if r.stones = parse.Stones(text); r.stones == nil && r.plating == nil {
		r.note = parse.Annotation(text)
	}
	return r
}

var mayBePart = concern{
	text: "may name or weigh a part of the pieces", meanings: []string{"stones", "carat", "pieces", "metal", "metal-weight", "gross-weight"},
}

// readRemarks holds the cells that nothing else reads against the bill.
func (b proseReader) readRemarks() {
	if b.isExported() {
		return
	}
	doubtful := b.heading.Nature > natural || b.list.named.Nature > natural ||
		slices.ContainsFunc(b.captions, func(c caption) bool { return c.kind.Nature > natural })
	for _, c := range b.columns {
		text := b.text(c)
		isNoRemark := text == "" || c.ignored || c.isCommon() || c.role.meaning != "" && !c.plays("name", "description")
		if isNoRemark {
			continue
		}
		if c.role.meaning != "" {
			doubtful = b.readGrownName(text) || doubtful
			continue
		}
		remark := c.remarks.of(text, readRemark)
		doubtful = doubtful || remark.grown || c.topics.Has(parse.Growth) && (isYes(text) != c.topics.Has(parse.Affirms))
		switch {
		case c.isUnreadPart && (isYes(text) || !isYesNo(text)):
			b.blocking = append(b.blocking, c.question(mayBePart, text))
		case c.topics.Has(parse.Party) || c.key == "tags":
		case c.hasOptions && b.isConfirmed: // the shop has confirmed that the options are a note
		case c.hasOptions:
			if slices.ContainsFunc(parse.MergeMetals(parse.Metals(text)), func(a parse.Alloy) bool { return !b.hasMetal(a) }) {
				b.doubt(Hedged, c.name())
				b.noteRival(c)
			}
		default:
			b.applyRemark(remark, text)
		}
	}
	for _, s := range b.stones {
		s.Doubtful = s.Doubtful || doubtful
	}
	if b.hasStone(func(s *stoneLine) bool { return (s.Material == gem || s.Material == pearl) && s.Nature != labGrown }) {
		if codes := b.markedTreatments(); codes != nil {
			b.applyRemark(remark{note: parse.Part{Treatments: codes}}, strings.Join(codes, " "))
		}
	}
}

var grownWords = lazyregexp.New(`(?i)\blab(oratory)?[ -]?(grown|created)\b`)

// readGrownName reports whether a name or description speaks of growth that no stone of the bill accounts for.
// "Lab grown solitaire" is said of the only stone.
func (b proseReader) readGrownName(text string) bool {
	isGrown, isOpen := func(s *stoneLine) bool { return s.Nature > natural }, func(s *stoneLine) bool { return s.Nature == 0 }
	if !b.isLong && !b.anyClaim(func(k claim) bool { return k.Growth != nil && k.Hedged == nil }) {
		return false
	}
	isAccountedFor := slices.ContainsFunc(b.stones, isGrown) || !slices.ContainsFunc(b.stones, isOpen) ||
		!parse.TopicsOf(text).Has(parse.Growth) && !parse.GrownCode(text)
	if isAccountedFor {
		return false
	}
	callsOnlyStoneGrown := len(b.stones) == 1 && len(text) < nameBytesMax && grownWords.MatchString(text) && !parse.Negated(text)
	if callsOnlyStoneGrown {
		b.stones[0].Nature, b.stones[0].proposed = labGrown, true
	}
	return true
}

func (b proseReader) applyRemark(r remark, text string) {
	if r.plating != nil {
		b.proposeMetals(slices.Clone(r.plating))
	}
	for _, part := range r.stones {
		subjects := slices.DeleteFunc(slices.Clone(b.stones), func(s *stoneLine) bool { return !s.SameKind(part) })
		for _, s := range subjects {
			s.addTreatments(part)
		}
	}
	if r.note.Treatments == nil && !r.note.Treated {
		return
	}
	if s := b.subjectOf(r.note); s != nil {
		s.addTreatments(r.note)
	} else if len(b.stones) > 0 && b.isConfirmed {
		b.mark(UnclearTreatment, quoted(text))
	} else if len(b.stones) > 0 {
		b.fail(nil, `the stone that is treated, as in "ruby glass filled"`).Got = quoted(text)
	}
}

func (s *stoneLine) addTreatments(from parse.Part) {
	s.Treatments, s.Treated = slices.Concat(s.Treatments, from.Treatments), s.Treated || from.Treated
}

// subjectOf returns the stone that a note without a stone's name is about: the only one, else the only
// coloured one, or for a treatment of diamonds the only diamond. It returns nil if that is open.
func (b *bill) subjectOf(note parse.Part) *stoneLine {
	if len(b.stones) == 1 {
		return b.stones[0]
	}
	wanted := gem
	if slices.Contains(note.Treatments, "L") || slices.Contains(note.Treatments, "HP") {
		wanted = diamond
	}
	subjects := slices.DeleteFunc(slices.Clone(b.stones), func(s *stoneLine) bool { return s.Material != wanted })
	if len(subjects) != 1 || note.Treated && note.Treatments == nil {
		return nil
	}
	return subjects[0]
}

var (
	notStock    = lazyregexp.New(`(?i)\b(sold|repair)\b`)
	howItIsSold = lazyregexp.New(`(?i)\bsold (as|by|in|per|with|without|separately|individually)\b`)
)

func (c *column) saysNotStock(text string) bool {
	if !strings.ContainsAny(text, "sSrR") { // most cells are numbers, which would only fill the memo
		return false
	}
	return c.notStock.of(text, func(text string) bool {
		return notStock.MatchString(text) && !howItIsSold.MatchString(text)
	})
}
