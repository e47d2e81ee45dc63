package book

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	refreshBatch = 2_048
	askersCount  = 16
)

// Refresh brings the book's copy of the ledger up to date: all that the party registered, holds
// or owns, from whichever computer, and what became of the other items in the book.
// It reports whether any of those pieces has items set in it, which only a sync copies; see SetItems.
func (b *Book) Refresh(ctx context.Context, c *client.Client) (hasSetItems bool, err error) {
	r := &refresh{Book: b, client: c, marks: map[ledger.ItemID]mark{}}
	err = b.Items(func(i Item) error {
		r.marks[i.ID] = mark{entry: i.Entry, signed: i.State == Signed, left: i.State == Left}
		return nil
	})
	if err == nil {
		err = r.listAll(ctx)
	}
	for id, m := range r.marks {
		if err == nil && !m.listed && !m.left {
			err = r.queue(ctx, id, nil)
		}
	}
	if err != nil {
		return false, err
	}
	return r.hasSetItems, r.flush(ctx)
}

type refresh struct {
	*Book
	client *client.Client

	mu    sync.Mutex // guards the rest while the lists are read
	marks map[ledger.ItemID]mark
	stale []*staleItem

	hasSetItems bool
}

// mark is the little that is held of every item.
type mark struct {
	entry                uint64
	signed, left, listed bool
}

type staleItem struct {
	id   ledger.ItemID
	view *custodyv1.ItemView // nil if no list has it
	now  Recorded
}

