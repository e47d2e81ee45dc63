package dealer

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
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

// Scopes returns those that a plan needs to take goods back, divide them or work on them. These depend on what was
// entered: selling one of several pieces divides them.
func (p *Plan) Scopes() (needed ledger.Scopes) {
	switch p.body.(type) {
	case *custodyv1.Transform, *custodyv1.Reweigh:
		needed = ledger.ScopeTransform
	case *custodyv1.Reenter:
		needed = ledger.ScopeRegister | ledger.ScopeReceive
	}
	for _, step := range slices.Concat(p.splits, p.before, p.then) {
		needed |= step.Scopes()
	}
	return needed
}
