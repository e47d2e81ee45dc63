package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// caption is text that describes rows from outside the columns meant for it: a sheet name, title, heading or
// footnote, or a cell that strays from its column's subject. Each of its topics has its own answer, MEANING:TEXT.
type caption struct {
	source string // such as "the heading"
	text   string
	kind   parse.Kind
	topics parse.Topics
}

// captionsMax limits the captions that a row gets from one source.
const captionsMax = 50

func newCaption(source, text string) caption {
	c := caption{source, words.OneLine(text), parse.Mentions(text), parse.TopicsOf(text)}
	if c.kind.Nature == 0 && (c.topics.Has(parse.Growth) || parse.GrownCode(text)) {
		c.kind.Nature = labGrown
	}
	c.kind.Jewelry = namesJewelry(text)
	return c
}

// newTitle is newCaption for text that may have a firm's name, which says nothing of stones or jewelry.
func newTitle(source, text string) caption {
	c := newCaption(source, text)
	if !typedgoods.NotAFirm.MatchString(c.text) {
		text = typedgoods.FirmName.ReplaceAllString(c.text, "")
	}
	rest := parse.Mentions(text)
	c.kind.Material = rest.Material
	c.kind.Species = rest.Species
	c.kind.Jewelry = c.kind.Jewelry && (rest.Jewelry || parse.TopicsOf(text).Has(parse.Jewelry))
	return c
}

func (c caption) String() string { return c.source + " " + quoted(c.text) }

func (c caption) key(meaning string) string { return meaning + ":" + c.text }

// appendCaption drops a caption that says nothing. Past the limit, it folds the caption into the last one.
func appendCaption(all []caption, c caption) []caption {
	switch {
	case c.topics == 0 && c.kind == parse.Kind{}, slices.Contains(all, c):
	case len(all) < captionsMax:
		return append(all, c)
	default:
		last := &all[len(all)-1]
		last.topics |= c.topics
		last.kind = last.kind.With(c.kind)
	}
	return all
}

func rowText(row sheet.Row) string { return words.OneLine(strings.Join(row.Cells, " ")) }

// findCaptions sorts notes into footnotes, which name their rows by a mark or stock number, and titles, which
// stand above or below all rows. The remaining notes are headings.
func (t *table) findCaptions() {
	t.titles = appendCaption(nil, newTitle("the sheet name", t.sheet.Name))
	t.footnotes = map[string][]caption{}
	t.footnoteLines = map[int]bool{}
	t.titleKind = parse.Mentions(t.sheet.Name)
	notes := slices.Concat(t.above, t.notes)
	if len(notes) == 0 {
		return
	}
	used := map[string]bool{}
	lastLine := 0
	for row := range t.rows {
		if !t.isNoteRow(row) && !parse.Total(row.Cell(0)) {
			lastLine = row.Line
			for _, mark := range t.marks(row) {
				used[mark] = true
			}
		}
	}
	for _, row := range notes {
		text := rowText(row)
		marks := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;:", r) })
		marks = slices.DeleteFunc(marks, func(word string) bool { return !hasDigit(word) || isWeight(word) })
		if mark := typedgoods.NoteMark.FindString(text); !strings.HasSuffix(text, mark) {
			marks = append(marks, mark)
		}
		note := newCaption("the footnote", text)
		for _, mark := range marks {
			if used[mark] {
				t.footnotes[mark] = appendCaption(t.footnotes[mark], note)
				t.footnoteLines[row.Line] = true
			}
		}
		switch {
		case t.footnoteLines[row.Line]:
		case row.Line < t.headerLine:
			t.titleKind = t.titleKind.With(parse.Mentions(text))
			t.titles = appendCaption(t.titles, newTitle("the title", text))
		case row.Line > lastLine:
			t.titles = appendCaption(t.titles, newTitle("the closing note", text))
		}
	}
}

// marks returns all that a footnote can name a row by.
func (t *table) marks(row sheet.Row) (marks []string) {
	if c := t.column("stock"); c != nil {
		marks = append(marks, row.Cell(c.index))
	}
	for _, text := range row.Cells {
		if strings.ContainsAny(text, "*†‡^¹²³⁴([") && !isMeasurements(text) {
			marks = append(marks, typedgoods.NoteMark.FindAllString(text, captionsMax)...)
		}
	}
	return marks
}

// nextHeadings returns the headings in force below a new one. Jewelry and stones last until other goods are named.
func nextHeadings(before []caption, text string) (after []caption) {
	next := newCaption("the heading", text)
	namesNoOtherGoods := next.kind.Material == 0 && next.kind.Species == "" && next.kind.Nature != natural &&
		!strings.Contains(strings.ToLower(text), "loose")
	if namesNoOtherGoods {
		for _, c := range before {
			if c.kind.Jewelry || c.kind.Species != "" || c.kind.Nature > natural {
				after = append(after, c)
			}
		}
	}
	return appendCaption(after, next)
}

