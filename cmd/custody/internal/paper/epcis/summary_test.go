package epcis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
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

func TestCorrectionIsBesideUnchangedEvents(t *testing.T) {
	w := pt.NewVersion3(t)
	ring, _ := w.Ring()
	stone := w.Matter(ring).Children[0]
	_, proved := w.Bundle(ring, stone)
	_, lists := w.Advise(proved, ring)
	g, err := provenance.OfBundleAdvised(proved, lists, ring)
	if err != nil {
		t.Fatal(err)
	}
	type export struct {
		EPCISBody json.RawMessage
		Summaries []struct{ Concerns summary.Concerns }
	}
	document := OfItems(g, g.Item(ring), g.Item(stone))
	read := func() (e export) {
		text := encoded(t, document)
		if faults := strict(text); len(faults) > 0 {
			t.Fatal(faults)
		}
		if err := json.Unmarshal(bytes.ReplaceAll(text, []byte(`"custody:`), []byte(`"`)), &e); err != nil {
			t.Fatal(err)
		}
		return e
	}

	before := read()
	change := summary.Change{Of: "gold", Field: summary.FieldFineness, Was: "7500", Now: "5850"}
	document.AddCorrection(ring, summary.Concern{Code: summary.CorrectedInBook, Changes: summary.Changes{change}}, "Made up.")
	after := read()

	if len(after.EPCISBody) == 0 || !bytes.Equal(before.EPCISBody, after.EPCISBody) {
		t.Error("the events have changed")
	}
	if got := after.Summaries[0].Concerns.Filter(summary.Concern.Corrects); len(got) != 1 || got[0].Changes[0] != change {
		t.Errorf("the ring has the corrections %+v, want %+v", got, change)
	}
	if after.Summaries[1].Concerns.Has(summary.CorrectedInBook) {
		t.Error("the stone has the ring's correction")
	}
}
