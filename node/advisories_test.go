package node

import (
	"context"
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOnlyTheTrueAdvisoriesGetAQuorum(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	first := c.members[0]
	dealer := c.dealer(first, "Dealer")
	stone, clean := c.stone(first, dealer), c.stone(first, dealer)
	record := func(event *custodyv1.Event) []byte {
		draft, err := dealer.Draft(event, nil)
		must(t, err)
		signed, err := draft.Signed()
		must(t, err)
		id := c.record(first, c.submission(signed)).Event
		return id[:]
	}
	report := record(&custodyv1.Event{Body: &custodyv1.Event_Attest{Attest: &custodyv1.Attest{
		Item: stone.Item[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, Issuer: "GIA", Number: "6200000001", DocumentSha256: make([]byte, 32),
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}}})
	record(&custodyv1.Event{Body: &custodyv1.Event_AttestWithdraw{AttestWithdraw: &custodyv1.AttestWithdraw{
		Item: stone.Item[:], Attestation: report, Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED,
	}}})
	ctx, cancel := context.WithTimeout(t.Context(), 3*patience)
	defer cancel()
	ask := func(m *member) advisory.List {
		t.Helper()
		asker, _ := c.dealerAt(m.running.addresses.Client, dealer, true)
		_, proven, err := asker.Bundle(ctx, stone.Item, clean.Item)
		must(t, err)
		_, lists, err := asker.BundleAdvisories(ctx, proven)
		must(t, err)
		if len(lists) != 2 || !lists[stone.Item].Red() || len(lists[clean.Item].Advisories) > 0 {
			t.Fatalf("%+v", lists)
		}
		summaries, err := asker.Summaries(ctx, stone.Item)
		must(t, err)
		declarant := signed.Declarant{Party: dealer.Party(), Key: dealer.Key.Public().ID()}
		_, endorsed, err := asker.Endorse(ctx, declarant, []signed.Subject{summaries[stone.Item].Subject})
		must(t, err)
		if len(summaries[stone.Item].Body.Concerns) == 0 || endorsed.Relations[0] != signed.Owner {
			t.Fatalf("%+v, %v", summaries[stone.Item].Body, endorsed.Relations)
		}
		return lists[stone.Item].List
	}
	list := ask(first)

	// The first node asks for signatures on the true list, and on one without the advisory.
	signs := func(node string, l advisory.List) error {
		digest := sha256.Sum256(l.Payload())
		return second(first.running.peers.calls.SignAdvisories(ctx, node, &custodyv1.SignAdvisoriesRequest{
			Size: l.Size, Subjects: []*custodyv1.AdvisorySubject{{Item: l.Item[:], CutOff: l.CutOff}}, Digest: digest[:],
		}))
	}
	shortened := list
	shortened.Advisories = nil
	for _, m := range c.members[1:] {
		must(t, signs(m.id(), list))
		if signs(m.id(), shortened) == nil {
			t.Errorf("%s signed a list that leaves out an advisory", m.id())
		}
	}

	// One node continues its index, another rebuilds it, and together they are a quorum.
	for _, m := range c.members {
		c.stop(m)
	}
	must(t, os.RemoveAll(filepath.Join(c.members[2].config.DataDir, datadir.AdvisoriesFolder)))
	c.startWithoutWaiting(c.members[1:]...)
	c.awaitReady(c.members[1:]...)
	ask(c.members[1])
	follower := c.addFollower(c.members[2], "copy")
	c.start(follower)
	c.awaitReady(follower)
	ask(follower)
}

func TestIndexYieldsOnlyWhileItCatchesUp(t *testing.T) {
	const far = advisoriesBacklog + 1
	for pace, want := range map[indexPace]time.Duration{
		{lag: far, busy: true, worked: time.Millisecond}: advisoriesRest * time.Millisecond,
		{lag: far, busy: true, worked: time.Minute}:      time.Second,
		{lag: far, worked: time.Millisecond}:             0,
		{lag: 1, busy: true, worked: time.Millisecond}:   0,
		{busy: true}:         advisoriesPause,
		{quiet: time.Minute}: restPause,
	} {
		if got := pace.pause(); got != want {
			t.Errorf("%+v: %v, want %v", pace, got, want)
		}
	}
}
