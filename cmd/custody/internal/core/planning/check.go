package planning

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlansMax is the most plans that are recorded together.
const PlansMax = ledger.GroupEventsMax

// Codes of the errors of outbox.Outbox.Execute.
const (
	ItemPending fault.Code = "item-pending" // an earlier request on the item has an unknown outcome
	ItemChanged fault.Code = "item-changed" // an earlier request was recorded after the plan was made
)

// CheckPlans returns an error if plans cannot be signed as one request: there are none or too many, a plan needs other
// signers, an item is named twice, or a private value is too long. It asks no node.
func CheckPlans(plans []*Plan) error {
	if len(plans) == 0 || len(plans) > PlansMax {
		return fault.New(fault.Invalid, "", "%d items at once: expected 1 to %d", len(plans), PlansMax)
	}
	seen := map[planSubject]bool{}
	for _, p := range plans {
		if p.NeedsDraft() {
			return ErrOthersMustSign
		}
		if seen[p.subject()] && p.Item != (ledger.ItemID{}) {
			// The second event would be a signed double sale, so refuse it as the ledger would.
			what := p.Goods.Title() + " is named twice, so nothing was signed."
			return business.NewRefusal(&client.Refused{Reason: ledger.StalePrev, Message: what}, business.NamedTwice, what)
		}
		seen[p.subject()] = true
		for _, value := range p.private {
			if len(value) > ledger.OpeningValueBytesMax {
				return fault.New(fault.Invalid, "", "%.40q...: expected at most %d bytes", value, ledger.OpeningValueBytesMax)
			}
		}
	}
	return nil
}

// planSubject is what one commit may name only once: an item, or for a document one part of it.
type planSubject struct {
	item, part ledger.ItemID
	line       uint32
	withdrawn  string
}

func (p *Plan) subject() planSubject {
	document, _ := p.body.(*custodyv1.Attest)
	withdrawal, _ := p.body.(*custodyv1.AttestWithdraw)
	return planSubject{p.Item, wire.ItemID(document.GetPart()), document.GetBillLine(), string(withdrawal.GetAttestation())}
}

// CheckCurrent refuses a plan whose item has moved on since it was read, perhaps while a question
// was open. The ledger would refuse it too, but only after a second sale had been signed.
func (s *Planner) CheckCurrent(ctx context.Context, plans []*Plan) error {
	if err := s.CheckPlansNotCarried(plans); err != nil {
		return err
	}

	// Check the plans against the sales that are queued in the book.
	var moved []ledger.ItemID
	for _, p := range eventPlans(plans) {
		if err := p.checkStillWaits(s.Book); err != nil {
			return err
		}
		if p.movesGoods() && !p.reserved {
			moved = append(moved, p.Items()...)
		}
	}
	if err := s.stock.CheckNoWaitingSale(moved...); err != nil {
		return err
	}

	// Check them against the sales that the ledger has lost, perhaps since the last sync.
	if err := s.noticeLostSales(ctx, newlyMoved(plans)); err != nil {
		return err
	}
	if err := s.CheckNoLostSale(plans); err != nil {
		return err
	}

	// Ask a node whether each item still has the last event that its plan builds on.
	var refs []*custodyv1.ItemRef
	for _, p := range plans {
		for _, step := range append([]*Plan{p}, p.splits...) {
			refs = append(refs, step.readRefs()...)
		}
	}
	return meter.Each(ctx, "Checking the lines before signing", len(refs), func(ctx context.Context, i int) error {
		item := wire.ItemID(refs[i].Item)
		now, err := s.Client.GetItem(ctx, item, client.Linearizable)
		if err != nil {
			return s.stock.Explain(ctx, item, err)
		}
		refused := &client.Refused{
			Reason: ledger.StalePrev, Message: fmt.Sprintf("item %s has changed, so nothing was signed", item),
		}
		switch {
		case now.Item.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED:
			refused = &client.Refused{
				Reason: ledger.ItemConsumed, Message: fmt.Sprintf("item %s is used up, so nothing was signed", item),
			}
		case bytes.Equal(now.Item.Prev, refs[i].Prev):
			return nil
		}
		return s.stock.Explain(ctx, item, refused)
	})
}

