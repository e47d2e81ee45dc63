package format

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// haloRing is a made-up ring with a center stone of 1.02 ct G SI1, and 12 ungraded accents of 0.24 ct.
func haloRing() *summary.Summary {
	diamonds := func(line int, count uint32, micrograms uint64) summary.Part {
		return summary.Part{Line: line, Matter: rules.Matter{
			Material: custodyv1.Material_MATERIAL_DIAMOND, Nature: custodyv1.Nature_NATURE_NATURAL, Count: count, Mass: micrograms,
		}}
	}
	center := diamonds(1, 1, 204_000)
	center.Description = &custodyv1.Description{Colour: "G", Clarity: "SI1"}
	center.Numbers = []rules.OutsideID{{Issuer: "GIA", Number: "2300000017"}}
	gold := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_GOLD, Fineness: 7500}
	return &summary.Summary{
		Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE},
		Parts:  []summary.Part{center, diamonds(2, 12, 48_000), {Line: 3, Matter: gold}},
	}
}

func TestFiguresInNames(t *testing.T) {
	for name, want := range map[string]bool{
		"ring 1.02ct RB G SI1": true, "ring 1,02 ct": true, "1 ct ring": true, "ring 1 1/4 ctw": true, "ring 1.26tw": true,
		"ring .24 cttw": true, "ring size 7 1.02ct": true, "18ct gold ring": true, "ring G-H SI1-SI2": true, "ring GIA 2300000017": true,
		"ring G color": true, "ring 18 in": true, "ring 3.2 dwt": true, "VISTA ring": true,

		"ring 1.05ct": false, "2 carat ring": false, "ring 1/2 ct": false, "ring 1.30 ctw": false, "ring F SI1": false, "ring G VS2": false,
		"ring G/VVS": false, "ring GIA 2300000018": false, "ring, color D": false, "ring 1.02ct, 0.50tw": false,
	} {
		if got := PaperName(name, haloRing()); got != map[bool]string{true: name, false: "ring"}[want] {
			t.Errorf("%q is printed as %q", name, got)
		}
	}
}

func FuzzPaperName(f *testing.F) {
	f.Add("ring 1 1/0 ctw G-H SI1 GIA 2300000017")
	f.Fuzz(func(t *testing.T, name string) {
		if printed := PaperName(name, haloRing()); PaperName(printed, haloRing()) != printed {
			t.Errorf("%q is printed as %q, which the record does not bear out", name, printed)
		}
	})
}
