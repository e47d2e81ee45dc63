package shipping

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// numbered splits a number of a series, such as AL-0104, into its prefix and its counter.
var numbered = lazyregexp.New(`^(.*?)(\d{1,15})$`)

// seriesSample is how many of the latest numbers decide which series is in use.
const seriesSample = 50

// numberer proposes stock numbers for goods from one partner. It reserves nothing.
type numberer struct {
	core *core.Core
	// bought has the shop's number for each of the partner's.
	bought map[string]string
	// ahead has the next numbers of each series, and given those that are taken.
	ahead map[custodyv1.Material][]string
	given map[string]bool
	// proposed has the numbers that next has returned.
	proposed []string
}

func (s *Receiving) newNumberer(partner ledger.PartyID) (*numberer, error) {
	n := &numberer{core: s.core, bought: map[string]string{}, ahead: map[custodyv1.Material][]string{}, given: map[string]bool{}}
	theirs, notesErr := book.SupplierStock.All(s.book)
	purchases, purchasesErr := s.book.PurchasesFrom(partner)
	items := book.ItemsOf(purchases)
	isStone := map[ledger.ItemID]bool{}
	goodsErr := s.book.Goods(book.WithID(items...), func(id ledger.ItemID, g *custodyv1.ItemRegister) {
		isStone[id] = telling.IsStone(g.Material)
	})
	err := s.book.ItemsAmong(items, func(i book.Item) error {
		number := theirs[i.ID.String()]
		standsForProduct := i.Stock != "" && !isStone[i.ID]
		if standsForProduct && number != "" && !book.IsNumberOf(i.Stock, n.bought[number]) {
			n.bought[number] = i.Stock
		}
		return nil
	})
	return n, cmp.Or(goodsErr, notesErr, purchasesErr, err)
}

// needsNumber reports whether accepting an offer brings goods into stock that have no number yet. isNewItem says that the
// goods cannot keep the number that the book has for the offered item, as with a part of it.
func needsNumber(goods *stock.Item, mode custodyv1.Mode, isNewItem bool) bool {
	return isPriced(mode) && (goods.Stock == "" || isNewItem)
}

// assign gives a receipt its stock number. theirs is the seller's number for goods that are bought, or "".
func (n *numberer) assign(r *Receipt, theirs string, goods *custodyv1.ItemRegister) (err error) {
	if r.Stock, r.restocks, err = n.reordered(theirs, goods); err == nil && r.Stock == "" {
		r.Stock, err = n.next(goods.GetMaterial())
	}
	return err
}

// numberReceipt gives goods that are accepted by themselves the number that they would get in a shipment.
func (s *Receiving) numberReceipt(r *Receipt, goods *stock.Item, offer *custodyv1.OpenOffer, listed manifestLine) error {
	numbers, err := s.newNumberer(wire.PartyID(offer.From))
	if err != nil {
		return err
	}
	for _, p := range r.Earlier {
		numbers.given[p.Change().Label.Stock] = true
	}
	theirs := ""
	if wire.MovesTitle(offer.Mode) && !listed.isCredit() {
		theirs = listed.Stock
	}
	return numbers.assign(r, theirs, goods.Raw().Goods)
}

// reordered returns the number and product of pieces that the partner has sold before under the same number.
func (n *numberer) reordered(theirs string, goods *custodyv1.ItemRegister) (number string, product ledger.ItemID, err error) {
	if theirs == "" || goods.GetForm() != custodyv1.Form_FORM_PIECE {
		return "", product, nil
	}
	if product, err = n.core.Holdings.ProductNumbered(n.bought[theirs]); product != (ledger.ItemID{}) {
		number = n.bought[theirs]
	}
	return number, product, err
}

// next returns an unused number from the series of such stones, or else from the general one.
func (n *numberer) next(m custodyv1.Material) (_ string, err error) {
	for {
		if len(n.ahead[m]) == 0 {
			if n.ahead[m], err = n.lookAhead(m); err != nil {
				return "", err
			}
		}
		number := n.ahead[m][0]
		n.ahead[m] = n.ahead[m][1:]
		if !n.given[number] {
			n.given[number] = true
			n.proposed = append(n.proposed, number)
			return number, nil
		}
	}
}

// lookAhead returns the next numbers for a material. The numbers of loose stones form series, whereas those of jewelry
// and metal stand for products.
func (n *numberer) lookAhead(m custodyv1.Material) (_ []string, err error) {
	const start, batch = "S-0000", 256
	var alike []string
	if telling.IsStone(m) {
		if alike, err = n.core.Book.LatestStoneNumbers(m, seriesSample); err != nil {
			return nil, err
		}
	}
	prefix, _ := latestSeries(alike, start)
	used, err := n.core.Book.NumbersBeginning(prefix)
	return continueSeries(alike, append(used, n.proposed...), start, batch), err
}

// checkNumber refuses a stock number that is in use, unless a purchase can be a further delivery of it.
func (s *Receiving) checkNumber(p *planning.Plan, r *Receipt) (err error) {
	label := r.Label
	if p.Goods.IsPurchase && format.IsJewelryOrMetal(p.Goods.Raw().Goods) && p.Goods.Stock != r.Stock {
		if r.restocks, err = s.core.Holdings.ProductNumbered(r.Stock); err != nil {
			return err
		}
	}
	if r.restocks != (ledger.ItemID{}) {
		w := holding.MixedWarning(r.Stock)
		w.Routine = s.core.CheckLabel(p.Item, label) == nil // the number of sold goods is free
		p.Warn(w)
		label.Stock = ""
	}
	return s.core.CheckLabel(p.Item, label)
}

// latestSeries returns the parts of the last number in the series that the end of alike has most often, or else those
// of start. Numbers of parts, such as C-1.2, form no series.
func latestSeries(alike []string, start string) (prefix, counter string) {
	last := numbered.FindStringSubmatch(start)
	votes, most := map[string]int{}, 0
	for _, number := range alike[max(0, len(alike)-seriesSample):] {
		if m := numbered.FindStringSubmatch(number); m != nil && !strings.HasSuffix(m[1], ".") {
			if votes[m[1]]++; votes[m[1]] >= most {
				last, most = m, votes[m[1]]
			}
		}
	}
	return last[1], last[2]
}

// continueSeries returns the count numbers after the highest of the latestSeries.
func continueSeries(alike, used []string, start string, count int) []string {
	prefix, last := latestSeries(alike, start)
	var highest uint64
	for _, number := range slices.Concat(alike, used) {
		if m := numbered.FindStringSubmatch(number); m != nil && strings.EqualFold(m[1], prefix) {
			counter, _ := strconv.ParseUint(m[2], 10, 64)
			highest = max(highest, counter)
		}
	}
	width := 0
	if last[0] == '0' {
		width = len(last)
	}
	next := make([]string, count)
	for i := range next {
		next[i] = fmt.Sprintf("%s%0*d", prefix, width, highest+1+uint64(i))
	}
	return next
}
