package localnet_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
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

// adoptVersion3 has a majority carry the proposal for rules version 3, and returns the
// activation once the handover is proven.
func (n *network) adoptVersion3(c *client.Client) []byte {
	motion := ledgertest.Activation(ledger.RulesVersion3)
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
		if council := c.Members().Council; council == nil || council.NextRules.Version != ledger.RulesVersion3 {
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
		file, err := keyfile.Read(r.path(node.Member.Node + "/identity/governance.key"))
		n.must(err)
		key, err := file.Open([]byte(strings.TrimSpace(r.read("passphrase"))))
		n.must(err)
		node.Governance = key.Private
	}
}

// activate takes a released ledger to rules version 2, and then 3. All that was kept still holds.
func (r *released) activate(n *network) {
	r.openGovernanceKeys(n)
	tradeOn := func(version uint32) {
		r.says(fmt.Sprintf(`{"rules_version": %d}`, version), "gov", "show")
		r.says(`{"state": "final"}`, "item", "register", "--key", "clerk.key", "--carat", "3", "--nature", "natural", "--acquired", "produced", "--wait", "final")
		name := fmt.Sprint("version", version)
		r.custody("bundle", r.Names["stone"], "-o", name+".custody")
		r.custody("verify", name+".custody", "--policy", "policy.txt")
		r.auditFromReleasedState()
		r.says(`{"ok": true}`, "audit", "--state", "verified.state")
		r.verifyAgain()
		n.verify()
	}
	n.activateWhenReady(n.activation())
	tradeOn(ledger.RulesVersion2)
	n.activateWhenReady(n.adoptVersion3(n.client))
	tradeOn(ledger.RulesVersion3)
}

// verifyAgain demands that the release's bundles and proofs say what they said then.
func (r *released) verifyAgain() {
	for _, result := range r.Results.Results {
		if result.Kind == "file" && result.Arguments[0] == "verify" {
			r.says(string(result.Output), result.Arguments...)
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
