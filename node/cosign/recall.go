package cosign

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrRolledBack means that another node holds this node's signature under a head that is larger than this node's
// ledger. Entries are on disk before they are signed, so the data folder must be an older copy or damaged, and its Raft votes
// are out of date too.
var ErrRolledBack = errors.New("this node once signed more than its ledger holds now: the data folder is an older copy, or its newest writes are damaged. It must not vote again as it is")

// ErrForked: a quorum made a head final that this node's ledger contradicts.
var ErrForked = errors.New("the ledger is forked: two histories are signed. Keep the data folder as it is, and compare it with the other associations before any node runs again")

const (
	recallPause = 100 * time.Millisecond
	// recallAgain is how often the others are asked after raft has started, until
	// enough have answered.
	recallAgain = 500 * time.Millisecond
	// recallLate is how long answers may be missing before there is an alarm.
	recallLate = 15 * time.Second
)

// recall collects what the other nodes know that this node once signed. This node does not sign until enough of
// them have answered, and its ledger agrees with every head that they hold.
type recall struct {
	mu       sync.Mutex
	others   func() []string
	answered map[string]bool
	heads    map[string]checkpoint.Checkpoint // newest own head, by who holds it
	// isFirst says that the node has cosigned nothing since its start. See mayActAsMember.
	isFirst   bool
	waiting   bool     // Recall has not returned yet
	vouchedBy []string // the holders of the tickets on which the node has started, if it has
	excused   []string // the peers for which the operator has ended the wait
	sure      bool
	since     time.Time // when this process began to ask
}

func (r *recall) init(others func() []string) {
	r.since = time.Now()
	r.answered, r.heads = map[string]bool{}, map[string]checkpoint.Checkpoint{}
	r.others = others
	r.waiting, r.isFirst = true, true
}

// enough reports whether the nodes that have answered form a majority together with this node. No node signs
// with fewer answers, whatever its operator has excused.
func (r *recall) enough() bool { return len(r.answered) >= (len(r.others())+1)/2 }

func (r *recall) missing() []string {
	var missing []string
	for _, node := range r.others() {
		if !r.answered[node] {
			missing = append(missing, node)
		}
	}
	return missing
}

func (s *Cosigner) recallEnough() bool {
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	return s.recall.enough()
}

// noteRecall records a peer's answer about what this node has signed.
func (s *Cosigner) noteRecall(node string, response *custodyv1.HeadsResponse) {
	head, at, known := s.ownHead(response.Yours)
	s.notBefore(at)
	// A peer's own note has the log signature of the leader that asked for it. That signature is all that the peer
	// can show if this node was the leader, and died before the peer had applied the final checkpoint.
	if asked, _, led := s.ownHead(response.Own); led && asked.Size > head.Size {
		head, known = asked, true
	}
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if !slices.Contains(s.recall.others(), node) {
		return
	}
	s.recall.answered[node] = true
	if known && head.Size >= s.recall.heads[node].Size && s.recall.heads[node] != head {
		s.recall.heads[node] = head
		s.recall.sure = false
	}
}

// ownHead reads a note that is said to carry this node's cosignature or log signature; any of its
// keys counts, so that a change of keys forgets nothing. at is the time of a cosignature.
func (s *Cosigner) ownHead(raw []byte) (head checkpoint.Checkpoint, at uint64, ok bool) {
	if len(raw) == 0 {
		return head, 0, false
	}
	note, err := checkpoint.ParseNote(raw)
	if err != nil || !s.config.Genesis.HasOrigin(note.Origin) {
		return head, 0, false
	}
	// The names of the keys are the same under every policy: a change of keys changes neither the node nor its association.
	policy := ledger.Policy{Origin: note.Origin, Nodes: s.members().Nodes()}
	own, _ := policy.Node(s.node)
	for _, private := range s.config.Keys.Cosigner {
		own.Cosigner = private.Public()
		if at, err := policy.CosignerKey(own).Verify(note); err == nil {
			return note.Checkpoint, at, true
		}
	}
	for _, private := range s.config.Keys.Log {
		own.Log = private.Public()
		if _, err := policy.LogKey(own).Verify(note); err == nil {
			return note.Checkpoint, 0, true
		}
	}
	return head, 0, false
}

// checkRecall returns an error if a fork is known, or if this node once signed more entries than its ledger has. A
// rejoining node is expected to have fewer entries.
func (s *Cosigner) checkRecall() error {
	if fork := s.fork.Load(); fork != nil {
		return *fork
	}
	size, _ := s.ledger.Head()
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	for node, head := range s.recall.heads {
		if head.Size > size && !s.config.Rejoining {
			return fmt.Errorf("%w: node %s holds this node's signature of size %d, the ledger has %d entries", ErrRolledBack, node, head.Size, size)
		}
	}
	return nil
}

// mayRecall returns nil once this node is sure that signing a head of the given size contradicts nothing that it
// signed before. The result stands until a peer reports another head.
func (s *Cosigner) mayRecall(size uint64) error {
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if s.recall.sure {
		return nil
	}
	isLate := time.Since(s.recall.since) >= recallLate
	if err := s.contradicted(size); err != nil {
		if s.recall.enough() || isLate {
			s.alarms.raise(AlarmRecall, "", err.Error())
		}
		return err
	}
	s.recall.sure = true
	s.alarms.clear(AlarmRecall, "")
	return nil
}

// contradicted returns an error if too few peers have answered, or if a head that this node once signed is larger
// than size or is not in its ledger. The caller holds recall.mu.
func (s *Cosigner) contradicted(size uint64) error {
	if !s.recall.enough() {
		return fmt.Errorf("%w before a majority of all nodes, itself included, has said what it signed before its start: %s did not answer yet", errNotSigning, strings.Join(s.recall.missing(), ", "))
	}
	for node, head := range s.recall.heads {
		if head.Size > size {
			return fmt.Errorf("%w: node %s holds its signature of size %d, it would be of %d now", errNotSigning, node, head.Size, size)
		}
		root, err := s.ledger.RootAt(head.Size)
		if err != nil {
			return err
		}
		if root != head.Root {
			return fmt.Errorf("%w: node %s holds its signature of size %d with root %s, its ledger has root %s there", errNotSigning, node, head.Size, head.Root, root)
		}
	}
	return nil
}
