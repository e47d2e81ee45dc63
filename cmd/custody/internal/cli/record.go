package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Written is what was recorded, or had been.
type Written struct {
	Event string `json:"event"`
	Item  string `json:"item,omitempty"`
	// NewItem is what an acceptance separated from Item.
	NewItem    *Separated `json:"new_item,omitempty"`
	Party      string     `json:"party,omitempty"`
	Index      uint64     `json:"index"`
	RecordedAt uint64     `json:"recorded_at_ms"`
	LeafHash   string     `json:"leaf_hash"`
	// StockNumbers are those that the event gave to items in the private book.
	StockNumbers []stockNumber `json:"stock_numbers,omitempty"`
	// Duplicate tells that it had been recorded before.
	Duplicate bool `json:"duplicate,omitempty"`
	// State is committed: a majority of the nodes has it; or final: it is under a
	// checkpoint that enough associations signed, and the proof of it was verified.
	State string          `json:"state"`
	Final *format.FinalAt `json:"final,omitempty"`
	Done  string          `json:"done"` // in a sentence
	// Concerns are those of the goods when the event was planned; absent for an event that does not trade or work them.
	Concerns []stock.ItemConcern `json:"concerns,omitzero"`
	// Warnings are those that were accepted; absent for an event that is not about goods.
	Warnings []business.CodedWarning `json:"warnings,omitzero"`
	// ClaimedElsewhere are numbers of the goods that others' goods claim too.
	ClaimedElsewhere []format.Claim `json:"claimed_elsewhere,omitempty"`

	wantsProof bool // --wait final
}

type stockNumber struct {
	Item  string `json:"item"`
	Stock string `json:"stock"`
}

// Separated is a new item that was a part of another one.
type Separated struct {
	Item string `json:"item"`
	// Is tells whether it was received or is missing; empty where nobody looked what
	// had been sent.
	Is string `json:"is,omitempty"`
}

func newWritten(receipt ledger.Receipt, done string) *Written {
	return &Written{
		Event:      receipt.Event.String(),
		Index:      receipt.Index,
		RecordedAt: receipt.RecordedAt,
		LeafHash:   fmt.Sprintf("%x", receipt.Leaf[:]),
		Duplicate:  receipt.Duplicate,
		State:      "committed",
		Done:       done,
	}
}

func (r *Written) Text(w io.Writer) {
	before := ""
	if r.Duplicate {
		before = "before, "
	}
	fmt.Fprintf(w, "%s\n  event  %s\n  entry  %d, recorded %s%s, %s\n", r.Done, r.Event, r.Index, before, telling.Moment(r.RecordedAt), r.State)
	if n := r.NewItem; n != nil {
		fmt.Fprintf(w, "  new    item %s%s\n", n.Item, map[string]string{
			"received": ": what you received; the rest stays with the sender",
			"missing":  ": what is missing; it stays the sender's",
		}[n.Is])
	}
	if r.ShowsProof() {
		fmt.Fprintf(w, "  final  %s\n", r.Final)
	}
}

// conclude adds what the command's wait has shown.
func (r *Written) conclude(v *finality.Verdict) {
	r.State = v.State()
	if v.Proof == nil {
		return
	}
	r.Final = format.NewFinalAt(v.Proof.Final)
	if proven := v.Receipt; r.Event == proven.Event.String() {
		r.Index, r.RecordedAt, r.LeafHash = proven.Index, proven.RecordedAt, fmt.Sprintf("%x", proven.Leaf[:])
	}
}

// ShowsProof reports whether the text names the signers of the final checkpoint, as it does after --wait final.
func (r *Written) ShowsProof() bool { return r.wantsProof && r.Final != nil }

// recording marks the commands that record events.
const recording = "records events"

// Records says of a command that it records events: when no node could be reached,
// it tells that nothing was recorded.
func Records(cmd *cobra.Command) { annotate(cmd, recording, "yes") }

// RecordsOne says of a command that it records one event, and gives it --wait.
func (a *App) RecordsOne(cmd *cobra.Command) {
	Records(cmd)
	a.Waits(cmd, "committed waits for no proof; final fails without one (default: wait up to 3 seconds for the proof)")
}

// Record sends an event, and tells what was done.
func (a *App) Record(ctx context.Context, c *client.Client, event ledger.SignedEvent, done string, openings ...ledger.Opening) (*Written, error) {
	receipt, err := c.Append(ctx, event, openings...)
	if err != nil {
		return nil, err
	}
	a.Journal(c, event, receipt)
	return a.Written(receipt, done), nil
}

// Written describes a recorded event. Print adds whether the event is final.
func (a *App) Written(receipt ledger.Receipt, done string) *Written {
	w := newWritten(receipt, done)
	w.wantsProof = a.WaitsFinal()
	a.written = append(a.written, w)
	return w
}

// Executed is Written for the result of a plan.
func (a *App) Executed(r *outbox.Result, done string) *Written {
	w := a.Written(r.Receipt, done)
	for _, n := range r.Numbered {
		w.StockNumbers = append(w.StockNumbers, stockNumber{n.Item.String(), n.Stock})
	}
	w.Concerns = r.Concerns
	w.Warnings = append([]business.CodedWarning{}, r.Accepted...)
	for _, left := range a.leftOut {
		warning := left.Warning().Coded()
		warning.Message = left.Warning().Message
		w.Warnings = append(w.Warnings, warning)
	}
	return w
}

// NotFinal is the end of a command that waited for final in vain: what it wrote
// is recorded, and whoever asked for final must not go on as if it were.
func (a *App) NotFinal(event ledger.EventID) error { return a.notFinal(event, a.awaitsWitness(event)) }

func (a *App) notFinal(event ledger.EventID, awaitsWitness bool) error {
	hint := fmt.Sprintf("'custody receipt %s --wait final' goes on waiting.", event)
	if awaitsWitness {
		hint = "The associations have signed it, but the newest checkpoint lacks a witness that you demand. " +
			"An entry that was final before stays final. If that lasts, ask your association. " + hint
	}
	return &ExitError{Code: ExitUnknown, Err: fault.New(business.NotFinal, "", "event %s is recorded, not final yet: no node proved it final within %v", event, a.Timeout), Hint: hint}
}

// awaitsWitness asks briefly whether only a demanded witness keeps an event from being final.
func (a *App) awaitsWitness(event ledger.EventID) bool {
	if demanded, _ := a.Demand(); len(demanded.Witnesses) == 0 {
		return false
	}
	c, err := a.Client()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(a.Context(), 2*time.Second)
	defer cancel()
	state, err := c.ReceiptState(ctx, client.ReceiptQuery{Event: event})
	return err == nil && state.AwaitsWitness
}

// Append sends an event and prints what was done.
func (a *App) Append(ctx context.Context, c *client.Client, event ledger.SignedEvent, done string, openings ...ledger.Opening) error {
	return a.Show(a.Record(ctx, c, event, done, openings...))
}

// Submit is Session.Sign, then Record.
func (a *App) Submit(body proto.Message, done string, others ...sign.PrivateKey) (*Written, error) {
	s, err := a.Session()
	if err != nil {
		return nil, err
	}
	event, err := s.Sign(body, others...)
	if err != nil {
		return nil, err
	}
	return a.Record(a.Context(), s.Client, event, done)
}
