package epcis

import (
	"fmt"
	"slices"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
)

func revisedDocument(t *testing.T) *Document {
	w := pt.NewVersion5(t)
	ring, _ := w.Revised()
	g := w.Graph()
	return OfItems(g, g.Item(ring))
}

func TestRevisionsAndUndos(t *testing.T) {
	var got []string
	for e := range revisedDocument(t).Events {
		if d := e.ErrorDeclaration; d != nil {
			got = append(got, fmt.Sprint("wrong ", e.BizStep, " ", len(d.CorrectiveEventIDs)))
		} else if e.Body == "Amend" {
			got = append(got, fmt.Sprint(e.BizStep, " ", len(e.EPCList)))
		}
	}
	want := []string{
		"wrong commissioning 1", "commissioning 1", "wrong commissioning 1", "commissioning 1", // by the registrant
		"other 2", "wrong other 0", "other 2", // of the stone in its ring
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
