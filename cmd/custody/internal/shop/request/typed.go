package request

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Typed has the type of each request. Most types are those of the features; this file has the others.
type Typed interface {
	aboutOneItem | namingItsGoods
}

// aboutOneItem are the requests that Request.planItem plans.
type aboutOneItem interface {
	Void | custodyv1.IncidentKind | registry.Crossing | registry.Details | registry.Correction | registry.Downgrade |
		[]registry.Stake | Reclaim |
		origin.Document | origin.DocumentWithdrawal | origin.Review |
		shipping.Sending | Withdrawal | shipping.Receipt | custodyv1.DeclineReason |
		Outgoing | Outwork | retail.TakingIn | WaitingSale |
		workshop.Weighing | workshop.Repair | Take | workshop.Replacement | workshop.Sizing | Addition | TakingApart | Cutting |
		oversight.Dispute | oversight.Ruling | oversight.Hold | oversight.HoldRelease
}

// namingItsGoods are the requests that Request.plan plans by itself.
type namingItsGoods interface {
	registry.Registration | Borders | registry.Fix | registry.Misread | KeptCorrections |
		AdoptProposal | DeclineProposal | WithdrawProposal | AdoptAnswers | OwnAnswer | CopyAnswers |
		workshop.Transformation | workshop.Run | workshop.Melting |
		shipping.ShipmentRequest | shipping.ShipmentAnswer | ShipmentWithdrawal | shipping.Settlement | shipping.CreditRequest |
		oversight.Recall | oversight.Dismissal | oversight.Accreditation | oversight.AccreditationEnd | RecordAgain
}

type (
	// Void takes back a registration. If it is strict, it refuses to hide a stop, a warning or a listed country.
	Void struct {
		Reason   custodyv1.VoidReason
		IsStrict bool
	}
	// Reclaim takes goods back from their holder, together with an association.
	Reclaim struct{ Association ledger.PartyID }
	// Borders is one crossing of several items.
	Borders struct {
		Goods    registry.Consignment
		Crossing registry.Crossing
	}
	// KeptCorrections puts the corrections that only the book has on the record.
	KeptCorrections struct{}
	// AdoptProposal is the id of a seller's proposal that the business adopts.
	AdoptProposal string
	// DeclineProposal is the id of a seller's proposal that the business declines.
	DeclineProposal string
	// WithdrawProposal is the id of the business's own proposal.
	WithdrawProposal string
	// AdoptAnswers amends the records that a supplier's answers contradict. Without items, it amends all of them.
	AdoptAnswers struct {
		Supplier string
		Items    []ledger.ItemID
	}
	// OwnAnswer answers a member's question in the business's own word.
	OwnAnswer struct{ Question, Origin string }
	// CopyAnswers confirms or denies filed copies of the business's documents.
	CopyAnswers []origin.FiledCopy
	// Withdrawal takes back an offer.
	Withdrawal struct{}
	// ShipmentWithdrawal is the id of a shipment whose open lines are taken back.
	ShipmentWithdrawal string
	// Outgoing sends goods to a business that is not a member, or sells them to one that has them on memo.
	Outgoing retail.Sale
	// Outwork gives goods to a setter that is not a member.
	Outwork struct {
		To   retail.Sale
		With []ledger.ItemID
	}
	// WaitingSale records a queued sale. It is the sale's id, buyer or invoice, and may be empty for an item's only one.
	WaitingSale string
	// Take splits a part off a lot.
	Take struct {
		Part  *custodyv1.Portion
		Label business.Label
	}
	// Addition adds goods to a piece.
	Addition workshop.Supplies
	// TakingApart takes a piece apart. Found has the values that the lines of its record lack.
	TakingApart struct{ Found []string }
	// Cutting cuts a length off a spool.
	Cutting struct {
		Cut   workshop.Cut
		Label business.Label
	}
	// RecordAgain is an event that a recovery of the ledger has lost.
	RecordAgain ledger.EventID
)
