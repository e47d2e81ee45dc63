package tradeform

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const blank = "______________________________"

const (
	warned  = "The record has these concerns:"
	advised = "Before you sign (for you alone, not part of the form):"
)

func (d *Document) foot() string {
	if selfkept.Is(d.Ledger) {
		return "Filled from the shop's records. Blank lines are what those do not know. " + selfkept.Notice
	}
	proof := "a bundle"
	if len(d.goods) > 0 && d.goods[0].entries == nil {
		proof = "the summary that the associations signed"
	}
	return fmt.Sprintf("Filled from the ledger %s at %d entries. Blank lines are what the ledger does not know. "+
		"Its record is proven by %s, not by this form.", d.Ledger, d.Entries, proof)
}

// stopped returns the line that heads a form of goods with a stop, or "".
func (d *Document) stopped() string {
	var labels []string
	for _, c := range d.Concerns.AtLeast(summary.Stop) {
		labels = append(labels, telling.Label(c.Concern.Concern))
	}
	if labels == nil {
		return ""
	}
	slices.Sort(labels)
	return "Stop: " + telling.List(slices.Compact(labels), "and") + ". See the concerns above the signature."
}

// Text writes the document for a terminal or a text file.
func (d *Document) Text(w io.Writer) {
	fmt.Fprintf(w, "%s\n\n", d.Title)
	if text := d.stopped(); text != "" {
		fmt.Fprintf(w, "%s\n\n", text)
	}
	split := d.signing()
	fields(w, d.Fields[:split])
	if len(d.Types) > 0 {
		fmt.Fprintln(w, "\nType of transfer")
	}
	for _, c := range d.Types {
		box := " "
		if c.Ticked {
			box = "x"
		}
		fmt.Fprintf(w, "  [%s] %s\n", box, c.Text)
	}
	if len(d.Lines) > 0 {
		fmt.Fprintln(w, "\nGoods")
	}
	for _, l := range d.Lines {
		fmt.Fprintf(w, "  %s  %s", l.Item, l.What)
		for _, more := range []struct{ label, value string }{
			{"pieces", l.Count}, {"mass", l.Mass}, {"numbers", l.Numbers}, {"origin", l.Origin},
			{"treatments", l.Treatments}, {"route", l.Route},
		} {
			if more.value != "" {
				fmt.Fprintf(w, "; %s: %s", more.label, more.value)
			}
		}
		fmt.Fprintln(w)
	}
	if len(d.Matrix) > 0 {
		fmt.Fprintf(w, "\n  %-12s %16s %16s %16s %16s %16s\n", "", "mined", "by-product", "recycled", "grandfathered", "not known")
	}
	for _, m := range d.Matrix {
		fmt.Fprintf(w, "  %-12s %16s %16s %16s %16s %16s\n", m.Metal, m.Mined, m.ByProduct, m.Recycled, m.Grandfathered, m.LessIsKnown)
	}
	fmt.Fprintf(w, "\n%s\n", d.Statement)
	for _, remark := range d.remarks() {
		fmt.Fprintln(w, remark)
	}
	for _, line := range d.calmLines() {
		fmt.Fprintln(w, line.Sentence)
	}
	writePoints(w, warned, d.alarms())
	fmt.Fprintln(w)
	fields(w, d.Fields[split:])
	fmt.Fprintf(w, "\n%s\n", d.foot())
	writePoints(w, advised, d.Advice())
}

// remarks returns the sentences that stand directly below the statement.
func (d *Document) remarks() (list []string) {
	if d.OwnWording {
		list = append(list, OwnWordingNote)
	}
	if d.UnknownOrigin != "" {
		list = append(list, UnknownOriginLead+d.UnknownOrigin+".")
	}
	return append(list, d.OriginNotes...)
}

// originNotes returns the sentences on restated goods. A sentence names its item if the form has several items.
func (d *Document) originNotes() (list []string) {
	for _, item := range d.goods {
		for _, text := range telling.OriginNotesOf(item.Summary).Texts() {
			if len(d.goods) > 1 {
				text = telling.Capital(item.about.Subject) + ": " + text
			}
			list = append(list, text)
		}
	}
	return list
}

func writePoints(w io.Writer, heading string, points []Point) {
	if len(points) > 0 {
		fmt.Fprintf(w, "\n%s\n", heading)
	}
	for _, p := range points {
		fmt.Fprintf(w, "  %s: %s\n", p.Rank, p)
	}
}

func fields(w io.Writer, fields []Field) {
	for _, f := range fields {
		fmt.Fprintf(w, "%-45s %s\n", f.Label, cmp.Or(f.Value, blank))
	}
}

// signing gives where the fields begin that stand below the statement: the last two.
func (d *Document) signing() int { return max(0, len(d.Fields)-2) }
