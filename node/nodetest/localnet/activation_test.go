package localnet_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// signAs signs an event with the governance key of a node's association, and further keys.
func (n *network) signAs(node *localnet.Node, body proto.Message, keys ...sign.PrivateKey) ledger.SignedEvent {
	id, party, now := n.client.LedgerID(), ledger.NewPartyID(node.Governance.Public().ID()), time.Now()
	e := ledger.EventOf(body)
	e.LedgerId, e.Party, e.Nonce = id[:], party[:], []byte(rand.Text()[:16])
	e.OccurredAtMs, e.NotAfterMs = uint64(now.UnixMilli()), uint64(now.Add(time.Hour).UnixMilli())
	signed, err := ledger.Sign(e, append(keys, node.Governance)...)
	n.must(err)
	return signed
}

// activation has every association vote for rules version 2.
func (n *network) activation() []byte {
	r, err := ledger.NewResolution(ledgertest.Activation(ledger.RulesVersion2))
	n.must(err)
	motion := r.MotionID()
	for _, node := range n.Nodes() {
		recovery, err := sign.GenerateKey(rand.Reader)
		n.must(err)
		r.Votes = append(r.Votes, n.signAs(node, &custodyv1.Vote{Motion: motion[:], RecoveryKey: recovery.Public().Bytes()}, recovery))
	}
	return r.Encode()
}

// adoptRules has a majority carry the proposal for a rules version, and returns the
// activation once the handover is proven.
func (n *network) adoptRules(c *client.Client, version uint32) []byte {
	motion := ledgertest.Activation(version)
	proposal := n.signAs(n.Nodes()[0], &custodyv1.MembersPropose{Rules: motion.GetActivate()})
	id := proposal.ID()
	events := []ledger.SignedEvent{proposal}
	for _, node := range n.Nodes()[1 : len(n.Nodes())/2+1] {
		events = append(events, n.signAs(node, &custodyv1.PolicyApprove{Proposal: id[:]}))
	}
	for _, event := range events {
		_, err := c.Append(n.ctx, event)
		n.must(err)
	}
	n.retry(func() error {
		if _, _, err := c.PolicyBundle(n.ctx); err != nil {
			return err
		}
		if council := c.Members().Council; council == nil || council.NextRules.Version != version {
			return errors.New("the handover of the proposal is not final")
		}
		return nil
	})
	r, err := ledger.NewResolution(motion)
	n.must(err)
	return r.Encode()
}

// activateWhenReady submits an activation until every node is ready for it.
func (n *network) activateWhenReady(resolution []byte) {
	n.t.Helper()
	n.retry(func() error { return n.client.SubmitResolution(n.ctx, resolution, false) })
}

// retry calls try until it succeeds, and fails the test with its last error after testTimeout.
func (n *network) retry(try func() error) {
	n.t.Helper()
	timeout := time.After(testTimeout)
	for err := try(); err != nil; err = try() {
		select {
		case <-timeout:
			n.t.Fatal(err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// openGovernanceKeys reads the associations' keys from the archive.
func (r *released) openGovernanceKeys(n *network) {
	for _, node := range n.Nodes() {
		paths, _ := filepath.Glob(filepath.Join(node.Dir(), "*", "governance.key")) // a pilot has it in office
		file, err := keyfile.Read(paths[0])
		n.must(err)
		key, err := file.Open([]byte(strings.TrimSpace(r.read("passphrase"))))
		n.must(err)
		node.Governance = key.Private
	}
}

// voteForNewestRules takes each vote on rules that the ledger lacks, and waits until every node knows the result.
func (n *network) voteForNewestRules() {
	n.t.Helper()
	status, err := n.client.Status(n.ctx)
	n.must(err)
	for next := status.RulesVersion + 1; next <= ledger.RulesVersionNewest; next++ {
		if next == ledger.RulesVersion2 {
			n.activateWhenReady(n.activation())
		} else {
			n.activateWhenReady(n.adoptRules(n.client, next))
		}
	}
	head, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)
	for _, node := range n.Nodes() {
		n.must(node.WaitSize(n.ctx, head.Size))
	}
}

// activate takes a released ledger through every rules version. All that was kept still holds.
func (r *released) activate(n *network) {
	r.openGovernanceKeys(n)
	holdsOn := func(version uint32) {
		r.says(fmt.Sprintf(`{"rules_version": %d}`, version), "gov", "show")
		name := fmt.Sprint("version", version)
		r.custody("bundle", r.Names["stone"], "-o", name+".custody")
		r.custody("verify", name+".custody", "--policy", "policy.txt")
		r.auditFromReleasedState()
		r.says(`{"ok": true}`, "audit", "--state", "verified.state")
		r.verifyAgain()
		n.verify()
	}
	n.activateWhenReady(n.activation())
	holdsOn(ledger.RulesVersion2)
	n.activateWhenReady(n.adoptRules(n.client, ledger.RulesVersion3))
	holdsOn(ledger.RulesVersion3)
	n.amendAcrossVote()
	holdsOn(ledger.RulesVersion4)
	n.voteForNewestRules()
	r.says(`{"state": "final"}`, "register", "--key", "clerk.key", "--carat", "3", "--nature", "natural", "--acquired", "produced", "--wait", "final")
	holdsOn(ledger.RulesVersion5)
}

// amendAcrossVote sells from a lot under rules version 3 and activates version 4. Then it amends the rest, voids a
// sale and trades on.
func (n *network) amendAcrossVote() {
	n.admit()
	shop, buyer := n.dealers[0], n.dealers[1]
	record := func(event ledger.SignedEvent, err error) ledger.SignedEvent {
		n.t.Helper()
		n.must(err)
		_, err = n.client.Append(n.ctx, event)
		n.must(err)
		return event
	}
	bulk := func(micrograms uint64) *custodyv1.ItemRegister {
		goods := trade.Polished(micrograms, nil)
		goods.Form = custodyv1.Form_FORM_BULK
		return goods
	}
	half := bulk(500_000)
	output := &custodyv1.Output{Material: half.Material, Form: half.Form, Nature: half.Nature, Stage: half.Stage, Mass: half.Mass}
	lot := client.RegisteredRef(record(shop.Register(bulk(1_000_000))))
	split := record(shop.Transform([]ledger.ItemRef{lot},
		&custodyv1.Transform{Process: custodyv1.Process_PROCESS_SPLIT, Outputs: []*custodyv1.Output{output, output}}))
	sold, rest := client.OutputRef(split, 0), client.OutputRef(split, 1)
	sold.Prev = record(shop.Release(sold, custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, "US")).ID()

	n.activateWhenReady(n.adoptRules(n.client, ledger.RulesVersion4))
	half.Nature = custodyv1.Nature_NATURE_LAB_GROWN
	rest.Prev = record(shop.Amend(rest, half)).ID()
	record(shop.VoidRelease(sold))
	record(shop.Offer(rest, client.Sale(buyer.Party())))
}

// verifyAgain demands that the release's bundles and proofs say what they said then.
func (r *released) verifyAgain() {
	for _, result := range r.Results.Results {
		if result.Kind == "file" && result.Arguments[0] == "verify" {
			r.says(correctedOutput(result.Output, result.Arguments), r.withoutOldWording(result.Arguments)...)
		}
	}
}

// auditFromReleasedState continues the audit state that the release wrote.
func (r *released) auditFromReleasedState(arguments ...string) {
	r.t.Helper()
	if err := os.WriteFile(r.path("released.state"), r.auditState, 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.says(fmt.Sprintf(`{"ok": true, "from": %d}`, r.Audited), append([]string{"audit", "--state", "released.state"}, arguments...)...)
}
