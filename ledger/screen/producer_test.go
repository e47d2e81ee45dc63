package screen

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func roughOf(producer string) *custodyv1.ItemRegister {
	origin := pt.Mined(4*pt.Carat, "BW")
	origin.Producer = producer
	return pt.Rough(origin)
}

func TestAPlaceholderIsNoProducer(t *testing.T) {
	w := pt.NewVersion3(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	s := NewScreener(&Policy{Rules: []Rule{{Producers: []string{"North Mining"}}}})
	for producer, want := range map[string]Verdict{
		"": Undetermined, "unknown": Undetermined, "N/A": Undetermined, "None": Undetermined, "-": Undetermined,
		"Various mines": Undetermined, "not known": Undetermined, "Unknown Peak Gems": Clear,
	} {
		id := w.Make(dealer, roughOf(producer))[0]
		g := w.Graph()
		got := s.Item(g, g.Item(id), 0)
		if got.Verdict != want || strings.Contains(got.Components[0].Origin, "produced by") != (want == Clear) {
			t.Errorf("%q: %+v", producer, got)
		}
	}
}

func TestOnlyDocumentsThatClaimTheProducerSaySo(t *testing.T) {
	w := pt.NewVersion3(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	id := w.Make(dealer, roughOf("North Mining"))[0]
	says := func(want string) {
		t.Helper()
		g, s := w.Graph(), NewScreener(NoRules())
		if got := s.Report(s.Item(g, g.Item(id), 0), nil).Components[0].OriginText(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	says("produced by North Mining, according to the seller")
	w.Do(dealer, w.Certificate(id, "BW0001", 4*pt.Carat, "BW"))
	says("mined in Botswana, according to a Kimberley certificate")
	says("; produced by North Mining, according to the seller")
	record := w.ProducerRecord(id, 0, "BW")
	record.Producer = "North Mining"
	record.Claims = append(record.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED})
	w.Do(dealer, record)
	says("; produced by North Mining, according to a producer")
}

func TestALaterClaimOfTheNumberChangesNoVerdict(t *testing.T) {
	w := pt.NewVersion3(t)
	var stones []ledger.ItemID
	for range 2 {
		goods := pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "BW"))
		goods.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "1"}}
		stones = append(stones, w.Make(w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), goods)[0])
	}
	_, proved := w.Bundle(stones...)
	s := NewScreener(&Policy{UnknownProducerPermitted: true, Rules: []Rule{{MinedIn: []string{"RU"}}}})
	screened := func(stone ledger.ItemID, lists advisory.Lists, asOf uint64) *Report {
		g, err := provenance.OfBundleAdvised(proved, lists)
		if err != nil {
			t.Fatal(err)
		}
		return NewReport(s.policy, s.Item(g, g.Item(stone), asOf), nil)
	}
	_, empty := w.Advise(proved, stones[0])
	_, reused := w.Advise(proved, stones[1], advisory.Advisory{Kind: advisory.Reused, Scope: advisory.Own, Finding: advisory.Number})
	if got := screened(stones[0], empty, 0); got.Verdict != Clear || len(got.Notices) != 1 {
		t.Errorf("the first claim: %+v", got)
	}
	if screened(stones[0], nil, 0).Verdict != Undetermined || screened(stones[1], reused, 0).Verdict != Undetermined {
		t.Error("a later claim, or one without a list, is clear")
	}
	var text strings.Builder
	screened(stones[0], empty, w.Now+3*pt.Day).Text(&text)
	if first, _, _ := strings.Cut(text.String(), "\n"); !strings.Contains(first, "CLEAR, but advisories after "+Day(w.Now)+" are NOT KNOWN") {
		t.Errorf("screened for a later day: %s", first)
	}
}
