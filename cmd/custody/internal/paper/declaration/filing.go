package declaration

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// detailMax bounds the rows of a table of details. The workbook has longer ones.
const detailMax = 20

// filing is the document. It says each fact once, with the lines that it holds for.
type filing struct {
	*Declaration
	Letterhead look.Letterhead
	Heading    look.Facts
	Pages      []statementPage

	Sources []*sourceRow   // nil if there are too many, as are Chains and Routes
	Sums    []*materialSum // in their place
	Unknown []*materialSum // the sums of which no origin is known at all; they share one paragraph
	Chains  []*lineRow[chain]

	Goods                    []goodsRow
	Tariff, MadeIn, Quantity goodsColumn
	Weight, OwnWeight        Mass // as recorded, and as the declarant corrects it

	Alarms, Countries, Listed, Routes, Missing, Notes, Opinions, Restated []*lineRow[Cause]
}

// CorrectsFigures reports whether the declarant corrects a karat or a weight.
func (d *Declaration) CorrectsFigures() bool {
	return slices.ContainsFunc(d.Items, func(i *Item) bool { return i.figures != nil })
}

// lineRow is a value with the items that have it.
type lineRow[T any] struct {
	Value  T
	Number int  // among the alarms and notes
	Urgent bool // all its lines are named
	items  []*Item
}

// Lines names all that have the value: by line, or else by label.
func (r *lineRow[T]) Lines() string {
	var numbers []int
	var labels []string
	for _, item := range r.items {
		numbers, labels = append(numbers, item.line), append(labels, item.Label)
	}
	if r.items[0].numbered {
		return numberRanges(numbers)
	}
	return labelRanges(labels)
}

// Where is Lines with its noun.
func (r *lineRow[T]) Where() string {
	if r.items[0].numbered {
		return "Line\u00a0" + r.Lines()
	}
	return r.Lines()
}

// listBytesMax bounds a list of lines beside anything but an alarm.
const listBytesMax = 60

// Few is Lines, or a count if that would be long.
func (r *lineRow[T]) Few() string { return r.orCount(r.Lines()) }

// FewWhere is Where, or a count if that would be long.
func (r *lineRow[T]) FewWhere() string { return r.orCount(r.Where()) }

func (r *lineRow[T]) orCount(list string) string {
	if len(list) > listBytesMax {
		return telling.Count(len(r.items), "item")
	}
	return list
}

func (r *lineRow[T]) add(item *Item) {
	if n := len(r.items); n == 0 || r.items[n-1] != item {
		r.items = append(r.items, item)
	}
}

// source is what the document says of a material beside its weight.
type source struct {
	Alloying                                                           bool // first, so that these sort last
	Material, Treatments, Origin, Details, ProcessedIn, Basis, WhoSays string
	Disputed, Kimberley                                                bool
}

type sourceRow struct {
	lineRow[source]
	Mass Mass
}

type chain struct {
	Material string
	Owners   []string
}

func newFiling(d *Declaration) *filing {
	f := &filing{
		Declaration: d, Letterhead: look.Letterhead{Name: d.Declarant.Name, Address: d.Declarant.Address},
		Heading: d.Declarant.ShipmentFacts(),
	}
	if f.Sources = ifFew(sourceRows(d.Items)); f.Sources == nil {
		f.Sums, f.Unknown = materialSums(d.Totals)
	}
	f.Countries = lineRows(d.Items, (*Item).sanctionedCountries)
	f.Listed = lineRows(d.Items, (*Item).listedSources)
	f.Restated = lineRows(d.Items, func(i *Item) []Cause { return i.originCauses(telling.Restated) })
	f.Chains = ifFew(lineRows(d.Items, f.chainsOf))
	f.Opinions = lineRows(d.Items, (*Item).opinions)
	f.Routes = ifFew(lineRows(d.Items, (*Item).routes))
	causes := lineRows(d.Items, func(i *Item) []Cause { return i.printedCauses(d.Declarant.For) })
	slices.SortStableFunc(causes, func(a, b *lineRow[Cause]) int { return cmp.Compare(b.Value.Rank, a.Value.Rank) })
	for n, row := range causes {
		if row.Number = n + 1; row.Value.Rank >= summary.Warning {
			f.Alarms = append(f.Alarms, row)
		} else {
			f.Notes = append(f.Notes, row)
		}
	}
	for _, row := range slices.Concat(f.Alarms, f.Countries, f.Listed) {
		row.Urgent = true
	}
	f.addGoods()
	for _, s := range d.Statements {
		f.Pages = append(f.Pages, newStatementPage(s, d.Items))
	}
	f.addGaps()
	return f
}

