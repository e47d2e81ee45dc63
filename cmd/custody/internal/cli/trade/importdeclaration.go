package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// takeDeclaration imports a declaration of another ledger, or a reply.
func (i *listImport) takeDeclaration(d *transfer.Declaration, err error) error {
	a, f := i.app, i.flags
	if fault.CodeOf(err) == transfer.Altered {
		return cmp.Or[error](cli.NewerRules(err), &cli.ExitError{Err: err, Code: cli.ExitTampered})
	}
	if err != nil {
		return err
	}
	if err := f.bought.read(); err != nil {
		return err
	}
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	s.DryRun = s.DryRun || f.check
	p, err := s.Received.Plan(a.Context(), d, f.bought.Bought)
	if err != nil {
		return err
	}
	same, err := parseMatches(f.matches)
	if further := f.onDoubt == string(stockimport.Another); err == nil && (len(same) > 0 || further) {
		err = s.Received.Decide(a.Context(), p, transfer.Decision{Same: same, Further: further})
	}
	if err != nil {
		return err
	}
	r := &receivedResult{Purchase: p, Checked: s.DryRun, rows: f.rows}
	i.show(r.writePreview)
	skip := f.onBadLine == "skip" || f.onDoubt == string(stockimport.Skip) && p.Count(transfer.Refused) == len(p.Undecided())
	if err := p.Refusal(); err != nil && p.Unmatched != nil && !(skip && p.HasWork()) {
		return fmt.Errorf("%w. Say which with --match THEIRS=OURS, or --on-doubt new if these are further goods", err)
	} else if err != nil && !skip && p.HasWork() {
		return fmt.Errorf("%w. Import the others with --on-bad-line skip", err)
	}
	if p.OtherSigner && p.IsReply && !i.asks && !f.yes && !r.Checked {
		return fault.New(transfer.OtherSigner, "", "the earlier declarations of %s came from another ledger or signer; if this reply is theirs, say --yes", p.Supplier)
	}
	if i.asks && !r.Checked && p.HasWork() {
		if err := a.Confirm(p.Summary() + " Sign that?"); err != nil {
			return err
		}
	}
	if err := s.Received.Commit(a.Context(), p, skip); err != nil {
		if p.Count(transfer.Registered) > 0 {
			a.Warn(errors.New(p.Summary() + " " + hintImportAgain))
		}
		return err
	}
	err = i.print(r)
	i.show(func(w io.Writer) { writeDue(a.Context(), w, s) })
	return err
}

type receivedResult struct {
	*transfer.Purchase
	Checked bool `json:"checked_only"`
	rows    bool
}

func (r *receivedResult) writePreview(w io.Writer) {
	lines := r.Lines
	if !r.rows {
		lines = r.Excerpt(rowsShown)
	}
	fmt.Fprintln(w, r.Title())
	for _, l := range lines {
		fmt.Fprintf(w, "  %s, %s: %s\n    %s\n", l.Numbers(), l.What, l.Outcome.Text(), l.Origins)
		for _, c := range l.Concerns {
			fmt.Fprintf(w, "    %s: %s\n", telling.Capital(c.Rank.String()), c.Text)
		}
		writeSome(w, "    ", l.Remarks, true)
	}
	if more := len(r.Lines) - len(lines); more > 0 {
		fmt.Fprintf(w, "  %d more; --rows shows all.\n", more)
	}
	writeSome(w, "", r.Notices, true)
	if r.IsReply && r.Unmatched != nil {
		fmt.Fprintf(w, "No line fits your %s. To say which does, import it again with --match THEIRS=OURS, or with --on-doubt new if none does.\n", words.Some(r.Unmatched, 5, "and"))
	}
}

func (r *receivedResult) Text(w io.Writer) {
	fmt.Fprintln(w, r.Summary())
	if r.Checked {
		fmt.Fprintln(w, "This was a check: nothing was signed.")
	}
}
