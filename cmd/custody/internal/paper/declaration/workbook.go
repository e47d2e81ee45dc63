package declaration

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// WriteWorkbook writes WorkbookFile.
func (d *Declaration) WriteWorkbook(w io.Writer) error {
	tables := []sheet.Table{d.aboutTable(), d.totalsTable(), d.materialsTable(), d.refinersTable(), d.suppliersTable(), d.causesTable()}
	if len(d.Lines) > 0 {
		tables = slices.Insert(tables, 1, d.linesTable())
	}
	return sheet.WriteTables(w, tables...)
}

func (d *Declaration) linesTable() sheet.Table {
	t := table("Goods", "Line*", "Stock numbers*", "Name*", "Each item", "Tariff code", "Made in", "#Quantity", "#Known weight", "Unit")
	for _, l := range d.Lines {
		weight, unit := amount(l.Mass, l.matter.Material)
		t.Rows = append(t.Rows, []string{l.NumbersText(), l.ItemsText(), l.Name, l.What, l.TariffText(), l.MadeInText(), l.Quantity(), weight, unit})
	}
	return t
}

// table starts a table. A header that begins with "#" is that of a column of numbers.
func table(name string, headers ...string) sheet.Table {
	t := sheet.Table{Name: name}
	for _, h := range headers {
		header, number := strings.CutPrefix(h, "#")
		t.Columns = append(t.Columns, sheet.Column{Header: header, Number: number})
	}
	return t
}

// amount writes a mass exactly, in carats or grams.
func amount(m Mass, material custodyv1.Material) (number, unit string) {
	switch {
	case m.Micrograms == 0:
		return unknown, ""
	case telling.IsStone(material):
		return fmt.Sprintf("%d.%06d", m.Micrograms/200_000, m.Micrograms%200_000*5), "ct"
	}
	return fmt.Sprintf("%d.%06d", m.Micrograms/1_000_000, m.Micrograms%1_000_000), "g"
}

func (d *Declaration) aboutTable() sheet.Table {
	t := table("Declaration", "Declaration of origin", "")
	t.Rows = [][]string{
		{"Declared by*", d.Declarant.Name},
		{"Address*", d.Declarant.Address},
		{d.PartyTerm() + "*", d.Declarant.Party},
		{"Date*", d.Declarant.Day},
		{"Date of the proof", d.ProofDay},
		{"Goods*", d.Declarant.Scope()},
		{"Summary", d.Summary()},
		{"Ledger", fmt.Sprintf("%s, at %d entries", selfkept.Name(d.LedgerName), d.Size)},
		{"Proof", words.Join(" ", d.Changed(), d.RestsOn())},
		{"Fingerprint", d.Fingerprint},
		{ownMark, "The declarant's own statement, which the proof does not cover."},
		{"Weights", "Metals are given by their fine content. What was not weighed is in no sum."},
		{"Owners", "Oldest first. [Brackets] mark where the ledger does not show who owned the goods."},
	}
	if d.CorrectsFigures() {
		t.Rows = append(t.Rows, []string{"Totals", "Weights and totals are as recorded, without the corrected karats and weights."})
	}
	if to := d.Declarant.For; to != "" {
		heading := [][]string{{"For*", to.Purpose()}}
		for _, f := range d.Declarant.ShipmentFacts() {
			heading = append(heading, []string{f.Term + ownMark, f.Value})
		}
		t.Rows = append(heading, t.Rows...)
	}
	var adverse [][]string
	for _, c := range slices.Concat(d.Adverse(), d.againstStatements) {
		adverse = append(adverse, []string{telling.Capital(c.Rank.String()), c.Text + " " + c.Some()})
	}
	if text := d.Sold(); text != "" {
		t.Rows = slices.Insert(t.Rows, 0, []string{"Record", text})
	}
	t.Rows = append(adverse, t.Rows...)
	if text := d.Unchecked(); text != "" {
		t.Rows = slices.Insert(t.Rows, 0, []string{"Warning", text})
	}
	for _, limit := range d.Limits {
		t.Rows = append(t.Rows, []string{"Limit", limit})
	}
	return t
}

