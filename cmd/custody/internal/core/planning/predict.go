package planning

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Use returns what the plan's event does with its item.
func (p *Plan) Use() records.Use {
	switch body := p.body.(type) {
	case *custodyv1.Offer:
		return useOfOffer(body.Mode, body.Part)
	case *custodyv1.Accept:
		for _, o := range p.Goods.Raw().View.GetOpenOffers() {
			if bytes.Equal(o.EventId, body.Offer) {
				return useOfOffer(o.Mode, o.Part)
			}
		}
	case *custodyv1.Release:
		if wire.IsSale(body.Reason) {
			return records.Moving | records.Selling
		}
		return records.Moving
	case *custodyv1.BorderCross, *custodyv1.Reclaim:
		return records.Moving
	case *custodyv1.Share:
		return records.Selling
	case *custodyv1.Transform, *custodyv1.Reweigh, *custodyv1.Correct, *custodyv1.Specify, *custodyv1.ItemVoid:
		return records.Altering
	case *custodyv1.Reenter:
		return records.ComingBack
	case *custodyv1.Repair:
		if body.HandBack {
			return records.Moving
		}
		return records.ComingBack
	case *custodyv1.Incident:
		if body.Kind == custodyv1.IncidentKind_INCIDENT_KIND_DESTROYED {
			return records.Destroying
		}
		return records.Reporting
	}
	return 0
}

func useOfOffer(mode custodyv1.Mode, part *custodyv1.Portion) records.Use {
	use := records.Moving
	if (rules.Offer{Mode: mode}).MovesTitle() {
		use |= records.Selling
	}
	if part != nil {
		use |= records.Altering
	}
	return use
}

// predict returns the refusal that the state of the goods implies for the plans of a group's events.
// Only a dry run calls it: a real run gets the ledger's own answer.
func predict(ctx context.Context, s *Planner, events []*Plan) error {
	for i, p := range events {
		item, reason, err := p.predict(ctx, s)
		if err != nil {
			return err
		}
		if reason != "" {
			return &client.Refused{Reason: reason, Event: i, Message: fmt.Sprintf("item %s stands in the way", item)}
		}
	}
	return nil
}

func (p *Plan) predict(ctx context.Context, s *Planner) (ledger.ItemID, ledger.Reason, error) {
	if _, isNew := p.body.(*custodyv1.ItemRegister); isNew {
		return predictRegistration(s, p.change.uniqueNumber())
	}
	if p.item == nil || p.reads != nil {
		return p.Item, "", nil
	}
	switch body := p.body.(type) {
	case *custodyv1.Transform:
		return predictTransform(ctx, s, body)
	case *custodyv1.ItemVoid:
		if !s.IsMe(p.item.View.RegisteredBy) {
			return p.Item, ledger.NotRegistrant, nil
		}
		if p.item.View.Registration == nil || slices.ContainsFunc(p.item.History, records.EndsVoiding) {
			return p.Item, ledger.AlreadyOffered, nil
		}
	}
	return p.Item, records.Blocked(p.item.View, p.Use()), nil
}

func predictTransform(ctx context.Context, s *Planner, t *custodyv1.Transform) (ledger.ItemID, ledger.Reason, error) {
	for i, ref := range slices.Concat(t.Inputs, t.Removed) {
		item := wire.ItemID(ref.Item)
		now, err := s.Client.GetItem(ctx, item, client.Linearizable)
		if err != nil {
			return item, "", err
		}
		leavesPiece := i >= len(t.Inputs) || i > 0 && t.Process == custodyv1.Process_PROCESS_DISASSEMBLE
		if leavesPiece { // being set in the piece is then no obstacle
			now.Item.Within = nil
		}
		if reason := records.Blocked(now.Item, records.Altering); reason != "" {
			return item, reason, nil
		}
	}
	return ledger.ItemID{}, "", nil
}

// predictRegistration looks for a live item that was registered under a stock number. While the key is locked,
// the book's numbers stand in for the hidden ones on the ledger.
func predictRegistration(s *Planner, stock string) (none ledger.ItemID, _ ledger.Reason, _ error) {
	if stock == "" {
		return none, "", nil
	}
	selection := book.WithStock(stock)
	unlocked := s.Secret != nil && s.Secret() != nil
	if unlocked {
		selection = book.WithReference(client.StockReference(s.Secret(), stock))
	}
	rows, err := s.Book.Rows(selection)
	if err != nil {
		return none, "", err
	}
	for _, row := range rows {
		v := row.View
		isOwnLiveItem := v.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE && s.IsMe(v.RegisteredBy)
		if isOwnLiveItem && (unlocked || len(v.Registration.GetReference()) > 0) {
			return row.ID, ledger.ReferenceTaken, nil
		}
	}
	return none, "", nil
}
