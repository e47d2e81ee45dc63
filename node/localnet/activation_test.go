package localnet_test

import (
	"crypto/rand"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// activation has every association vote for rules version 2.
func (n *network) activation() []byte {
	r, err := ledger.NewResolution(ledgertest.Activation(ledger.RulesVersion2))
	n.must(err)
	motion, id, now := r.MotionID(), n.client.LedgerID(), time.Now()
	for _, node := range n.Nodes() {
		recovery, err := sign.GenerateKey(rand.Reader)
		n.must(err)
		vote, party := ledger.EventOf(&custodyv1.Vote{Motion: motion[:], RecoveryKey: recovery.Public().Bytes()}), ledger.NewPartyID(node.Governance.Public().ID())
		vote.LedgerId, vote.Party, vote.Nonce = id[:], party[:], []byte(rand.Text()[:16])
		vote.OccurredAtMs, vote.NotAfterMs = uint64(now.UnixMilli()), uint64(now.Add(time.Hour).UnixMilli())
		signed, err := ledger.Sign(vote, node.Governance, recovery)
		n.must(err)
		r.Votes = append(r.Votes, signed)
	}
	return r.Encode()
}

// activate activates rules version 2 on a released ledger. All that was kept still holds.
func (r *released) activate(n *network) {
	for _, node := range n.Nodes() {
		file, err := keyfile.Read(r.path(node.Member.Node + "/identity/governance.key"))
		n.must(err)
		key, err := file.Open([]byte(strings.TrimSpace(r.read("passphrase"))))
		n.must(err)
		node.Governance = key.Private
	}
	n.must(n.client.SubmitResolution(n.ctx, n.activation(), true)) // a node that has just rejoined may not vote yet
	r.says(`{"state": "final"}`, "item", "register", "--key", "clerk.key", "--carat", "3", "--nature", "natural", "--acquired", "produced", "--wait", "final")
	r.custody("bundle", r.Names["stone"], "-o", "activated.custody")
	r.custody("verify", "activated.custody", "--policy", "policy.txt")
	r.says(`{"ok": true}`, "audit", "--state", "verified.state")
	for _, result := range r.Results.Results {
		if result.Kind == "file" && result.Arguments[0] == "verify" {
			r.says(string(result.Output), result.Arguments...)
		}
	}
	n.verify()
}