func (r *refresh) listAll(ctx context.Context) error {
	lists, ctx := errgroup.WithContext(ctx)
	for _, query := range []client.ItemQuery{{Registrant: &r.Party}, {Owner: &r.Party}, {Holder: &r.Party, OmitOwned: true}} {
		lists.Go(func() error {
			for view, err := range r.client.ListItems(ctx, query, client.Linearizable) {
				if err == nil {
					err = r.listed(ctx, view)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}
	return lists.Wait()
}

func (r *refresh) listed(ctx context.Context, view *custodyv1.ItemView) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	id := ledger.ItemID(view.Item)
	r.hasSetItems = r.hasSetItems || len(view.Matter.GetChildren()) > 0
	before := r.marks[id]
	r.marks[id] = mark{listed: true}
	if before.listed || before.entry == view.LastIndex && before.left == (r.StateOf(view) == Left) {
		return nil
	}
	return r.queue(ctx, id, view)
}

func (r *refresh) queue(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView) error {
	if r.stale = append(r.stale, &staleItem{id: id, view: view}); len(r.stale) < refreshBatch {
		return nil
	}
	return r.flush(ctx)
}

func (r *refresh) flush(ctx context.Context) error {
	stale := r.stale
	r.stale = nil
	askers, ctx := errgroup.WithContext(ctx)
	askers.SetLimit(askersCount)
	for _, item := range stale {
		askers.Go(func() (err error) {
			item.now, err = r.ask(ctx, item.id, item.view)
			return err
		})
	}
	if err := askers.Wait(); err != nil {
		return err
	}
	return r.Update(func(t *Tx) error {
		for _, item := range stale {
			t.SetRecorded(item.id, item.now)
		}
		return nil
	})
}

func (r *refresh) ask(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView) (Recorded, error) {
	if view == nil {
		response, err := r.client.GetItem(ctx, id, client.Linearizable)
		if refused, ok := errors.AsType[*client.Refused](err); ok && refused.Reason == client.ReasonNotFound {
			if r.marks[id].signed {
				return Recorded{State: Void}, nil // should it still arrive, a list will have it
			}
			return Recorded{State: Left}, nil // a node's word does not make a recorded item new again
		}
		if err != nil {
			return Recorded{}, err
		}
		view = response.Item
	}
	goods, _, err := CurrentGoods(ctx, r.client, view)
	if err != nil {
		return Recorded{}, err
	}
	encoded, err := proto.Marshal(goods)
	return Recorded{State: r.StateOf(view), Entry: view.LastIndex, Goods: encoded}, err
}

// StateOf returns the state of an item as a node shows it.
func (b *Book) StateOf(view *custodyv1.ItemView) State {
	ours := bytes.Equal(view.GetCustody().GetParty(), b.Party[:]) || bytes.Equal(view.GetTitle().GetManagingOwner().GetParty(), b.Party[:])
	switch {
	case view.Status == custodyv1.ItemStatus_ITEM_STATUS_VOID:
		return Void
	case view.GetTitle().GetManagingOwner().GetOutside() != nil: // a customer's, even while it is in for repair
	case view.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && ours:
		return InStock
	}
	return Left
}

// CurrentGoods is GoodsOf with the corrections in the item's history, which it gives too unless
// nothing has happened to the item: a view has the description as first signed or last amended.
func CurrentGoods(ctx context.Context, c *client.Client, view *custodyv1.ItemView) (goods *custodyv1.ItemRegister, history []client.Entry, err error) {
	goods = GoodsOf(view)
	if view.LastIndex == view.RegisteredIndex {
		return goods, nil, nil
	}
	for entry, err := range c.History(ctx, ledger.ItemID(view.Item), client.Linearizable) {
		if err != nil && !errors.Is(err, client.ErrPartial) {
			return goods, nil, err
		}
		if err != nil || entry.Index > view.LastIndex {
			break
		}
		history = append(history, entry)
	}
	if view.Details == nil {
		for _, entry := range StandingEntries(wire.ItemID(view.Item), history) {
			Correct(goods, entry.Event)
		}
	}
	return goods, history, nil
}

// Correct applies an event to the description, numbers and places of goods, if it is a correction or an amendment.
// The event must be one of the StandingEntries.
func Correct(goods *custodyv1.ItemRegister, event *ledger.Event) {
	switch body := event.Body.(type) {
	case *custodyv1.Correct:
		if goods.Description = cmp.Or(body.Description, goods.Description); len(body.OutsideIds) > 0 {
			goods.OutsideIds = body.OutsideIds
		}
		goods.ProcessedIn = cmp.Or(body.ProcessedIn, goods.ProcessedIn)
		goods.CustomsOrigin = cmp.Or(body.CustomsOrigin, goods.CustomsOrigin)
		goods.ExportedFrom = cmp.Or(body.ExportedFrom, goods.ExportedFrom)
		goods.HsCode = cmp.Or(body.HsCode, goods.HsCode)
	case *custodyv1.Amend:
		goods.Description = cmp.Or(body.Goods.Description, &custodyv1.Description{})
		goods.OutsideIds = body.Goods.OutsideIds
		goods.ProcessedIn = body.Goods.ProcessedIn
		goods.CustomsOrigin = body.Goods.CustomsOrigin
		goods.ExportedFrom = body.Goods.ExportedFrom
		goods.HsCode = body.Goods.HsCode
	}
}

// GoodsOf describes an item as a registration would, with today's weight and, unless it has view.Details,
// without corrections.
func GoodsOf(view *custodyv1.ItemView) *custodyv1.ItemRegister {
	m := view.Matter
	goods := &custodyv1.ItemRegister{
		Material: m.GetMaterial(), Form: m.GetForm(), Nature: m.GetNature(), Stage: m.GetStage(), Count: m.GetCount(), CountBasis: m.GetCountBasis(),
		Mass:   &custodyv1.Mass{Micrograms: m.GetMicrograms(), Basis: m.GetBasis()},
		Origin: m.GetOrigin(), Treatments: m.GetTreatments(), Composition: m.GetComposition(), Bill: m.GetBill(), BillIncomplete: m.GetBillIncomplete(),
		// An item has a registration or an output, never both.
		Description: cmp.Or(view.Registration.GetDescription(), view.Output.GetDescription(), &custodyv1.Description{Species: m.GetSpecies()}),
		OutsideIds:  slices.Concat(view.Registration.GetOutsideIds(), view.Output.GetOutsideIds()),
		Reference:   slices.Concat(view.Registration.GetReference(), view.Output.GetReference()),
		HsCode:      cmp.Or(view.Registration.GetHsCode(), view.Output.GetHsCode()),
		ProcessedIn: view.Registration.GetProcessedIn(), CustomsOrigin: view.Registration.GetCustomsOrigin(),
		ExportedFrom: view.Registration.GetExportedFrom(),
	}
	if d := view.Details; d != nil {
		goods.Description = cmp.Or(d.Description, &custodyv1.Description{Species: m.GetSpecies()})
		goods.OutsideIds = d.OutsideIds
		goods.HsCode = d.HsCode
		goods.ProcessedIn = d.ProcessedIn
		goods.CustomsOrigin = d.CustomsOrigin
		goods.ExportedFrom = d.ExportedFrom
	}
	return goods
}