// movesGoods reports whether the plan's own event sells or sends goods, or works on them.
func (p *Plan) movesGoods() bool {
	switch p.body.(type) {
	case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform:
		return true
	}
	return false
}

// readRefs returns the items that the plan advances, each with its last event at the time of planning.
func (p *Plan) readRefs() []*custodyv1.ItemRef {
	if p.item == nil || p.reads != nil {
		return p.reads
	}
	switch body := p.body.(type) {
	case *custodyv1.Transform:
		return transformRefs(body)
	case *custodyv1.Amend:
		return refsOf(body)
	case interface{ GetItem() *custodyv1.ItemRef }:
		return []*custodyv1.ItemRef{{Item: p.Item[:], Prev: p.item.View.Prev}}
	}
	return nil
}

func transformRefs(t *custodyv1.Transform) []*custodyv1.ItemRef {
	refs := slices.Concat(t.Inputs, t.Removed)
	for _, filing := range t.Filings {
		refs = append(refs, filing.Item)
	}
	return refs
}

// Items returns the existing items that the plan's event is about.
func (p *Plan) Items() (items []ledger.ItemID) {
	if p.received != nil {
		return p.received.Event.Names()
	}
	if p.reads != nil {
		for _, ref := range p.reads {
			items = append(items, wire.ItemID(ref.Item))
		}
		return items
	}
	if p.Item != (ledger.ItemID{}) {
		items = append(items, p.Item)
	}
	if downgrade, ok := p.body.(*custodyv1.Downgrade); ok && downgrade.Part != nil {
		items = append(items, wire.ItemID(downgrade.Part.Item))
	}
	if amend, ok := p.body.(*custodyv1.Amend); ok {
		for _, piece := range amend.Revision.GetPieces() {
			items = append(items, wire.ItemID(piece.Item))
		}
	}
	if transform, ok := p.body.(*custodyv1.Transform); ok {
		for _, ref := range transformRefs(transform)[1:] {
			items = append(items, wire.ItemID(ref.Item))
		}
	}
	return items
}

// Rehearse returns the refusal that the ledger can be expected to give for a group of plans. It needs no key.
func (s *Planner) Rehearse(ctx context.Context, group []*Plan) error {
	if err := s.CheckCurrent(ctx, group); err != nil {
		return err
	}
	if err := checkEvents(s, group); err != nil {
		return s.ExplainFailure(ctx, group, err)
	}
	if err := predict(ctx, s, eventPlans(group)); err != nil {
		return s.ExplainFailure(ctx, group, err)
	}
	return nil
}

// checkEvents builds the events under a throwaway key, which belongs to no party, and applies the rules that need no
// state.
func checkEvents(s *Planner, plans []*Plan) error {
	if slices.ContainsFunc(eventPlans(plans), func(p *Plan) bool { return p.received != nil }) {
		return nil // decoded when it was read
	}
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	author, err := client.NewAuthor(client.AuthorConfig{
		Ledger: s.Client.LedgerID(), Party: s.Book.Party, Key: key, Now: s.Now, Random: rand.Reader, Check: s.Guard(),
	})
	if err != nil {
		return err
	}
	by := business.Signer{Author: author, Key: key, Secret: make([]byte, keyfile.ReferenceSecretBytes)}
	r, err := s.signEvents(by, plans, "")
	if err != nil {
		return err
	}
	for i, e := range r.Events {
		if refused, ok := errors.AsType[*client.Refused](client.CheckEvent(e.Event, s.Now())); ok {
			refused.Event = i
			return refused
		}
	}
	return nil
}

// checkStillWaits refuses to record a waiting sale that was recorded or canceled since it was planned.
func (p *Plan) checkStillWaits(b *book.Book) error {
	if !p.reserved || p.change.PaidUnder == (ledger.EventID{}) {
		return nil
	}
	if waits, err := b.StillWaits(p.change.PaidUnder); waits || err != nil {
		return err
	}
	return fault.New(ItemChanged, "", "nothing was signed, because this sale has just been recorded or canceled")
}
