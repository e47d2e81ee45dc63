package transfer

import (
	"cmp"
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
)

const (
	groupBytes         = 200 << 10 // half of what a request may have
	eventOverheadBytes = 500
)

func sizeOf(plans []*dealer.Plan) (total int) {
	for _, p := range plans {
		total += proto.Size(p.Body()) + eventOverheadBytes
	}
	return total
}

// Commit keeps the archive in the book, and records the lines that are still to do. Each item is recorded together
// with its past. After an error the lines say how far it came, and the same import goes on. A dry run ends after the checks.
func (s *Service) Commit(ctx context.Context, p *Purchase, skipRefused bool) error {
	if err := p.Refusal(); err != nil && (!skipRefused || p.Count(Refused) == len(p.Lines)) {
		return err
	}
	if !p.HasWork() {
		return nil
	}
	if err := s.core.CheckKey(ledger.ScopeRegister | ledger.ScopeAttest); err != nil || s.core.DryRun {
		return err
	}
	signer, err := s.core.Signer() // before the lock: it may wait for a person
	if err != nil {
		return err
	}
	if signer.Secret == nil {
		return fault.New(dealer.NoSecret, "", "your key has no secret to recognize imported goods with")
	}
	unlock, err := s.book.LockImports(ctx, func() {})
	if err != nil {
		return err
	}
	defer unlock()
	if err := s.replan(ctx, p, signer.Secret); err != nil {
		return err
	}
	var kept []string
	err = s.book.Update(func(tx *book.Tx) error { // first, so that no hash is on the ledger without its file
		archive := book.File{Name: fmt.Sprintf("declaration-%.8s.zip", p.Fingerprint), Data: p.declaration.archive}
		for _, f := range append([]book.File{archive}, p.files...) {
			tx.AddFile(book.BaseNamed(f), p.Supplier)
			kept = append(kept, f.SHA256())
		}
		return nil
	})
	if err != nil {
		return err
	}
	ctx, _ = s.core.BeginAction(ctx, book.ImportAction, "a supplier's declaration")
	step := meter.Begin(ctx, "Registering the goods", p.Count(ToRegister)+p.Count(ToUpdate))
	defer step.End()
	for _, group := range p.groups() {
		if err := s.record(ctx, group, kept); err != nil {
			return err
		}
		step.Add(len(group))
	}
	return s.core.Sync(ctx)
}

// replan compares the declaration with the stock again. It registers no line that the preview did not.
func (s *Service) replan(ctx context.Context, p *Purchase, secret []byte) error {
	if err := s.core.Sync(ctx); err != nil {
		return err
	}
	again := *p
	again.shown = true
	if err := s.planLines(ctx, &again, secret); err != nil {
		return err
	}
	for i, l := range again.Lines {
		if was := p.Lines[i]; l.Outcome != was.Outcome && (l.Outcome == ToRegister || l.Outcome == Refused) {
			return fault.New(dealer.StockChanged, "", "your stock has changed since the declaration was compared with it, so nothing was signed")
		} else if l.Outcome == ToRegister {
			l.Remarks = was.Remarks
		}
	}
	p.Lines = again.Lines
	return nil
}

// groups divides the lines to record. News goes alone, since two lines may have become one piece.
func (p *Purchase) groups() (all [][]*Line) {
	total := groupBytes
	for _, l := range p.Lines {
		if len(l.plans) == 0 {
			continue
		}
		size := cmp.Or(l.bytes, groupBytes)
		if total += size; total > groupBytes {
			all = append(all, nil)
			total = size
		}
		all[len(all)-1] = append(all[len(all)-1], l)
	}
	return all
}

func (s *Service) record(ctx context.Context, lines []*Line, files []string) error {
	var plans []*dealer.Plan
	for _, l := range lines {
		plans = append(plans, l.plans...)
	}
	for _, p := range plans {
		p.Change().Kept = files
	}
	done, err := s.core.Execute(ctx, dealer.Operation{Plan: dealer.Planned(plans...)})
	if err != nil {
		return err
	}
	for i, l := range lines {
		if l.Outcome == ToUpdate {
			l.Outcome = Updated
		} else {
			l.Outcome = Registered
			l.Item = done.Results[i].Item
		}
	}
	return nil
}
