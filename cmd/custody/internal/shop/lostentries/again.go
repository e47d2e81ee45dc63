package lostentries

import (
	"bytes"
	"cmp"
	"context"
	"errors"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of PlanAgain.
const (
	LossWaits    fault.Code = "loss-waits"    // an error: something else must happen first
	RecordsAgain fault.Code = "records-again" // the warning of every plan
	ChangedSince fault.Code = "changed-since" // a warning: the goods are not as they were before the lost event
)

// PlanAgain plans a new event that says what a lost one said. Labels, photos, prices and payments move to it.
// The lines of a shipment are one plan, which names those that it leaves out.
// Execute each plan before the next, in the order of Losses: a later event may need the ids of an earlier one.
func (s *Service) PlanAgain(ctx context.Context, event ledger.EventID) (*planning.Plan, error) {
	return s.planAgain(ctx, event, false)
}

// PlanJointAgain is PlanAgain that also plans a Joint loss, for the other association to countersign.
func (s *Service) PlanJointAgain(ctx context.Context, event ledger.EventID) (*planning.Plan, error) {
	return s.planAgain(ctx, event, true)
}

// otherAssociation returns the party that signed a decision of two associations with this one, or else zero.
func (s *Service) otherAssociation(event *custodyv1.Event) ledger.PartyID {
	body, ok := wire.Body(event).(interface{ GetSecond() []byte })
	switch {
	case !ok || len(event.Signers) != 2 || len(body.GetSecond()) == 0:
	case s.core.IsMe(event.Party):
		return wire.PartyID(body.GetSecond())
	case s.core.IsMe(body.GetSecond()):
		return wire.PartyID(event.Party)
	}
	return ledger.PartyID{}
}

func (s *Service) planAgain(ctx context.Context, event ledger.EventID, joint bool) (*planning.Plan, error) {
	if err := s.core.Outbox.Flush(ctx); err != nil {
		return nil, err
	}
	for _, c := range s.core.Mail.KeyLog().Lost() {
		if keyLossID(c) == event {
			return s.planKeyChange(c)
		}
	}
	all, allErr := s.book.Losses()
	g, err := s.lossGroup(event)
	if err := cmp.Or(allErr, err); err != nil {
		return nil, err
	}
	if g == nil {
		return nil, fault.New(fault.Invalid, "", "this entry is not missing any more, so nothing needs to be done")
	}
	l := g.lines[0]
	told := s.describeGroup(g)
	if told.Needs != "" && !(joint && told.Joint) {
		return nil, fault.New(LossWaits, "", "%s", told.Needs)
	}
	for _, c := range s.core.Mail.KeyLog().Lost() {
		if first := s.describeKeyLoss(c); first.Revocation && first.Needs == "" {
			return nil, fault.New(LossWaits, "", "This must be recorded first: %s.", first.Text)
		}
	}
	if lost, err := s.core.Syncer.LossCheck.IsLost(ctx, l); !lost {
		return nil, cmp.Or[error](err, fault.New(LossWaits, "", "The ledger has this entry again. Take it off the list."))
	}
	switch wire.Body(book.LostEvent(l)).(type) {
	case *custodyv1.Offer, *custodyv1.Withdraw:
		return s.planSendingAgain(ctx, g, all)
	case *custodyv1.Accept, *custodyv1.Decline:
		return s.planAnswerAgain(ctx, g)
	}
	newIDs, err := s.book.ReplacedIDs(all)
	if err != nil {
		return nil, err
	}
	return s.planEventAgain(ctx, l, newIDs)
}

func (s *Service) planEventAgain(ctx context.Context, l book.Loss, newIDs map[string][]byte) (*planning.Plan, error) {
	told := s.describeLoss(l)
	p := newPlanAgain(l.Title, told)
	if signed := s.resendable(s.book.SignedEvent(l)); signed != nil {
		p.Resend(signed)
		p.Change().Replaces = &planning.Replacement{Event: l.Event}
		return p, nil
	}
	openings, err := s.book.EventOpenings(l.Event)
	if err != nil {
		return nil, err
	}
	for _, o := range openings {
		p.SetPrivate(o.Field, o.Value)
	}
	body := wire.Body(book.LostEvent(l))
	if body == nil {
		if body, err = s.releaseOf(ctx, l, p); err != nil {
			return nil, err
		}
	}
	p.SetBody(body)
	if told.Joint {
		m := body.ProtoReflect()
		m.Set(m.Descriptor().Fields().ByName("second"), protoreflect.ValueOfBytes(p.CosignWith(s.otherAssociation(book.LostEvent(l)))))
	}
	p.Change().Replaces = &planning.Replacement{Event: l.Event, Outputs: wire.Outputs(body)}
	var refs []*custodyv1.ItemRef
	wire.ReplaceIDs(body.ProtoReflect(), newIDs, &refs)
	if _, isNew := body.(*custodyv1.ItemRegister); !isNew && l.Item != (ledger.ItemID{}) {
		p.Item = l.Item
		if id, ok := newIDs[string(l.Item[:])]; ok {
			p.Item = wire.ItemID(id)
		}
		if !s.core.MayPost() { // an association decides on goods that it may not read
			if _, err := s.currentPrev(ctx, p.Item); err != nil {
				return nil, err
			}
		}
	}
	for _, ref := range refs {
		prev, err := s.currentPrev(ctx, wire.ItemID(ref.Item))
		if err != nil {
			return nil, err
		}
		if ref.Prev != nil && !bytes.Equal(prev, ref.Prev) && !bothRegister(ref, prev, newIDs) {
			p.Warn(business.Warning{Code: ChangedSince, Message: s.core.ItemName(wire.ItemID(ref.Item)) +
				" has changed since the entry was lost. Check that the entry is still true before you record it again."})
		}
		ref.Prev = prev
	}
	return p, nil
}

// bothRegister reports whether a lost reference and prev both name the item's registration, as after a second import.
func bothRegister(ref *custodyv1.ItemRef, prev []byte, newIDs map[string][]byte) bool {
	old := ledger.NewItemID(wire.EventID(ref.Prev), 0)
	return bytes.Equal(newIDs[string(old[:])], ref.Item) && ledger.NewItemID(wire.EventID(prev), 0) == wire.ItemID(ref.Item)
}

func newPlanAgain(title string, told Loss) *planning.Plan {
	p := planning.NewPlan(nil)
	p.Goods.Label = title
	p.Title = title
	p.Question = "Record again: " + told.Text + "?"
	p.Text = "Recorded again: " + told.Text + "."
	p.Warn(business.Warning{
		Code: RecordsAgain, Routine: true, Message: "The ledger will show today as the day of the entry. Your book keeps the first day.",
	})
	return p
}

func (s *Service) currentPrev(ctx context.Context, item ledger.ItemID) ([]byte, error) {
	response, err := s.core.Client.GetItem(ctx, item, client.Linearizable)
	if wire.RefusedFor(err, contract.ReasonNotFound) {
		return nil, fault.New(LossWaits, "", "The goods are missing from the ledger too, and must be recorded first.")
	}
	return response.GetItem().GetPrev(), err
}

// releaseOf returns the body of a sale that only the book's table of trades has, and says what it assumes.
func (s *Service) releaseOf(ctx context.Context, l book.Loss, p *planning.Plan) (proto.Message, error) {
	if len(l.Signed) > 0 {
		return nil, errors.New("the book's copy of this entry is damaged; enter it anew")
	}
	if p.HasPrivate(custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY) {
		return nil, fault.New(LossWaits, "", "The book does not have the buyer's country. Take this entry off the list, and enter the sale anew.")
	}
	own, err := s.core.Client.GetParty(ctx, s.book.Party, client.Stale)
	if err != nil {
		return nil, err
	}
	p.Warn(business.Warning{Code: ChangedSince, Message: "The book does not have the customer's country, so the ledger will show yours."})
	return &custodyv1.Release{
		Item: &custodyv1.ItemRef{Item: l.Item[:]}, Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: own.Party.Country,
	}, nil
}
