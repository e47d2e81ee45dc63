package api_test

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// transform has a party make new items of others.
func (m *market) transform(by string, body *custodyv1.Transform) (event ledger.EventID, index uint64) {
	m.TB.Helper()
	draft, err := m.parties[by].Draft(&custodyv1.Event{Body: &custodyv1.Event_Transform{Transform: body}}, nil)
	if err != nil {
		m.TB.Fatal(err)
	}
	signed := m.Signed(draft.Signed())
	return signed.ID(), m.Record(signed)[0].Index
}

func (m *market) ref(item ledger.ItemID) *custodyv1.ItemRef {
	prev := m.prev[item]
	return &custodyv1.ItemRef{Item: item[:], Prev: prev[:]}
}

func (m *market) made(name string, event ledger.EventID, position uint32) {
	item := ledger.NewItemID(event, position)
	m.items[name], m.prev[item] = item, event
}

func mass(micrograms uint64) *custodyv1.Mass {
	return &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}
}

// TestUpstreamAndSet: who owns what was made of an item sees that up to the making, and who
// owns a piece sees what is set in it; once the piece is sold, as it was then.
func TestUpstreamAndSet(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion5) // only open trade shows what goods were made of
	parcel := func(micrograms uint64, count uint32) *custodyv1.Output {
		return &custodyv1.Output{
			Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_COUNTED_PARCEL, Nature: custodyv1.Nature_NATURE_NATURAL,
			Stage: custodyv1.Stage_STAGE_ROUGH, Mass: mass(micrograms), Count: count, CountBasis: custodyv1.CountBasis_COUNT_BASIS_COUNTED,
		}
	}
	whole := m.Signed(m.parties["maker"].Register(&custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_COUNTED_PARCEL, Nature: custodyv1.Nature_NATURE_NATURAL,
		Stage: custodyv1.Stage_STAGE_ROUGH, Mass: mass(4_000_000), Count: 10, CountBasis: custodyv1.CountBasis_COUNT_BASIS_COUNTED,
		Acquisition: custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER,
		Origin:      []*custodyv1.OriginComponent{{Micrograms: 4_000_000, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: []string{"BW"}}},
	}))
	m.Record(whole)
	m.made("parcel", whole.ID(), 0)
	split, splitAt := m.transform("maker", &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{m.ref(m.items["parcel"])}, Outputs: []*custodyv1.Output{parcel(2_500_000, 6), parcel(1_500_000, 4)},
	})
	m.made("half", split, 0)
	m.made("other half", split, 1)
	m.pass("half", "maker", "buyer", sale)

	stone := m.register("stone", "maker")
	setting, _ := m.transform("maker", &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{m.ref(stone)},
		Additions: []*custodyv1.BillLine{{
			Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_PART, Mass: mass(3_000_000),
			Composition: []*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 3_000_000}},
		}},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: mass(3_200_000)}},
	})
	m.made("ring", setting, 0)
	ringToBuyer := m.pass("ring", "maker", "buyer", sale)
	ringToLast := m.pass("ring", "buyer", "last", sale)

	for _, test := range []struct {
		who, item string
		asOf      uint64 // 0: as of now
		reason    string
	}{
		{"buyer", "parcel", splitAt, ""},
		{"maker", "parcel", 0, ""}, // its owner until the end
		{"last", "parcel", 0, "NOT_FOUND"},
		{"buyer", "other half", 0, "NOT_FOUND"},
		{"last", "stone", 0, ""},
		{"buyer", "stone", ringToLast, ""},
		{"maker", "stone", ringToBuyer, ""},
		{"rival", "stone", 0, "NOT_FOUND"},
	} {
		item := m.items[test.item]
		service := custodyv1.NewLedgerServiceClient(m.as(t, test.who))
		got, err := service.GetItem(t.Context(), &custodyv1.GetItemRequest{Item: item[:]})
		if reason := reasonOf(t, err); reason != test.reason || got.GetAsOfIndex() != test.asOf {
			t.Errorf("%s and the %s: %q as of entry %d, want %q as of %d", test.who, test.item, reason, got.GetAsOfIndex(), test.reason, test.asOf)
		}
	}
}

func reasonOf(t *testing.T, err error) string {
	if err == nil {
		return ""
	}
	return problemOf(t, err).reason
}
