package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Text writes the report for a terminal. Of long tables it writes the beginning, and
// says what it leaves out.
func (r *Report) Text(w io.Writer) {
	p := func(format string, args ...any) { fmt.Fprintf(w, format, args...) }
	p("%s\n", r.Title)
	for _, c := range r.Concerns.Adverse() {
		p("  %-17s %s %s\n", c.Rank, c.Item, c.Text)
	}
	for _, f := range r.since {
		p("  %-17s %s %s\n", f.Code, f.Item, f.Text)
	}
	if r.Notice != "" {
		p("  %s\n", r.Notice)
	}
	p("  ledger            %s, %d entries, %s\n", selfkept.Name(r.LedgerName), r.Size, telling.Moment(r.Time))
	p("  weakest level     %s\n", r.Weakest)
	if !slices.ContainsFunc(r.Items, func(i Item) bool { return i.Summarized }) {
		p("  made of           %s, including the goods themselves; the record begins in %s\n",
			telling.Count(r.Upstream, "item"), telling.Count(len(r.Begins), "place"))
	}
	for _, c := range r.Coverage {
		p("  %-17s %s: weakest %s%s\n", c.Substance, c.Text, c.Weakest, levels(c))
	}
	if len(r.Unknown) > 0 {
		p("\nNot known\n")
		for _, text := range r.Unknown {
			p("  - %s\n", text)
		}
	}
	for _, item := range r.Items {
		item.text(w)
	}
	if notes := r.Concerns.Notes(); len(notes) > 0 {
		p("\nNotes\n")
		for _, c := range notes[:min(len(notes), rowsMax)] {
			p("  %s  %s %s\n", c.Rank, c.Item, c.Text)
		}
		more(w, len(notes))
	}
	if len(r.Totals.Countries) > 0 {
		p("\n%s\n", r.countriesHeading())
		for _, c := range r.Totals.Countries {
			p("  %-10s %-8s only from there %s, may be from there %s\n", c.Substance, cmp.Or(c.Country, "unknown"), c.OnlyText, c.MayText)
		}
	}
	if len(r.Begins) > 0 {
		p("\nThe record begins\n")
	}
	for _, b := range r.Begins[:min(len(r.Begins), rowsMax)] {
		p("  %s  entry %d  %s: %s, by %s\n", telling.Date(b.Time), b.Index, b.What, b.Acquired, b.Party)
	}
	more(w, len(r.Begins))
	p("\nThis does not show\n")
	for _, text := range r.NotShown {
		p("  - %s\n", text)
	}
	if r.Bundle != nil {
		p("\nProof: a bundle of %d bytes, SHA-256 %s\n", r.Bundle.Bytes, r.Bundle.SHA256)
	}
}

func (r *Report) countriesHeading() string {
	if r.pearls {
		return "By source country"
	}
	return "By mining country"
}

// levels splits a coverage, if there is more than one level.
func levels(c Coverage) string {
	var list []string
	for _, l := range []struct {
		name       string
		micrograms uint64
	}{{"unknown", c.Unknown}, {"stated", c.Stated}, {"documented", c.Documented}, {"examined", c.Examined}, {"source-matched", c.SourceMatched}} {
		if l.micrograms > 0 {
			list = append(list, c.precision.sum(l.micrograms, false, c.material)+" "+l.name)
		}
	}
	if c.Unweighed > 0 && len(list) > 0 {
		list = append(list, telling.Count(c.Unweighed, "part")+" not weighed")
	}
	if len(list) < 2 {
		return ""
	}
	return " (" + strings.Join(list, ", ") + ")"
}

func more(w io.Writer, rows int) {
	if rows > rowsMax {
		fmt.Fprintf(w, "  … %d more; the JSON form has them\n", rows-rowsMax)
	}
}

func (i Item) text(w io.Writer) {
	p := func(format string, args ...any) { fmt.Fprintf(w, format, args...) }
	p("\n%s  %s, %s\n", i.Item, i.What, i.Mass.Text)
	p("  status   %s\n  held by  %s\n", i.Status, i.Held)
	for _, o := range i.Owned {
		p("  owned by %s", o.Owner)
		if uint64(o.Parts) != o.Of {
			p(", %d of %d parts", o.Parts, o.Of)
		}
		p("\n")
	}
	if i.treated != "" {
		p("  treatments: %s\n", i.treated)
	}
	if route := telling.Route(i.Route); route != "" {
		p("  route    %s\n", route)
	}
	for _, text := range i.Open {
		p("  open: %s\n", text)
	}
	for _, part := range i.Parts[:min(len(i.Parts), rowsMax)] {
		p("  - %s, %s\n", part.What, part.Mass.Text)
		for _, c := range part.Components {
			weight := c.Mass.Text
			if c.Mass.Unknown {
				weight += ":"
			}
			p("      %s %s (%s)", weight, strings.TrimSpace(c.Metal+" "+c.Text), c.Evidence)
			if len(c.Papers) > 0 {
				p(", documents of entries %s", strings.Trim(fmt.Sprint(c.Papers[:min(len(c.Papers), 5)]), "[]"))
			}
			p("\n")
		}
	}
	more(w, len(i.Parts))
	notes := slices.Concat(i.OriginNotes.WithCode(telling.Restated).Texts(), i.Gradings, i.Corrections)
	for _, text := range notes[:min(len(notes), rowsMax)] {
		p("  %s\n", text)
	}
	more(w, len(notes))
	for _, h := range i.Holders[:min(len(i.Holders), rowsMax)] {
		until := "now"
		if h.To != 0 {
			until = telling.Date(h.To)
		} else if h.EndUnknown {
			until = "not shown"
		}
		p("  %s to %-10s  %s; owned by %s (%s)\n", telling.Date(h.From), until, h.Holder, h.Owner, h.How)
	}
	more(w, len(i.Holders))
	for _, chain := range i.Chains {
		p("  owners: %s\n", chain)
	}
	if len(i.Documents) > 0 {
		p("  documents: %s\n", telling.List(i.Documents, "and"))
	}
	for _, e := range i.Entries[:min(len(i.Entries), rowsMax)] {
		p("  %s  entry %d  %s %s\n", telling.Date(e.Time), e.Index, e.Party, e.What)
	}
	more(w, len(i.Entries))
	for _, g := range i.Gaps[:min(len(i.Gaps), rowsMax)] {
		p("  gap: %s %s\n", g.Item, g.Text)
	}
	more(w, len(i.Gaps))
}
