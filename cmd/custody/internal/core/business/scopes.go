package business

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// LimitedKey is the code of a request that this computer's key may not sign.
const LimitedKey fault.Code = "limited-key"

var scopeWords = []struct {
	scope ledger.Scopes
	text  string
}{
	{ledger.ScopeRegister, "add goods"}, {ledger.ScopeReceive, "receive"}, {ledger.ScopeHandOver, "send"},
	{ledger.ScopePassTitle, "sell"},
	{ledger.ScopeTransform, "record work on goods"}, {ledger.ScopeAttest, "add documents"},
	{ledger.ScopeAdminister, "let computers in"},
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
	var reason string
	if handsOverPart := needed&^has == ledger.ScopeTransform && needed.Has(ledger.ScopeHandOver); handsOverPart {
		reason = ", and cannot divide a lot to hand over a part of it"
	}
	return fault.New(LimitedKey, "", "this computer may only %s%s; ask the owner", telling.List(may, "and"), reason)
}

// CheckKey returns the ledger's refusal if this computer's key is known to lack one of the needed scopes.
func (s *Business) CheckKey(needed ledger.Scopes) error {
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
