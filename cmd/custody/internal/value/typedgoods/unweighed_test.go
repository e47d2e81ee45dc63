package typedgoods

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPieceWithUnknownValues(t *testing.T) {
	piece := Fields{"is": "form=piece", "acquired": "produced"}
	for text, want := range map[string]*custodyv1.BillLine{
		"gold 18k":                         {Metal: 1, FinenessPermyriad: 7500},
		"platinum mass=unknown":            {Metal: 3},
		"gold fineness=585":                {Metal: 1, FinenessPermyriad: 5850},
		"gold 9k refiner=Example_Refinery": {Metal: 1, FinenessPermyriad: 3750, Origin: []*custodyv1.OriginComponent{{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN, Metal: 1, Refiner: "Example Refinery"}}},
	} {
		want.Material, want.Form = custodyv1.Material_MATERIAL_METAL, custodyv1.Form_FORM_SINGLE
		r, err := piece.Registration(text)
		if err != nil || r.Mass != nil || !proto.Equal(r.Bill[0], want) {
			t.Fatalf("%s: %v, %v", text, r, err)
		}
		if _, rejection := Rejection(r); rejection != nil {
			t.Errorf("%s: %v", text, rejection)
		}
	}
	for _, text := range []string{"alloy=gold750/silver250", "gold 18k metal=silver", "gold 18k origin=BW:1g", "gold refiner-id=12", "shape=round"} {
		if _, err := piece.Registration(text); err == nil {
			t.Errorf("%s is taken", text)
		}
	}
	for _, text := range []string{"gold 4g", "gold 18k", "form=piece", "material=diamond mass=1ct nature=unknown"} {
		if _, err := (Fields{"is": text, "acquired": "produced"}).Registration(); err == nil {
			t.Errorf("%s is taken as an item", text)
		}
	}
}

func TestRefinerIsThatOfTheMainMetal(t *testing.T) {
	r, err := Fields{"is": "gold 9k 4g refiner=Example refiner-id=cid-000001", "acquired": "produced"}.Registration()
	if err != nil || r.Origin[0].RefinerId != "CID000001" || r.Origin[1].Refiner != "" {
		t.Errorf("%v, %v", r, err)
	}
}

func FuzzParseLineDetails(f *testing.F) {
	f.Add("1 gold 18k 3.9g")
	f.Add("2: count=12 nature=natural mass=0.3ct")
	bill := []*custodyv1.BillLine{{Metal: 1, FinenessPermyriad: 7500}, {NatureUnknown: true}}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := ParseLineDetails(text, bill)
		if err == nil && (d.Line < 1 || d.Line > 2 || d.Mass != nil && d.Mass.Micrograms == 0) {
			t.Errorf("%q: %v", text, d)
		}
	})
}

func FuzzTypedIDs(f *testing.F) {
	f.Add("https://check.example.org/C/04?x")
	f.Add("cid 000001")
	f.Add("12")
	f.Add(ledger.ItemID{1}.String())
	f.Fuzz(func(t *testing.T, text string) {
		if id, err := earlierItem(text); err == nil && len(id) != len(ledger.ItemID{}) {
			t.Errorf("%q: item %x", text, id)
		}
		if id, err := RefinerID(text); err == nil && len(id) != 9 {
			t.Errorf("%q: refiner %q", text, id)
		}
		if p, err := PortionOrCount(text); err == nil && proto.Size(p) == 0 {
			t.Errorf("%q: an empty portion", text)
		}
	})
}
