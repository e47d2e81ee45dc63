package cli

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/ledger"
)

// drafted is an event that waits in a file for the signatures of others.
type drafted struct {
	File    string   `json:"file"`
	Event   string   `json:"event"`
	Missing []string `json:"missing"` // key ids
}

func (r *drafted) Text(w io.Writer) {
	fmt.Fprintf(w, "The event is signed and waits in %s.\n  event  %s\n", r.File, r.Event)
	for _, id := range r.Missing {
		fmt.Fprintf(w, "  needs  key %s\n", id)
	}
	fmt.Fprintln(w, "Whoever signs last sends it: 'custody countersign FILE'.")
}

// AddDraftFlags adds --draft and --with, for a plan that others sign too.
func (c *Action) AddDraftFlags(cmd *cobra.Command) { DraftFlags(cmd, &c.Draft, &c.with) }

// PrintPosting prints where a posted draft stands, and warns of the nodes that missed it.
func (a *App) PrintPosting(p *outbox.Posting) error {
	for _, w := range p.Warnings {
		a.Warn(errors.New(w.Message))
	}
	return a.Print(posted{p.Draft})
}

type posted struct{ *outbox.PostedDraft }

func (r posted) Text(w io.Writer) {
	if r.Open() {
		fmt.Fprintf(w, "Signed and posted, %s.\n  event  %s\nWhoever signs last records it; 'custody inbox' shows the outcome.\n", r.Status, r.ID)
		return
	}
	fmt.Fprintf(w, "The draft was %s.\n  event  %s\n", r.Status, r.ID)
}

// NewDrafted says in which file a draft waits, and for which keys.
func NewDrafted(path string, d *ledger.Draft) Result {
	r := &drafted{File: path, Event: ledger.SignedEvent{Event: d.Event}.ID().String()}
	for _, key := range d.Missing() {
		r.Missing = append(r.Missing, ledger.KeyIDText(key.ID()))
	}
	return r
}

// DraftFlags adds --draft and --with.
func DraftFlags(cmd *cobra.Command, path *string, with *[]string) {
	cmd.Flags().StringVar(path, "draft", "", "`file` in which the event waits for the other signatures")
	cmd.Flags().StringSliceVar(with, "with", nil, "`key` ids to be countersigned with; default: the first fitting key of each party")
}