// addGaps lists the unknown origins first, and among them those under each statement. It needs the Pages.
func (f *filing) addGaps() {
	var names []string
	origins := &lineRow[Cause]{}
	for _, item := range f.Items {
		for _, m := range item.Materials {
			if m.Unknown() && !m.Alloying && !m.Unlisted {
				names = words.AppendOnce(names, m.Material)
				origins.add(item)
			}
		}
	}
	if names != nil {
		origins.Value.Text = "Of unknown origin: " + words.Some(names, 6, "and") + "."
		f.Missing = append(f.Missing, origins)
	}
	for _, page := range f.Pages {
		for _, row := range page.Unknown {
			isSame := func(other *lineRow[Cause]) bool {
				return other.Value.Text == row.Value.Text && slices.Equal(other.items, row.items)
			}
			if !slices.ContainsFunc(f.Missing, isSame) {
				f.Missing = append(f.Missing, row)
			}
		}
	}
	f.Missing = append(f.Missing, lineRows(f.Items, func(i *Item) []Cause {
		return slices.DeleteFunc(slices.Clone(i.gaps), func(c Cause) bool { return slices.Contains(shownElsewhere, c.Code) })
	})...)
}

// routes returns a sentence on the places that all parts of a piece share, and one on those of each material alone.
func (item *Item) routes() (list []Cause) {
	hasOnePart := item.Materials[len(item.Materials)-1].part == 0
	if hasOnePart || item.route == "" {
		return []Cause{{Text: cmp.Or(sentence(item.route), "Not recorded.")}}
	}
	if shared := item.Materials[0].route.SharedText(); shared != "" {
		list = append(list, Cause{Text: sentence(shared)})
	}
	for _, m := range item.Materials {
		if own := telling.Route(m.route.Own); own != "" && !m.Alloying {
			list = append(list, Cause{Text: sentence(item.distinctName(m) + ": " + own)})
		}
	}
	return list
}

// distinctName names a material. It gives the part instead if a part of the same material has another past.
func (item *Item) distinctName(m *Material) string {
	for _, other := range item.Materials {
		if other.part == m.part || other.Material != m.Material || other.Alloying {
			continue
		}
		if !slices.Equal(other.owners, m.owners) || !reflect.DeepEqual(other.route, m.route) {
			return m.Part
		}
	}
	return m.Material
}

func ifFew[T any](rows []T) []T {
	if len(rows) > detailMax {
		return nil
	}
	return rows
}

// printedCauses spares a customer the sales that were entered by mistake, which changed neither origin nor value.
func (item *Item) printedCauses(to Destination) []Cause {
	all := slices.Concat(causesOf(item.worded), item.ownWarnings, item.corrections, item.originCauses(telling.StoneChanged), item.againstStatements)
	return slices.DeleteFunc(all, func(c Cause) bool {
		return to == Customer && c.Code == string(summary.SaleVoided) && c.Rank < summary.Warning
	})
}

// Numbered reports whether the lines have numbers. Without a destination, their labels name them.
func (d *Declaration) Numbered() bool { return d.Declarant.For != "" }

// ForCustomer reports whether the document is a customer's copy.
func (f *filing) ForCustomer() bool { return f.Declarant.For == Customer }

// Long reports whether the goods need a dense table.
func (f *filing) Long() bool { return len(f.lines) > detailMax }

// Processed reports whether the table of materials knows a country of processing.
func (f *filing) Processed() bool {
	return slices.ContainsFunc(f.Sources, func(r *sourceRow) bool { return r.Value.ProcessedIn != "" })
}

// HasResoldBill reports whether a piece with a bill has had several owners on the ledger. The record then does not
// show which of them added a line.
func (f *filing) HasResoldBill() bool {
	for m := range materials(f.Items) {
		members := 0
		for _, step := range slices.Concat(m.Chains...) {
			if step.Party != "" || isMemberRole(step.Role) {
				members++
			}
		}
		if m.Line > 0 && members > 1 {
			return true
		}
	}
	return false
}