func (d *Declaration) totalsTable() sheet.Table {
	t := table("Totals", "Material", "Origin", "Possible countries", "#Known weight", "Unit", "#Lines", "#Lines not weighed")
	for _, total := range d.Totals {
		number, unit := amount(total.Mass, total.unit)
		t.Rows = append(t.Rows, []string{
			total.Material, total.OriginText(), total.countryCodes(), number, unit, strconv.Itoa(total.Lines), strconv.Itoa(total.Mass.Unweighed),
		})
	}
	return t
}

// countryCodes is empty for an unknown origin, so that a filter by country finds only what is said to be from there.
// A disputed origin has every country that was stated.
func (o Origin) countryCodes() string {
	if (o.Unknown() || o.ofAlloy) && !o.Disputed {
		return ""
	}
	return strings.Join(o.Countries, " ")
}

func (d *Declaration) materialsTable() sheet.Table {
	t := table("Materials", "Stock number*", "Name*", "Goods", "Customs code", "Part", "Material", "#Weight", "Unit", "Origin", "Possible countries",
		"Mine", "Producer", "Refiner", "Refiner id", "Reported on", "Also named", "Evidence", "Who says so", "Owners", "Item id",
		"Treatments", "Route", "Stops and warnings")
	t.Stream = d.materialRows
	return t
}

func (d *Declaration) materialRows(yield func([]string) bool) {
	var row []string
	for _, item := range d.Items {
		var adverse []string
		for _, c := range withoutMirrored(item.told) {
			if c.Rank >= summary.Warning {
				adverse = append(adverse, c.Ranked())
			}
		}
		for _, c := range slices.Concat(item.ownWarnings, item.originCauses(telling.StoneChanged)) {
			adverse = append(adverse, telling.Capital(c.Rank.String())+": "+c.Text)
		}
		for _, m := range item.Materials {
			number, unit := amount(m.Mass, m.unit)
			treatments := telling.TreatmentWords(m.Treatments)
			if telling.IsStone(m.unit) && len(item.Opinions) > 0 { // those of a piece name their stones
				treatments = strings.TrimSpace(treatments + "\n" + strings.Join(item.Opinions, "\n"))
			}
			row = append(row[:0],
				item.Own.Stock, item.Own.Name, item.What, item.HSCode, m.Part, m.Material, number, unit, m.OriginText(), m.countryCodes(),
				m.Mine, m.producerText(), m.Refiner, m.RefinerID, m.ReportedOn, m.Earlier, m.Evidence, m.WhoSays, strings.Join(item.ownersOf(m, m.owners), "\n"),
				item.ID, treatments, m.route.String(), strings.Join(adverse, "\n"),
			)
			if !yield(row) {
				return
			}
		}
	}
}

func (d *Declaration) refinersTable() sheet.Table {
	t := table("Gold refiners", "Refiner", "Refiner id", "#Known fine gold (g)", "#Lines", "#Lines not weighed")
	for _, r := range d.Refiners {
		grams, _ := amount(r.Mass, custodyv1.Material_MATERIAL_METAL)
		t.Rows = append(t.Rows, []string{cmp.Or(r.Name, unknown), r.ID, grams, strconv.Itoa(r.Lines), strconv.Itoa(r.Mass.Unweighed)})
	}
	return t
}

func (d *Declaration) suppliersTable() sheet.Table {
	t := table("Suppliers", "Supplier*", "Answer", "#Materials asked about", "#Origin given by the supplier", "#Of disputed origin", "#Of unknown origin")
	for _, s := range d.Suppliers {
		t.Rows = append(t.Rows, []string{s.Name, s.Text, strconv.Itoa(s.Materials), strconv.Itoa(s.Answered), strconv.Itoa(s.Disputed), strconv.Itoa(s.Unknown)})
	}
	return t
}

func (d *Declaration) causesTable() sheet.Table {
	t := table("Gaps and warnings", "Kind", "Cause", "Item*", "Code")
	t.Stream = func(yield func([]string) bool) {
		more := true
		add := func(kind string, all []*Cause) {
			for _, c := range all {
				for _, item := range c.Items {
					more = more && yield([]string{cmp.Or(kind, c.Rank.String()), c.Text, item, c.Code})
				}
			}
		}
		add("", d.Adverse())
		for _, s := range d.Statements {
			add("statement "+s.Kind, s.Warnings.Adverse())
		}
		add("gap", d.Gaps)
		add("", d.concerns.Notes())
	}
	return t
}
