package screen

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestRedAdvisoriesNeedNoRule(t *testing.T) {
	w := pt.NewVersion3(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	rough := w.Make(dealer, pt.Rough(pt.Mined(4*pt.Carat, "BW")))[0]
	certificate := w.Do(dealer, w.Certificate(rough, "BW0001", 4*pt.Carat, "BW"))
	half := w.Make(dealer, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{rough}, pt.RoughOutput(2*pt.Carat), pt.RoughOutput(2*pt.Carat)))[0]
	_, proved := w.Bundle(half)
	screened := func(lists advisory.Lists) *Report {
		g, err := provenance.OfBundleAdvised(proved, lists)
		if err != nil {
			t.Fatal(err)
		}
		s := NewScreener(NoRules())
		return NewReport(s.policy, s.Item(g, g.Item(half), 0), nil)
	}
	if got := screened(nil); got.Verdict != Undetermined || got.Concerns[0].Code != summary.NotChecked {
		t.Errorf("without a list: %+v", got)
	}
	_, empty := w.Advise(proved, half)
	if got := screened(empty); got.Verdict != Clear || !strings.Contains(got.Components[0].SaysSo, "that the seller filed; not checked") {
		t.Errorf("with an empty list: %+v", got)
	}
	for _, a := range []advisory.Advisory{
		{Kind: advisory.Withdrawn, Finding: advisory.Forged, Document: certificate},
		{Kind: advisory.Denied, Document: certificate},
		{Kind: advisory.IssuerRevoked, Document: certificate},
		{Kind: advisory.Reused, Finding: advisory.Quantity, Document: certificate},
		{Kind: advisory.Contrary, Finding: advisory.Origin, Detail: "RU"},
		{Kind: advisory.Recalled, Finding: advisory.Theft, Detail: "item"},
		{Kind: advisory.StolenNumber, Detail: "GIA 1"},
	} {
		a.Scope = advisory.Own
		if _, lists := w.Advise(proved, half, a); screened(lists).Verdict != Undetermined {
			t.Errorf("%s: %+v", a.Kind, screened(lists))
		}
		a.Scope, a.Document = advisory.Related, ledger.EventID{}
		if _, lists := w.Advise(proved, half, a); screened(lists).Verdict != Clear || len(screened(lists).Notices) != 1 {
			t.Errorf("%s of related goods: %+v", a.Kind, screened(lists))
		}
	}
}

