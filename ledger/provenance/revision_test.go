package provenance_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPreviewOfRevision(t *testing.T) {
	gold := func(micrograms uint64, fineness uint32) *custodyv1.BillLine {
		line := pt.GoldLine(micrograms, pt.Mined(0, "PE"))
		line.FinenessPermyriad = fineness
		return line
	}
	stones := func(count uint32, treatments ...string) *custodyv1.BillLine {
		line := pt.MinedLine(pt.Carat, "BW")
		line.Form, line.Count = custodyv1.Form_FORM_COUNTED_PARCEL, count
		line.Treatments = &custodyv1.Treatments{List: 2020, Codes: treatments}
		return line
	}
	for _, c := range []struct {
		name                  string
		before, after         *custodyv1.BillLine
		keepsOrigin, keepsAll bool
	}{
		{"the same", gold(pt.Gram, 7500), gold(pt.Gram, 7500), true, true},
		{"a lower karat", gold(pt.Gram, 7500), gold(pt.Gram, 5850), true, false},
		{"a lower karat, unweighed", gold(0, 7500), gold(0, 5850), true, false},
		{"a higher karat", gold(pt.Gram, 5850), gold(pt.Gram, 7500), false, false},
		{"a higher karat, unweighed", gold(0, 5850), gold(0, 7500), false, false},
		{"a higher karat with a first weight", gold(0, 5850), gold(pt.Gram, 7500), false, false},
		{"a first weight", gold(0, 7500), gold(pt.Gram, 7500), true, false},
		{"an unknown weight", gold(pt.Gram, 7500), gold(0, 7500), false, false},
		{"more of an unknown origin", pt.GoldLine(pt.Gram), pt.GoldLine(2 * pt.Gram), false, false},
		{"smaller stones", stones(4), stones(5), true, false},
		{"larger stones", stones(5), stones(4), false, false},
		{"a further treatment", stones(4, "N"), stones(4, "F"), true, true},
		{"no treatment", stones(4, "F"), stones(4, "N"), false, false},
		{"another country", pt.MinedLine(pt.Carat, "BW"), pt.MinedLine(pt.Carat, "CA"), false, false},
	} {
		a := provenance.PreviewRevision(pt.Piece(c.after, c.before), pt.Piece(c.after), []*custodyv1.DroppedLine{{Line: 1}})
		if a.KeepsOriginOf(2) != c.keepsOrigin || a.LeavesUnchanged(2) != c.keepsAll {
			t.Errorf("%s: keeps the origin %v, and all documents %v", c.name, a.KeepsOriginOf(2), a.LeavesUnchanged(2))
		}
		if a.KeepsOriginOf(1) || a.KeepsOriginOf(3) || a.LineAfter(2) != 1 {
			t.Errorf("%s: the lines do not follow the dropped one", c.name)
		}
		if changes := summary.ChangesOf(a); (len(changes) == 1) != proto.Equal(c.before, c.after) {
			t.Errorf("%s: changes %+v", c.name, changes)
		}
	}
}
