package ledgertest

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// Note gives a checkpoint of all entries, signed by some nodes; by default, by those in force.
func (l *Ledger) Note(by ...ledger.PolicyNode) *checkpoint.Note {
	return l.NoteOf(l.Policy().InForce, l.Head.Size, l.Root(), by...)
}

// NoteOf is Note for any policy and head.
func (l *Ledger) NoteOf(policy ledger.Policy, size uint64, root merkle.Hash, by ...ledger.PolicyNode) *checkpoint.Note {
	if by == nil {
		by = policy.Nodes
	}
	note := &checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: policy.Origin, Size: size, Root: root}}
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
