package registry

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// record is an item with all that is stated of it today.
type record struct {
	*planning.Plan
	// goods include a discreet description and the places of the lot. public is what the ledger has on the item itself.
	goods, public *custodyv1.ItemRegister
	inherited     *custodyv1.ItemRegister // only the places of the goods that it was split off
	sealed        bool

	pieces []*custodyv1.ItemView // around the item, the innermost first

	shopUnit func() format.MetalUnit
	// followsFixInPiece says that the batch has an earlier event in the item's piece, which rules out an undo.
	followsFixInPiece bool
	// undoesWork says that the fix only gives back the weights from before a task at the bench.
	undoesWork bool

	// These are set once its fix is planned.
	plans          []*planning.Plan
	kept           []book.Note // corrections that only the book has
	change, result string
	harmless       bool   // buyers get no warning
	isMarked       bool   // readers are told that earlier owners may have had less
	mark           string // see markSentence
	undoable       bool
	remarks        []string // sentences for the preview
	thefts         []string // sentences for the result
	questions      Questions
	surplus        *planning.Plan // registers what the item does not get; see SurplusAsOwn
	surplusChange  string
}

// Values returns the present values of an item, for a Fix.
func (s *Service) Values(ctx context.Context, t stock.Target) (typedgoods.Values, error) {
	r, err := s.readRecord(ctx, t)
	if err != nil {
		return nil, err
	}
	return typedgoods.ValuesOf(r.told()), nil
}

func (s *Service) readRecord(ctx context.Context, t stock.Target) (*record, error) {
	p, err := s.core.StartPlan(ctx, stock.Target{Item: t.Item})
	if err != nil {
		return nil, err
	}
	v := p.Goods.Raw().View
	if t.Prev != (ledger.EventID{}) && !bytes.Equal(t.Prev[:], v.Prev) {
		return nil, &client.Refused{Reason: ledger.StalePrev, Message: p.Goods.Title() + " has changed since it was shown"}
	}
	r := &record{Plan: p, public: proto.CloneOf(book.GoodsOf(v)), shopUnit: sync.OnceValue(s.core.Stock.MetalUnit)}
	if r.pieces, err = s.piecesAround(ctx, v); err != nil {
		return nil, err
	}
	if err := s.checkGoods(ctx, r); err != nil {
		return nil, err
	}
	g := r.public
	for _, entry := range book.StandingEntries(p.Item, p.Record().History) {
		if v.Details == nil {
			book.Correct(g, entry.Event)
		}
	}
	g.Reference = nil
	g.Model = v.Matter.GetModel()
	g.EqualPieces = v.Matter.GetEqualPieces()
	g.FinenessPermyriad = cmp.Or(v.Details.GetFinenessPermyriad(), v.Registration.GetFinenessPermyriad(), v.Output.GetFinenessPermyriad())
	if g.Mass.Micrograms == 0 {
		g.Mass = nil
	}
	for i, place := range p.Goods.RawSummary().Places { // a view has no grades of lines
		if place.Item == p.Item && place.Line > 0 && int(place.Line) <= len(g.Bill) {
			g.Bill[place.Line-1].Description = p.Goods.RawSummary().Parts[i].Description
		}
	}
	r.goods = proto.CloneOf(g)
	r.goods.Description = p.Goods.Raw().Goods.Description
	r.goods.OutsideIds = p.Goods.Raw().Goods.OutsideIds
	r.sealed = described(r.goods) != described(g)
	r.inherited, err = s.inheritedPlaces(ctx, p.Goods)
	fillPlaces(r.goods, r.inherited)
	return r, err
}

// checkGoods gives the plan of a record today's summary and concerns.
func (s *Service) checkGoods(ctx context.Context, r *record) error {
	if r.pieces == nil || !s.speaksFor(r.outermost()) {
		return s.core.Planner.CheckGoods(ctx, r.Plan)
	}
	// The book follows only the summary of the whole piece.
	verified, err := s.core.Records.FreshSummary(ctx, nil, r.Item)
	if err != nil {
		return err
	}
	if err := s.core.Stock.AddRecord(r.Goods, verified); err != nil {
		return err
	}
	s.core.Planner.WarnOfConcerns(r.Plan, r.Goods)
	return nil
}

