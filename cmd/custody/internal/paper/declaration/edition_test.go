package declaration

import (
	"bytes"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// grownParcel returns a parcel whose documented source has doubled by a weighing. Version 4 lowers its evidence.
func (w *issuer) grownParcel() ledger.ItemID {
	documented, unknown := w.Make(w.shop, pt.Rough(pt.Mined(5*pt.Carat, "CA")))[0], w.Make(w.shop, pt.Rough(pt.Unknown(995*pt.Carat)))[0]
	w.Do(w.shop, w.Certificate(documented, "CA1", 5*pt.Carat, "CA"))
	parcel := w.Make(w.shop, w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{documented, unknown}, pt.RoughOutput(1000*pt.Carat)))[0]
	goods := pt.Rough(pt.Mined(10*pt.Carat, "CA"), pt.Unknown(995*pt.Carat))
	w.Do(w.shop, &custodyv1.Reweigh{Item: w.Ref(parcel), Mass: goods.Mass})
	w.Do(w.shop, w.Revision(parcel, goods))
	return parcel
}

func TestStoredBundleIsReadByTheVersionOfItsSummaries(t *testing.T) {
	t.Parallel()
	w := newIssuer(pt.NewVersion5(t))
	parcel, trust := w.grownParcel(), must(bundle.TrustGenesis(w.GenesisFile))
	withSummary := func(edition provenance.Edition) *Proof {
		w.edition = edition
		return w.bundled(parcel)
	}
	for name, c := range map[string]struct {
		proof        *Proof
		isDocumented bool
	}{
		"no summary": {declare(w.World, Declarant{}, parcel), true},
		"version 1":  {withSummary(provenance.Edition1), true},
		"version 3":  {withSummary(provenance.Edition3), true},
		"version 4":  {withSummary(provenance.Edition4), false},
	} {
		var visited *summary.Summary
		archive := bytes.NewReader(fileOf(c.proof, ArchiveFile))
		p := must(VerifyEach(t.Context(), archive, archive.Size(),
			func(file []byte) (*bundle.Report, error) { return bundle.Verify(file, trust) },
			func(_ *provenance.Item, s *summary.Summary) { visited = s }))
		if got := slices.ContainsFunc(p.Items[0].Materials, func(m *Material) bool { return m.Evidence == "documented" }); got != c.isDocumented {
			t.Errorf("%s: the origin is documented: %t", name, got)
		}
		if !visited.ListsMakers {
			t.Errorf("%s: screening gets the entries without the makers of bars", name)
		}
	}
}

func TestHistoryFitsASummaryOfEachVersion(t *testing.T) {
	t.Parallel()
	w := newIssuer(pt.NewVersion5(t))
	parcel := w.grownParcel()
	_, proved := w.Bundle(parcel)
	for w.edition = provenance.Edition1; w.edition <= provenance.Newest; w.edition++ {
		if err := w.draft(parcel).History().Add(proved); err != nil {
			t.Errorf("version %d: %v", w.edition, err)
		}
	}
}

func TestChangedGoodsAreSignedOnlyFromVersion4(t *testing.T) {
	t.Parallel()
	w := newIssuer(pt.NewVersion5(t))
	ring := w.ring("CA")
	w.relation = signed.Outdated
	for edition, canSign := range map[provenance.Edition]bool{provenance.Edition3: false, provenance.Edition4: true} {
		w.edition = edition
		own := Declarant{Heading: Heading{Party: w.shop.ID.String(), AsShipped: true, Outdated: true}}
		p := must(New(own, []*Batch{must(ExtractSummaries(w.summaries(ring)))}))
		_, err := p.Sign(w.shop.Key, w.endorse)
		if (err == nil) != canSign || p.IsUnsignable() == canSign {
			t.Errorf("version %d: unsignable is %t, and signing gives %v", edition, p.IsUnsignable(), err)
		}
		if bytes.Contains(fileOf(p, DocumentFile), []byte(ChangedNotice)) != canSign {
			t.Errorf("version %d: the document has the wrong notice", edition)
		}
	}
}
