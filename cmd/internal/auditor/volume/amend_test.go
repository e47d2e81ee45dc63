package volume

import (
	"maps"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
)

func TestAmendedGoodsCountAsAmended(t *testing.T) {
	w := pt.NewVersion4(t)
	for range PartiesMin {
		w.PutRight()
	}
	c := NewCounter()
	for _, a := range w.Applied {
		c.Apply(a)
	}
	got := map[string]uint64{}
	for _, row := range c.Table(nil).Rows {
		got[row.Countries] += row.Micrograms / PartiesMin / pt.Carat
	}
	if want := map[string]uint64{"BW": 4, "CA": 1, "NA": 2, "ZA": 2}; !maps.Equal(got, want) {
		t.Errorf("carats of each party: %v, want %v", got, want)
	}
}

func TestRevisionsCountWhatTheyAdd(t *testing.T) {
	w := pt.NewVersion5(t)
	for range PartiesMin {
		w.Revised()
	}
	c := NewCounter()
	for _, a := range w.Applied {
		c.Apply(a)
	}
	if rows := c.Table(nil).Rows; len(rows) != 1 || rows[0].Countries != "BW" || rows[0].Micrograms != PartiesMin*2*pt.Carat {
		t.Errorf("rows %+v, want 2 ct from Botswana for each ring", rows)
	}
}

func TestCounterMayBeginAnywhere(t *testing.T) {
	w := pt.NewVersion5(t)
	w.PutRight()
	w.Revised()
	for first := range w.Applied {
		c := NewCounter()
		for _, a := range w.Applied[first:] {
			c.Apply(a)
		}
		for _, row := range c.Table(nil).Rows {
			if row.Year == 0 {
				t.Fatalf("from event %d on: %+v has no registration", first, row)
			}
		}
	}
}