func described(g *custodyv1.ItemRegister) string {
	return typedgoods.FormatGoods(g.Description, g.OutsideIds)
}

// inheritedPlaces asks for the goods that an item was split off, unless its route has no such places.
func (s *Service) inheritedPlaces(ctx context.Context, l *stock.Item) (*custodyv1.ItemRegister, error) {
	places := &custodyv1.ItemRegister{}
	if l.Raw().View.Registration != nil {
		return places, nil
	}
	splits, err := s.core.Lineage.TraceSplits(ctx, l.ID) // LotOf needs them too
	if err != nil {
		return places, err
	}
	if r := l.Route; l.RawSummary().Current && len(r.ProcessedIn)+len(r.CustomsOrigin)+len(r.ExportedFrom) == 0 {
		return places, nil
	}
	for _, split := range splits {
		lot, err := s.core.Records.Fetch(ctx, split.From, nil, 0)
		if errors.Is(err, client.ErrRefused) { // the parcel of a seller
			break
		}
		if err != nil {
			return places, err
		}
		fillPlaces(places, lot.Goods)
	}
	return places, err
}

func fillPlaces(g, from *custodyv1.ItemRegister) {
	for i, place := range typedgoods.Places(g) {
		*place = cmp.Or(*place, *typedgoods.Places(from)[i])
	}
}

// draft is what an item is to become under rules version 5.
type draft struct {
	values  typedgoods.Values
	goods   *custodyv1.ItemRegister
	dropped []*custodyv1.DroppedLine
}

func (r *record) draftOf(values typedgoods.Values) (*draft, error) {
	goods, dropped, err := typedgoods.Restate(r.goods, values, r.setMasses())
	return &draft{values: values, goods: goods, dropped: dropped}, err
}

func (r *record) edit(goods *custodyv1.ItemRegister, changes typedgoods.Values) (*custodyv1.ItemRegister, error) {
	edited, _, err := typedgoods.Restate(goods, changes, r.setMasses())
	return edited, err
}

// toSign returns wanted without the discreet description and the lot's places, as far as those are unchanged.
func (r *record) toSign(wanted *custodyv1.ItemRegister) (*custodyv1.ItemRegister, error) {
	g := proto.CloneOf(wanted)
	if r.sealed && described(g) == described(r.goods) {
		g.Description = wire.SpeciesOnly(g.Description)
		g.OutsideIds = nil
	}
	for i, place := range typedgoods.Places(g) {
		switch ofLot := *typedgoods.Places(r.inherited)[i]; {
		case *place == "" && ofLot != "":
			return nil, fault.New(NotFixable, typedgoods.PlaceNames[i], "this country is recorded for the whole lot; it can be replaced, but not removed")
		case *place == ofLot && *typedgoods.Places(r.public)[i] == "":
			*place = ""
		}
	}
	return g, nil
}

// sameGoods reports whether two descriptions state the same, however the goods were weighed and counted.
func sameGoods(a, b *custodyv1.ItemRegister) bool {
	return maps.Equal(typedgoods.ValuesOf(derived(a)), typedgoods.ValuesOf(derived(b))) && len(summary.Compare(a, b)) == 0
}

// derived returns goods with the gross weight that the ledger would give them.
func derived(g *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	if g.Mass == nil && !g.BillIncomplete {
		g = proto.CloneOf(g)
		g.Mass = typedgoods.BillMass(g.Bill)
	}
	return g
}

// LineMaterials returns the material of each line that a fix of a piece can name, in the order of the record.
func LineMaterials(piece *stock.Item) (materials []custodyv1.Material) {
	for _, line := range piece.Raw().Goods.GetBill() {
		materials = append(materials, line.Material)
	}
	return materials
}
