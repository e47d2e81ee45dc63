package ledgertest

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// Entry implements bundle.Source.
func (l *Ledger) Entry(index uint64) ([]byte, error) { return l.Entries[index], nil }

// Hashes implements merkle.Reader, slowly.
func (l *Ledger) Hashes(level uint8, from, to uint64) (hashes []merkle.Hash, _ error) {
	var tree merkle.Frontier
	for _, entry := range l.Entries {
		tree.Append(merkle.LeafHash(entry), func(of uint8, at uint64, h merkle.Hash) {
			if of == level && at >= from && at < to {
				hashes = append(hashes, h)
			}
		})
	}
	return hashes, nil
}

// Root gives the root over all entries.
func (l *Ledger) Root() merkle.Hash { return must(merkle.RootAt(l, l.Head.Size)) }

// Note gives a checkpoint of all entries, signed by some nodes; by default, by those in force.
func (l *Ledger) Note(by ...ledger.PolicyNode) *checkpoint.Note {
	policy := l.Policy().InForce
	if by == nil {
		by = policy.Nodes
	}
	note := &checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: policy.Origin, Size: l.Head.Size, Root: l.Root()}}
	for _, n := range by {
		note.Signatures = append(note.Signatures,
			policy.LogKey(n).Sign(l.private[n.Log], note.Checkpoint, 0),
			policy.CosignerKey(n).Sign(l.private[n.Cosigner], note.Checkpoint, l.Now/1000))
	}
	return note
}

// Bundle proves items, or the members alone, under a note of all entries.
func (l *Ledger) Bundle(note *checkpoint.Note, items ...ledger.ItemID) *bundle.Bundle {
	final := bundle.Final{Note: note, Policy: l.Policy().InForce}
	for index, entry := range l.Entries {
		if must(ledger.DecodeEntry(entry)).Kind.Governs() {
			final.Governance = append(final.Governance, uint64(index))
		}
	}
	var subjects []bundle.Subject
	for _, item := range items {
		subjects = append(subjects, bundle.Subject{Item: item, Last: l.Items[item].LastIndex})
	}
	return must(bundle.Build(l, final, subjects))
}
