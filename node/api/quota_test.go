package api_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestAStrangerFilesAtMost100DocumentsOnAnItem(t *testing.T) {
	w := apitest.New(t)
	node := w.Client(nil, w.Serve(0, w.Backend, nil))
	seller, buyer, stranger := w.Dealer(), w.Dealer(), w.Dealer()
	register := func() ledger.ItemRef {
		rough := pt.Rough(pt.Mined(500*pt.Carat, "CO"))
		rough.Material, rough.Description = custodyv1.Material_MATERIAL_GEM, &custodyv1.Description{Species: "emerald"}
		event := w.Signed(seller.Register(rough))
		w.Record(event)
		return ledger.ItemRef{Item: ledger.NewItemID(event.ID(), 0), Prev: event.ID()}
	}
	lot, other := register(), register()
	number := 0
	document := func(by *client.Author, item ledger.ItemID) ledger.SignedEvent {
		number++
		report := pt.OriginReport(item, fmt.Sprint(number), "RU")
		report.Own, report.Issuer = false, "Lab One"
		report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
		return w.Signed(by.Attest(item, report))
	}
	accept := func(event ledger.SignedEvent) ledger.SignedEvent {
		t.Helper()
		_, err := node.Append(t.Context(), event)
		noError(t, err)
		return event
	}

	var last ledger.SignedEvent
	for range 100 {
		last = accept(document(stranger, lot.Item))
	}
	if _, err := node.Append(t.Context(), document(stranger, lot.Item)); !errors.Is(err, &client.Refused{Reason: ledger.TooLarge}) {
		t.Errorf("the 101st document: %v", err)
	}
	accept(w.Signed(stranger.AttestWithdraw(lot.Item, last.ID(), custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE)))
	accept(last) // a duplicate
	accept(document(stranger, other.Item))

	// Purchases do not count, and neither do the documents of a present or former owner.
	part := &custodyv1.Portion{Micrograms: pt.Carat}
	for range 200 {
		terms := client.OfferTerms{To: buyer.Party(), Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: w.Now().Add(time.Hour), Part: part}
		lot.Prev = accept(w.Signed(seller.Offer(lot, terms))).ID()
		lot.Prev = accept(w.Signed(buyer.AcceptPart(lot, lot.Prev, seller.Party(), part))).ID()
	}
	accept(document(buyer, lot.Item))
	for range 101 {
		accept(document(seller, other.Item))
	}
	other.Prev = accept(w.Offer(seller, other.Item, other.Prev, buyer.Party())).ID()
	accept(w.Signed(buyer.Accept(other, other.Prev, seller.Party())))
	accept(document(seller, other.Item))
}

// quotaWorld has a node, and a lot of rough diamonds with its owner.
type quotaWorld struct {
	*apitest.World
	node   *client.Client
	owner  *client.Author
	lot    ledger.ItemRef
	copies int
}

func newQuotaWorld(t *testing.T) *quotaWorld {
	w := &quotaWorld{World: apitest.New(t, ledgertest.OnVersion5)}
	w.node, w.owner = w.Client(nil, w.Serve(0, w.Backend, nil)), w.Dealer()
	event := w.Signed(w.owner.Register(pt.Rough(pt.Mined(500*pt.Carat, "CA"))))
	w.Record(event)
	w.lot = ledger.ItemRef{Item: ledger.NewItemID(event.ID(), 0), Prev: event.ID()}
	return w
}

// screening returns a new copy of a laboratory's screening of the lot.
func (w *quotaWorld) screening(by *client.Author) ledger.SignedEvent {
	w.copies++
	document := pt.Screening(w.lot.Item, fmt.Sprint(w.copies), 1)
	document.Own, document.Issuer = false, "Example Laboratory"
	for _, claim := range document.Claims {
		claim.Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	}
	return w.Signed(by.Attest(w.lot.Item, document))
}

func (w *quotaWorld) event(by *client.Author, body proto.Message, others ...sign.PrivateKey) ledger.SignedEvent {
	var keys []sign.PublicKey
	for _, key := range others {
		keys = append(keys, key.Public())
	}
	draft, err := by.Draft(ledger.EventOf(body), nil, keys...)
	w.Signed(ledger.SignedEvent{}, err)
	for _, key := range others {
		w.Signed(ledger.SignedEvent{}, draft.Sign(key))
	}
	return w.Signed(draft.Signed())
}

// wantAppend sends events as one group, and checks that the node accepts them or refuses them with a text.
func (w *quotaWorld) wantAppend(refusal string, events ...ledger.SignedEvent) {
	w.TB.Helper()
	var writes []client.Write
	for _, event := range events {
		writes = append(writes, client.Write{Event: event})
	}
	_, err := w.node.AppendGroup(w.TB.Context(), writes)
	isRefused := errors.Is(err, &client.Refused{Reason: ledger.TooLarge}) && strings.Contains(err.Error(), refusal)
	if refusal == "" && err != nil || refusal != "" && !isRefused {
		w.TB.Fatalf("got %v, want %q", err, refusal)
	}
}

