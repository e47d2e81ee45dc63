package stocklist

import "testing"

func TestLeftoverWordsAreAskedAbout(t *testing.T) {
	for _, header := range []string{"Stone", "Gem", "Type", "Material", "Description", "Xyz"} {
		for name, asks := range map[string]bool{
			"Chatham Emerald": true, "Nano Emerald": true, "Linde Star Sapphire": true, "Ruby Glass": true, "Faux Pearl": true,
			"Diamond Nexus": true, "Reconstituted Turquoise": true, "Mystic Topaz": true, "Stabilized Turquoise": header == "Xyz",
			"Ruby Crystal": true, "Swiss Lapis": true,
			"LC Ruby": true, "Natural Qwerty Ruby": true, "Blue Ceylon Sapphire Oval 6x4mm": false, "Loose Diamond": false,
		} {
			l, err := read("sku,ct," + header + "\nA1,1," + name)
			if err != nil {
				t.Fatal(err)
			}
			if (rowsOf(l) == "") != asks && (asks || header != "Xyz") {
				t.Errorf("%s %q: read as %q", header, name, rowsOf(l))
			}
		}
	}
}

func TestNamesNotesAndStockNumbers(t *testing.T) {
	checkAll(t, []expectation{
		{"ct,gem\n1,Mystic Topaz", "", "asks species:Mystic Topaz"},
		{"ct,gem\n1,Mystic Topaz @species:Mystic Topaz=coated topaz", "topaz 1.00 C", ""},
		{"ct,gem\n1,Nano Ruby @species:Nano Ruby=imitation ruby", "imitation ruby 1.00", ""},
		{"ct,color,Notes\n1,G,nice\n2,G,white sapphire", "1.00 G", "asks column:notes"},
		{"sku,ct\nMEMO-4,1", "", "asks owner:MEMO"},
		{"sku,ct\nMEMO-4,1 @owner:MEMO=own", "MEMO-4 1.00", ""},
		{"sku,ct\nA1,2\nmemo4,1 @owner:MEMO=not-own", "A1 2.00", "not your own"},
	})
}
