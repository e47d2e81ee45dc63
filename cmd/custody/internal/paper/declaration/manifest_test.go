package declaration

import "testing"

func TestManifestDestination(t *testing.T) {
	for to, want := range map[Destination]string{"": "any", US: "US", Customer: "customer", "any": "", "us": ""} {
		m := manifest{Declarant: Declarant{Heading: Heading{For: to}}}
		m.add(&Batch{})
		if m.fitsDestination() != (want != "") || want != "" && m.Destination != want {
			t.Errorf("for %q: destination %q, fits %t", to, m.Destination, m.fitsDestination())
		}
	}
	for i, own := range []Declarant{
		{},
		{Heading: Heading{For: US}},
		{Heading: Heading{Shipment: Shipment{Invoice: "1"}}},
		{Items: map[string]OwnItem{"": {MadeIn: "TH"}}},
	} {
		if m := (manifest{Format: releasedFormat, Declarant: own, Bundles: []listedBundle{{}}}); m.fitsFormat() != (i == 0) {
			t.Errorf("%+v fits the released format: %t", own, m.fitsFormat())
		}
	}
}
