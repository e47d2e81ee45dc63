package telling

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOriginNamesTheAccreditedRefiner(t *testing.T) {
	const gold = custodyv1.Metal_METAL_GOLD
	m := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: gold, Mass: 1}
	scrap := summary.Origin{Source: rules.Source{Metal: gold, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}}
	refined := scrap
	refined.RefinedBy = []string{"Example Refinery"}
	for want, origins := range map[string][]summary.Origin{
		"(refined by Example Refinery":        {refined},
		"(partly refined by Example Refinery": {refined, scrap},
	} {
		if got := OriginOf(&summary.Summary{Matter: m, Parts: []summary.Part{{Matter: m, Origins: origins}}}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestGrownIsSaidOnce(t *testing.T) {
	m := rules.Matter{Material: custodyv1.Material_MATERIAL_GEM, Species: "other", Nature: custodyv1.Nature_NATURE_LAB_GROWN}
	origin := summary.Origin{Source: rules.Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN, Countries: "IN"}}
	got := OriginOf(&summary.Summary{Matter: m, Parts: []summary.Part{{Matter: m, Origins: []summary.Origin{origin}}}})
	if strings.Count(got, "laboratory-grown") != 1 || !strings.Contains(got, "laboratory-grown stone") || !strings.Contains(got, "India") {
		t.Errorf("got %q", got)
	}
}

func TestLayerNamesPlating(t *testing.T) {
	silver := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_SILVER}
	gold := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_GOLD}
	s := &summary.Summary{Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE}, Parts: []summary.Part{{Matter: silver}, {Matter: gold}}}
	for layer, want := range map[Layer]string{"": PossiblyPlating, Plated: "gold plating"} {
		if p := layer.PieceOf(s, "", ""); p.Origins[1].Material != want || !strings.Contains(p.Origin, want) {
			t.Errorf("%q: got %q and %q, want %q", layer, p.Origins[1].Material, p.Origin, want)
		} else if !strings.Contains(p.Name, "gold") {
			t.Errorf("%q: the name %q lacks the gold", layer, p.Name)
		}
	}
}

func TestConcernsInQualifyOnlyTheText(t *testing.T) {
	m := rules.Matter{Material: custodyv1.Material_MATERIAL_DIAMOND, Nature: custodyv1.Nature_NATURE_IMITATION}
	s := &summary.Summary{Matter: m, Parts: []summary.Part{{Matter: m}}}
	c := ConcernsIn(s, summary.List(summary.Concern{Code: summary.Damaged, Material: "diamond"}))[0]
	if c.Material != "diamond" || !strings.HasPrefix(c.Text, "Imitation diamond") {
		t.Errorf("got %q and %q", c.Material, c.Text)
	}
}

func TestRefinerIsWordedOnce(t *testing.T) {
	const gold, want = custodyv1.Metal_METAL_GOLD, "refined by Example Refinery (CID000001)"
	m := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: gold, Mass: 1}
	scrap := summary.Origin{Source: rules.Source{Metal: gold, Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}}
	refined := scrap
	refined.Refiner, refined.RefinerID = "Example Refinery", "CID000001"
	notesOn := func(origins ...summary.Origin) string {
		return Tag{}.OriginRows(&summary.Summary{Matter: m, Parts: []summary.Part{{Matter: m, Origins: origins}}})[0].Notes
	}
	if got := notesOn(refined); got != want {
		t.Errorf("a certificate says %q, want %q", got, want)
	}
	if got := notesOn(refined, scrap); got != "partly "+want {
		t.Errorf("of a mix, a certificate says %q", got)
	}
	if got := (Names{}).Source(refined.Source); got != "recycled, "+want {
		t.Errorf("a source is %q", got)
	}
}
