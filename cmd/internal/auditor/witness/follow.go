package witness

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Begin takes the tree of the audit's state, at the start and whenever a recovery has replaced that state. The witness
// keeps the tree.
func (w *Witness) Begin(tree *merkle.Frontier) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tree = tree
	if w.cosigned == nil { // nothing binds the witness but its audit
		w.head = audit.TreeHead{}
	}
	w.unchecked = w.head
	w.passed = w.cosigned != nil && w.head.Size < tree.Size()
	w.compareWithTree()
	w.keepUpWithTree()
}

// Verified takes the entries that the audit has verified next.
func (w *Witness) Verified(block rules.Block) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range block.Entries {
		w.tree.Append(block.Entries[i].Leaf, nil)
		w.compareWithTree()
	}
	w.keepUpWithTree()
}

// compareWithTree compares the verified tree with the witness's heads of the same size. On a busy ledger the audit
// may never reach the newest head, so it also works toward an earlier one. The caller holds mu.
func (w *Witness) compareWithTree() {
	size := w.tree.Size()
	if size != w.head.Size && size != w.unchecked.Size {
		return
	}
	root := w.tree.Root()
	for _, head := range []audit.TreeHead{w.head, w.unchecked} {
		if head.Size == size && head.Root != root {
			w.differs = true
		}
	}
	w.unchecked = w.head
}

// keepUpWithTree makes the verified ledger the witness's head, if it is longer and continues that head. The protocol
// then has the nodes prove that their checkpoints continue the verified ledger. The caller holds mu.
func (w *Witness) keepUpWithTree() {
	if !w.passed && !w.differs && w.tree.Size() > w.head.Size {
		w.head = audit.TreeHead{Size: w.tree.Size(), Root: w.tree.Root()}
	}
}

// Uncompared returns the size of the witness's head, if the audit began beyond it. That happens after an audit without
// the witness has used the same state file. The witness then waits for Compare.
func (w *Witness) Uncompared() (size uint64, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.head.Size, w.passed
}

// Compare takes the root that the verified ledger has at the size of Uncompared.
func (w *Witness) Compare(root merkle.Hash) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.differs = w.differs || root != w.head.Root
	w.passed = false
	w.keepUpWithTree()
}

// Follow takes the policy that is in force in the verified ledger, and lets the witness cosign for that policy's nodes.
func (w *Witness) Follow(policy ledger.Policy) {
	keys := make([]checkpoint.Key, len(policy.Nodes))
	for i, node := range policy.Nodes {
		keys[i] = policy.LogKey(node)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.origin, w.logKeys = policy.Origin, keys

	// The audit's state is saved later than this head, so that a restart rarely needs Compare.
	if w.cosigned != nil && w.head != w.saved {
		if w.saveErr = w.folder.saveVerified(w.cosignedHead(), w.head); w.saveErr == nil {
			w.saved = w.head
		}
	}
}

// Pause stops the witness until the next call of Follow.
func (w *Witness) Pause() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logKeys = nil
}
