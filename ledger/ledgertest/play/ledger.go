package play

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Ledger is a ledger without a node: rules over maps. It is a rules.View, a merkle.Reader
// and a bundle.Source.
type Ledger struct {
	*rules.Memory
	Genesis *ledger.Genesis
	File    []byte // of the genesis
	ID      ledger.LedgerID
	Head    ledger.Head
	Entries [][]byte
	Order   []ledger.ItemID // items, as they came into being

	tree   merkle.Frontier
	hashes [8][]merkle.Hash // by level of tiles
}

// NewLedger founds a ledger by a genesis file's content.
func NewLedger(g *ledger.Genesis) (*Ledger, error) {
	file, err := g.Encode()
	if err != nil {
		return nil, err
	}
	entry, err := g.Entry(file).Encode()
	if err != nil {
		return nil, err
	}
	l := &Ledger{Memory: rules.NewMemory(), Genesis: g, File: file, ID: ledger.GenesisID(file)}
	l.AddEntry(entry, g.CreatedMs)
	l.write(rules.Genesis(g))
	return l, nil
}

// Fork is a ledger that goes on by itself from here. Values are replaced, never
// changed, so that the two may share them.
func (l *Ledger) Fork() *Ledger {
	c := *l
	c.Memory, c.Entries, c.Order = l.Memory.Clone(), slices.Clone(l.Entries), slices.Clone(l.Order)
	for level := range c.hashes {
		c.hashes[level] = slices.Clip(c.hashes[level])
	}
	return &c
}

var verifier = sign.NewVerifier(256)

// Decode decodes and verifies signed events as a node would.
func Decode(signed ...ledger.SignedEvent) (ledger.Submission, *ledger.Rejection) {
	events := make([]*ledger.Event, len(signed))
	for i, s := range signed {
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, s)
		if rejection != nil {
			return nil, rejection
		}
		events[i] = event
	}
	verified, rejections := ledger.Verify(verifier, events)
	submission := make(ledger.Submission, len(events))
	for i := range events {
		if rejections[i] != nil {
			return nil, rejections[i]
		}
		submission[i] = ledger.Candidate{VerifiedEvent: verified[i]}
	}
	return submission, nil
}

// Append records a submission at a time, or refuses it whole and changes nothing.
func (l *Ledger) Append(submission ledger.Submission, now uint64) *ledger.Rejection {
	s := l.Sequencer()
	outcome, appended := s.Append(submission, now)
	l.Commit(s, appended...)
	return outcome.Rejection
}

// Sequencer continues the ledger. What it appends counts only after Commit.
func (l *Ledger) Sequencer() *rules.Sequencer {
	return rules.NewSequencer(l.ID, l.Genesis.RulesVersion, l, l.Head)
}

// Commit takes over all entries that a sequencer appended, and what they changed.
func (l *Ledger) Commit(s *rules.Sequencer, appended ...rules.Sequenced) {
	for _, a := range appended {
		l.AddEntry(a.Bytes, a.Entry.RecordedAt)
		if a.Entry.Kind.HasEvent() {
			l.Record(a.Candidate.ID, a.Entry.Index)
		}
	}
	l.write(s.Changes())
}

// AddEntry appends to the log and leaves the state as it is.
func (l *Ledger) AddEntry(entry []byte, recordedAt uint64) {
	l.Entries = append(l.Entries, entry)
	l.Head = ledger.Head{Size: l.Head.Size + 1, LastLeaf: merkle.LeafHash(entry), RecordedAt: recordedAt}
	l.tree.Append(l.Head.LastLeaf, func(level uint8, _ uint64, h merkle.Hash) { l.hashes[level] = append(l.hashes[level], h) })
}

func (l *Ledger) write(c rules.Changes) {
	for _, i := range c.Items {
		if _, known := l.Items[i.ID]; !known {
			l.Order = append(l.Order, i.ID)
		}
	}
	l.Memory.Write(c)
}

// Entry implements bundle.Source.
func (l *Ledger) Entry(index uint64) ([]byte, error) { return l.Entries[index], nil }

// Hashes implements merkle.Reader.
func (l *Ledger) Hashes(level uint8, from, to uint64) ([]merkle.Hash, error) {
	return slices.Clone(l.hashes[level][from:to]), nil
}

// Root gives the root over all entries.
func (l *Ledger) Root() merkle.Hash { return l.tree.Root() }
