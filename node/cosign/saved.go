package cosign

import (
	"encoding/json"
	"fmt"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/strict"
)

const savedVersion = 1

// saved is what a node keeps on disk beside its last signed head, as JSON. Its maps are replaced, and never changed.
type saved struct {
	Version int `json:"version"`

	// EvidenceSize is the size of the last head that was signed only as evidence. While the last signed head is no
	// larger, a restart shows the head of ShownSize and ShownRoot in its place.
	EvidenceSize uint64      `json:"evidence_size,omitzero"`
	ShownSize    uint64      `json:"shown_size,omitzero"`
	ShownRoot    merkle.Hash `json:"shown_root,omitzero"`

	// Server is the Raft server that has saved the tickets. A rejoin, a restore and a recovery each make a new server,
	// which thereby starts without tickets.
	Server string            `json:"server"`
	Own    map[string]string `json:"own_tickets,omitempty"`    // this node's tickets, by their holder
	Held   map[string]string `json:"issued_tickets,omitempty"` // the tickets that this node holds, by their owner
}

// savedState is a node's saved data. It is safe for concurrent use.
type savedState struct {
	ledger Ledger

	mu      sync.Mutex
	current saved
}

func (s *savedState) load(ledger Ledger, server string) error {
	s.ledger = ledger
	raw, err := ledger.SignerState()
	if err != nil {
		return err
	}
	if raw != nil {
		if err := strict.JSON(raw, &s.current); err != nil {
			return fmt.Errorf("the store's record of tickets and shown heads is damaged: %w", err)
		}
		if s.current.Version != savedVersion {
			return fmt.Errorf("the store's record of tickets and shown heads has version %d; run the newer release that wrote it", s.current.Version)
		}
	}
	if s.current.Server != server {
		s.current.Own, s.current.Held = nil, nil
	}
	s.current.Version, s.current.Server = savedVersion, server
	return nil
}

func (s *savedState) get() saved {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// update changes the data. On return without an error, the change is on disk, and so is the whole ledger.
func (s *savedState) update(change func(*saved)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.current
	change(&next)
	raw, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := s.ledger.SaveSignerState(raw); err != nil {
		return err
	}
	s.current = next
	return nil
}

// headForRestart returns the last head that this node has shown or prepared. That is the last signed head, unless that
// head is only evidence.
func (s *Cosigner) headForRestart() treeHead {
	signed, _ := s.ledger.SignedHead()
	if data := s.saved.get(); data.ShownSize <= signed.Size && signed.Size <= data.EvidenceSize {
		return treeHead{data.ShownSize, data.ShownRoot}
	}
	return treeHead{signed.Size, signed.Root}
}
