package report_test

import (
	"reflect"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/report"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestDocumentsCountAgainAfterAnUndo(t *testing.T) {
	w := pt.NewVersion5(t)
	ring, shop := w.Revised()
	stone := w.Matter(ring).Children[0]
	w.Do(shop, w.ProducerRecord(stone, 0, "BW"))
	before := report.New(w.Graph(ring), report.Options{}).Items[0]

	w.Do(shop, w.Revision(stone, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(9*pt.Carat, "BW"))))
	if revised := report.New(w.Graph(ring), report.Options{}).Items[0]; len(revised.Papers) > 0 {
		t.Errorf("the heavier stone has the documents %+v", revised.Papers)
	}
	w.Do(shop, w.Undo(stone))
	after := report.New(w.Graph(ring), report.Options{}).Items[0]
	if len(after.Papers) != 1 || !reflect.DeepEqual(after.Papers, before.Papers) || !reflect.DeepEqual(after.Parts, before.Parts) {
		t.Errorf("after the undo %+v, want %+v", after, before)
	}
}
