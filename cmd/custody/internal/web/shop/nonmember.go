package shop

import (
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const notAMember = "not-a-member"

var (
	membership = site.Field{
		Name: "membership", Label: "They are", Choices: []string{"", notAMember}, Wide: true,
		Names: map[string]string{"": "A member of this ledger", notAMember: "Not a member"},
	}
	partOfLot = site.Field{Name: "part", Label: "Part, if not all", Example: "2, 20g or 2.5ct/10", Wide: true}
	whereTo   = []site.Field{
		{Name: "address", Label: "Address, for the paper", Wide: true}, {Name: "country", Label: "Country, if it goes abroad", Wide: true},
	}
)

const titleLeaves = "You sign that the goods are no longer yours. The name, the amount and the reason stay in your own book."

var nonMemberForms = []*form{
	{Name: "to-vendor", Title: "Return to vendor", Button: "Continue", read: readOutgoing(book.ForReturn), fit: fitVendor, scope: itemSeen,
		Note: "The credit reduces your purchase, and is not counted as a sale. " + titleLeaves,
		Fields: append([]site.Field{
			{Name: "to", Label: "Vendor", Required: true, Wide: true}, partOfLot,
			{Name: "price", Label: "Credit, if not the whole cost", Example: "3000", Money: true, Wide: true},
			{Name: "invoice", Label: "Return number", Wide: true},
		}, whereTo...)},
	{Name: "to-refiner", Title: "Send to a refiner", Button: "Continue", read: readOutgoing(book.ForScrap), fit: fitScrap, scope: itemSeen,
		Note: "If the amount is known only after the assay, add it then under Sales. " + titleLeaves,
		Fields: append([]site.Field{
			{Name: "to", Label: "Refiner", Required: true, Wide: true}, partOfLot,
			{Name: "price", Label: "Amount, if known", Example: "900", Money: true}, {Name: "invoice", Label: "Lot number"},
		}, whereTo...)},
}

func fitPart(f *filled) {
	if !newShippingRow(f.Line).Divisible && f.Line.Goods.GetMaterial() != custodyv1.Material_MATERIAL_METAL {
		f.Fields = withoutFields(f.Fields, partOfLot.Name)
	}
}

func fitScrap(_ *visit, f *filled) error {
	fitPart(f)
	clear(f.Values) // the asking price is not what is paid
	return nil
}

func fitVendor(v *visit, f *filled) error {
	fitPart(f)
	bought, err := v.Shop.Retail.PurchaseOf(f.Line)
	f.Values = map[string]string{"to": bought.Name}
	if bought.WithMember() {
		f.Note = bought.Name + " is a member, and gets goods back by Return for credit under Purchases. " + titleLeaves
	}
	return err
}

// fitReceiver lets a form for members send to other businesses too, and only to those on a self-kept ledger.
func fitReceiver(v *visit, f *filled) error {
	if f.Line != nil {
		fitPart(f)
	}
	f.Fields = slices.Clone(f.Fields)
	at := slices.IndexFunc(f.Fields, func(field site.Field) bool { return field.Name == receiver.Name })
	if v.Shop.Retail.NoMembers() {
		f.Fields[at] = site.Field{Name: receiver.Name, Label: receiver.Label, Required: true, Wide: true}
		f.Fields = append(f.Fields, whereTo...)
		if f.Name == "send" {
			f.Note = "You sign that it is sold to a business. Name, price and invoice stay in your own book."
		}
		return nil
	}
	f.Fields = append(slices.Insert(f.Fields, at+1, membership),
		site.Field{Name: "address", Label: "Address of a non-member", Wide: true},
		site.Field{Name: "country", Label: "Country of a non-member, if abroad", Wide: true})
	return nil
}

// fitMemoSale suggests the price of a memo to a non-member.
func fitMemoSale(_ *visit, f *filled) error {
	if memo := f.Line.Outgoing; memo != nil {
		f.Values["price"] = memo.Price.String()
	}
	return nil
}

// receiver returns the form's member, which is zero if none is named, or else its non-member. It takes an unknown name
// for a non-member only if the person says so.
func (t *task) receiver() (member ledger.PartyID, _ *shipping.NonMember, err error) {
	name := t.Values["to"]
	other := &shipping.NonMember{Name: name, Address: t.Values["address"], Country: site.Parsed(t, "country", typedgoods.CountryCode)}
	switch {
	case t.Values[membership.Name] == notAMember || t.Shop.Retail.NoMembers():
		return member, other, nil
	case name == "":
		return member, nil, nil
	}
	member, err = t.Shop.AddressBook.ResolveParty(name)
	if errors.Is(err, business.ErrUnknown) {
		answer, askErr := t.ask(t.Ctx, prompt{Choice: &choice{
			Question: "Is " + words.OneLine(name) + " a member of this ledger?", Membership: true,
			Warnings: []business.Warning{{Routine: true, Message: site.Sentence(err.Error())}},
		}})
		if answer.Get("choice") == notAMember || askErr != nil {
			return member, other, askErr
		}
	}
	return member, nil, fault.At("to", err)
}

func (t *task) outgoing(purpose book.Purpose) retail.Sale {
	return retail.Sale{
		Purpose: purpose, Customer: t.Values["to"], Address: t.Values["address"], Invoice: t.Values["invoice"],
		Country: site.Parsed(t, "country", typedgoods.CountryCode),
		Price:   site.Parsed(t, "price", t.parsePrice),
		Part:    site.Parsed(t, "part", typedgoods.PortionOrCount),
		Due:     site.Parsed(t, "until", retail.ParseDue),
	}
}

func readOutgoing(purpose book.Purpose) reader {
	return func(t *task, item stock.Target) (request.Request, error) {
		return request.Of(request.Outgoing(t.outgoing(purpose)), item), nil
	}
}
