package telling

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func madeUpPiece(micrograms uint64, parts ...summary.Part) *summary.Summary {
	return &summary.Summary{Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE, Mass: micrograms}, Parts: parts}
}

func madeUpMetal(metal custodyv1.Metal, fineness uint32, micrograms uint64) summary.Part {
	return summary.Part{Matter: rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: metal, Fineness: fineness, Mass: micrograms}}
}

func madeUpGem(species string, treatments ...string) summary.Part {
	return summary.Part{Matter: rules.Matter{
		Material: custodyv1.Material_MATERIAL_GEM, Form: custodyv1.Form_FORM_SINGLE, Nature: custodyv1.Nature_NATURE_NATURAL,
		Species: species, Treatments: treatments,
	}}
}

func TestEveryMetalIsNamed(t *testing.T) {
	const gold, silver, platinum = custodyv1.Metal_METAL_GOLD, custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_PLATINUM
	base, sterling, gold14 := madeUpMetal(custodyv1.Metal_METAL_OTHER, 0, 0), madeUpMetal(silver, 9250, 0), madeUpMetal(gold, 5850, 0)
	var none ShopNotes
	for _, c := range []struct {
		piece *summary.Summary
		notes ShopNotes
		want  string
	}{
		{madeUpPiece(0, gold14, sterling), none, "silver 925 and 14K gold"},
		{madeUpPiece(0, madeUpMetal(gold, 5850, 1e6), sterling), none, "silver 925 and 14K gold"},
		{madeUpPiece(9e6, madeUpMetal(gold, 5850, 8e6), sterling), none, "14K gold and silver 925"},
		{madeUpPiece(0, madeUpMetal(silver, 9250, 1e6), madeUpMetal(gold, 5850, 2e6)), none, "14K gold and silver 925"},
		{madeUpPiece(0, madeUpMetal(silver, 0, 0), base), none, "base metal, silver (possibly plating)"},
		{madeUpPiece(0, madeUpMetal(silver, 0, 0), base), none.WithPlating(silver), "base metal, silver plated"},
		{madeUpPiece(0, sterling, madeUpMetal(platinum, 0, 0)), none.WithPlating(platinum), "silver 925, platinum plated"},
		{madeUpPiece(0, gold14, madeUpMetal(platinum, 0, 0)), none, "14K gold and platinum of unknown fineness"},
		{madeUpPiece(0, madeUpMetal(silver, 0, 0), madeUpMetal(gold, 0, 0)), ShopNotes{Gold: Filled}, "silver of unknown fineness, gold filled"},
		{madeUpPiece(0, gold14), none.WithPlating(custodyv1.Metal_METAL_RHODIUM), "14K gold, rhodium plated"},
		{madeUpPiece(0, gold14), none.WithPlating(gold), "14K gold"},
		{madeUpPiece(0, madeUpMetal(gold, 6250, 0)), none, "15K gold"},
		{madeUpPiece(0, madeUpMetal(gold, 9000, 0)), none, "21.6K gold (900)"},
	} {
		if got := c.notes.PieceOf(c.piece, "ring", "").Name; got != "ring, "+c.want {
			t.Errorf("got %q, want the metals %q", got, c.want)
		}
	}
}

func TestUnknownTreatmentIsNotNone(t *testing.T) {
	found := madeUpGem("emerald")
	found.FoundTreatments = []string{"O"}
	for _, c := range []struct {
		parts []summary.Part
		notes ShopNotes
		want  string
	}{
		{[]summary.Part{madeUpMetal(custodyv1.Metal_METAL_GOLD, 5850, 0)}, ShopNotes{}, ""},
		{[]summary.Part{madeUpGem("ruby")}, ShopNotes{}, "not known"},
		{[]summary.Part{madeUpGem("ruby", "N"), madeUpGem("topaz")}, ShopNotes{}, "ruby not treated; not known for the topaz"},
		{[]summary.Part{madeUpGem("emerald", "O")}, ShopNotes{}, "emerald oiled or filled with resin"},
		{[]summary.Part{madeUpGem("emerald", "O")}, ShopNotes{Oiled: true}, "emerald oiled"},
		{[]summary.Part{found}, ShopNotes{Oiled: true}, "emerald oiled or filled with resin"},
		{[]summary.Part{madeUpGem("emerald", "O"), madeUpGem("opal", "O")}, ShopNotes{Oiled: true},
			"emerald oiled or filled with resin; opal oiled or filled with resin"},
	} {
		if got := c.notes.Treatments(madeUpPiece(0, c.parts...)); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestCareFollowsTheVocabulary(t *testing.T) {
	for _, treatment := range vocabulary.Treatments() {
		care := strings.Join(Care(madeUpPiece(0, madeUpGem("topaz", treatment.Code))), " ")
		fades := treatment.Fades || treatment.Code == codeUsual
		if strings.Contains(care, wordsFades) != fades || strings.Contains(care, wordsCare) != treatment.Care {
			t.Errorf("code %s: %q", treatment.Code, care)
		}
	}
	composite := madeUpGem("ruby")
	composite.Matter.Nature = custodyv1.Nature_NATURE_COMPOSITE
	care := Care(madeUpPiece(0, composite, madeUpGem("sapphire", "H")))
	if len(care) != 1 || !strings.Contains(care[0], wordsComposite) || !strings.Contains(care[0], wordsCare) {
		t.Errorf("a composite beside a heated stone: %q", care)
	}
}

func TestBarsKeepTheirTroyOunces(t *testing.T) {
	for thousandths := 399_000; thousandths <= 401_000; thousandths++ {
		typed := strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%03d", thousandths/1000, thousandths%1000), "0"), ".")
		micrograms, _ := vocabulary.Micrograms(typed, custodyv1.Unit_UNIT_TROY_OUNCE)
		want := []string{typed + " ozt"}
		if micrograms%10_000 == 0 { // it is also a weight in grams
			want = append(want, "")
		}
		if got := TroyWeight(micrograms); !slices.Contains(want, got) {
			t.Errorf("%s ozt is written as %q", typed, got)
		}
	}
	for centigrams := uint64(90_000); centigrams < 1_300_000; centigrams++ {
		if got := TroyWeight(centigrams * 10_000); got != "" {
			t.Fatalf("%d cg is written as %s", centigrams, got)
		}
	}
}
