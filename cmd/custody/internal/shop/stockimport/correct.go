package stockimport

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/client"
)

// Corrections is what the rows that were chosen for a correction would sign.
type Corrections struct {
	Questions  []string           // one for each row
	Warnings   []business.Warning // each names all goods that it is about
	Impossible []Uncorrected

	planned map[readout.Place]correction
}

type correction struct {
	batch  *planning.Batch // nil if only the book changes
	before typedgoods.Values
}

// PlanCorrections plans the chosen corrections as fixes. CommitImport signs them, which accepts their warnings.
func (s *Service) PlanCorrections(ctx context.Context, i *Import) (*Corrections, error) {
	all := &Corrections{planned: map[readout.Place]correction{}}
	i.corrections = all
	warnings := itemWarnings{labels: map[itemWarning][]string{}, at: map[itemWarning]int{}}
	for _, c := range i.Plan.Choosable() {
		if c.Choice != Correction {
			continue
		}
		one, err := s.planCorrection(ctx, c)
		if err != nil {
			if err := all.refuse(c, err); err != nil {
				return nil, err
			}
			continue
		}
		all.planned[c.Place] = one
		if one.batch == nil {
			continue
		}
		all.Questions = append(all.Questions, one.batch.Action.Question)
		label := c.Stock
		if len(one.batch.Plans) > 0 { // otherwise only the buyers lack the values
			label = one.batch.Plans[0].Goods.Label
		}
		for _, w := range one.batch.Warnings {
			if w.Code != planning.Irreversible {
				warnings.add(w, label)
			}
		}
	}
	all.Warnings = warnings.joined
	return all, nil
}

// labelsShown is how many goods a joined warning names.
const labelsShown = 5

// itemWarnings makes one warning of those that differ only in the goods that they begin with.
type itemWarnings struct {
	joined []business.Warning
	labels map[itemWarning][]string
	at     map[itemWarning]int
}

type itemWarning struct {
	code   fault.Code
	clause string
}

func (all *itemWarnings) add(w business.Warning, label string) {
	clause, isOfItem := strings.CutPrefix(w.Message, label+": ")
	key := itemWarning{w.Code, clause}
	if all.labels[key] == nil {
		all.at[key] = len(all.joined)
		all.joined = append(all.joined, w)
	}
	if all.labels[key] = append(all.labels[key], label); isOfItem {
		all.joined[all.at[key]].Message = words.Some(all.labels[key], labelsShown, "and") + ": " + clause
	}
}

func (s *Service) planCorrection(ctx context.Context, c *Change) (one correction, err error) {
	item, values := c.Fix()
	if len(values) == 0 {
		return one, nil
	}
	if one.before, err = s.registry.Values(ctx, stock.Target{Item: item}); err != nil {
		return one, err
	}
	if one.batch, err = s.proposals.PlanFix(ctx, stock.Target{Item: item}, registry.Fix{Values: values, Lot: true, RecordOnly: true}); err != nil {
		return one, err
	}
	return one, outbox.Operation{Decide: outbox.AcceptAll}.Approve(s.core.Outbox, one.batch)
}

// refuse notes an error that concerns one row, and returns any other.
func (all *Corrections) refuse(c *Change, err error) error {
	general := records.IsUnavailable(err) || errors.Is(err, client.ErrOutcomeUnknown) || errors.Is(err, client.ErrTampered)
	if general || fault.CodeOf(err) == "" && !errors.Is(err, client.ErrRefused) {
		return err
	}
	text := err.Error()
	if fault.CodeOf(err) == registry.NeedsNewID {
		text += "; fix the item by itself to allow that"
	}
	all.Impossible = append(all.Impossible, Uncorrected{
		Place: c.Place, Stock: c.Stock, Code: cmp.Or(fault.CodeOf(err), registry.NotFixable), Message: text,
	})
	return nil
}

func (s *Service) commitCorrections(ctx context.Context, i *Import, action *book.Action, r *Result) error {
	all := i.corrections
	if all == nil {
		return nil
	}
	defer func() { r.NotCorrected = all.Impossible }()
	for _, c := range i.Plan.Choosable() {
		one, planned := all.planned[c.Place]
		if !planned {
			continue
		}
		steps, err := s.signCorrection(ctx, c, one)
		if err != nil {
			if err := all.refuse(c, err); err != nil {
				return err
			}
			continue
		}
		r.Corrected++
		if err := s.book.Update(func(t *book.Tx) error {
			i.Plan.NoteCorrection(t, action, c, steps[0])
			t.Log(action, steps[1:]...)
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// signCorrection returns the step of the row's item, which is zero if nothing is signed, then those of its lot.
func (s *Service) signCorrection(ctx context.Context, c *Change, one correction) ([]book.Step, error) {
	steps := make([]book.Step, 1)
	if one.batch == nil {
		return steps, nil
	}
	done, err := s.core.Outbox.Execute(ctx, outbox.Operation{Plan: func() (*planning.Batch, error) { return one.batch, nil }, Decide: outbox.AcceptAll})
	if err != nil {
		return nil, err
	}
	item, _ := c.Fix()
	steps[0] = book.Step{Verb: book.Corrected, Item: item}
	if f, err := s.core.Records.Fetch(ctx, item, nil, 0); err == nil { // else undo says to correct it by hand
		steps[0].Entry = f.Entry
		steps[0].Before = one.before
	}
	for _, p := range one.batch.Plans { // an undo of the import withdraws the proposals
		for _, edit := range p.UndoEdits() {
			if edit.Kind == book.OutgoingProposal.Kind() {
				steps[0].Edits = append(steps[0].Edits, edit)
			}
		}
	}
	for _, result := range done.Results {
		if result.Item == item {
			steps[0].Event = result.Receipt.Event
		} else {
			steps = append(steps, book.Step{Verb: book.Corrected, Item: result.Item, Event: result.Receipt.Event})
		}
	}
	return steps, nil
}
