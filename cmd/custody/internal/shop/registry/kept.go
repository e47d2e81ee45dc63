package registry

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Earlier releases kept some corrections only in the book. They are warnings until this file puts them on the ledger.

// Codes of warnings about those corrections.
const (
	CorrectionsKept fault.Code = "corrections-kept" // the ledger can take them now
	CorrectionWaits fault.Code = "correction-waits" // one item cannot be fixed just now
)

func isAbsent(f book.Figure) bool { return f.Field == summary.FieldWeight && f.Now == "" }

func isUnknownFineness(f book.Figure) bool { return f.Field == summary.FieldFineness && f.Now == "" }

// ownFigures returns the book's figures of the item, without those of the items that are set in it.
func (r *record) ownFigures() []book.Figure {
	return slices.DeleteFunc(slices.Clone(r.Goods.Figures), func(f book.Figure) bool { return f.Item != r.Item })
}

// told returns the goods as a fix would record them unless it gives other values: with the book's stored corrections.
func (r *record) told() *custodyv1.ItemRegister {
	return r.corrected(slices.DeleteFunc(r.ownFigures(), isAbsent))
}

func materialName(line int) string {
	if line == 0 {
		return "material"
	}
	return typedgoods.LinePrefix(line) + "material"
}

// corrected returns the goods with some figures, and with the countries that the owner has corrected in the book.
func (r *record) corrected(figures []book.Figure) *custodyv1.ItemRegister {
	settled := r.Goods.Concerns.Filter(func(c summary.Concern) bool { return c.Code == summary.CorrectedInBook })
	return unrecorded.WithCountries(unrecorded.WithFigures(r.goods, r.Item, figures), settled)
}

// withKeptValues adds the book's corrections to the values that a person has typed, which win. It reports whether the
// result settles those corrections, so that their warnings must end.
func (r *record) withKeptValues(typed typedgoods.Values) (values typedgoods.Values, endsKept bool) {
	figures := r.ownFigures()
	if slices.ContainsFunc(figures, isUnknownFineness) { // only a person can say what a melt has become
		return typed, typed["material"] != ""
	}
	values = typedgoods.ValuesOf(r.told()).Against(typedgoods.ValuesOf(r.goods))
	for _, f := range figures {
		if isAbsent(f) {
			values[materialName(int(f.Line))] = ""
			values["weight"] = typedgoods.ValuesOf(r.corrected(figures))["weight"]
		}
	}
	endsKept = len(values) > 0
	for name := range typed {
		if strings.HasSuffix(name, ".weight") { // the weight of the piece then follows from its lines
			delete(values, "weight")
		}
	}
	maps.Copy(values, typed)
	return values, endsKept
}