// Alloyed reports whether the table of goods leaves out a metal of an alloy.
func (f *filing) Alloyed() bool {
	for m := range materials(f.Items) {
		if m.ofAlloy {
			return true
		}
	}
	return slices.ContainsFunc(f.Gaps, func(c *Cause) bool { return c.Code == "alloy-unknown" })
}

// InWorkbook lists the details that the document leaves to the workbook.
func (f *filing) InWorkbook() string {
	var list []string
	if f.Sources == nil {
		list = append(list, "mines", "producers", "who says so by name")
	}
	if f.Chains == nil {
		list = append(list, "owners")
	}
	if f.Routes == nil {
		list = append(list, "routes")
	}
	return telling.List(append(list, "exact weights", "gaps"), "and")
}

// Legend returns a row for each basis that the goods have.
func (f *filing) Legend() (rows []telling.OriginRow) {
	for basis := provenance.BasisSeller; basis <= provenance.BasisIssuer; basis++ {
		for m := range materials(f.Items) {
			if !m.Unknown() && m.Basis == basis.String() {
				rows = append(rows, telling.OriginRow{Basis: basis})
				break
			}
		}
	}
	return rows
}

// AnswerNote explains supplier declarations if an origin rests on a supplier's answer.
func (f *filing) AnswerNote() string {
	for m := range materials(f.Items) {
		if telling.IsFiledAnswer(m.word) {
			return certificate.AnswerLegend
		}
	}
	return ""
}

// shownElsewhere are the gaps that the table of goods or the notes show.
var shownElsewhere = []string{"alloy-unknown", "origin-unknown", "related-goods"}

// lineRows lists each distinct value once, in order of appearance.
func lineRows[T Cause | chain | string](items []*Item, of func(*Item) []T) (rows []*lineRow[T]) {
	byKey := map[[3]string]*lineRow[T]{}
	for _, item := range items {
		for _, value := range of(item) {
			key := keyOf(value)
			if byKey[key] == nil {
				byKey[key] = &lineRow[T]{Value: value}
				rows = append(rows, byKey[key])
			}
			byKey[key].add(item)
		}
	}
	return rows
}

func keyOf(value any) [3]string {
	switch v := value.(type) {
	case Cause:
		return v.key()
	case chain:
		return [3]string{v.Material, strings.Join(v.Owners, "\n")}
	}
	return [3]string{value.(string)}
}

func sourceOf(m *Material) source {
	s := source{
		Material: cmp.Or(m.plainName, m.Material) + m.natureMark, Treatments: telling.TreatmentWords(m.Treatments), Origin: m.OriginText(),
		Details: m.Details(), WhoSays: m.WhoSays, Disputed: m.Disputed || m.answers != nil, Kimberley: m.kimberley,
	}
	if m.WhoSays == telling.Seller { // who need not be the invoice's
		s.WhoSays = "this or an earlier seller"
	}
	if s.Alloying = m.Alloying; m.Alloying {
		s.Material += " in the alloy"
	} else {
		s.ProcessedIn = inWords.Countries(strings.Join(m.route.Own.ProcessedIn, " "), "and")
	}
	if m.ofAlloy { // the row of the main metal has these
		s.Details, s.WhoSays = "", ""
	} else if !m.Unknown() {
		s.Basis = m.Basis
	}
	return s
}

func sourceRows(items []*Item) []*sourceRow {
	rows := map[source]*sourceRow{}
	for _, item := range items {
		for _, m := range item.Materials {
			key := sourceOf(m)
			if rows[key] == nil {
				rows[key] = &sourceRow{lineRow: lineRow[source]{Value: key}}
			}
			rows[key].add(item)
			rows[key].Mass.add(m.Mass, m.unit)
		}
	}
	return sortedValues(rows, func(a, b *sourceRow) int { return strings.Compare(fmt.Sprint(a.Value), fmt.Sprint(b.Value)) })
}

// chainsOf spares a customer the stand-ins for suppliers.
func (f *filing) chainsOf(item *Item) (chains []chain) {
	for _, m := range item.Materials {
		if m.Alloying {
			continue
		}
		owners := m.owners
		if f.ForCustomer() {
			named := *m
			named.Bought = slices.DeleteFunc(slices.Clone(m.Bought), Purchase.hasStandIn)
			owners = named.ownerLines()
		}
		chains = append(chains, chain{item.distinctName(m), item.ownersOf(m, owners)})
	}
	return chains
}
