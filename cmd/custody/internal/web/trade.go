package web

import (
	"cmp"
	"errors"
	"maps"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// planner fills a request from a form and plans it.
type planner func(*task, dealer.Target) (*dealer.Plan, error)

func planReceipt(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanReceipt(t.ctx, item, dealer.Receipt{
		Label: t.label(), Cost: parsed(t, "cost", money.Parse), Invoice: t.Values["invoice"],
	})
}

func planDecline(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanDecline(t.ctx, item, parsed(t, "reason", words.Parse[custodyv1.DeclineReason]))
}

func (t *task) sale() (dealer.Sale, error) {
	sale := dealer.Sale{
		Customer: t.Values["to"], Address: t.Values["address"], Invoice: t.Values["invoice"], Note: t.Values["note"],
		Price:   parsed(t, "price", t.parsePrice),
		Day:     parsed(t, "date", dealer.ParseDay),
		Country: parsed(t, "country", stocklist.CountryCode),
		Count:   parsed(t, "pieces", dealer.ParseCount),
	}
	payment := book.Payment{Means: t.Values["paid"], Amount: parsed(t, "part", dealer.ParseAmount)}
	if payment.Means != "" {
		sale.Payments = []book.Payment{payment}
	} else if !payment.Amount.IsZero() {
		return sale, fault.New(fault.Missing, "paid", "say how that amount was paid")
	}
	return sale, nil
}

func planSale(t *task, item dealer.Target) (*dealer.Plan, error) {
	sale, err := t.sale()
	if err != nil {
		return nil, err
	}
	p, err := t.shop.PlanSale(t.ctx, item, sale)
	if invalid, ok := errors.AsType[*fault.Error](err); ok && invalid.Field == "part" {
		invalid.Field = "pieces" // this form's "part" is of the payment
	}
	return p, err
}

// parsePrice reads a bare amount in the currency of the item's own price, if the form is about an item.
func (t *task) parsePrice(text string) (money.Price, error) {
	if t.Line == nil {
		return money.Parse(text)
	}
	return money.ParseLike(text, t.Line.Price)
}

func planOffer(mode custodyv1.Mode) planner {
	return func(t *task, item dealer.Target) (*dealer.Plan, error) {
		return t.shop.PlanOffer(t.ctx, item, dealer.Sending{
			OfferTerms: client.OfferTerms{Mode: mode, To: parsed(t, "to", t.shop.ResolveParty), Until: parsed(t, "until", dealer.ParseDue)},
			Price:      parsed(t, "price", t.parsePrice),
			Invoice:    t.Values["invoice"],
		})
	}
}

func planWithdrawal(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanWithdrawal(t.ctx, item)
}

func planVoid(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanVoid(t.ctx, item, custodyv1.VoidReason_VOID_REASON_MISTAKE)
}

func planTakeBack(t *task, item dealer.Target) (*dealer.Plan, error) {
	copy(item.Item[:], t.Line.View.GetWithin()) // a set stone comes back in its piece
	return t.shop.PlanTakeBack(t.ctx, item, t.takingIn())
}

func (t *task) takingIn() dealer.TakingIn {
	return dealer.TakingIn{
		Identity: parsed(t, "identity", words.Parse[custodyv1.Identity]), Mass: parsed(t, "mass", stocklist.Weighed),
		Metal: parsed(t, "metal", dealer.ParseCount),
	}
}

func planIncident(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanIncident(t.ctx, item, parsed(t, "what", dealer.ParseIncident))
}

func planRegistration(t *task, _ dealer.Target) (*dealer.Plan, error) {
	fields := stocklist.Fields{"acquired": "trade-in"} // unless the form asks
	maps.Copy(fields, t.Values)
	return t.planGoods(dealer.ParseRegistration(fields))
}

// planGoods adds the form's label and purchase to parsed goods, and plans their registration.
func (t *task) planGoods(r dealer.Registration, err error) (*dealer.Plan, error) {
	r.Label = t.label()
	r.Purchase = dealer.Purchase{Supplier: t.Values["supplier"], Invoice: t.Values["invoice"], Cost: parsed(t, "cost", money.Parse)}
	r.Discreet = t.account.Discreet
	if err := cmp.Or(err, t.invalid); err != nil { // planning uses up one of the day's questions
		return nil, err
	}
	return t.shop.PlanRegistration(t.ctx, r)
}
