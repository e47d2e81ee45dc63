package planning

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Action makes a batch one step for a person, such as sending a shipment: it has one question and one result, and is
// recorded as one group. Its batch may have no plans, and then changes only the book. All functions must be set.
type Action struct {
	ID             string // becomes outbox.Outcome.Shipment; empty for a new shipment
	Question, Text string
	Source         any            // the feature's own plan
	Notes          []book.Note    // written with the events, or alone
	Sale           ledger.EventID // the waiting sale whose customer Text names, if any
	// IfRefused, if set, has the notes written even if the ledger refuses the plans. It is then added to Text.
	IfRefused string

	// Recheck runs after the decision, which may have taken long.
	Recheck func() error
	// Store runs in the transaction of the notes, if there are no plans.
	Store func(*book.Tx)
	// Finish runs once the plans are recorded, and returns a text to add to the outcome, or "".
	Finish func(context.Context) string
}

// NotesAction returns an action that has nothing to do beside its plans but to write notes.
func NotesAction(notes ...book.Note) *Action {
	return &Action{Notes: notes, Recheck: func() error { return nil }, Store: func(*book.Tx) {}, Finish: func(context.Context) string { return "" }}
}

// OfNotes returns a batch that only writes notes, until plans are added to it.
func OfNotes(question, text string, notes ...book.Note) *Batch {
	action := NotesAction(notes...)
	action.Question, action.Text = question, text
	return &Batch{Action: action}
}

// Whole describes an Action in the Summary of the action's first event.
type Whole struct {
	Shipment string                  `json:"shipment,omitzero"` // empty for a new shipment
	Text     string                  `json:"text"`
	Accepted []business.CodedWarning `json:"accepted,omitzero"`
}