func TestAnOwnerFilesAtMost1000DocumentsOnAnItem(t *testing.T) {
	w := newQuotaWorld(t)
	var copies []ledger.SignedEvent
	for range 999 {
		copies = append(copies, w.screening(w.owner))
	}
	w.Record(copies...)
	const full = "1000 documents and corrections"
	group, err := client.NewGroup(w.Random(), 2)
	noError(t, err)
	w.wantAppend(full, w.screening(w.owner.In(group)), w.screening(w.owner.In(group)))
	last := w.screening(w.owner)
	w.wantAppend("", last)
	w.wantAppend("", last) // a duplicate
	w.wantAppend(full, w.screening(w.owner))
	ref := &custodyv1.ItemRef{Item: w.lot.Item[:], Prev: w.lot.Prev[:]}
	w.wantAppend(full, w.event(w.owner, &custodyv1.Correct{Item: ref, Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, ExportedFrom: "BE"}))

	// The flood blocks no withdrawal, no finding of another party, and no sale.
	w.wantAppend("", w.Signed(w.owner.AttestWithdraw(w.lot.Item, last.ID(), custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE)))
	lab := w.Dealer()
	w.wantAppend("", w.screening(lab))
	w.wantAppend("", w.Offer(w.owner, w.lot.Item, w.lot.Prev, lab.Party()))

	// A laboratory can deny every copy, and still has its own limit for findings and for second reviews.
	id, second := lab.Party(), w.Association(1).Party()
	w.Record(w.event(w.Association(0), &custodyv1.Accredit{
		Party: id[:], Second: second[:], Name: "Example Laboratory",
		Kinds: []*custodyv1.AccreditedKind{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SCREENING}},
	}, w.KeyOf(id), w.Governance[1]))
	review := func(copied ledger.SignedEvent, outcome custodyv1.ReviewOutcome) ledger.SignedEvent {
		return w.event(lab, &custodyv1.AttestReview{Item: w.lot.Item[:], Attestation: new(copied.ID())[:], Outcome: outcome})
	}
	const denied, confirmed = custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED, custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED
	for _, copied := range copies[:101] {
		w.wantAppend("", review(copied, denied))
	}
	w.wantAppend("", w.screening(lab))
	for _, copied := range copies[:98] {
		w.wantAppend("", review(copied, confirmed))
	}
	w.wantAppend("never owned or held", review(copies[98], confirmed))
	w.wantAppend("", review(copies[101], denied))
}

func TestAnAssociationRulesAnyNumberOfTimes(t *testing.T) {
	w := newQuotaWorld(t)
	second := w.Association(1).Party()
	for range 101 {
		dispute := w.event(w.owner, &custodyv1.Dispute{Item: w.lot.Item[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN})
		w.Record(dispute)
		w.wantAppend("", w.event(w.Association(0), &custodyv1.Ruling{
			Item: w.lot.Item[:], Dispute: new(dispute.ID())[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD, Second: second[:],
		}, w.Governance[1]))
	}
}

func TestAnOwnerHandlesAnItemAtMost10000Times(t *testing.T) {
	suitetest.NeedLong(t)
	w := newQuotaWorld(t)
	buyer := w.Dealer().Party()
	weigh := func() ledger.SignedEvent {
		event := w.event(w.owner, &custodyv1.Reweigh{Item: &custodyv1.ItemRef{Item: w.lot.Item[:], Prev: w.lot.Prev[:]}, Mass: pt.Weighed(500 * pt.Carat)})
		w.lot.Prev = event.ID()
		return event
	}
	for range 11 {
		var weighings []ledger.SignedEvent
		for range 909 {
			weighings = append(weighings, weigh())
		}
		w.Record(weighings...)
	}
	offer := w.Offer(w.owner, w.lot.Item, w.lot.Prev, buyer)
	w.wantAppend("", offer)
	w.lot.Prev = offer.ID()
	withdrawal := w.Signed(w.owner.Withdraw(w.lot, offer.ID()))
	w.wantAppend("", withdrawal)
	w.lot.Prev = withdrawal.ID()
	w.wantAppend("10000 times", w.Offer(w.owner, w.lot.Item, w.lot.Prev, buyer))

	// The owner can do what the refusal says.
	half := pt.RoughOutput(250 * pt.Carat)
	split := w.Signed(w.owner.Transform([]ledger.ItemRef{w.lot}, &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Outputs: []*custodyv1.Output{half, half},
	}))
	w.wantAppend("", split)
	w.wantAppend("", w.Offer(w.owner, ledger.NewItemID(split.ID(), 0), split.ID(), buyer))
}
