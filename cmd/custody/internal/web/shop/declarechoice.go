package shop

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

// entryFields ask for what a customs entry needs and the record may lack.
var entryFields = []site.Field{
	{Name: "number", Label: "Invoice number"},
	{Name: "exported-from", Label: "Country of export"},
	{Name: "made-in", Label: "Country of manufacture"},
	{Name: "hs", Label: "Tariff code"},
	{Name: "entry", Label: "Customs entry number"},
	{Name: "importer-id", Label: "Importer or EORI number"},
}

// entryChecks are the points of the checklist that a field of entryFields settles.
var entryChecks = []struct {
	field   string
	missing fault.Code
	settled string
}{
	{"number", papers.InvoiceMissing, "The invoice number is given."},
	{"exported-from", papers.ExportMissing, "The country of export is given."},
	{"made-in", papers.ManufactureMissing, "No country of manufacture is missing."},
	{"hs", papers.TariffMissing, "Every line has a tariff code."},
}

// tariffLinesMax bounds the lines that get a field of their own.
const tariffLinesMax = 1000

// declarationChoice is the form of the declaration's page.
type declarationChoice struct {
	Request papers.DeclareRequest
	Form    url.Values
}

func readDeclarationChoice(form url.Values) (_ *declarationChoice, err error) {
	value := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	last := func(name string) string { return append([]string{""}, form[name]...)[len(form[name])] } // a button follows its hidden field
	r := papers.DeclareRequest{
		NameSuppliers: last("suppliers") != "",
		Shipment:      value("shipment"), Sale: value("sale"), Supplier: value("supplier"), Invoice: value("invoice"),
	}
	for _, text := range form["item"] {
		id, err := ledger.ParseItemID(text)
		if err != nil {
			return nil, site.ErrNoPage
		}
		r.Items = append(r.Items, id)
	}
	if r.For, err = declaration.ParseDestination(last("for")); err != nil || len(form["line"]) != len(form["line-hs"]) || len(form["line"]) != len(form["line-made-in"]) {
		return nil, site.ErrNoPage
	}
	if r.For != "" {
		r.Number = value("number")
		r.ExportedFrom = value("exported-from")
		r.MadeIn = value("made-in")
		r.Entry = value("entry")
		r.ImporterID = value("importer-id")
		r.HSCodes = map[string]string{"": value("hs")}
		r.MadeInByLine = map[string]string{}
		for i, labels := range form["line"] {
			for label := range strings.SplitSeq(labels, "\t") {
				r.HSCodes[label] = strings.TrimSpace(form["line-hs"][i])
				r.MadeInByLine[label] = strings.TrimSpace(form["line-made-in"][i])
			}
		}
		isEmpty := func(_, value string) bool { return value == "" }
		maps.DeleteFunc(r.HSCodes, isEmpty)
		maps.DeleteFunc(r.MadeInByLine, isEmpty)
	}
	return &declarationChoice{r, form}, nil
}

// Destinations returns the choices of the form.
func (*declarationPage) Destinations() []declaration.Destination { return declaration.Destinations }

// Fields returns entryFields.
func (*declarationPage) Fields() []site.Field { return entryFields }

// Lacks reports whether the checklist asks for a field.
func (p *declarationPage) Lacks(field string) bool {
	for _, check := range entryChecks {
		if check.field == field && p.Declared != nil {
			return slices.ContainsFunc(p.Declared.Advice, func(a papers.Advice) bool { return a.Code == check.missing })
		}
	}
	return false
}

// Settled returns the points of the checklist that are checked off. Only a declaration for customs has such points.
func (p *declarationPage) Settled() (points []string) {
	for _, check := range entryChecks {
		if p.Request.For.IsCustoms() && !p.Lacks(check.field) {
			points = append(points, check.settled)
		}
	}
	return points
}

// Fix says how to settle a point of advice.
func (*declarationPage) Fix(a papers.Advice) string { return site.NextSteps[a.Remedy()] }

// tariffLine has the fields of one line.
type tariffLine struct {
	Items        []string
	Code, MadeIn string
}

func (l tariffLine) Label() string { return words.Some(l.Items, 2, "and") }

// TariffLines returns a field for each line, if there are several. After a problem they are those that were sent.
func (p *declarationPage) TariffLines() (lines []tariffLine) {
	add := func(items []string) {
		lines = append(lines, tariffLine{items, p.Request.HSCodes[items[0]], p.Request.MadeInByLine[items[0]]})
	}
	if p.Declared == nil {
		for _, labels := range p.Form["line"] {
			add(strings.Split(labels, "\t"))
		}
	} else if all := p.Declared.Lines; len(all) > 1 && len(all) <= tariffLinesMax {
		for _, l := range all {
			add(l.Items)
		}
	}
	return lines
}
