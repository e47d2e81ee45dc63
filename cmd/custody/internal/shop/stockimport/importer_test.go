package stockimport

import (
	"context"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// swallowing is a node that answers events with a receipt and does not record them, while it lies.
type swallowing struct {
	*apitest.Hooked
	lies atomic.Bool
}

func (s *swallowing) Submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (outcome ledger.Outcome, err error) {
	if !s.lies.Load() {
		return s.Hooked.Submit(ctx, submission, wait)
	}
	for i, candidate := range submission {
		outcome.Receipts = append(outcome.Receipts, ledger.Receipt{Event: candidate.ID, Index: 2 + uint64(i), RecordedAt: 1, Leaf: [32]byte{1}})
	}
	return outcome, nil
}

type shop struct {
	Importer
	t     *testing.T
	node  *swallowing
	hasty *client.Client
	world *apitest.World
}

func newShop(t *testing.T) *shop {
	w := apitest.New(t)
	s := &shop{t: t, world: w, Importer: Importer{Author: w.Dealer()}, node: &swallowing{Hooked: w.Finalizing()}}
	server := w.Serve(0, s.node, func(c *api.Config) { c.Finality, c.Signer = w.Backend, apitest.Signer{World: w} })
	s.Client = w.Client(func(c *client.Config) { c.Patience = time.Minute }, server)
	s.hasty = w.Client(func(c *client.Config) { c.Patience = 2 * time.Second }, server)
	s.newBook()
	return s
}

func (s *shop) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// newBook moves the shop to another computer.
func (s *shop) newBook() {
	b, err := book.Open(filepath.Join(s.t.TempDir(), "book"), book.Owner{Ledger: s.Client.LedgerID(), Party: s.Author.Party()})
	s.must(err)
	s.t.Cleanup(func() { b.Close() })
	s.Book = b
}

func (s *shop) plan(content string) *Plan {
	s.t.Helper()
	answers := dialog.Answers{dialog.KeyNature: "natural", dialog.KeyCurrency: "USD", dialog.KeyConfirm: "all"}
	file, err := stocklist.Open("made-up.csv", []byte(content), answers)
	s.must(err)
	list, err := file.Read(answers)
	s.must(err)
	_, err = s.Book.Refresh(s.t.Context(), s.Client)
	s.must(err)
	plan, err := Compare(list, s.Book, make([]byte, keyfile.ReferenceSecretBytes))
	s.must(err)
	return plan
}

func (s *shop) run(plan *Plan) Result {
	s.t.Helper()
	result, err := s.Run(s.t.Context(), plan)
	if err != nil || len(result.Refused) > 0 {
		s.t.Fatalf("%+v, %v", result, err)
	}
	return result
}

func outline(p *Plan) string {
	text := fmt.Sprintf("new %d same %d gone %d", p.New, p.Unchanged, len(p.Gone))
	for _, c := range p.Changes() {
		if text += ";"; c.Doubt != "" {
			text += " doubt"
		}
		for _, d := range c.Differences {
			text += fmt.Sprintf(" %s:%s", d.Field, d.Update)
		}
	}
	return text
}

func TestNextList(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	const numbered, bare, reports, sized = "sku,ct,color,price\n", "ct,color,clarity\n", "sku,ct,lab,report\n", "sku,ct,measurements\n"
	for name, c := range map[string]struct{ first, next, want string }{
		"sorted otherwise":      {numbered + "A1,1,G\nA2,2,G", numbered + "A3,1,G\nA2,2,G", "new 1 same 1 gone 1"},
		"corrected":             {numbered + "A1,0.80,G,500", numbered + "A1,0.81,H,600", "new 0 same 0 gone 0; carat:reweigh colour:correct price:price"},
		"fewer columns":         {numbered + "A1,1,G,500", "sku,ct\nA1,1", "new 0 same 1 gone 0"},
		"zeroes lost":           {numbered + "007,1,G", numbered + "7,1,G", "new 0 same 1 gone 0"},
		"number used again":     {numbered + "A1,1,G", numbered + "A1,2.5,G", "new 0 same 0 gone 0; doubt carat:"},
		"equal rows":            {bare + "1,G,VS1\n1,G,VS1", bare + "1,G,VS1\n2,G,VS1\n1,G,VS1\n1,G,VS1", "new 2 same 2 gone 0"},
		"one of two sold":       {bare + "1,G,VS1\n1,G,VS1", bare + "1,G,VS1", "new 0 same 1 gone 1"},
		"a cell differs":        {bare + "1,G,VS1\n1,H,VS1", bare + "1,F,VS1\n1,G,VS1", "new 0 same 1 gone 0; doubt colour:correct"},
		"two cells differ":      {bare + "1,G,VS1", bare + "1,F,VS2", "new 0 same 0 gone 0; doubt colour:correct clarity:correct"},
		"weight differs":        {bare + "0.8,G,VS1", bare + "0.81,G,VS1", "new 0 same 0 gone 0; doubt carat:reweigh"},
		"numbers added":         {bare + "1,G,VS1", numbered + "A1,1,G", "new 0 same 0 gone 0; doubt"},
		"renumbered, by report": {reports + "A1,1,GIA,2300000017", reports + "B1,1,GIA,2300000017", "new 0 same 0 gone 0; stock number:number"},
		"renumbered, by size":   {sized + "A1,1,6.4x6.5x4", sized + "B1,1,6.4x6.5x4", "new 0 same 0 gone 0; doubt stock number:number"},
		"another report":        {reports + "A1,1,GIA,2300000017", reports + "A2,1,GIA,2300000025", "new 1 same 0 gone 1"},
		"report arrived":        {reports + "A1,1", reports + "A1,1,GIA,2300000017", "new 0 same 0 gone 0; lab:correct report:correct"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.run(s.plan(c.first))
			plan := s.plan(c.next)
			if got := outline(plan); got != c.want {
				t.Fatalf("%s, want %s", got, c.want)
			}
			if result := s.run(plan); result.Registered != plan.New || len(result.Updated) > 0 {
				t.Fatalf("without decisions: %+v", result)
			}
			// Once all is decided and applied, the list has nothing more to say.
			plan = s.plan(c.next)
			plan.Updates = Updates
			for _, change := range plan.Changes() {
				if change.Decision = Same; isAnotherStone(change.Differences) {
					change.Decision = Another
				}
			}
			s.run(plan)
			if plan = s.plan(c.next); plan.New+len(plan.Changes()) > 0 {
				t.Errorf("afterwards: %s", outline(plan))
			}
			if s.newBook(); s.plan(c.next).New > 0 {
				t.Errorf("without the book: %s", outline(s.plan(c.next)))
			}
		})
	}
}

