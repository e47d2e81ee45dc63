package trade

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/reconcile"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Reconcile is 'custody reconcile'.
func Reconcile(a *cli.App) *cobra.Command {
	var flags cli.LogFlags
	var period reconcile.Period
	cmd := &cobra.Command{
		Use:   "reconcile [PARTY]",
		Short: "Balance what came into a party's hands against what went out, by substance and document",
		Long: `Balance what came into a party's hands against what went out and what is left, by
substance and by kind of document, over a period of ledger time. It must come out
exactly; whatever an entry changes and does not explain is a finding, and so are
warranties for more than was received with one or produced. Without PARTY the books
are your own.

Where the whole log may be read it is, and is audited first: from all nodes, or from
--dir, --data or --tiles as 'custody audit' does. A dealer's own books are made of
proofs of everything that it has and had. The output says which. Under confidential
trade, ask your association once you have had goods from another member.

Exit code 5: there are findings.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			party, err := a.PartyOf(args)
			if err != nil {
				return err
			}
			if period.Until != 0 && period.Until <= period.From {
				return cli.Usage(cmd, "--until %s is not after --from %s", telling.Date(period.Until), telling.Date(period.From))
			}
			r, err := reconcileParty(cmd.Context(), a, flags, party, period)
			if err != nil {
				return err
			}
			if ofOwnBooks := len(args) == 0; ofOwnBooks {
				a.WarnOfAllCorrections()
			}
			if err := a.Print(r); err != nil {
				return err
			}
			if n := len(r.Findings); n > 0 {
				return &cli.ExitError{Code: cli.ExitTampered, Err: fmt.Errorf("%d findings", n), Hint: "The output names the entries."}
			}
			return nil
		},
	}
	cli.Parsed(cmd, &period.From, screen.ParseDay, "from", "first `day` of the period, such as 2026-01-01; default: the beginning of the ledger")
	cli.Parsed(cmd, &period.Until, screen.ParseDay, "until", "`day` after the last one of the period; default: its end")
	flags.Add(cmd)
	return cmd
}

// reconcileParty makes the books from the whole log, or where the nodes do not permit that
// from what the caller may see.
func reconcileParty(ctx context.Context, a *cli.App, flags cli.LogFlags, party ledger.PartyID, period reconcile.Period) (reconcileResult, error) {
	if len(flags.Data)+len(flags.Dirs)+len(flags.Tiles) > 0 {
		return reconcileLog(ctx, a, flags, party, period)
	}
	c, err := a.Client()
	if err != nil {
		return reconcileResult{}, err
	}
	err = c.Entries(ctx, 0, 1, func(uint64, []byte) error { return nil })
	if !errors.Is(err, &client.Refused{Reason: client.ReasonNotPermitted}) {
		return reconcileLog(ctx, a, flags, party, period)
	}
	if own, ownErr := a.OwnParty(); ownErr != nil || own != party {
		return reconcileResult{}, &cli.ExitError{Code: cli.ExitRefused, Err: err, Hint: "You can balance your own books: leave the party out."}
	}
	return reconcileOwn(ctx, a, c, party, period)
}

func reconcileLog(ctx context.Context, a *cli.App, flags cli.LogFlags, party ledger.PartyID, period reconcile.Period) (reconcileResult, error) {
	known := false
	var matters reconcile.Matters // at the end of the log
	book := reconcile.NewBook(party, period)
	_, err := cli.Log(ctx, a, flags, func(applied provenance.Applied, state rules.View) error {
		if !known {
			_, known = state.Party(party)
		}
		if matters == nil && period.Until == 0 {
			matters = state.Matter
		}
		book.Apply(applied, state.Matter)
		return nil
	})
	if err != nil {
		return reconcileResult{}, err
	}
	if !known {
		return reconcileResult{}, fmt.Errorf("party %s is not on this ledger", party)
	}
	return reconcileResult{book.Close(matters), madeFrom{Source: "log"}}, nil
}

func reconcileOwn(ctx context.Context, a *cli.App, c *client.Client, party ledger.PartyID, period reconcile.Period) (reconcileResult, error) {
	var bar cli.Bar
	started := false
	trade, err := proof.ReadOwnTrade(ctx, c, party, func(done, total int) {
		if !started {
			started, bar = true, a.NewBar(uint64(total), "prove items")
		}
		bar.Set(uint64(done))
	})
	bar.Done()
	if proof.IsConfidential(err) { // a balance without the bought goods would report findings that are none
		return reconcileResult{}, &cli.ExitError{
			Code: cli.ExitRefused, Err: fmt.Errorf("a balance needs the entries of the goods that you had from other members: %w", err),
			Hint: "Ask your association or an auditor to run 'custody reconcile " + party.String() + "'. " +
				"Your own figures are in 'custody purchases', 'custody sales' and 'custody list'.",
		}
	}
	if err != nil {
		return reconcileResult{}, err
	}
	known := map[ledger.ItemID]rules.Matter{}
	matters := func(id ledger.ItemID) (rules.Matter, bool) {
		m, ok := known[id]
		return m, ok
	}
	book := reconcile.NewBook(party, period)
	for _, applied := range trade.Applied {
		if period.Until != 0 && applied.RecordedAt >= period.Until {
			break
		}
		for _, m := range applied.Changes.Matters {
			known[m.Item] = m
		}
		book.Apply(applied, matters)
	}
	r := reconcileResult{book.Close(matters), madeFrom{Source: "proofs", Proven: trade.Proven, Shown: trade.Shown}}
	if period.Until == 0 {
		r.Entries = trade.Size - 1
	}
	for _, id := range trade.LeftOut {
		r.from.LeftOut = append(r.from.LeftOut, id.String())
	}
	return r, nil
}

// madeFrom says what books are made from.
type madeFrom struct {
	Source  string   `json:"source"`                 // log: all entries, audited; proofs: of one's own goods
	Proven  int      `json:"items_proven,omitempty"` // owned now or once
	Shown   int      `json:"items_shown,omitempty"`  // had without owning them: what they weigh is a node's word
	LeftOut []string `json:"items_left_out,omitempty"`
}

func (m madeFrom) text(w io.Writer) {
	if m.Source == "log" {
		fmt.Fprintln(w, "made from the whole log, which was verified")
		return
	}
	fmt.Fprintf(w, "made from proofs of %d items that you own or owned", m.Proven)
	if m.Shown > 0 {
		fmt.Fprintf(w, ", and of %d that you have or had without owning them%s", m.Shown, words.ReaderOf(w).Choose(", as the node shows them", ""))
	}
	fmt.Fprintln(w, ".\nNot in it: goods that were destroyed, registrations that were taken back, and documents that you issued for goods that were not yours.")
	if m.Shown > 0 {
		fmt.Fprintln(w, "Of goods that were not yours, documents that name the owner's suppliers are not counted."+
			words.ReaderOf(w).Choose(" An association can count them.", ""))
	}
	if len(m.LeftOut) > 0 {
		fmt.Fprintf(w, "Not in it either, because something was changed while others owned them: %s. An association can balance these.\n", telling.List(m.LeftOut, "and"))
	}
}

type reconcileResult struct {
	*reconcile.Statement
	from madeFrom
}

func (r reconcileResult) Text(w io.Writer) {
	r.Statement.Text(w)
	r.from.text(w)
}

func (r reconcileResult) MarshalJSON() ([]byte, error) {
	return jsonout.Line(struct {
		*reconcile.Report
		MadeFrom madeFrom `json:"made_from"`
	}{r.Report(), r.from})
}
