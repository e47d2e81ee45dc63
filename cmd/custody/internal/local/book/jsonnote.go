package book

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// DecodeNote decodes a note that is JSON.
func (b *Book) DecodeNote(kind Kind, subject string, target any) (found bool, err error) {
	text, err := b.Note(kind, subject)
	if text == "" || err != nil {
		return false, err
	}
	if err := json.Unmarshal([]byte(text), target); err != nil {
		return false, fmt.Errorf("private book %s: a note (%s) is damaged: %w", b.Path, kind, err)
	}
	return true, nil
}

// Note is a value for Tx.SetNote. One of the kind Unposted queues its message anew.
type Note struct {
	Kind    Kind   `json:"kind"`
	Subject string `json:"subject"`
	Value   string `json:"value,omitzero"`
}

// Queued is the first value of an Unposted note.
type Queued struct {
	Since time.Time `json:"since"`
	Nonce string    `json:"nonce"` // tells it from an earlier message of the same name
}

// Write stores the note. A message counts as queued at the given time.
func (n Note) Write(tx *Tx, at time.Time) {
	if n.Kind == Unposted {
		n.Value = JSONText(Queued{Since: at, Nonce: rand.Text()})
	}
	tx.SetNote(n.Kind, n.Subject, n.Value)
	if offer, err := ledger.ParseEventID(n.Subject); n.Kind == Keeping && err == nil {
		tx.SetKeptHere(offer)
	}
}

// JSONText encodes a value of the program's own types, which cannot fail.
func JSONText(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

// JSONNotes returns the notes of a kind that are not deleted, by subject.
func JSONNotes[T any](b *Book, kind Kind) (map[string]T, error) {
	notes, err := b.Notes(kind)
	all := map[string]T{}
	for subject, text := range notes {
		var value T
		if text == "" {
			continue
		}
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			return nil, fault.New(BadBook, "", "private book %s: a %s is damaged: %w", b.Path, kind, err)
		}
		all[subject] = value
	}
	return all, err
}

// SetJSONNote stores a value for JSONNotes.
func SetJSONNote(tx *Tx, kind Kind, subject string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("store a %s: %w", kind, err)
	}
	tx.SetNote(kind, subject, string(text))
	return nil
}
