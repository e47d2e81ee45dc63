package apitest

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NodeKeys are what one node signs with.
type NodeKeys = storetest.NodeKeys

// Note signs a head with the log and cosigner keys of the nodes at some
// positions of the genesis; of all if none is named.
func (w *World) Note(size uint64, root merkle.Hash, nodes ...int) []byte {
	policy := w.Backend.Store.Policy()
	if len(nodes) == 0 {
		for i := range policy.Nodes {
			nodes = append(nodes, i)
		}
	}
	note := &checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: w.Genesis.Name, Size: size, Root: root}}
	for _, i := range nodes {
		note.Signatures = append(note.Signatures, w.Nodes[i].Sign(policy, policy.Nodes[i].ID, note.Checkpoint, Start/1000)...)
	}
	return note.Encode()
}

// Finalize makes the ledger final as it is, by all nodes or those named, and
// gives the note.
func (w *World) Finalize(nodes ...int) []byte {
	w.TB.Helper()
	size, root := w.Backend.Store.Head()
	note := w.Note(size, root, nodes...)
	if err := w.Backend.ApplyFinal(note); err != nil {
		w.TB.Fatal(err)
	}
	return note
}

// Finalizing is a backend of the world whose ledger is final as soon as anything is
// recorded.
func (w *World) Finalizing() *Hooked {
	var finalizing sync.Mutex // writes may end at the same time
	return &Hooked{Backend: w.Backend, After: func(context.Context, ledger.Submission) error {
		finalizing.Lock()
		defer finalizing.Unlock()
		size, _ := w.Backend.Store.Head()
		if final, _ := w.Backend.Store.Final(); final.Size < size {
			w.Finalize()
		}
		return nil
	}}
}

// Rekey gives a node new keys: its association proposes them, the next one
// approves, and the final checkpoint over both hands over.
func (w *World) Rekey(node int) {
	w.TB.Helper()
	keys := NodeKeys{Log: w.Key(), Cosigner: w.Key(), Statement: w.Key()}
	base := w.Backend.Store.Policy().ID()
	proposal := w.governed(node, &custodyv1.PolicyPropose{
		Base: base[:], Quorum: w.Backend.Store.Policy().Quorum,
		Node: &custodyv1.NodeKeys{
			NodeId: w.Genesis.Nodes[node].ID, LogKey: keys.Log.Public().Bytes(),
			CosignerKey: keys.Cosigner.Public().Bytes(), StatementKey: keys.Statement.Public().Bytes(),
		},
	}, keys.Log, keys.Cosigner, keys.Statement)
	w.Record(proposal)
	id := proposal.ID()
	w.Record(w.governed((node+1)%len(w.Nodes), &custodyv1.PolicyApprove{Proposal: id[:]}))
	w.Finalize()
	if w.Backend.Store.Policy().ID() == base {
		w.TB.Fatal("the policy was not handed over")
	}
	w.Nodes[node] = keys
}

// governed signs an event of an association with its governance key and others.
func (w *World) governed(association int, body proto.Message, others ...sign.PrivateKey) ledger.SignedEvent {
	by := &ledgertest.Actor{ID: w.Association(association).Party(), Key: w.Governance[association]}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.founded.Now = w.Backend.Time()
	return w.founded.Sign(by, body, others...)
}

// Rule records the ruling of the first two associations on a dispute.
func (w *World) Rule(item ledger.ItemID, dispute ledger.EventID, outcome custodyv1.RulingOutcome) {
	second := w.Association(1).Party()
	w.Record(w.governed(0, &custodyv1.Ruling{Item: item[:], Dispute: dispute[:], Outcome: outcome, Second: second[:]}, w.Governance[1]))
}

// ApplyFinal makes a note the last final one.
func (b *Backend) ApplyFinal(note []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.position.Index++
	outcome, err := b.Store.ApplyFinal(b.position, b.now, note)
	b.changed()
	if err == nil {
		err = outcome.Refused
	}
	return err
}

// WaitFinal waits for a final size.
func (b *Backend) WaitFinal(ctx context.Context, size uint64) (final store.Final, err error) {
	err = b.wait(ctx, func() (ok bool) {
		final, ok = b.Store.Final()
		return ok && final.Size >= size
	})
	return final, err
}

// Final gives the last final checkpoint.
func (b *Backend) Final() (store.Final, bool) { return b.Store.Final() }

// Signer is what one node of the world says in its own name.
type Signer struct {
	World *World
	Node  int // position in the genesis
	Said  []string
}

// OwnNote signs the head as it is.
func (v Signer) OwnNote() []byte {
	size, root := v.World.Backend.Store.Head()
	return v.World.Note(size, root, v.Node)
}

// Alarms gives Said.
func (v Signer) Alarms() []string { return v.Said }

// Promise signs that an event came at the ledger's time.
func (v Signer) Promise(event ledger.EventID) *custodyv1.Promise {
	now := v.World.Backend.Time()
	payload := ledger.Promise{
		Ledger: v.World.Ledger, Event: event, Node: v.World.Genesis.Nodes[v.Node].ID,
		ReceivedAt: now, Deadline: now + uint64(time.Minute.Milliseconds()),
	}.Payload()
	signature := v.World.Nodes[v.Node].Statement.Sign(sign.PAE(sign.PromisePayloadType, payload))
	return &custodyv1.Promise{Payload: payload, Signature: signature[:]}
}

var (
	_ api.Finality = (*Backend)(nil)
	_ api.Signer   = Signer{}
)

// VoteConfidential makes trade confidential on a ledger of rules version 4.
func (w *World) VoteConfidential() {
	w.TB.Helper()
	id := w.Record(w.governed(0, &custodyv1.MembersPropose{Confidential: true}))[0].Event
	w.Record(w.governed(1, &custodyv1.PolicyApprove{Proposal: id[:]}))
	w.Finalize() // appends the handover
	w.Finalize()
}
