package provenance_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// certifiedHalf returns half of a certified rough, that rough and the event of its certificate.
func (w *world) certifiedHalf() (half, rough ledger.ItemID, certificate ledger.EventID) {
	rough = w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
	certificate = w.Do(w.dealer, w.Certificate(rough, "BW0001", 4*carat, "BW"))
	return w.halve(rough), rough, certificate
}

// onCertified plays certifiedHalf with advisories; those with a document are about the certificate.
func onCertified(list ...advisory.Advisory) func(*world) (ledger.ItemID, []advisory.Advisory) {
	return func(w *world) (ledger.ItemID, []advisory.Advisory) {
		half, _, certificate := w.certifiedHalf()
		for n := range list {
			if list[n].Document != (ledger.EventID{}) {
				list[n].Document = certificate
			}
		}
		return half, list
	}
}

var certificateMeant = ledger.EventID{1}

// advisoryCases have bundles of the item alone, as a buyer gets them.
var advisoryCases = []struct {
	name, want string
	play       func(w *world) (ledger.ItemID, []advisory.Advisory)
}{
	{"an empty list", "mined BW documented copy [BW]", onCertified()},
	{"a listed withdrawal", "mined BW stated seller [BW] withdrawn",
		onCertified(advisory.Advisory{Kind: advisory.Withdrawn, Scope: advisory.Own, Finding: advisory.Forged, Document: certificateMeant})},
	{"a listed denial", "mined BW stated seller [BW] denied",
		onCertified(advisory.Advisory{Kind: advisory.Denied, Scope: advisory.Own, Document: certificateMeant})},
	{"a listed reuse and stolen number", "mined BW stated seller [BW] reused stolen_number", onCertified(
		advisory.Advisory{Kind: advisory.Reused, Scope: advisory.Own, Finding: advisory.Quantity, Detail: "BW BW0001", Document: certificateMeant},
		advisory.Advisory{Kind: advisory.StolenNumber, Scope: advisory.Own, Detail: "GIA 1"})},
	{"a listed finding of another country", "mined BW documented copy [BW RU] contrary_finding",
		onCertified(advisory.Advisory{Kind: advisory.Contrary, Scope: advisory.Own, Finding: advisory.Origin, Detail: "RU"})},
	{"a listed finding on related goods", "mined BW documented copy [BW] notice:contrary_finding",
		onCertified(advisory.Advisory{Kind: advisory.Contrary, Scope: advisory.Related, Finding: advisory.Nature, Detail: "lab_grown"})},
	{"a listed withdrawal that the bundle shows", "mined BW stated seller [BW] withdrawn", func(w *world) (ledger.ItemID, []advisory.Advisory) {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		certificate := w.Do(w.dealer, w.Certificate(rough, "BW0001", 4*carat, "BW"))
		w.withdraw(rough, certificate)
		return rough, []advisory.Advisory{{Kind: advisory.Withdrawn, Scope: advisory.Own, Finding: advisory.Forged, Document: certificate}}
	}},
	{"a listed recall that the bundle shows", "mined BW stated seller [BW] recalled", func(w *world) (ledger.ItemID, []advisory.Advisory) {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		recall := w.Recall(&custodyv1.Recall{Item: rough[:]})
		return rough, []advisory.Advisory{{Kind: advisory.Recalled, Scope: advisory.Own, Detail: "item", Handle: advisory.HandleOf(rough, recall)}}
	}},
	{"a recall upstream that was lifted later", "mined BW stated seller [BW] notice:recalled", func(w *world) (ledger.ItemID, []advisory.Advisory) {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		recall := w.Recall(&custodyv1.Recall{Item: rough[:]})
		half := w.halve(rough)
		w.Dismiss(rough, recall)
		return half, nil
	}},
}

func advisoryVectors(t *testing.T) (vectors []pt.Vector) {
	for _, c := range advisoryCases {
		w := newWorld(t)
		id, advisories := c.play(w)
		file, report := w.Bundle(id)
		listFile, lists := w.Advise(report, id, advisories...)
		g, err := provenance.OfBundleAdvised(report, lists)
		if err != nil {
			t.Fatal(err)
		}
		parts := pt.Summarize(g.Item(id))
		if got := brief(parts); !slices.Equal(got, []string{c.want}) || !g.Item(id).UpstreamChecked() {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.want)
		}
		vectors = append(vectors, pt.Vector{Name: c.name, Item: fmt.Sprintf("%x", id[:]), Parts: parts, Bundle: file, Lists: listFile})
	}
	return vectors
}

func TestUpstreamNeedsAListOrAllStatements(t *testing.T) {
	w := newWorld(t)
	half, rough, _ := w.certifiedHalf()
	for want, subjects := range map[bool][]ledger.ItemID{false: {half}, true: {half, rough}} {
		_, report := w.Bundle(subjects...)
		g, err := provenance.OfBundle(report)
		if err != nil || g.Item(half).UpstreamChecked() != want {
			t.Errorf("with statements for %d items: checked is not %v (%v)", len(subjects), want, err)
		}
	}
}

func TestNamesIssuer(t *testing.T) {
	for named, want := range map[string]bool{
		"Example Institute of Gems": true, "EXAMPLE INSTITUTE GEMS Ltd.": true, "E.I.G.": true, "EIG": true,
		"Example": false, "EI": false, "": false, "Ltd": false, "Other Institute of Gems": false,
	} {
		if provenance.NamesIssuer(named, "The Example Institute of Gems, Inc.") != want {
			t.Errorf("%q: want %v", named, want)
		}
	}
}
