package report

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// Measures of a drawing, in pixels. It is as wide as a phone, so that nothing is scaled down.
const (
	drawingWidth = 350
	indent       = 16
	indentMax    = 8 * indent
	padding      = 8
	boxGap       = 12
	lineHeight   = 18
	letterWidth  = 8 // an SVG cannot wrap text; few fonts of 14 pixels are wider on average
)

const drawingStyle = `.lineage { --paper: #fff; --box: #e9eff5; color: #14171a; background: var(--paper); font: 14px system-ui, sans-serif }
.lineage:root { margin: 16px auto }
.lineage text { fill: currentColor }
.lineage rect { fill: var(--box) }
.lineage path, .lineage .dotted { fill: none; stroke: currentColor; stroke-width: 1.5 }
.lineage .dotted { stroke-dasharray: 2 3 }
@media screen and (prefers-color-scheme: dark) { .lineage { --paper: #141618; --box: #202a33; color: #eceef0 } }`

// SVG draws the lineage: the item on top, and below each item what it was made of. Up to
// DrawnMax items are drawn one by one. Of more, long runs and the smallest inputs are folded
// into boxes that say how many there are. The drawing has no scripts and no links.
func (l *Lineage) SVG(w io.Writer) error {
	// Without it, a phone lays the file out as wide as a desk screen.
	const viewport = `<meta xmlns="http://www.w3.org/1999/xhtml" name="viewport" content="width=device-width, initial-scale=1"/>`
	_, err := io.WriteString(w, l.drawing(viewport, l.adverse(), strings.Join(append(l.OriginNotes.Texts(), l.Notice), " ")))
	return err
}

func (l *Lineage) drawing(head string, concerns []telling.Concern, notice string) string {
	d := &drawing{lineage: l, boxes: l.fold(), drawn: map[*box]bool{}, y: 1}
	for _, c := range concerns {
		fmt.Fprintf(d, `<g data-concern="%s" data-rank="%s">`, escape(string(c.Code)), c.Rank)
		d.box(1, false, "⚠ "+c.Rank.String(), c.Text)
		d.WriteString("</g>\n")
	}
	d.tree(d.boxes[0], 1)
	if slices.ContainsFunc(l.Nodes, func(n Node) bool { return n.Unknown }) {
		d.y += lineHeight
		fmt.Fprintf(d, `<text x="1" y="%d">Dotted: not all of its origin is on record.</text>`, d.y-padding)
	}
	for _, line := range wrap(notice, drawingWidth/letterWidth) {
		d.y += lineHeight
		fmt.Fprintf(d, `<text x="1" y="%d">%s</text>`, d.y-padding, escape(line))
	}
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" class="lineage" viewBox="0 0 %d %d" width="%[1]d" height="%[2]d" role="img" aria-label="%[3]s">
<title>%[3]s</title>%s
<style>%s</style>
%s</svg>
`, drawingWidth, d.y, escape("Lineage: "+l.Nodes[l.subject()].name), head, drawingStyle, d)
}

// drawing collects elements from top to bottom.
type drawing struct {
	strings.Builder
	lineage *Lineage
	boxes   []*box
	drawn   map[*box]bool
	y       int // where the next box begins
}

// tree draws a box and its inputs. A single input stands straight below; several branch off a line.
func (d *drawing) tree(b *box, x int) {
	name, title, dotted, details := b.text, b.text, false, []string(nil)
	if b.node >= 0 {
		n := &d.lineage.Nodes[b.node]
		name, title = n.name, fmt.Sprintf("Item %s, %s; %s", n.Item, n.Status, n.Made)
		if n.Party != "" {
			title += ", by " + n.Party
		}
		dotted, details = n.Unknown, n.details
	}
	if d.drawn[b] {
		d.box(x, dotted, name, "the same as above")
		return
	}
	d.drawn[b] = true
	fmt.Fprintf(d, "<g><title>%s</title>", escape(title))
	d.box(x, dotted, name, details...)
	d.WriteString("</g>\n")

	bottom, right := d.y-boxGap, min(x+indent, indentMax)
	for _, in := range b.inputs {
		if len(b.inputs) == 1 {
			fmt.Fprintf(d, `<path d="M%d %dV%d"/>`, x+indent, bottom, d.y)
			d.tree(d.boxes[in], x)
		} else {
			fmt.Fprintf(d, `<path d="M%d %dV%dH%d"/>`, right-indent/2, bottom, d.y+lineHeight, right)
			d.tree(d.boxes[in], right)
		}
	}
}

func (d *drawing) box(x int, dotted bool, name string, details ...string) {
	width := drawingWidth - 1 - x
	lines := wrap(name, (width-2*padding)/(letterWidth+1))
	bold := len(lines)
	for _, text := range details {
		lines = append(lines, wrap(text, (width-2*padding)/letterWidth)...)
	}
	height, class := len(lines)*lineHeight+3*padding/2, ""
	if dotted {
		class = "dotted"
	}
	fmt.Fprintf(d, `<rect x="%d" y="%d" width="%d" height="%d" rx="2" class="%s"/>`, x, d.y, width, height, class)
	for n, line := range lines {
		weight := 400
		if n < bold {
			weight = 600
		}
		fmt.Fprintf(d, `<text x="%d" y="%d" font-weight="%d">%s </text>`, x+padding, d.y+(n+1)*lineHeight+2, weight, escape(line))
	}
	d.y += height + boxGap
}

// wrap breaks a text between words into lines of so many letters.
func wrap(text string, letters int) (lines []string) {
	for word := range strings.FieldsSeq(telling.Capital(text)) {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+word) < letters {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

func escape(text string) string {
	var b strings.Builder
	xml.EscapeText(&b, []byte(look.Plain(text)))
	return b.String()
}
