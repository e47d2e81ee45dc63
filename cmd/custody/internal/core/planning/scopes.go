package planning

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Scopes returns the key scopes that a plan certainly needs. The scopes depend on the request: selling one of several
// equal pieces also needs the scope to split them.
func (p *Plan) Scopes() (needed ledger.Scopes) {
	for _, step := range eventPlans([]*Plan{p}) {
		if step.received == nil {
			needed |= scopesOf(step.body)
		}
	}
	return needed
}

func scopesOf(body proto.Message) (needed ledger.Scopes) {
	switch body := body.(type) {
	case *custodyv1.ItemRegister, *custodyv1.ItemVoid, *custodyv1.Correct, *custodyv1.Specify, *custodyv1.Downgrade,
		*custodyv1.Amend:
		return ledger.ScopeRegister
	case *custodyv1.Transform, *custodyv1.Reweigh:
		return ledger.ScopeTransform
	case *custodyv1.Reenter:
		return ledger.ScopeRegister | ledger.ScopeReceive
	case *custodyv1.Accept, *custodyv1.Decline, *custodyv1.Reclaim:
		return ledger.ScopeReceive
	case *custodyv1.Attest, *custodyv1.AttestReview:
		return ledger.ScopeAttest
	case *custodyv1.BorderCross, *custodyv1.Incident:
		return ledger.ScopeHandOver
	case *custodyv1.Share:
		return ledger.ScopePassTitle
	case *custodyv1.Repair:
		needed = ledger.ScopeReceive
		if body.HandBack {
			needed = ledger.ScopeHandOver
		}
	case *custodyv1.Release:
		needed = ledger.ScopeHandOver
		if wire.IsSale(body.Reason) {
			needed |= ledger.ScopePassTitle
		}
	case *custodyv1.Offer:
		offer := rules.Offer{Mode: body.Mode}
		if offer.MovesCustody() {
			needed = ledger.ScopeHandOver
		}
		if offer.MovesTitle() {
			needed |= ledger.ScopePassTitle
		}
	}
	return needed
}