func TestUpheldDisputeIsNeverClear(t *testing.T) {
	w := pt.NewVersion3(t)
	s := NewScreener(NoRules())
	check := func(step string, item ledger.ItemID, want custodyv1.DisputeGround) {
		g := w.Graph()
		got := s.Item(g, g.Item(item), w.Now)
		if named := strings.Contains(fmt.Sprint(s.Report(got, nil)), "upheld a dispute"); named != (want != 0) || named && got.Verdict == Clear {
			t.Errorf("%s: want an upheld dispute about %v, got %+v", step, want, s.Report(got, nil))
		}
	}
	w.Disputes(check)
	miner := w.Admit(custodyv1.Role_ROLE_MINER, "BW")
	for _, ground := range []custodyv1.DisputeGround{custodyv1.DisputeGround_DISPUTE_GROUND_IDENTITY, custodyv1.DisputeGround_DISPUTE_GROUND_NATURE} {
		item := w.Make(miner, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
		w.Decide(item, w.Associations[0], ground, nil, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
		check(ground.String(), item, ground)
	}
}

// The seller sees the whole log. The buyer gets a bundle of the item and its parts, and no list.
func TestSaleNeverImprovesAVerdict(t *testing.T) {
	screeners := []*Screener{
		NewScreener(NoRules()),
		screenerOf(Rule{MinedIn: []string{"RU"}}),
		screenerOf(Rule{Producers: []string{"North Mining", "East Refinery"}}),
		screenerOf(Rule{NeedsIssuer: true}),
		NewScreener(&Policy{Evidence: custodyv1.Evidence_EVIDENCE_DOCUMENTED, UnknownProducerPermitted: true, Rules: []Rule{{MinedIn: []string{"PE"}}}}),
	}
	var seen [Flagged + 1]int
	for seed := range suitetest.Size[uint64](3, 12) {
		h := pt.NewHistory(t, seed)
		h.Steps(120)
		before := h.Graph()
		for _, id := range h.Items {
			if h.Item(id).Status != rules.Live || h.Item(id).Set() {
				continue
			}
			h.Pass(id, h.Dealer, h.Stranger, custodyv1.Mode_MODE_SALE)
			_, proved := h.Bundle(withParts(before.Item(id))...)
			after, err := provenance.OfBundle(proved, id)
			if err != nil {
				t.Fatal(err)
			}
			for n, s := range screeners {
				sellers, buyers := s.Item(before, before.Item(id), h.Now), s.Item(after, after.Item(id), h.Now)
				if seen[sellers.Verdict]++; buyers.Verdict < sellers.Verdict {
					t.Errorf("seed %d, rules %d: the seller has %+v, the buyer %+v", seed, n, sellers, buyers)
				}
			}
		}
	}
	if min(seen[Clear], seen[Undetermined], seen[Flagged]) < suitetest.Size(1, 20) {
		t.Errorf("too few of some verdict: %v", seen)
	}
}

func withParts(item *provenance.Item) []ledger.ItemID {
	ids := []ledger.ItemID{item.ID}
	for _, child := range item.Children {
		ids = append(ids, withParts(child)...)
	}
	return ids
}

func TestRuleDemandsAnIssuer(t *testing.T) {
	w := pt.NewVersion3(t)
	dealer, issuer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), w.Admit(custodyv1.Role_ROLE_MINER, "BW")
	w.Accredit(issuer, "Example Issuer", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	stone := func(filer *pt.Party) ledger.ItemID {
		id := w.Make(dealer, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
		body := w.ProducerRecord(id, 0, "BW")
		if filer == issuer {
			body.Own, body.Issuer = true, ""
		}
		w.Do(filer, body)
		return id
	}
	copied, signed := stone(dealer), stone(issuer)
	g := w.Graph()
	for text, want := range map[string][2]Verdict{
		"rules: [{id: a, mined_in: [RU]}]":                              {Clear, Clear},
		"rules: [{id: a, basis: issuer}]":                               {Undetermined, Clear},
		"rules: [{id: a, basis: issuer, materials: [metal]}]":           {Clear, Clear},
		"rules: [{id: a, mined_in: [BW], basis: issuer}]":               {Flagged, Flagged},
		"rules: [{id: a, issuers: [example issuer]}]":                   {Undetermined, Clear},
		"rules: [{id: a, issuers: [" + issuer.ID.String() + "]}]":       {Undetermined, Clear},
		"issuers: [Example Issuer 2]\nrules: [{id: a, mined_in: [RU]}]": {Undetermined, Undetermined},
	} {
		p, err := ParsePolicy([]byte("format: custody-screen/1\nname: x\nunknown_producer: permitted\n" + text))
		if err != nil {
			t.Fatal(err)
		}
		s := NewScreener(p)
		if got := [2]Verdict{s.Item(g, g.Item(copied), 0).Verdict, s.Item(g, g.Item(signed), 0).Verdict}; got != want {
			t.Errorf("%s: %v, want %v", text, got, want)
		}
	}
	if _, err := ParsePolicy([]byte("format: custody-screen/1\nname: x\nrules: [{id: a, basis: isuer}]")); err == nil {
		t.Error("a misspelt basis was taken")
	}
}

func TestStolenGoodsAreNeverClear(t *testing.T) {
	w := pt.NewVersion3(t)
	ring, shop := w.Ring()
	screened := func() Result {
		g := w.Graph()
		return NewScreener(NoRules()).Item(g, g.Item(ring), 0)
	}
	before := screened()
	if before.Verdict != Clear {
		t.Fatalf("honest goods: %+v", before)
	}
	before.Include(summary.OfView(&custodyv1.ItemView{Stolen: true}))
	w.Do(shop, &custodyv1.Incident{Item: w.Ref(ring), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	for _, got := range []Result{before, screened()} {
		if got.Verdict == Clear || got.Components[0].Verdict == Clear || !got.Concerns.Has(summary.Stolen) {
			t.Errorf("stolen goods: %+v", got)
		}
	}
}
