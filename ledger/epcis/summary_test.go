package epcis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
)

func TestRingHasTheAdvisoriesOfItsRough(t *testing.T) {
	w := pt.NewVersion3(t)
	ring, _ := w.Ring()
	_, proved := w.Bundle(ring, w.Matter(ring).Children[0])
	_, lists := w.Advise(proved, ring,
		advisory.Advisory{Kind: advisory.Recalled, Scope: advisory.Own, Finding: advisory.Sanctions, Detail: "item"},
		advisory.Advisory{Kind: advisory.StolenNumber, Scope: advisory.Own, Detail: "GIA 1"})
	g, err := provenance.OfBundleAdvised(proved, lists, ring)
	if err != nil {
		t.Fatal(err)
	}
	text := encoded(t, OfItems(g, g.Item(ring)))
	parsed, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err == nil {
		err = schema(t).Validate(parsed)
	}
	if faults := strict(text); err != nil || len(faults) > 0 {
		t.Fatal(err, faults)
	}
	var got struct {
		Summaries []struct {
			Concerns []struct {
				Code string `json:"custody:code"`
				Rank string `json:"custody:rank"`
			} `json:"custody:concerns"`
		} `json:"custody:summaries"`
	}
	if err := json.Unmarshal(text, &got); err != nil || fmt.Sprint(got.Summaries) != "[{[{recalled stop} {stolen-number stop}]}]" {
		t.Errorf("got %v, %v", got, err)
	}
}
