package shop

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

func (t *task) label() business.Label {
	label := business.Label{Stock: t.Values["stock"], Name: t.Values["name"], Price: site.Parsed(t, "price", t.parsePrice), Picture: t.Uploads["photo"]}
	if note := t.Values["note"]; note != "" {
		label.Details = map[string]string{"note": note}
	}
	return label
}

func saveLabel(t *task) error {
	label := t.label()
	if t.Invalid != nil {
		return t.Invalid
	}
	return t.Shop.SetLabel(t.Line.ID, label)
}

func savePayment(t *task) error {
	payment := book.Payment{
		Means: t.Values["means"], Note: t.Values["note"],
		Amount: site.Parsed(t, "amount", retail.ParseAmount), At: site.Parsed(t, "on", retail.ParseDay),
	}
	if t.Invalid != nil {
		return t.Invalid
	}
	const question = "Note this payment?"
	if err := t.confirm(question, t.resubmission()...); err != nil {
		return err
	}
	r := retail.PaymentRequest{Item: t.Line.ID, Sale: t.Values["sale"], Payment: payment, Key: t.requestKey()}
	result, err := t.Shop.Payments.Pay(t.Ctx, r)
	if code := fault.CodeOf(err); code == planning.PaymentMismatch {
		if err := t.confirm(question, business.Warning{Code: code, Message: err.Error()}); err != nil {
			return err
		}
		r.Accepted = []fault.Code{code}
		result, err = t.Shop.Payments.Pay(t.Ctx, r)
	}
	if err == nil {
		t.Text = t.Shop.Named(result.Text)
	}
	return err
}

func removePayment(t *task) error {
	payment := book.Payment{ID: t.Values["payment"]}
	result, err := t.Shop.Payments.RemovePayment(t.Ctx, retail.PaymentRequest{Item: t.Line.ID, Payment: payment, Key: t.requestKey()})
	if err == nil {
		t.Text = t.Shop.Named(result.Text)
	}
	return err
}

func saveCost(t *task) error {
	r := retail.CostRequest{
		Item: t.Line.ID, Purchase: site.Parsed(t, "purchase", ledger.ParseEventID),
		Cost: site.Parsed(t, "cost", money.Parse), Invoice: t.Values["invoice"],
	}
	if t.Invalid != nil {
		return t.Invalid
	}
	return t.Shop.Trades.SetCost(r)
}

func saveContacts(t *task) error {
	cards := business.Cards(t.Values["card"])
	if len(cards) == 0 {
		return fault.New(fault.Invalid, "card", "this is not a card; paste the dealer's whole line")
	}
	for _, card := range cards {
		if err := t.Shop.AddressBook.AddCard(card); err != nil {
			return fault.At("card", err)
		}
		t.Text += fmt.Sprintf("%s is in your address book. To compare by telephone: %s\n",
			t.Shop.PartyName(card.Party), enroll.PartyWords(card.Party))
	}
	return nil
}

func markHandled(t *task) error {
	t.Text = "The warning about " + t.Line.Title() + " has left your first page."
	return t.Shop.MarkHandled(t.Line.ID)
}

func keepWords(t *task) error {
	t.Text = "Your names and notes stay as they are."
	return t.Shop.DismissReworded()
}
