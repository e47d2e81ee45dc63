package client

import (
	"bytes"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

// witnesses are the outside witnesses that a client demands of receipts.
type witnesses struct {
	keys []checkpoint.Key
	// cosigned is the last checkpoint that had all their signatures, because many receipts in a row are under the same note.
	cosigned atomic.Pointer[[]byte]
}

func newWitnesses(keys []checkpoint.Key) (*witnesses, error) {
	for _, key := range keys {
		if !key.Type.Cosigns() {
			return nil, fmt.Errorf("witness %.100q: its key is not that of a cosigner; ask the witness for its key", key.Name)
		}
	}
	return &witnesses{keys: slices.Clone(keys)}, nil
}

// check returns an error that wraps bundle.ErrNotWitnessed unless all witnesses have cosigned the note of a verified proof.
// A signature that does not hold counts as missing: nodes store the lines of outside keys without knowing those keys.
func (w *witnesses) check(proof *Proof) error {
	if len(w.keys) == 0 {
		return nil
	}
	parts, err := checkpoint.SplitProof(proof.Text)
	if err != nil {
		return err
	}
	if last := w.cosigned.Load(); last != nil && bytes.Equal(*last, parts.Note) {
		return nil
	}
	note, err := checkpoint.ParseNote(parts.Note)
	if err != nil {
		return err
	}
	for _, key := range w.keys {
		if _, err := key.Verify(note); err != nil {
			return &notWitnessed{key.Name}
		}
	}
	w.cosigned.Store(new(bytes.Clone(parts.Note)))
	return nil
}

type notWitnessed struct{ name string }

func (e *notWitnessed) Error() string {
	return "the witness " + e.name + " has not cosigned the checkpoint"
}

func (e *notWitnessed) Unwrap() error { return bundle.ErrNotWitnessed }
