package released

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (d *Declaration) aboutTable() sheet {
	t := table("Declaration of origin", "")
	t.Rows = [][]string{
		{"Declared by*", d.Declarant.Name},
		{"Address*", d.Declarant.Address},
		{"Member*", d.Declarant.Party},
		{"Date*", d.Declarant.Day},
		{"Goods*", d.Declarant.Scope()},
		{"Summary", d.Summary()},
		{"Ledger", fmt.Sprintf("%s, at %d entries", d.LedgerName, d.Size)},
		{"Fingerprint", d.Fingerprint},
		{ownMark, "The declarant's own word, which the proof does not cover."},
		{"Weights", "Metals are given by their fine content. What was not weighed is in no sum."},
		{"Owners", "Oldest first. [Brackets] mark where the ledger does not show who owned the goods."},
	}
	for _, limit := range d.Limits {
		t.Rows = append(t.Rows, []string{"Limit", limit})
	}
	return t
}

func (d *Declaration) totalsTable() sheet {
	t := table("Material", "Origin", "Possible countries", "#Known weight", "Unit", "#Lines", "#Lines not weighed")
	for _, total := range d.Totals {
		number, unit := amount(total.Mass, total.unit)
		t.Rows = append(t.Rows, []string{
			total.Material, total.Text, total.countryCodes(), number, unit, strconv.Itoa(total.Lines), strconv.Itoa(total.Mass.Unweighed),
		})
	}
	return t
}

// countryCodes is empty for an unknown origin, so that a filter by country finds only what is said to be from there.
// A disputed origin has every country that was stated.
func (o Origin) countryCodes() string {
	if o.Unknown() && !o.Disputed {
		return ""
	}
	return strings.Join(o.Countries, " ")
}

func (d *Declaration) materialsTable() sheet {
	t := table("Stock number*", "Name*", "Goods", "Customs code", "Part", "Material", "#Weight", "Unit", "Origin", "Possible countries",
		"Mine", "Producer", "Refiner", "Refiner id", "Reported on", "Also named", "Evidence", "Who says so", "Owners", "Item id")
	for _, item := range d.Items {
		for _, m := range item.Materials {
			number, unit := amount(m.Mass, m.unit)
			t.Rows = append(t.Rows, []string{
				item.Own.Stock, item.Own.Name, item.What, item.HSCode, m.Part, m.Material, number, unit, m.Text, m.countryCodes(),
				m.Mine, m.producerText(), m.Refiner, m.RefinerID, m.ReportedOn, m.Earlier, m.Evidence, m.WhoSays, strings.Join(m.Owners(), "\n"), item.ID,
			})
		}
	}
	return t
}

func (d *Declaration) refinersTable() sheet {
	t := table("Refiner", "Refiner id", "#Known fine gold (g)", "#Lines", "#Lines not weighed")
	for _, r := range d.Refiners {
		grams, _ := amount(r.Mass, custodyv1.Material_MATERIAL_METAL)
		t.Rows = append(t.Rows, []string{cmp.Or(r.Name, unknown), r.ID, grams, strconv.Itoa(r.Lines), strconv.Itoa(r.Mass.Unweighed)})
	}
	return t
}

func (d *Declaration) suppliersTable() sheet {
	t := table("Supplier*", "Answer", "#Materials asked about", "#Origin given by the supplier", "#Of disputed origin", "#Of unknown origin")
	for _, s := range d.Suppliers {
		t.Rows = append(t.Rows, []string{s.Name, s.Text, strconv.Itoa(s.Materials), strconv.Itoa(s.Answered), strconv.Itoa(s.Disputed), strconv.Itoa(s.Unknown)})
	}
	return t
}

func (d *Declaration) causesTable() sheet {
	t := table("Kind", "Cause", "Item*")
	add := func(kind string, all []*Cause) {
		for _, c := range all {
			for _, item := range c.Items {
				t.Rows = append(t.Rows, []string{kind, c.Text, item})
			}
		}
	}
	add("warning", d.Warnings)
	for _, s := range d.Statements {
		add("statement "+s.Kind, s.Warnings)
	}
	add("gap", d.Gaps)
	return t
}