// WithKeptValues returns all values that a fix of an item records: the typed ones, and the book's corrections.
func (s *Service) WithKeptValues(ctx context.Context, item ledger.ItemID, typed typedgoods.Values) (typedgoods.Values, error) {
	r, err := s.readRecord(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	values, _ := r.withKeptValues(typed)
	return values, nil
}

// withdrawKept has the book stop correcting an item whose record was right after all.
func (s *Service) withdrawKept(r *record) {
	r.kept = []book.Note{book.CorrectionsRecorded.Note(r.Item, s.core.Synced())}
	for _, concern := range r.Goods.Concerns {
		if concern.Code == summary.CorrectedInBook && concern.Changes[0].Field == summary.FieldCountries {
			confirmed := book.Correction{Change: concern.Changes[0], Size: s.core.Synced()}
			confirmed.Now = confirmed.Was
			r.kept = append(r.kept, confirmed.Note(r.Item))
		}
	}
	r.change = strings.Join(r.inTradeWords(summary.Compare(r.told(), r.goods)), "; ")
	r.change = cmp.Or(r.change, "the record stands as it is")
}

// keptItems returns the items whose own record the book corrects, and that the business could restate. It asks no node.
func (s *Service) keptItems() ([]*stock.Item, error) {
	corrections, err := s.core.Unrecorded.BookCorrections()
	if err != nil || len(corrections) == 0 {
		return nil, err
	}
	items, err := s.core.Stock.Items(book.WithID(slices.Collect(maps.Keys(corrections))...))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(items, stock.ByNumber)
	var kept []*stock.Item
	for _, item := range items {
		if !hasOwnCorrection(item) {
			continue
		}
		view, err := s.outermostCopy(item)
		if err != nil {
			return nil, err
		}
		if s.speaksFor(view) {
			kept = append(kept, item)
		}
	}
	return kept, nil
}

func hasOwnCorrection(item *stock.Item) bool {
	isOwnFigure := func(f book.Figure) bool { return f.Item == item.ID }
	isOwnCountry := func(c summary.Concern) bool {
		return c.Code == summary.CorrectedInBook && unrecorded.LinesWith(item.Raw().Goods, c.Changes[0]) != nil
	}
	return slices.ContainsFunc(item.Figures, isOwnFigure) || slices.ContainsFunc(item.Concerns, isOwnCountry)
}

// outermostCopy is like record.outermost for the book's copy of an item.
func (s *Service) outermostCopy(item *stock.Item) (*custodyv1.ItemView, error) {
	view := item.Raw().View
	for depth := 0; len(view.GetWithin()) > 0 && depth < ledger.NestingMax; depth++ {
		piece, err := s.core.Stock.ItemOrNil(wire.ItemID(view.Within))
		if err != nil {
			return nil, err
		}
		if piece == nil {
			break
		}
		view = piece.Raw().View
	}
	return view, nil
}

// KeptWarnings returns a warning while the book keeps corrections that the ledger could take. It asks no node.
func (s *Service) KeptWarnings() ([]business.Warning, error) {
	items, err := s.keptItems()
	if err != nil || len(items) == 0 {
		return nil, err
	}
	message := "Only your book has your corrections of " + words.Some(stock.Labels(items), labelsMax, "and") +
		". You can now put them on the record, so that every paper and proof has them."
	return []business.Warning{{Code: CorrectionsKept, Message: message}}, nil
}

// PlanKept plans to put the book's corrections on the ledger. Those that have to wait stay warnings.
// It also returns the items that the batch fixes. It syncs first.
func (s *Service) PlanKept(ctx context.Context) (_ *planning.Batch, ids []ledger.ItemID, _ error) {
	if err := s.core.Sync(ctx); err != nil {
		return nil, nil, err
	}
	items, err := s.keptItems()
	if err != nil {
		return nil, nil, err
	}
	fixed, waiting, err := planEach(items, func(item *stock.Item, planned []*record) (*record, error) {
		return s.planKeptOf(ctx, item, planned)
	}, func(label string, reason error) string {
		return "The correction of " + label + " stays in your book for now: " + reason.Error() + "."
	})
	if err != nil {
		return nil, nil, err
	}
	switch {
	case fixed != nil:
		for _, r := range fixed {
			ids = append(ids, r.Item)
		}
		b, err := s.fixBatch(ctx, fixed, waiting)
		return b, ids, err
	case waiting != nil:
		return nil, nil, waiting[0].Err()
	}
	return nil, nil, fault.New(NothingToFix, "", "your book keeps no correction that you could put on the record")
}

func (s *Service) planKeptOf(ctx context.Context, item *stock.Item, planned []*record) (*record, error) {
	r, err := s.readRecord(ctx, stock.Target{Item: item.ID})
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(r.ownFigures(), isUnknownFineness) {
		return nil, fault.New(NotFixable, "", "it was melted with another alloy; fix it by itself, and enter its fineness")
	}
	if r.sharesPieceWith(planned) {
		return nil, errSamePiece
	}
	lot, err := s.LotOf(item.ID)
	if err != nil {
		return nil, err
	}
	r.plans, err = s.revise(ctx, r, Fix{}, lot)
	return r, err
}

var errSamePiece = fault.New(NotFixable, "", "another part of the same piece is fixed first; then do this again")

// sharesPieceWith reports whether one of some planned fixes advances the same piece.
// The ledger refuses the second fix unless it builds on the first; see chainInPieces.
func (r *record) sharesPieceWith(planned []*record) bool {
	return slices.ContainsFunc(planned, func(other *record) bool {
		return bytes.Equal(other.outermost().Item, r.outermost().Item)
	})
}
