package table

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Caption is text that describes rows from outside the columns meant for it: a sheet name, title, heading or
// footnote, or a cell that strays from its column's subject. Each of its topics has its own answer, MEANING:TEXT.
type Caption struct {
	Source string // such as "the heading"
	Text   string
	Kind   parse.Kind
	Topics parse.Topics
}

// CaptionsMax limits the captions that a row gets from one source.
const CaptionsMax = 50

func NewCaption(source, text string) Caption {
	c := Caption{source, words.OneLine(text), parse.Mentions(text), parse.TopicsOf(text)}
	if c.Kind.Nature == 0 && (c.Topics.Has(parse.Growth) || parse.GrownCode(text)) {
		c.Kind.Nature = terms.LabGrown
	}
	c.Kind.Jewelry = terms.NamesJewelry(text)
	return c
}

// NewTitle is NewCaption for text that may have a firm's name, which says nothing of stones or jewelry.
func NewTitle(source, text string) Caption {
	c := NewCaption(source, text)
	if !typedgoods.NotAFirm.MatchString(c.Text) {
		text = typedgoods.FirmName.ReplaceAllString(c.Text, "")
	}
	rest := parse.Mentions(text)
	c.Kind.Material = rest.Material
	c.Kind.Species = rest.Species
	c.Kind.Jewelry = c.Kind.Jewelry && (rest.Jewelry || parse.TopicsOf(text).Has(parse.Jewelry))
	return c
}

func (c Caption) String() string { return c.Source + " " + terms.Quoted(c.Text) }

// Key returns the key of the answer about one of the caption's topics.
func (c Caption) Key(meaning string) string { return meaning + ":" + c.Text }

// AppendCaption drops a caption that says nothing. Past the limit, it folds the caption into the last one.
func AppendCaption(all []Caption, c Caption) []Caption {
	switch {
	case c.Topics == 0 && c.Kind == parse.Kind{}, slices.Contains(all, c):
	case len(all) < CaptionsMax:
		return append(all, c)
	default:
		last := &all[len(all)-1]
		last.Topics |= c.Topics
		last.Kind = last.Kind.With(c.Kind)
	}
	return all
}
