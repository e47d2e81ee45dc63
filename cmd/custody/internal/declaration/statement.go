package declaration

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report/paper"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemStatement is a form filled for one item.
type itemStatement struct {
	form   Statement // without Items and Warnings
	causes []string
}

// plainer rewords warnings of a form for a reader who does not have the form's lines.
var plainer = map[string]string{
	"the statement is asked for from 0.5 ct on": lighterCause,
	paper.LighterStones:                         lighterCause,
}

const lighterCause = "only diamonds of 0.5 ct or more need this statement, and these goods have lighter ones"

func (item *Item) addStatements(g *provenance.Graph, i *provenance.Item) error {
	us := paper.USLoose
	if i.Matter.Form == custodyv1.Form_FORM_PIECE || i.Set() {
		us = paper.USJewelry
	}
	var diamonds Mass
	for _, part := range i.Parts() {
		if m := part.Matter; m.Material == custodyv1.Material_MATERIAL_DIAMOND && (m.Nature == custodyv1.Nature_NATURE_NATURAL || m.NatureUnknown()) {
			diamonds.add(massOf(m.Mass, m.Material), m.Material)
		}
	}
	for _, kind := range []paper.Kind{us, paper.EUOrigin} {
		d, err := paper.Fill(kind, g, []*provenance.Item{i}, paper.Details{InWords: true})
		if err != nil {
			return err
		}
		if len(d.Lines) == 0 { // the form is not about this item, so neither are its warnings
			continue
		}
		s := itemStatement{form: Statement{Kind: string(kind), Title: d.Title, Text: d.Statement, Mass: diamonds}}
		for _, f := range d.Fields {
			if f.Label != "Company letterhead" { // the document has it
				s.form.Blanks = append(s.form.Blanks, f.Label)
			}
		}
		for _, warning := range d.Warnings {
			// A warning about an item or part begins with its id. The others say that the form does not apply.
			if _, cause, ok := strings.Cut(warning, ": "); ok {
				s.causes = append(s.causes, telling.Capital(cmp.Or(plainer[cause], cause))+".")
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
		joined, warnings := &Statement{}, causes{}
		for _, item := range items {
			at := slices.IndexFunc(item.statements, func(s itemStatement) bool { return s.form.Kind == string(kind) })
			if at < 0 {
				continue
			}
			s := item.statements[at]
			for _, text := range s.causes {
				warnings.add(Cause{Text: text}, item)
			}
			s.form.Items = append(joined.Items, item.Label)
			s.form.Mass.add(joined.Mass, custodyv1.Material_MATERIAL_DIAMOND)
			*joined = s.form
		}
		if len(joined.Items) > 0 {
			joined.Warnings = warnings.sorted()
			all = append(all, joined)
		}
	}
	return all
}
