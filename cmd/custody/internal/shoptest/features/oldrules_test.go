package features

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	nodestore "github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// activateVersion2 has all associations vote for rules version 2, on which no ledger is founded.
func activateVersion2(t *testing.T, m Market) {
	resolution := Must(ledger.NewResolution(ledgertest.Activation(ledger.RulesVersion2)))
	motion := resolution.MotionID()
	for i := range m.Governance {
		recovery := m.Key()
		party, now := m.Association(i).Party(), m.Backend.Time()
		vote := ledger.EventOf(&custodyv1.Vote{Motion: motion[:], RecoveryKey: recovery.Public().Bytes()})
		vote.LedgerId, vote.Party, vote.Nonce = m.Ledger[:], party[:], make([]byte, 16)
		vote.OccurredAtMs, vote.NotAfterMs = now, now+60_000
		resolution.Votes = append(resolution.Votes, Must(ledger.Sign(vote, recovery, m.Governance[i])))
	}
	position := m.Backend.Store.Position()
	position.Index++
	WantEqual(t, "refusal of the vote", Must(m.Backend.Store.ApplyResolution(position, m.Backend.Time(), resolution.Encode())), nil)
	if err := m.Backend.ApplyFinal(nil); !errors.Is(err, nodestore.ErrApplied) { // this moves the backend past that position
		t.Fatal(err)
	}
	m.Finalize()
}

func TestMemberOnOldRules(t *testing.T) {
	s, ctx := newStore(t, apitest.OnVersion1), t.Context()
	activateVersion2(t, s.m)
	if _, _, err := s.Client.PolicyBundle(ctx); err != nil { // the test's node does not report its rules
		t.Fatal(err)
	}
	supplier := s.m.Trader("North Gems")

	// Shop.Do records these as an earlier release did.
	offer := func(from, to *Shop, number string) stock.Target {
		item := from.Stone(number)
		from.Do(from.Shipping.PlanOffer(ctx, item, MemoTo(to, 30)))
		to.Fresh()
		return item
	}
	own, stolen, queued := s.Stone("OWN"), s.Stone("STOLEN"), s.Stone("QUEUED")
	borrowed, offered, sent := offer(supplier, s.Shop, "B"), offer(supplier, s.Shop, "O"), offer(s.Shop, supplier, "SENT")
	s.Do(s.Receiving.PlanReceipt(ctx, borrowed, shipping.Receipt{}))
	Must(0, queue(s.m.Offline(s.Fresh()), queued.Item, 0))
	WantEqual(t, "stock", s.item("OWN").State, stock.InStock)

	by := func(shop *Shop) func(*planning.Plan, error) error {
		return func(p *planning.Plan, err error) error {
			plan := func() (*planning.Batch, error) { return planning.One(p, err) }
			_, err = shop.Outbox.Execute(ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll})
			return err
		}
	}
	do := by(s.Shop)
	back := shipping.Sending{OfferTerms: client.OfferTerms{To: supplier.Book.Party, Mode: custodyv1.Mode_MODE_RETURN}}
	for name, work := range map[string]func() error{
		"registration": func() error { return do(s.PlanGoods(HeatedRuby)) },
		"sale":         func() error { return do(s.Retail.PlanSale(ctx, own, Order)) },
		"memo":         func() error { return do(s.Shipping.PlanOffer(ctx, s.Stone(""), MemoTo(supplier, 30))) },
		"receipt": func() error {
			return do(s.Receiving.PlanReceipt(ctx, offer(supplier, s.Shop, ""), shipping.Receipt{}))
		},
		"fix": func() error {
			_, err := fix(s.Shop, s.Stone(""), set("colour=K"))
			return err
		},
		"import": func() error {
			answers := dialog.Answers{dialog.KeyConfirm: "all", dialog.KeyQuantity: "each"}
			file := Must(stocklist.Open("made-up.csv", []byte("SKU,Name,Qty\nP-1,14K gold ring,1\n"), answers))
			i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Answers: answers, Attended: true}))
			return s.Intake.PlanImport(ctx, i, stockimport.ImportOptions{})
		},
	} {
		err := work()
		WantEqual(t, name, fault.CodeOf(err), account.OldRules)
		WantText(t, err, "vote for version 3, then for version 4, then for version 5")
	}
	for _, c := range []struct {
		name string
		work func() error
	}{
		{"return", func() error { return do(s.Shipping.PlanOffer(ctx, borrowed, back)) }},
		{"receipt of a return", func() error {
			return by(supplier)(supplier.Fresh().Receiving.PlanReceipt(ctx, borrowed, shipping.Receipt{}))
		}},
		{"decline", func() error {
			return do(s.Receiving.PlanDecline(ctx, offered, custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED))
		}},
		{"withdrawal", func() error { return do(s.Shipping.PlanWithdrawal(ctx, sent)) }},
		{"theft", func() error {
			return do(s.Reports.PlanIncident(ctx, stolen, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN))
		}},
		{"sync", func() error { return s.Service.Sync(ctx) }},
	} {
		WantEqual(t, c.name, c.work(), nil)
	}
	WantEqual(t, "sales that wait for the vote", len(Must(s.Trades.WithWaitingSales(nil))), 1)
}
