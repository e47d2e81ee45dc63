package declaration

import (
	"cmp"
	"html/template"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// goodsRow is a line as the document prints it.
type goodsRow struct {
	*Line
	Parts     []partRow
	Marks     []mark
	OwnMass   Mass
	NoOrigins bool // a long table says so once for all parts

	fragments fragments // shared by all rows
}

// partRow is a part of each item of a line, with its origins.
type partRow struct {
	Name, Treatments string
	Origins          []originCell
}

// originCell has a weight if the part has several origins, and a metal if that is not the part's first.
type originCell struct {
	Text, Weight, Metal string
	Basis               provenance.Basis
	Disputed            bool
}

// mark stands on a line for a concern, which the document words once.
type mark struct {
	*lineRow[Cause]
	Label string
}

// goodsColumn is a column that a long table leaves out if all lines agree.
type goodsColumn struct {
	Shown bool
	Same  string // of all lines, if it is left out
}

func (f *filing) column(of func(*Line) string) goodsColumn {
	first := of(f.lines[0])
	if len(f.lines) > detailMax && !slices.ContainsFunc(f.lines, func(l *Line) bool { return of(l) != first }) {
		return goodsColumn{Same: first}
	}
	return goodsColumn{Shown: true}
}

// addGoods needs the alarms and notes.
func (f *filing) addGoods() {
	marks := map[*Item][]mark{}
	for _, row := range slices.Concat(f.Alarms, f.Notes) {
		for _, item := range row.items {
			marks[item] = append(marks[item], mark{row, markLabel(item, row.Value)})
		}
	}
	unit := f.lines[0].matter.Material
	shared := fragments{}
	for _, l := range f.lines {
		f.Goods = append(f.Goods, goodsRow{
			Line: l, Parts: l.partRows(f.Long()), Marks: marks[l.first], OwnMass: l.ownMass(),
			NoOrigins: f.Long() && l.lacksOrigins(), fragments: shared,
		})
		if !telling.IsStone(l.matter.Material) {
			unit = custodyv1.Material_MATERIAL_METAL
		}
		f.Weight.add(l.Mass, unit)
		f.OwnWeight.add(l.ownMass(), unit)
	}
	customs := f.Declarant.For.IsCustoms()
	if customs || slices.ContainsFunc(f.lines, func(l *Line) bool { return l.HSCode.Value() != "" }) {
		f.Tariff = f.column((*Line).TariffText)
	}
	if customs || slices.ContainsFunc(f.lines, func(l *Line) bool { return l.MadeIn.Value() != "" }) {
		f.MadeIn = f.column((*Line).MadeInText)
	}
	f.Quantity = f.column((*Line).Quantity)
}

// MadeInUS reports whether a line could be read as "Made in USA", which assembly alone does not earn.
func (f *filing) MadeInUS() bool {
	return slices.ContainsFunc(f.lines, func(l *Line) bool { return l.MadeIn.Recorded == "US" })
}

func markLabel(item *Item, c Cause) string {
	if c.ofFigures {
		return "the declarant corrects the record: " + oneLine(telling.Correction(summary.Concern{Changes: item.figures}))
	}
	for _, own := range item.worded {
		if own.Text == c.Text && c.Rank >= summary.Warning {
			return telling.Label(own.Concern)
		}
	}
	return ""
}

// Description returns the declarant's name for the goods, or else what they are if their parts do not say it.
func (r goodsRow) Description() string {
	switch name := r.first.PlainName(); {
	case name != "":
		return name + ownMark
	case r.matter.Form != custodyv1.Form_FORM_PIECE:
		return ""
	case r.Count > 1:
		return "pieces of jewelry"
	}
	return "piece of jewelry"
}

// PartsHTML returns the parts with their origins. Templates have escaped all of its text.
func (r goodsRow) PartsHTML() (template.HTML, error) {
	type heading struct{ Name, Treatments string }
	var html strings.Builder
	for i, part := range r.Parts {
		if i > 0 {
			html.WriteString(" · ")
		}
		if err := r.fragments.write(&html, "part", heading{part.Name, part.Treatments}); err != nil {
			return "", err
		}
		if r.NoOrigins {
			continue
		}
		for _, origin := range part.Origins {
			if err := r.fragments.write(&html, "part-origin", origin); err != nil {
				return "", err
			}
		}
	}
	return template.HTML(html.String()), nil
}

// Each reports whether the parts are those of each of several items.
func (r goodsRow) Each() bool { return len(r.Items) > 1 }

// Corrected reports whether the declarant gives other figures than those of the parts.
func (r goodsRow) Corrected() bool { return r.first.figures != nil }

// Serials returns the serial and report numbers of a piece.
func (r goodsRow) Serials() []string { return r.names[len(r.Parts):] }

// Offered reports whether the line is the offered part of a lot.
func (r goodsRow) Offered() bool { return r.first.Portion }

// lacksOrigins reports whether a line has several parts, and nothing is said of the origin of any.
func (l *Line) lacksOrigins() bool {
	return len(l.terse) > 1 && !slices.ContainsFunc(l.first.Materials, func(m *Material) bool { return m.Disputed || m.OriginText() != unknown })
}

// partRows leaves out the other metals of an alloy if nothing is said of them.
func (l *Line) partRows(terse bool) []partRow {
	all := l.first.Materials
	rows := make([]partRow, all[len(all)-1].part+1)
	for n := range rows {
		row := &rows[n]
		if row.Name = l.names[n]; terse {
			row.Name = l.terse[n]
		}
		var shown []*Material
		for _, m := range all {
			if m.part == n {
				row.Treatments = telling.TreatmentWords(m.Treatments)
				if !m.Alloying || m.OriginText() != unknown && !m.ofAlloy {
					shown = append(shown, m)
				}
			}
		}
		for _, m := range shown {
			cell := originCell{Text: m.OriginText(), Disputed: m.Disputed || m.answers != nil}
			if !m.Unknown() {
				cell.Basis = m.word.Basis
			} else if !m.Disputed {
				cell.Text = "origin " + cell.Text
			}
			if len(shown) > 1 {
				cell.Weight = m.Mass.String()
			}
			if m.Alloying || slices.ContainsFunc(shown, func(o *Material) bool { return o.Code != m.Code }) {
				cell.Metal = m.Material
			}
			row.Origins = append(row.Origins, cell)
		}
	}
	return rows
}

// WeightText is short for what was not weighed.
func (r goodsRow) WeightText() string {
	if r.Mass.Micrograms == 0 {
		return telling.Capital(unknown)
	}
	return r.Mass.String()
}

// materialSum has the totals of one material.
type materialSum struct {
	Material string
	Mass     Mass
	Origins  []*Total
}

// materialSums returns the sums that have something to say of an origin, and then those of wholly unknown origin.
func materialSums(totals []*Total) (stated, unstated []*materialSum) {
	var sums []*materialSum
	for n, t := range totals {
		if n == 0 || totals[n-1].Material != t.Material {
			sums = append(sums, &materialSum{Material: cmp.Or(t.plainName, t.Material)})
		}
		sum := sums[len(sums)-1]
		sum.Mass.add(t.Mass, t.unit)
		sum.Origins = append(sum.Origins, t)
	}
	for _, sum := range sums {
		slices.SortStableFunc(sum.Origins, func(a, b *Total) int { return cmp.Compare(b.Mass.Micrograms, a.Mass.Micrograms) })
		if slices.ContainsFunc(sum.Origins, func(t *Total) bool { return t.Disputed || t.OriginText() != unknown }) {
			stated = append(stated, sum)
		} else {
			unstated = append(unstated, sum)
		}
	}
	return stated, unstated
}
