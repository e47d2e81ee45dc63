package epcis

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func laterDocument(t *testing.T) *Document {
	w := pt.NewVersion4(t)
	w.PutRight()
	w.EventfulRing()
	made, shop := w.MixedRing()
	w.Do(shop, &custodyv1.Correct{Item: w.Ref(made), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, ProcessedIn: "BE"})
	w.Do(shop, &custodyv1.BorderCross{Item: w.Ref(made), From: "BE", To: "US"}) // without a certificate
	pair := pt.Piece(pt.GoldLine(0))
	pair.Count = 2
	w.Make(shop, pair)
	g := w.Graph()
	return OfRange(g, 0, g.Size)
}

func TestLaterRulesAreValid(t *testing.T) {
	s := schema(t)
	documents := []*Document{laterDocument(t), revisedDocument(t)}
	for seed := range uint64(3) {
		h := pt.NewHistoryVersion4(t, seed)
		h.Steps(120)
		g := h.Graph()
		documents = append(documents, OfRange(g, 0, g.Size))
	}
	for n, d := range documents {
		text := encoded(t, d)
		parsed, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
		if err == nil {
			err = s.Validate(parsed)
		}
		if err != nil {
			t.Fatalf("document %d: %v", n, err)
		}
		for _, fault := range strict(text) {
			t.Errorf("document %d: %s", n, fault)
		}
		if bytes.Contains(text, []byte(`micrograms":0`)) {
			t.Errorf("document %d has a mass of 0", n)
		}
	}
}

func TestRepairChangesNoOwner(t *testing.T) {
	repairs := 0
	for e := range laterDocument(t).Events {
		if e.Body != "Repair" {
			continue
		}
		repairs++
		if len(e.SourceList) != 1 || e.SourceList[0].Type != "possessing_party" {
			t.Errorf("entry %d has the sources %v", e.Entry, e.SourceList)
		}
		for _, to := range e.DestinationList {
			if to.Type == "owning_party" {
				t.Errorf("entry %d changes the owner", e.Entry)
			}
		}
	}
	if repairs != 2 {
		t.Errorf("%d repair events, want 2", repairs)
	}
}

func TestMistakesAreDeclared(t *testing.T) {
	var got []string
	for e := range laterDocument(t).Events {
		if d := e.ErrorDeclaration; d != nil {
			got = append(got, fmt.Sprint(d.Body, " ", e.Body, " ", d.Reason, " ", len(d.CorrectiveEventIDs)))
		}
	}
	if want := []string{"Amend ItemRegister incorrect_data 1", "Reenter Release did_not_occur 0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
