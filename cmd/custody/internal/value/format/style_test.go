package format

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestStylesKeepNames(t *testing.T) {
	const producer = "3.14159 g, origin unknown, laboratory-grown"
	source := []*custodyv1.OriginComponent{{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: []string{"PE"}, Producer: producer}}
	gold := &custodyv1.ItemRegister{Material: custodyv1.Material_MATERIAL_METAL, Mass: &custodyv1.Mass{Micrograms: 4_976_556}, Origin: source}
	origin := origins(gold.Material, source)
	for _, text := range []string{Bill(gold), ShortBill(gold, ""), origin.exact, origin.forPrograms, origin.forPeople} {
		if !strings.Contains(text, producer) {
			t.Errorf("%q lacks %q", text, producer)
		}
	}
	if exact, short := Bill(gold), ShortBill(gold, ""); !strings.Contains(exact, "4.976556 g") || !strings.Contains(short, "3.2 dwt (4.98 g)") {
		t.Errorf("the weights are %q and %q", exact, short)
	}
}

func TestReaderIsNamedOnlyAsAParty(t *testing.T) {
	reader := ledger.PartyID{1}
	if text := EventTextFor(&custodyv1.Offer{To: reader[:]}, reader); strings.Contains(text, reader.String()) {
		t.Errorf("the receiver is an id in %q", text)
	}
	if text := EventTextFor(&custodyv1.Attest{Issuer: reader.String()}, reader); !strings.Contains(text, reader.String()) {
		t.Errorf("the issuer was changed in %q", text)
	}
}