func TestTwoComputersAtOnce(t *testing.T) {
	s := newShop(t)
	first, second := s.plan("ct,color\n1,G\n1,G\n3,H"), s.plan("color;ct\nH;3\nG;1\nG;1")
	s.run(first)
	if result := s.run(second); result.Registered != 0 || result.Already != 3 {
		t.Errorf("%+v", result)
	}
}

func TestSwallowedListIsSentAgain(t *testing.T) {
	const list = "stock,carat\nA,0.31\nB,0.32\nC,0.33\n"
	s := newShop(t)
	s.node.lies.Store(true)
	hasty := Importer{Client: s.hasty, Author: s.Author, Book: s.Book}
	if result, err := hasty.Run(t.Context(), s.plan(list)); err == nil || result.Registered != 0 || result.Unconfirmed != 3 {
		t.Errorf("after a lie: %+v, %v", result, err)
	}
	s.node.lies.Store(false)
	if result := s.run(s.plan(list)); result.Registered != 3 {
		t.Errorf("the second run: %+v", result)
	}
}

// The hash chain proves the event that was recorded, and no other under its receipt.
func TestEntryBefore(t *testing.T) {
	s := newShop(t)
	s.run(s.plan("ct\n1\n2\n4"))
	head, err := s.Client.TreeHead(t.Context(), 0, client.Linearizable)
	s.must(err)
	last, err := s.Client.Entry(t.Context(), head.Size-1)
	s.must(err)
	before, err := s.Client.Entry(t.Context(), head.Size-2)
	s.must(err)
	out := &outgoing{event: before.Signed, answer: client.Result{Receipts: []ledger.Receipt{{Index: before.Index, RecordedAt: before.RecordedAt, Leaf: before.Leaf}}}}
	if entryBefore(last.Entry, out, before.Prev) == nil {
		t.Error("the recorded event is not proven")
	}
	if out.event = last.Signed; entryBefore(last.Entry, out, before.Prev) != nil {
		t.Error("another event is proven")
	}
}

func TestImportThroughANodeThatShowsNothing(t *testing.T) {
	s := newShop(t)
	s.Client = s.world.Client(nil, s.world.Serve(1, s.node, func(c *api.Config) { c.Finality = s.world.Backend }))
	const list = "ct,color\n1,G\n1,G\n2,H"
	first, again := s.run(s.plan(list)), s.run(s.plan(list))
	s.newBook()
	elsewhere := s.run(s.plan(list))
	if first.Registered != 3 || again.Already != 3 || elsewhere.Already != 3 {
		t.Errorf("first %+v, again %+v, on another computer %+v", first, again, elsewhere)
	}
}

// A supplier is noted at once for goods without a purchase. Other goods may have been bought again, so the shop is asked.
func TestNewSupplierColumnReachesKnownGoods(t *testing.T) {
	for _, c := range []struct {
		header, row string
		isAsked     bool
	}{
		{"sku,ct,color,pieces", "A1,2,G,10", false},
		{"sku,name,metal,gross weight (g),in stock", "A1,chain,14K,2,3", false},
		{"sku,ct,color,invoice", "A1,1,G,4411", true},
		{"sku,name,metal,gross weight (g),cost", "A1,chain,14K,2,500", true},
	} {
		s := newShop(t)
		s.run(s.plan(c.header + "\n" + c.row))
		later := c.header + ",supplier\n" + c.row + ",Example Gems"
		plan := s.plan(later)
		if isAsked := len(plan.Changed) == 1 && plan.Changed[0].IsUsual(Correction); isAsked != c.isAsked {
			t.Errorf("%s: a correction is offered: %t, want %t", c.header, isAsked, c.isAsked)
		}
		s.run(plan)
		purchase := s.plan(later).index.items[0].purchase
		if isNoted := purchase != nil && purchase.Name == "Example Gems"; isNoted == c.isAsked {
			t.Errorf("%s: got the purchase %+v", c.header, purchase)
		}
	}
}
