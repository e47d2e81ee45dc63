//go:build unix

package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	lotSearch = flag.Duration("lot-search", 0, "play new histories of lots for this long")
	lotSeed   = flag.Uint64("lot-seed", 0, "the seed of the first history of lots; default: 1, or a random one in a search")
)

const lotHistorySteps = 16

// forEachLotSeed runs a subtest for each seed of a sample or a search, and stops at the first failure.
func forEachLotSeed(t *testing.T, sample int, play func(t *testing.T, seed uint64)) {
	first := *lotSeed
	if first == 0 && *lotSearch > 0 {
		first = uint64(rand.Uint32())
	}
	first = max(first, 1)
	end := time.Now().Add(*lotSearch)
	for seed := first; seed < first+uint64(sample) || time.Now().Before(end); seed++ {
		if !t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { play(t, seed) }) {
			t.Fatalf("repeat this with -lot-seed %d", seed)
		}
	}
}

// TestLotsAddUp checks that a stock number means all of its pieces and sales, however the lot was divided. After each
// step of a random history, stock and money must be those of a model that has never heard of items.
func TestLotsAddUp(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	forEachLotSeed(t, suitetest.Size(2, 10), func(t *testing.T, seed uint64) {
		s := newLotShop(t)
		var played []string
		defer func() {
			if t.Failed() {
				t.Log("the history:\n" + strings.Join(played, "\n"))
			}
		}()
		for _, step := range lotHistory(seed, lotHistorySteps) {
			for _, line := range s.expand(step.customer, step.lines...) {
				played = append(played, line)
				s.must(line)
			}
			items := s.inStock()
			s.checkPieces(step.after, items)
			s.checkMoney(step.after)
			if slices.Contains([]string{"void", "take back", "take back one", "withdraw", "decline", "credit", "end memo"}, step.kind) {
				s.checkSupplier(items)
				s.checkOneItemNamesTheRest(items)
			}
		}
	})
}

// expand puts the items that a customer has into command lines.
func (s *lotShop) expand(customer string, lines ...string) (expanded []string) {
	for _, line := range lines {
		if !strings.Contains(line, "{") {
			expanded = append(expanded, line)
			continue
		}
		for _, sale := range s.salesByCustomer()[customer].Sales {
			if sale.TakenBack != "" {
				continue
			}
			expanded = append(expanded, strings.NewReplacer("{item}", sale.Item, "{first}", sale.Item).Replace(line))
			if strings.Contains(line, "{first}") {
				break
			}
		}
	}
	return expanded
}

func piecesIn(items []listedLot) (count int) {
	for _, item := range items {
		count += item.Pieces
	}
	return count
}

func (s *lotShop) checkPieces(want lotModel, items []listedLot) {
	if got := piecesIn(items); got != want.inStock {
		s.t.Fatalf("%d pieces are in stock, want %d: %v", got, want.inStock, items)
	}
}

func euros(amounts ...string) (sum int) {
	for _, amount := range amounts {
		cents, _ := money.Stored(amount).Cents() // 0 for an empty text
		sum += int(cents / 100)
	}
	return sum
}

// balance is in euros.
type balance struct{ bought, open int }

// balances returns what each customer has bought and kept, and how much of that is not paid.
func (s *lotShop) balances() map[string]balance {
	got := map[string]balance{}
	for name, customer := range s.salesByCustomer() {
		b := balance{bought: euros(customer.Total...)}
		for _, sale := range customer.Sales {
			if sale.TakenBack == "" {
				b.open += euros(sale.Unpaid)
			}
		}
		got[name] = b
	}
	return got
}

func (s *lotShop) checkMoney(want lotModel) {
	got := s.balances()
	for _, sale := range want.sales {
		wanted := balance{sale.pieces * piecePrice, sale.open()}
		if sale.isVoided {
			wanted = balance{}
		}
		if got[sale.customer] != wanted {
			s.t.Fatalf("%s has %+v, want %+v", sale.customer, got[sale.customer], wanted)
		}
	}
	if owed := want.memberPieces * piecePrice; got[lotBuyer] != (balance{owed, owed}) {
		s.t.Fatalf("the member has %+v, want %d", got[lotBuyer], owed)
	}
}

// checkSupplier demands that every piece in stock is among those that the lot's supplier is asked about.
func (s *lotShop) checkSupplier(items []listedLot) {
	type gapList struct {
		Suppliers []struct {
			Supplier string
			Gaps     []struct {
				ID string `json:"item_id"`
			}
		}
	}
	suppliers := map[string]string{}
	for _, from := range jsonDocuments[gapList](s.must("gaps -o json"))[0].Suppliers {
		for _, gap := range from.Gaps {
			suppliers[gap.ID] = from.Supplier
		}
	}
	for _, item := range items {
		if suppliers[item.Item] != lotSupplier {
			s.t.Fatalf("the gap of %s is listed under %q, want %q", item.Stock, suppliers[item.Item], lotSupplier)
		}
	}
}

// checkOneItemNamesTheRest demands that a report of theft, which covers one item, names the other items in stock.
func (s *lotShop) checkOneItemNamesTheRest(items []listedLot) {
	const namedMax = 5
	others := slices.DeleteFunc(slices.Clone(items), func(item listedLot) bool { return item.Stock == lotNumber })
	if len(items)-len(others) != 1 || len(others) > namedMax {
		return
	}
	isDeliveryAway := func(item listedLot) bool { return item.Stock == lotNumber && item.State != stock.InStock }
	if slices.ContainsFunc(s.listed(), isDeliveryAway) {
		return // that one may have been stolen too, so the command asks which delivery is meant
	}
	out := s.run("incident L stolen --dry-run")
	for _, other := range others {
		if out.failed || !strings.Contains(out.stdout+out.stderr, " "+other.Stock+" (") {
			s.t.Fatalf("the report of a theft does not name %s:\n%s%s", other.Stock, out.stdout, out.stderr)
		}
	}
}
