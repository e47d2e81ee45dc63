package summaries

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	natural = custodyv1.Nature_NATURE_NATURAL
	sale    = custodyv1.Mode_MODE_SALE
)

type world struct {
	*pt.World
	seller, buyer, rival *pt.Party
}

func newWorld(t testing.TB) *world {
	w := &world{World: pt.NewVersion4(t)}
	w.seller = w.Admit(custodyv1.Role_ROLE_REFINER, "BE")
	w.buyer = w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	w.rival = w.Admit(custodyv1.Role_ROLE_DEALER, "AE")
	return w
}

func (w *world) now(id ledger.ItemID) signed.Subject {
	return signed.Subject{Item: id, CutOff: w.Item(id).LastIndex}
}

func (w *world) read(use func(Source, *provenance.Graph)) {
	withSource(w.TB, w.Genesis, w.ID, w.Entries(), len(w.Entries()), use)
}

// summarize returns a node's summary, which must be that of the whole log.
func (w *world) summarize(subject signed.Subject) (found *signed.Summary) {
	w.Helper()
	w.read(func(s Source, whole *provenance.Graph) {
		found = must(signed.Parse(must(s.Payloads(w.Context(), []signed.Subject{subject}))[0]))
		if !bytes.Equal(found.Payload, must(signed.Compute(whole, s.Head.Root, subject))) {
			w.Error("the whole log gives another summary")
		}
	})
	return found
}

func (w *world) of(id ledger.ItemID) *summary.Summary { return w.summarize(w.now(id)).Body }

func (w *world) want(s *summary.Summary, concerns ...string) {
	w.Helper()
	var got []string
	for _, c := range s.Concerns {
		got = append(got, fmt.Sprint(c.Rank, " ", c.Code))
	}
	if !slices.Equal(got, concerns) {
		w.Errorf("concerns %q, want %q", got, concerns)
	}
}

func screenerOf(rule screen.Rule) *screen.Screener {
	return screen.NewScreener(&screen.Policy{Rules: []screen.Rule{rule}, UnknownProducerPermitted: true})
}

// wantVerdict returns the first reason, if there is one.
func (w *world) wantVerdict(s *signed.Summary, rule screen.Rule, want screen.Verdict) screen.Reason {
	w.Helper()
	got := screenerOf(rule).Summary(s.Item, s.Body, s.At, 0)
	if got.Verdict != want {
		w.Errorf("%s, want %s: %+v", got.Verdict, want, got.Components[0].Reasons)
	}
	return append(got.Components[0].Reasons, screen.Reason{})[0]
}

func (w *world) parcel(country string) ledger.ItemID {
	return w.Make(w.seller, pt.Rough(pt.Mined(50*pt.Carat, country)))[0]
}

// sellPart returns the offered part and the bought one.
func (w *world) sellPart(parcel ledger.ItemID, to *pt.Party, mass uint64) (signed.Subject, ledger.ItemID) {
	part := &custodyv1.Portion{Micrograms: mass}
	offer := w.Offer(parcel, w.seller, to, sale, part, false)
	offered := w.now(parcel)
	offered.Portion = true
	return offered, w.Make(to, &custodyv1.Accept{Item: w.Ref(parcel), Offer: offer[:], From: w.seller.ID[:], Received: part})[0]
}

func (w *world) halve(id ledger.ItemID) []ledger.ItemID {
	half := pt.RoughOutput(w.Matter(id).Mass / 2)
	return w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, half, half))
}

func (w *world) correct(by *pt.Party, id ledger.ItemID, body *custodyv1.Correct) {
	body.Item = w.Ref(id)
	body.Reason = custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA
	w.Do(by, body)
}

func (w *world) locate(by *pt.Party, id ledger.ItemID, country string) {
	d := w.Declaration(id, 0)
	d.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_LOCATION_AT_DATE
	d.Claims[0].Claim = custodyv1.Claim_CLAIM_LOCATION
	d.Country = country
	d.IssuedMs = w.Now
	w.Do(by, d)
}

func (w *world) withdraw(id ledger.ItemID, document ledger.EventID) {
	reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
	w.Do(w.seller, &custodyv1.AttestWithdraw{Item: id[:], Attestation: document[:], Reason: reason})
}

func text(value any) string { return string(must(json.Marshal(value))) }
