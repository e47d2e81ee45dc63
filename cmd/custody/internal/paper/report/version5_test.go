package report_test

import (
	"io"
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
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

func TestReportHasAFixThatItsEntriesLack(t *testing.T) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	ring := w.Make(shop, pt.Piece(pt.GoldLine(8*pt.Gram)))[0]
	w.Do(shop, w.Sale(ring, "US"))
	sold := w.Graph(ring)
	w.Do(shop, w.Revision(ring, pt.Piece(pt.GoldLine(6*pt.Gram), pt.MinedLine(pt.Carat, "BW"))))
	today := w.Graph(ring)
	s := summary.Of(sold.Item(ring))
	s.TakeLateNews(summary.Disclose(today.Item(ring)))

	for _, inWords := range []bool{false, true} {
		got := report.New(sold, report.Options{Summaries: summary.Known{ring: s}, InWords: inWords})
		want := report.New(today, report.Options{InWords: inWords})
		if got.Items[0].Mass != want.Items[0].Mass || !reflect.DeepEqual(got.Totals, want.Totals) || !reflect.DeepEqual(got.Coverage, want.Coverage) {
			t.Errorf("report %+v, want the figures of %+v", got, want)
		}
		if len(got.Flags) != 1 || got.Flags[0].Code != report.FlagRestated {
			t.Errorf("flags %+v", got.Flags)
		}
		if err := got.HTML(io.Discard); err != nil {
			t.Error(err)
		}
	}
}

func TestAdoptedFindingDisputesNothing(t *testing.T) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stone := w.Make(shop, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "BW")))[0]
	w.Do(shop, w.Declaration(stone, 0, "CA"))
	for _, country := range []string{"CA", "BW"} {
		w.Do(shop, w.Revision(stone, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, country))))
		c := report.New(w.Graph(stone), report.Options{}).Items[0].Parts[0].Components[0]
		if contradicts := country != "CA"; c.Disputed != contradicts || (len(c.Warnings) > 0) != contradicts {
			t.Errorf("recorded as from %s: %+v", country, c)
		}
	}
}