// gatherCaptions adds the row's footnotes and straying cells.
func (r *reading) gatherCaptions() {
	if len(r.footnotes) > 0 {
		for _, mark := range r.marks(r.cells) {
			r.captions = append(r.captions, r.footnotes[mark]...)
		}
	}
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		if c.means("stock", "lab") && strings.ContainsAny(text, "LlVvHhYyMmZz") {
			if found := typedgoods.GrownCode.FindStringSubmatch(text); found != nil {
				code := strings.ToUpper(found[1] + found[2])
				r.captions = append(r.captions, caption{source: "the " + c.name() + " code", text: code, kind: codeKind(code)})
			}
		}
		if c.means("stock") {
			if code := typedgoods.OwnerCode(text); code != "" && !r.isExported() {
				r.captions = append(r.captions, caption{source: "the " + c.name() + " code", text: code, topics: parse.Ownership})
			}
		}
		_, answered := r.raw(c)
		mayStray := text != "" && (c.why == asAnswered || answered && !c.means("owner"))
		if mayStray {
			r.captions = appendCaption(r.captions, c.stray(text))
		}
	}
}

// stray returns what a cell says beyond the subject that the dealer has answered for.
func (c *column) stray(text string) caption {
	if !c.means("owner", "status", "treatment", "stage", "nature", "is-lab-grown", "is-natural", "species", "kind", "material") {
		return caption{}
	}
	rest := newTitle(c.name(), text)
	switch {
	case c.means("owner", "status"):
		rest.topics &^= parse.Ownership
	case c.means("treatment"):
		rest.topics &^= parse.Treatment
	case c.means("stage"):
		rest.topics &^= parse.Stage
	}
	return rest
}

// withCaptions asks about captions that contradict what would be assumed of the row, and adds the answers to said.
func (r kindReader) withCaptions(said parse.Kind) parse.Kind {
	for _, c := range slices.Backward(r.captions) {
		answer := r.list.answers[c.key("kind")]
		kind, err := parse.ReadKind(answer)
		unnamed := said.Material == 0 && said.Species == ""
		agreesOnNature := said.Nature != 0 || c.kind.Nature <= natural || r.nature == 0 || c.kind.Nature == r.nature
		switch {
		case answer == LeftOut:
		case err == nil && !kind.Jewelry:
			said.Nature = cmp.Or(said.Nature, kind.Nature)
			if unnamed {
				said.Material = kind.Material
				said.Species = kind.Species
			}
			if said.Nature == 0 && c.kind.Nature > natural && r.heading.Nature != labGrown {
				r.askCaption(c, "laboratory-grown "+answer, "natural "+answer)
			}
		case c.kind.Jewelry || kind.Jewelry:
			if r.jewelry = kind.Jewelry; !r.jewelry {
				r.askCaption(c, "jewelry")
			}
		case unnamed && r.contradictsStone(c.kind):
			r.askCaption(c, stoneChoice(c.kind))
		case agreesOnNature:
		case c.kind.Nature != labGrown:
			r.askCaption(c, words.InFull(c.kind.Nature))
		case c.source == "the heading" && r.heading.Nature == labGrown: // assumedNature asks
		case slices.Contains(r.titles, c) && r.titleKind.Nature == labGrown: // likewise, unless a heading says natural
		default:
			r.askCaption(c, "laboratory-grown", "other laboratory-grown gem")
		}
	}
	return said
}

// contradictsStone reports whether a caption names another stone than the row would be taken for.
func (r kindReader) contradictsStone(kind parse.Kind) bool {
	switch {
	case kind.Mixed && !strings.Contains(kind.Species, "other"): // "Diamonds and rubies"
		return false
	case r.stone.Species != "":
		return kind.Species != "" && kind.Species != r.stone.Species
	}
	return isOtherStone(kind) && (r.gradedAsDiamond() || cmp.Or(r.material, r.stone.Material) == diamond)
}

func stoneChoice(kind parse.Kind) string {
	return words.OneLine(words.InFull(kind.Nature) + " " + kind.Species + " " + words.Of(max(kind.Material, gem)))
}

func (r kindReader) askCaption(c caption, choices ...string) {
	r.blocking = append(r.blocking, &Question{
		Key:     c.key("kind"),
		Text:    fmt.Sprintf("What are the goods with %s?", c),
		Choices: append(choices, LeftOut),
		Labels:  map[string]string{LeftOut: "those words do not say what they are"},
		Open:    true,
	})
}

// codeKind returns what a match of grownCode stands for.
func codeKind(code string) parse.Kind {
	if strings.HasPrefix(code, "MOIS") {
		code = "moissanite"
	}
	return parse.Mentions(code).With(parse.Kind{Nature: labGrown})
}
