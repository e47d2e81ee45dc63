package volume

import (
	"maps"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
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
