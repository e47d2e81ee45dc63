package format

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPlatingsInNotes(t *testing.T) {
	for text, want := range map[string]string{
		"Silver plated brass cuff": "silver", "Platinum plated sterling ring": "platinum", "Rhodium plated sterling": "rhodium",
		"Sterling silver plated with gold": "gold", "18K gold over sterling": "gold", "Vermeil hoops": "gold",
		"ring, gold filled, rhodium plated": "gold rhodium", "piece, silver plated": "silver",
		`{"Plating":"Rhodium"}`: "rhodium", `{"Finish":"rhodium"}`: "rhodium", `{"Rhodium":"yes"}`: "rhodium", `{"Plating":"RH"}`: "rhodium",
		`{"plated with":"silver and rhodium"}`: "silver rhodium", `{"Metal":"14K white gold, rhodium plated"}`: "rhodium",

		"Not rhodium plated": "", "14KW, no rhodium": "", "Rhodium-free white gold": "", "RHOD garnet ring": "", "Rhodolite ring": "",
		"Can be rhodium plated on request": "", "Also available in gold plated": "", "Glass filled ruby in gold": "",
		"Gold name plate necklace": "", "Platinum ring": "",
		`{"Plating":"none"}`: "", `{"Rhodium":"no"}`: "", `{"Supplier":"GP Findings"}`: "", `{"Plating cost":"925"}`: "",
	} {
		var got string
		for _, metal := range ShopNotesIn(text).Platings() {
			got = words.Join(" ", got, words.Of(metal))
		}
		if got != want {
			t.Errorf("%s: plated with %q, want %q", text, got, want)
		}
	}
}

func TestOiledInNotes(t *testing.T) {
	for text, want := range map[string]bool{
		"Oiled emerald ring": true, `{"Notes":"minor oil"}`: true, `{"Treatment":"Oil"}`: true,
		"Emerald ring": false, "Not oiled": false, `{"Treatment":"oil or resin"}`: false, `{"Treatment":"oiled","Notes":"Opticon"}`: false,
		`{"Care":"Keep away from oil"}`: false, `{"Oil":"no","Treatment":"O"}`: false, "Soiled box": false,
	} {
		if got := ShopNotesIn(text).Oiled; got != want {
			t.Errorf("%s: oiled is %t", text, got)
		}
	}
}

func TestNoNameCallsAPlatingSolid(t *testing.T) {
	cuff := &summary.Summary{Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE}}
	for _, metal := range []custodyv1.Metal{custodyv1.Metal_METAL_OTHER, custodyv1.Metal_METAL_SILVER} {
		cuff.Parts = append(cuff.Parts, summary.Part{Matter: rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: metal}})
	}
	for name, want := range map[string]string{"Silver bangle": "bangle", "Silver plated bangle": "Silver plated bangle"} {
		if got := PaperName(name, cuff); got != want {
			t.Errorf("%q is printed as %q", name, got)
		}
	}
}

func FuzzShopNotes(f *testing.F) {
	for _, seed := range []string{"Rhodium plated sterling", `{"Plating":"14K gold","Notes":"minor oil"}`, "gold over"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		// What an invoice's name says of the platings must reach the buyer's book unchanged.
		notes, name := ShopNotesIn(text), "piece"
		for _, metal := range notes.Platings() {
			name += ", " + notes.PlatedWith(metal)
		}
		if got := ShopNotesIn(name).Platings(); !slices.Equal(got, notes.Platings()) {
			t.Errorf("%q is read as %v, want %v", name, got, notes.Platings())
		}
	})
}
