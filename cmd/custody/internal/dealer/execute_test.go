package dealer

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestDryRunSendsNoPendingRequest(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A")
	s.killAfter(t, "stored", func() { _, _ = s.sell("1", item, order) })
	dry := &Service{Book: s.Book, Client: s.Client, Now: s.Now, DryRun: true}
	_, err := dry.fresh().sell("2", item, order)
	wantEqual(t, "refusal", fault.CodeOf(err), ItemPending)
	wantEqual(t, "pending requests", len(must(dry.pending())), 1)
}

func TestExecuteChecksBeforeItAsks(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	sale := must(s.PlanSale(t.Context(), s.stone("A"), order))
	s.Signer = nil
	refusal := func() fault.Code {
		_, err := s.Execute(t.Context(), Operation{Plan: Planned(sale)})
		return fault.CodeOf(err)
	}
	wantEqual(t, "without a decision", refusal(), Irreversible)
	s.Scopes = ledger.ScopeHandOver
	wantEqual(t, "without a scope", refusal(), LimitedKey)
	sale.Obstacle = fault.New(ItemBlocked, "", "made up")
	wantEqual(t, "with an obstacle", refusal(), ItemBlocked)
}
