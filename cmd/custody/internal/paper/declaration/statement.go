package declaration

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemStatement is a form filled for one item.
type itemStatement struct {
	form      Statement // without Items and Warnings
	points    []Cause
	printed   []Cause // the points, with the nature of each stone that they name
	documents string  // on the origin, with commas between
}

const documentsField = "Documents on record"

// everyKind returns the statements of a declaration without a destination.
func everyKind(known *summary.Summary) []tradeform.Kind {
	switch {
	case diamondsOf(known, tradeform.EUOrigin) == Mass{}:
		return nil
	case known.Matter.Form == custodyv1.Form_FORM_PIECE || isSet(known):
		return []tradeform.Kind{tradeform.USJewelry, tradeform.EUOrigin}
	}
	return []tradeform.Kind{tradeform.USLoose, tradeform.EUOrigin}
}

// diamondsOf returns the mass of the diamonds that a statement is about.
func diamondsOf(known *summary.Summary, kind tradeform.Kind) (diamonds Mass) {
	for _, part := range known.Parts {
		if kind.Lists(part.Matter) {
			diamonds.add(massOf(part.Matter.Mass, part.Matter.Material), part.Matter.Material)
		}
	}
	return diamonds
}

func (item *Item) addStatements(known *summary.Summary, to Destination) error {
	var kinds []tradeform.Kind
	if to == "" {
		kinds = everyKind(known)
	} else {
		kinds = tradeform.KindsFor(string(to), known, item.Own.HSCode)
	}
	if item.exemptions = nil; to.IsCustoms() && len(kinds) == 0 {
		item.exemptions = tradeform.Exemptions(string(to), known, item.Own.HSCode)
	}
	item.needsKimberley = tradeform.NeedsKimberley(known)
	item.statements = nil
	item.againstStatements = nil
	record := tradeform.Record{Goods: []tradeform.Goods{{ID: item.id, Summary: known}}}
	for _, kind := range kinds {
		d, err := record.Fill(kind, tradeform.Details{InWords: true})
		if err != nil {
			return err
		}
		s := itemStatement{form: Statement{Kind: string(kind), Title: d.Title, Text: d.Statement, Source: d.Source, Mass: diamondsOf(known, kind)}}
		if micrograms, unweighed := kind.UnknownOrigin(known); micrograms > 0 || unweighed > 0 {
			s.form.UnknownOrigin.add(Mass{Micrograms: micrograms, Unweighed: unweighed}, custodyv1.Material_MATERIAL_DIAMOND)
		}
		for _, f := range d.Fields {
			if f.Label == documentsField {
				s.documents = f.Value
			}
			if f.Label != "Company letterhead" { // the document has it
				s.form.Blanks = append(s.form.Blanks, f.Label)
			}
		}
		for _, p := range d.Points {
			c := Cause{Code: string(p.Code), Rank: p.Rank, Text: sentence(p.Text)}
			s.printed = append(s.printed, c)
			if !p.OfForm() {
				c.Text = telling.Sentence(p.Concern)
			}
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
	for _, kind := range tradeform.Kinds {
		joined := &Statement{}
		points := map[*Item][]Cause{}
		for _, item := range items {
			s, ok := item.statement(string(kind))
			if !ok {
				continue
			}
			points[item] = slices.Concat(s.points, item.ownObjections())
			s.form.Items = append(joined.Items, item.Label)
			s.form.Mass.add(joined.Mass, custodyv1.Material_MATERIAL_DIAMOND)
			if joined.UnknownOrigin != (Mass{}) {
				s.form.UnknownOrigin.add(joined.UnknownOrigin, custodyv1.Material_MATERIAL_DIAMOND)
			}
			*joined = s.form
		}
		if len(joined.Items) > 0 {
			joined.Warnings = group(items, func(item *Item) []Cause { return points[item] })
			all = append(all, joined)
		}
	}
	return all
}

// reword puts the declarant's wordings in place of the built-in ones. What the record says against a statement stays.
func (d *Declaration) reword(wordings []Wording) {
	for _, s := range d.Statements {
		at := slices.IndexFunc(wordings, func(w Wording) bool { return w.Kind == s.Kind })
		if at < 0 {
			continue
		}
		s.Title = tradeform.Kind(s.Kind).Title()
		s.Text = words.Paragraphs(words.CutText(wordings[at].Text))
		s.Source = ""
		s.OwnWording = true
	}
}

// IsDraft reports whether the text is neither an official one nor the declarant's.
func (s *Statement) IsDraft() bool { return s.Source == "" && !s.OwnWording }

// HowToFile says how the statements reach customs. It returns "" without a destination or without statements.
func (d *Declaration) HowToFile() string {
	if len(d.Statements) == 0 {
		return ""
	}
	return tradeform.HowToFile(string(d.Declarant.For))
}

// addCustomsGaps sets NoStatement and LacksKimberley.
func (d *Declaration) addCustomsGaps() {
	for _, item := range d.Items {
		if item.needsKimberley && len(d.Declarant.Shipment.Kimberley) == 0 {
			d.LacksKimberley = append(d.LacksKimberley, item.Label)
		}
		if len(d.Statements) == 0 {
			d.NoStatement = append(d.NoStatement, item.exemptions...)
		}
	}
	slices.Sort(d.NoStatement)
	if d.NoStatement = slices.Compact(d.NoStatement); len(d.Statements)+len(d.NoStatement) == 0 {
		d.NoStatement = []tradeform.Exemption{tradeform.ExemptNoDiamond}
	}
}

func (item *Item) statement(kind string) (itemStatement, bool) {
	for _, s := range item.statements {
		if s.form.Kind == kind {
			return s, true
		}
	}
	return itemStatement{}, false
}

// fillStatements fills the blanks for which the declarant or the record has a value.
func (d *Declaration) fillStatements() {
	own, shipment := d.Declarant, d.Declarant.Shipment
	importer := shipment.Buyer
	values := map[string]string{
		"Date": own.Day, "Invoice number": shipment.Invoice, "Entry number": shipment.Entry, "Customs declaration": shipment.Entry,
		"Importer: country": telling.Country(importer.Country), "Importer: EORI number": shipment.ImporterID,
		"Supplier: company": shipment.Seller.Name, "Supplier: country": telling.Country(shipment.Seller.Country),
	}
	if own.Imports() {
		importer.Name = own.Name
		values["Importer: address"] = own.Address
		values["Supplier: address"] = shipment.Seller.Address
	} else {
		values["Supplier: address"] = own.Address
		delete(values, "Date") // the importer dates its own signature
	}
	values["Importer: company"] = importer.Name
	for _, s := range d.Statements {
		values[documentsField] = cmp.Or(documentsFor(s.Kind, d.Items), "None")
		labels := slices.Concat([]string{"Invoice number", "Importer: company"}, s.Blanks)
		s.Blanks = nil
		for i, label := range labels {
			switch value := oneLine(values[label]); {
			case slices.Contains(labels[i+1:], label):
			case value == "":
				s.Blanks = append(s.Blanks, label)
			default:
				s.Filled = append(s.Filled, tradeform.Field{Label: label, Value: value})
			}
		}
	}
}

// documentsFor names the documents on the origin with their lines, since other lines may have none.
func documentsFor(kind string, items []*Item) string {
	var texts []string
	for _, row := range lineRows(items, func(item *Item) (documents []string) {
		for _, s := range item.statements {
			if s.form.Kind == kind && s.documents != "" {
				documents = append(documents, s.documents)
			}
		}
		return documents
	}) {
		texts = append(texts, row.Value+" (line "+row.Lines()+")")
	}
	return strings.Join(texts, "; ")
}
