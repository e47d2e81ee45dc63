package ledgertest_test

import (
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

func selfKept(g *ledger.Genesis) { g.Name = selfkept.Host + "/shop" }

// The audit saves its state after every entry, so each undo is judged on a loaded state.
func TestVerifiersFollowRevisions(t *testing.T) {
	l, _, _, _ := founded(t, ledgertest.OnVersion4)
	runScript(t, string(must(os.ReadFile("testdata/version5.txt"))), l)
}

func TestOnlyAShopOnItsOwnNeedsNoProposal(t *testing.T) {
	activate := func(l *ledgertest.Ledger, version uint32) *ledger.Rejection {
		return l.Resolve(l.Vote(ledgertest.Activation(version)))
	}
	pilot := ledgertest.New(t, 1, ledgertest.OnVersion4)
	pilot.Want(ledger.ResolutionInvalid, activate(pilot, ledger.RulesVersion5))
	shared := ledgertest.New(t, 2, ledgertest.OnVersion4, selfKept)
	shared.Want(ledger.ResolutionInvalid, activate(shared, ledger.RulesVersion5))

	shop := ledgertest.New(t, 1, ledgertest.OnVersion4, selfKept)
	shop.Want("", activate(shop, ledger.RulesVersion5))
	shop.Want(ledger.RulesUnknown, activate(shop, ledger.RulesVersionNewest+1))
	checkBundle(t, shop)
	checkAudit(t, shop)
	checkStore(t, shop)
}
