package core_test

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestDryRunSendsNoPendingRequest(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A")
	s.KillAfter(t, "stored", func() { _, _ = sell(s, "1", item, Order) })
	dry := NewShop(&core.Core{Business: business.New(s.Book, business.Config{Client: s.Client, Now: s.Now, DryRun: true})})
	_, err := sell(dry.Fresh(), "2", item, Order)
	WantEqual(t, "refusal", fault.CodeOf(err), planning.ItemPending)
	WantEqual(t, "pending requests", len(Must(dry.Outbox.PendingRequests())), 1)
}

func TestExecuteChecksBeforeItAsks(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	sale := Must(s.Retail.PlanSale(t.Context(), s.Stone("A"), Order))
	s.Signer = nil
	refusal := func() fault.Code {
		_, err := s.Outbox.Execute(t.Context(), outbox.Operation{Plan: planning.Planned(sale)})
		return fault.CodeOf(err)
	}
	WantEqual(t, "without a decision", refusal(), planning.Irreversible)
	s.Scopes = ledger.ScopeHandOver
	WantEqual(t, "without a scope", refusal(), business.LimitedKey)
	sale.Obstacle = fault.New(business.ItemBlocked, "", "made up")
	WantEqual(t, "with an obstacle", refusal(), business.ItemBlocked)
}
