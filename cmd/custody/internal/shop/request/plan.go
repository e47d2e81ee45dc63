package request

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file says which method of which feature plans each request.

func (r Request) plan(ctx context.Context, s *shop.Service) (*planning.Batch, error) {
	switch what := r.what.(type) {
	case registry.Registration:
		return planning.One(s.Registry.PlanRegistration(ctx, what))
	case Borders:
		return planning.One(s.Reports.PlanBorders(ctx, what.Goods, what.Crossing))
	case registry.Fix: // it finds the other items of the lot itself
		return s.Proposals.PlanFix(ctx, r.goods[0], what)
	case registry.Misread:
		return s.Proposals.PlanMisread(ctx, what)
	case KeptCorrections:
		return s.Proposals.PlanKept(ctx)
	case AdoptProposal:
		return s.Proposals.PlanAdopt(ctx, string(what))
	case DeclineProposal:
		return s.Proposals.PlanDecline(ctx, string(what))
	case WithdrawProposal:
		return s.Proposals.PlanWithdraw(ctx, string(what))
	case AdoptAnswers:
		return s.Proposals.PlanAdoptAnswers(ctx, what.Supplier, what.Items...)
	case OwnAnswer:
		return s.Relay.PlanAnswer(ctx, what.Question, what.Origin)
	case CopyAnswers:
		return planning.Several(s.Documents.PlanAnswers(ctx, what))

	case workshop.Transformation:
		return planning.One(s.Workshop.PlanTransform(ctx, what))
	case workshop.Run:
		return planning.One(s.Workshop.PlanRun(ctx, what))
	case workshop.Melting:
		return planning.One(s.Workshop.PlanMelting(ctx, what))

	case shipping.ShipmentRequest:
		return shipping.OfShipment(s.Shipping.PlanShipment(ctx, what))
	case shipping.ShipmentAnswer:
		return shipping.OfShipment(s.Receiving.PlanAnswer(ctx, what))
	case ShipmentWithdrawal:
		return shipping.OfShipment(s.Shipping.PlanShipmentWithdrawal(ctx, string(what)))
	case shipping.Settlement:
		return shipping.OfShipment(s.Memos.PlanSettlement(ctx, what))
	case shipping.CreditRequest:
		return shipping.OfShipment(s.Shipping.PlanCredit(ctx, what))

	case oversight.Recall:
		return planning.One(s.Oversight.PlanRecall(ctx, what))
	case oversight.Dismissal:
		return planning.One(s.Oversight.PlanDismissal(ctx, what))
	case oversight.Accreditation:
		return planning.One(s.Oversight.PlanAccreditation(ctx, what))
	case oversight.AccreditationEnd:
		return planning.One(s.Oversight.PlanAccreditationEnd(ctx, what))
	case RecordAgain:
		return planning.One(s.Recovery.PlanAgain(ctx, ledger.EventID(what)))
	}

	if len(r.goods) == 0 {
		panic(fmt.Sprintf("request: a %T lacks its goods", r.what))
	}
	var plans []*planning.Plan
	for _, item := range r.goods {
		p, err := r.planItem(ctx, s, item, plans)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return planning.Several(plans, nil)
}

// planItem plans the request for one of its goods. Earlier has the plans for the goods before that item.
func (r Request) planItem(ctx context.Context, s *shop.Service, item stock.Target, earlier []*planning.Plan) (*planning.Plan, error) {
	switch what := r.what.(type) {
	case Void:
		if what.IsStrict {
			return s.Registry.PlanStrictVoid(ctx, item, what.Reason)
		}
		return s.Registry.PlanVoid(ctx, item, what.Reason)
	case custodyv1.IncidentKind:
		return s.Reports.PlanIncident(ctx, item, what)
	case registry.Crossing:
		return s.Reports.PlanBorder(ctx, item, what)
	case registry.Details:
		return s.Registry.PlanDetails(ctx, item, what)
	case registry.Correction:
		return s.Registry.PlanCorrection(ctx, item, what)
	case registry.Downgrade:
		return s.Registry.PlanDowngrade(ctx, item, what)
	case []registry.Stake:
		return s.Reports.PlanStakes(ctx, item, what)
	case Reclaim:
		return s.Reports.PlanReclaim(ctx, item, what.Association)

	case origin.Document:
		return s.Documents.PlanDocument(ctx, item, what)
	case origin.DocumentWithdrawal:
		return s.Documents.PlanDocumentWithdrawal(ctx, item, what)
	case origin.Review:
		return s.Documents.PlanReview(ctx, item, what)

	case shipping.Sending:
		return s.Shipping.PlanOffer(ctx, item, what)
	case Withdrawal:
		return s.Shipping.PlanWithdrawal(ctx, item)
	case shipping.Receipt:
		what.Earlier = earlier
		return s.Receiving.PlanReceipt(ctx, item, what)
	case custodyv1.DeclineReason:
		return s.Receiving.PlanDecline(ctx, item, what)

	case Outgoing:
		if what.Purpose == book.Purpose(words.Of(custodyv1.Mode_MODE_MEMO_TO_SALE)) {
			return s.Retail.PlanSaleToHolder(ctx, item, retail.Sale(what))
		}
		return s.Retail.PlanOutgoing(ctx, item, retail.Sale(what))
	case Outwork:
		return s.Retail.PlanOutwork(ctx, item, what.With, what.To)
	case retail.TakingIn:
		return s.Returns.PlanTakeBack(ctx, item, what)
	case WaitingSale:
		p, err := s.Retail.PlanRecording(ctx, item.Item, string(what))
		if err != nil {
			return nil, err
		}
		return p, p.Obstacle // even a script does not leave this to the ledger

	case workshop.Weighing:
		return s.Workshop.PlanReweigh(ctx, item, what)
	case workshop.Repair:
		return s.Workshop.PlanRepair(ctx, item, what)
	case Take:
		return s.Workshop.PlanTake(ctx, item.Item, what.Part, what.Label)
	case workshop.Replacement:
		return s.Workshop.PlanReplacement(ctx, item, what)
	case workshop.Sizing:
		return s.Workshop.PlanSizing(ctx, item, what)
	case Addition:
		return s.Workshop.PlanAddition(ctx, item, workshop.Supplies(what))
	case TakingApart:
		return s.Workshop.PlanTakingApart(ctx, item, what.Found)
	case Cutting:
		return s.Workshop.PlanCut(ctx, item, what.Cut, what.Label)

	case oversight.Dispute:
		return s.Oversight.PlanDispute(ctx, item, what)
	case oversight.Ruling:
		return s.Oversight.PlanRuling(ctx, item, what)
	case oversight.Hold:
		return s.Oversight.PlanHold(ctx, item, what)
	case oversight.HoldRelease:
		return s.Oversight.PlanHoldRelease(ctx, item, what)
	}
	panic(fmt.Sprintf("request: no method plans a %T", r.what))
}
