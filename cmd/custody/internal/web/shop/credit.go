package shop

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func returnForCredit(t *task) error {
	read := func() (request.Request, error) {
		r, err := t.creditRequest()
		return request.Of(r), err
	}
	return t.commitShipment(read, func(plan *shipping.ShipmentPlan) error {
		question := plan.Question
		for _, l := range plan.Lines {
			question += "\n" + words.Join(", ", l.Label, l.Goods, t.Shop.Locale().Price(l.Price))
		}
		return t.confirm(question, append(plan.Warnings, business.Warning{Routine: true, Message: "Until they accept it, you can undo this."})...)
	})
}

// creditRequest takes a line with a part as ticked.
func (t *task) creditRequest() (shipping.CreditRequest, error) {
	r := shipping.CreditRequest{Shipment: t.Values["shipment"], Parts: map[ledger.ItemID]*custodyv1.Portion{}}
	parts, ticked := t.Lines("part"), t.Lines("line")
	for i, text := range t.Lines("returnable") {
		item, err := ledger.ParseItemID(text)
		if err != nil {
			return r, site.ErrNoPage
		}
		if i < len(parts) && parts[i] != "" {
			if r.Parts[item], err = typedgoods.PortionOrCount(parts[i]); err != nil {
				return r, typedgoods.ValueError("part", parts[i], err)
			}
		}
		if r.Parts[item] != nil || t.Values["do"] == "all" || slices.Contains(ticked, text) {
			r.Items = append(r.Items, item)
		}
	}
	return r, nil
}

// showPurchaseInvoice leads from a purchase to its shipment.
func (v *visit) showPurchaseInvoice() error {
	offer, err := ledger.ParseEventID(v.R.PathValue("offer"))
	if err != nil {
		return site.ErrNoPage
	}
	id, err := v.Shop.Shipments.ShipmentOfOffer(offer)
	if id == "" {
		return cmp.Or(err, site.ErrNoPage)
	}
	return v.Redirect("shipment/" + id)
}

func payInvoice(t *task) error {
	payment := book.Payment{
		Means: t.Values["means"], Note: t.Values["note"],
		Amount: site.Parsed(t, "amount", retail.ParseAmount), At: site.Parsed(t, "on", retail.ParseDay),
	}
	if t.Invalid != nil {
		return t.Invalid
	}
	if err := t.confirm("Note this payment?", t.resubmission()...); err != nil {
		return err
	}
	result, err := t.Shop.Payments.PayInvoice(t.Ctx, retail.PaymentRequest{Sale: t.Values["invoice"], Payment: payment, Key: t.requestKey()})
	if err == nil {
		t.Text = result.Text
	}
	return err
}
