package declaration

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/report/paper"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemStatement is a form filled for one item.
type itemStatement struct {
	form   Statement // without Items and Warnings
	points []Cause
}

func (item *Item) addStatements(known *summary.Summary) error {
	us := paper.USLoose
	if known.Matter.Form == custodyv1.Form_FORM_PIECE || isSet(known) {
		us = paper.USJewelry
	}
	var diamonds Mass
	for _, part := range known.Parts {
		if m := part.Matter; m.Material == custodyv1.Material_MATERIAL_DIAMOND && (m.Nature == custodyv1.Nature_NATURE_NATURAL || m.NatureUnknown()) {
			diamonds.add(massOf(m.Mass, m.Material), m.Material)
		}
	}
	if diamonds == (Mass{}) {
		return nil
	}
	record := paper.Record{Goods: []paper.Goods{{ID: item.id, Summary: known}}}
	for _, kind := range []paper.Kind{us, paper.EUOrigin} {
		d, err := record.Fill(kind, paper.Details{InWords: true})
		if err != nil {
			return err
		}
		s := itemStatement{form: Statement{Kind: string(kind), Title: d.Title, Text: d.Statement, Mass: diamonds}}
		for _, f := range d.Fields {
			if f.Label != "Company letterhead" { // the document has it
				s.form.Blanks = append(s.form.Blanks, f.Label)
			}
		}
		for _, p := range d.Points {
			c := Cause{Code: string(p.Code), Rank: p.Rank, Text: sentence(p.Text)}
			s.points = append(s.points, c)
			if p.Filed() && p.OfForm() {
				item.againstStatements = append(item.againstStatements, c)
			}
		}
		item.statements = append(item.statements, s)
	}
	return nil
}

// statements joins the items' forms. A form that lists no goods is left out.
func statements(items []*Item) []*Statement {
	all := []*Statement{}
	for _, kind := range paper.Kinds {
		joined := &Statement{}
		points := map[*Item][]Cause{}
		for _, item := range items {
			at := slices.IndexFunc(item.statements, func(s itemStatement) bool { return s.form.Kind == string(kind) })
			if at < 0 {
				continue
			}
			s := item.statements[at]
			points[item] = s.points
			s.form.Items = append(joined.Items, item.Label)
			s.form.Mass.add(joined.Mass, custodyv1.Material_MATERIAL_DIAMOND)
			*joined = s.form
		}
		if len(joined.Items) > 0 {
			joined.Warnings = group(items, func(item *Item) []Cause { return points[item] })
			all = append(all, joined)
		}
	}
	return all
}
