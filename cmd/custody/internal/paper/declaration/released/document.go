package released

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger/rules"
)

var (
	//go:embed document.html
	markup string
	//go:embed document.css
	style string
)

// WriteDocument writes declaration.html.
func (d *Declaration) WriteDocument(w io.Writer) error {
	t := template.Must(template.New("").Funcs(template.FuncMap{
		"style":   func() template.CSS { return template.CSS(style) },
		"capital": capital, "count": plural, "join": strings.Join, "byOwners": byOwners,
	}).Parse(markup))
	var page strings.Builder
	if err := t.ExecuteTemplate(&page, "declaration", d); err != nil {
		return err
	}
	_, err := io.WriteString(w, strings.Map(func(r rune) rune {
		if r > unicode.MaxLatin1 && unicode.Is(unicode.Bidi_Control, r) {
			return -1
		}
		return r
	}, page.String()))
	return err
}

// ownedAlike is a run of materials with the same owners, which the document prints once.
type ownedAlike struct {
	Materials []*Material
	Owners    []string
}

func byOwners(item *Item) (runs []ownedAlike) {
	for _, m := range item.Materials {
		if owners := m.Owners(); len(runs) == 0 || !slices.Equal(runs[len(runs)-1].Owners, owners) {
			runs = append(runs, ownedAlike{Owners: owners})
		}
		last := &runs[len(runs)-1]
		last.Materials = append(last.Materials, m)
	}
	return runs
}

// ownMark follows what is only the declarant's word.
const ownMark = "*"

// Summary says how much is declared and how much is not known.
func (o *Overview) Summary() string {
	c := o.Counts
	disputed := ""
	if c.Disputed > 0 {
		disputed = fmt.Sprintf(", disputed: %d", c.Disputed)
	}
	return fmt.Sprintf("%s with %s. Origin given: %d%s, unknown: %d. Not weighed: %d.",
		plural(c.Items, "item"), plural(c.Materials, "material"), c.Materials-c.Unknown-c.Disputed, disputed, c.Unknown, c.Unweighed)
}

// Scope says which goods the declarant chose.
func (h Heading) Scope() string {
	switch {
	case !h.WholeStock:
		return "a selection of goods"
	case h.LeftOut > 0:
		return "the whole stock, except " + plural(h.LeftOut, "item") + " of other owners"
	}
	return "the whole stock"
}

// String writes a sum with the number of lines that it leaves out.
func (m Mass) String() string {
	if m.Unweighed > 0 && m.Micrograms > 0 {
		return fmt.Sprintf("%s (%d not weighed)", m.Text, m.Unweighed)
	}
	return m.Text
}

// String names the refiner.
func (r *Refiner) String() string {
	return cmp.Or(refinerName(rules.Source{Refiner: r.Name, RefinerID: r.ID}), "refiner not known")
}

// printedMax bounds the items that the document names under one cause.
const printedMax = 500

// Printed names the items for the document.
func (c *Cause) Printed() string {
	if len(c.Items) > printedMax {
		return fmt.Sprintf(`%s and %d more; the workbook lists all under "Gaps and warnings"`,
			strings.Join(c.Items[:printedMax], ", "), len(c.Items)-printedMax)
	}
	return listOf(c.Items, "and")
}

func (m *Material) producerText() string { return join(", ", m.Producer, m.ProducerSaysSo) }

// Details has what is said of the origin beside its kind and countries.
func (m *Material) Details() string {
	return join("; ", after("mine ", m.Mine), after("produced by ", m.producerText()),
		after("refined by ", refinerName(rules.Source{Refiner: m.Refiner, RefinerID: m.RefinerID})),
		after("reported on ", m.ReportedOn), after("the record also names ", m.otherNames))
}

// Owners writes each chain as a line. Gaps are in brackets.
func (m *Material) Owners() (lines []string) {
	for _, chain := range m.Chains {
		steps := make([]string, len(chain))
		for i, step := range chain {
			steps[i] = step.String()
		}
		lines = append(lines, strings.Join(steps, " → "))
	}
	if m.MoreLots > 0 {
		lines = append(lines, fmt.Sprintf("[%s, whose owners are in the proof]", plural(m.MoreLots, "more lot")))
	}
	return lines
}

// String writes the step for a chain.
func (s Step) String() string {
	text := s.Who
	switch own := join(", ", s.Own.Name, after("invoice ", s.Own.Invoice), s.Own.Day); {
	case own == "":
	case s.Entry == 0:
		return "[earlier owners not recorded] → [" + own + ownMark + ", outside the ledger]"
	default:
		text = own + ownMark + ", " + s.Who
	}
	if text += after(", from ", s.Since); s.Gap {
		return "[" + text + "]"
	}
	return text
}
