package storetest

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// NodeKeys are the keys that a node signs with.
type NodeKeys struct{ Log, Cosigner, Statement sign.PrivateKey }

// KeysOf gives those of the node at a position of the genesis.
func KeysOf(l *ledgertest.Ledger, node int) NodeKeys {
	keys := l.Private(l.Genesis.Policy().Nodes[node].Keys()...)
	return NodeKeys{Log: keys[0], Cosigner: keys[1], Statement: keys[2]}
}

// Sign makes the lines that a node of a policy puts under a head, at a time in
// unix seconds.
func (k NodeKeys) Sign(policy ledger.Policy, node string, c checkpoint.Checkpoint, at uint64) []checkpoint.Signature {
	n, ok := policy.Node(node)
	if !ok {
		panic("storetest: no such node")
	}
	return []checkpoint.Signature{policy.LogKey(n).Sign(k.Log, c, 0), policy.CosignerKey(n).Sign(k.Cosigner, c, at)}
}

// Note gives a signed note of a head by nodes of the genesis, all if none are
// named.
func (t *Trade) Note(size uint64, root merkle.Hash, nodes ...int) []byte {
	policy := t.Genesis.Policy()
	var by []ledger.PolicyNode
	for _, i := range nodes {
		by = append(by, policy.Nodes[i])
	}
	return t.signer().NoteOf(policy, size, root, by...).Encode()
}

// FinalNote gives a note of the twin's first size entries that is final under the
// policy for that size.
func (t *Trade) FinalNote(size uint64) []byte {
	return t.signer().NoteOf(t.Twin.Governs.For(size), size, t.Twin.RootAt(size)).Encode()
}
