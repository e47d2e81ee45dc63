package telling

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPartsOfOneMaterial(t *testing.T) {
	diamonds := func(count uint32, each uint64, country string) (p summary.Part) {
		p.Matter.Material = custodyv1.Material_MATERIAL_DIAMOND
		p.Matter.Nature = custodyv1.Nature_NATURE_NATURAL
		p.Matter.Count = count
		p.Matter.Mass = uint64(count) * each
		p.Origins = make([]summary.Origin, 1)
		p.Origins[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_MINED
		p.Origins[0].Countries = country
		return p
	}
	for each, want := range map[uint64][]string{
		10_000: {"and 1 more diamond", "20 natural diamonds (1.00 ct in all) were", "0.05 ct natural diamond was mined in Canada", "1 diamond 0.05 ct dyed"},
		0:      {"20 natural diamonds were", "single natural diamond was mined in Canada"},
	} {
		s := &summary.Summary{Parts: []summary.Part{diamonds(20, each, "BW"), diamonds(1, each, "CA")}}
		s.Matter.Form = custodyv1.Form_FORM_PIECE
		s.Parts[1].FoundTreatments = []string{"D"}
		got := joinWords(NameOf(s, ""), OriginOf(s), Treatments(s))
		for _, words := range want {
			if !strings.Contains(got, words) {
				t.Errorf("%q lacks %q", got, words)
			}
		}
	}
}
