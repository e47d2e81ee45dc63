package format

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func ringOf(metal rules.Matter) *summary.Summary {
	metal.Material = custodyv1.Material_MATERIAL_METAL
	return &summary.Summary{Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE}, Parts: []summary.Part{{Matter: metal}}}
}

func TestSilverAndPlatinumOnPapers(t *testing.T) {
	const silver, platinum = custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_PLATINUM
	alloyed := func(platinumParts uint64, other custodyv1.Metal, otherParts uint64) rules.Matter {
		return rules.Matter{Mass: 1000, Composition: []rules.Constituent{
			{Metal: platinum, Micrograms: platinumParts}, {Metal: other, Micrograms: otherParts},
		}}
	}
	for _, c := range []struct {
		metal                rules.Matter
		name                 string
		hasCaveat, hasAdvice bool
	}{
		{rules.Matter{Metal: silver, Fineness: 9250}, "silver 925", false, false},
		{rules.Matter{Metal: silver, Fineness: 9249}, "924 silver", false, false},
		{rules.Matter{Metal: silver, Fineness: 8000}, "800 silver", false, false},
		{rules.Matter{Metal: platinum, Fineness: 9500}, "platinum 950", false, false},
		{rules.Matter{Metal: platinum, Fineness: 9250}, "925 platinum", false, false},
		{rules.Matter{Metal: platinum, Fineness: 8500}, "850 platinum", false, false},
		{rules.Matter{Metal: platinum, Fineness: 5850}, "alloy of 58.5% platinum and metals that are not recorded", true, true},
		{rules.Matter{Metal: platinum, Fineness: 4990}, "metal alloy", false, true},
		{rules.Matter{Metal: platinum}, "platinum of unknown fineness", false, true},
		{alloyed(600, custodyv1.Metal_METAL_IRIDIUM, 350), "alloy of 600 platinum and 350 iridium", false, false},
		{alloyed(585, custodyv1.Metal_METAL_COPPER, 415), "alloy of 58.5% platinum and 41.5% copper", true, false},
		{alloyed(585, custodyv1.Metal_METAL_OTHER, 415), "alloy of 58.5% platinum and metals that are not recorded", true, true},
	} {
		ring := ringOf(c.metal)
		if got := (PaperWords{}).PieceOf(ring, "ring", "").Name; got != "ring, "+c.name {
			t.Errorf("%s: the piece is called %q", c.name, got)
		}
		caveats, advice := AlloyCaveats(ring), PaperWords{}.AlloyAdvice(ring)
		if (caveats != nil) != c.hasCaveat || (advice != "") != c.hasAdvice {
			t.Errorf("%s: the caveats are %q, and the advice is %q", c.name, caveats, advice)
		}
	}
}

func TestNoNameOverstatesSilverOrPlatinum(t *testing.T) {
	const silver, platinum = custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_PLATINUM
	for _, c := range []struct {
		metal     custodyv1.Metal
		fineness  uint32
		name      string
		isPrinted bool
	}{
		{silver, 9250, "Silver ring", true}, {silver, 8000, "800 silver ring", true}, {silver, 8000, "Wide ring", true},
		{silver, 8000, "Silver ring", false}, {silver, 8000, "Silver 800 ring", false}, {silver, 9000, "Sterling ring", false},
		{platinum, 9500, "Platinum ring", true}, {platinum, 9000, "900 platinum ring", true},
		{platinum, 9000, "Platinum ring", false}, {platinum, 9000, "Pt900 ring", false}, {platinum, 5850, "585 platinum ring", false},
	} {
		got := PaperName(c.name, ringOf(rules.Matter{Metal: c.metal, Fineness: c.fineness}))
		if (got == c.name) != c.isPrinted {
			t.Errorf("%q of fineness %d is printed as %q", c.name, c.fineness, got)
		}
	}
}

func TestFineGoldHasNoMadeUpKarat(t *testing.T) {
	for _, c := range []struct {
		form     custodyv1.Form
		fineness uint32
		want     string
	}{
		{custodyv1.Form_FORM_SINGLE, 9950, "gold 995"},
		{custodyv1.Form_FORM_BULK, 9900, "gold 990"},
		{custodyv1.Form_FORM_SINGLE, 9990, "24K gold"},
		{custodyv1.Form_FORM_PART, 9000, "21.6K gold (900)"},
		{custodyv1.Form_FORM_PIECE, 9950, "23.8K gold (995)"}, // jewelry needs a karat
	} {
		goods := ringOf(rules.Matter{Metal: custodyv1.Metal_METAL_GOLD, Fineness: c.fineness})
		goods.Matter.Form = c.form
		all, _ := PaperWords{}.Metals(goods)
		if one := (PaperWords{}).MetalName(goods, goods.Parts[0]); one != c.want || all != c.want {
			t.Errorf("%v of %d is called %q and %q, want %q", c.form, c.fineness, one, all, c.want)
		}
	}
}
