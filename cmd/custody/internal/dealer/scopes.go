package dealer

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LimitedKey is the code of a request that this computer's key may not sign.
const LimitedKey fault.Code = "limited-key"

var scopeWords = []struct {
	scope ledger.Scopes
	text  string
}{
	{ledger.ScopeRegister, "add goods"}, {ledger.ScopeReceive, "receive"}, {ledger.ScopeHandOver, "send"}, {ledger.ScopePassTitle, "sell"},
	{ledger.ScopeTransform, "record work on goods"}, {ledger.ScopeAttest, "add documents"}, {ledger.ScopeAdminister, "let computers in"},
}

// CheckScopes fails if a key is known to lack one of the needed scopes.
func CheckScopes(has, needed ledger.Scopes) error {
	if has == 0 || has&needed == needed {
		return nil
	}
	var may []string
	for _, w := range scopeWords {
		if has.Has(w.scope) {
			may = append(may, w.text)
		}
	}
	if may == nil {
		may = []string{"read"}
	}
	return fault.New(LimitedKey, "", "this computer may only %s; ask the owner", telling.List(may, "and"))
}

// CheckKey returns the ledger's refusal if this computer's key is known to lack one of the needed scopes.
func (s *Service) CheckKey(needed ledger.Scopes) error {
	has := s.Scopes
	if has == 0 && s.Mail != nil {
		if s.DryRun {
			_ = s.Mail.CheckWrite() // learns the scopes, since no node will judge
		}
		has = s.Mail.SavedScopes()
	}
	if limit, ok := errors.AsType[*fault.Error](CheckScopes(has, needed)); ok {
		return &Refusal{Refused: &client.Refused{Reason: ledger.MissingScope, Message: limit.Error()}, Fault: limit}
	}
	return nil
}

// scopes returns those that a plan certainly needs. They depend on what was entered: selling one of several pieces
// divides them.
func (p *Plan) scopes() (needed ledger.Scopes) {
	for _, step := range eventPlans([]*Plan{p}) {
		if step.received == nil {
			needed |= scopesOf(step.body)
		}
	}
	return needed
}

func scopesOf(body proto.Message) (needed ledger.Scopes) {
	switch body := body.(type) {
	case *custodyv1.ItemRegister, *custodyv1.ItemVoid, *custodyv1.Correct, *custodyv1.Specify, *custodyv1.Downgrade:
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
		if needed = ledger.ScopeReceive; body.HandBack {
			needed = ledger.ScopeHandOver
		}
	case *custodyv1.Release:
		if needed = ledger.ScopeHandOver; wire.IsSale(body.Reason) {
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
