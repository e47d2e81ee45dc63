package shop

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// reader fills a request from a form.
type reader func(*task, stock.Target) (request.Request, error)

func readReceipt(t *task, item stock.Target) (request.Request, error) {
	return request.Of(shipping.Receipt{
		Label: t.label(), Cost: site.Parsed(t, "cost", money.Parse), Invoice: t.Values["invoice"],
	}, item), nil
}

func readDecline(t *task, item stock.Target) (request.Request, error) {
	return request.Of(site.Parsed(t, "reason", words.Parse[custodyv1.DeclineReason]), item), nil
}

func (t *task) sale() (retail.Sale, error) {
	sale := retail.Sale{
		Customer: t.Values["to"], Address: t.Values["address"], Invoice: t.Values["invoice"], Note: t.Values["note"],
		Price:   site.Parsed(t, "price", t.parsePrice),
		Day:     site.Parsed(t, "date", retail.ParseDay),
		Country: site.Parsed(t, "country", typedgoods.CountryCode),
	}
	var err error
	if sale.Count, sale.Cut, err = workshop.ParsePart(t.Values["pieces"]); err != nil {
		return sale, fault.At("pieces", err)
	}
	if sale.Cut != nil {
		sale.Cut.Spool = site.Parsed(t, "spool", workshop.ParseLength)
	}
	payment := book.Payment{Means: t.Values["paid"], Amount: site.Parsed(t, "part", retail.ParseAmount)}
	if payment.Means != "" {
		sale.Payments = []book.Payment{payment}
	} else if !payment.Amount.IsZero() {
		return sale, fault.New(fault.Missing, "paid", "say how that amount was paid")
	}
	return sale, nil
}

// parsePrice reads a bare amount in the currency of the item's own price, if the form is about an item.
func (t *task) parsePrice(text string) (money.Price, error) {
	if t.Line == nil {
		return money.Parse(text)
	}
	return money.ParseLike(text, t.Line.Price)
}

func readOffer(mode custodyv1.Mode) reader {
	return func(t *task, item stock.Target) (request.Request, error) {
		to := t.outgoing(book.Purpose(words.Of(mode)))
		if mode == custodyv1.Mode_MODE_MEMO_TO_SALE && retail.OnOutsideMemo(t.Line) {
			return request.Of(request.Outgoing(to), item), nil
		}
		if !retail.IsAllOf(to.Part, t.Line) && to.Price.Is(money.Total) && to.Price.Equal(t.Line.Price) {
			return request.Request{}, fault.New(fault.Invalid, "price", "this is your asking price for all of it; enter the price of the part")
		}
		member, nonMember, err := t.receiver()
		switch {
		case err != nil:
			return request.Request{}, err
		case nonMember != nil && mode != custodyv1.Mode_MODE_MEMO_TO_SALE:
			return request.Of(request.Outgoing(to), item), nil
		}
		return request.Of(shipping.Sending{
			OfferTerms: client.OfferTerms{Mode: mode, To: member, Until: to.Due, Part: to.Part}, Price: to.Price, Invoice: to.Invoice,
			SplitOff: true,
		}, item), nil
	}
}

func readWithdrawal(t *task, item stock.Target) (request.Request, error) {
	return request.Of(request.Withdrawal{}, item), nil
}

func readVoid(t *task, item stock.Target) (request.Request, error) {
	return request.Of(request.Void{Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE, IsStrict: true}, item), nil
}

func readTakeBack(t *task, item stock.Target) (request.Request, error) {
	item.Item = cmp.Or(t.Line.Custody().SetIn, item.Item) // a set stone comes back in its piece
	in := t.takingIn()
	in.Part = site.Parsed(t, "pieces", workshop.ParseCount)
	t.fieldNames = piecesField
	return request.Of(in, item), nil
}

// fitTakeBack asks how many pieces come back, if a customer bought several together.
func fitTakeBack(_ *visit, f *filled) error {
	if retail.MayReturnInPart(f.Line) {
		pieces := site.Field{Name: "pieces", Label: fmt.Sprintf("How many, if not all %d", f.Line.Goods.GetCount()), Example: "1"}
		f.Fields = slices.Concat([]site.Field{pieces}, f.Fields)
	}
	return nil
}

func (t *task) takingIn() retail.TakingIn {
	return retail.TakingIn{
		Identity: site.Parsed(t, "identity", words.Parse[custodyv1.Identity]), Mass: site.Parsed(t, "mass", typedgoods.Weighed),
		Metal: site.Parsed(t, "metal", workshop.ParseCount),
	}
}

func readIncident(t *task, item stock.Target) (request.Request, error) {
	return request.Of(site.Parsed(t, "what", registry.ParseIncident), item), nil
}

func readRegistration(t *task, _ stock.Target) (request.Request, error) {
	fields := typedgoods.Fields(maps.Clone(t.Values))
	fields["origin"] = cmp.Or(t.cultivatedOrigin(""), fields["origin"])
	return t.readGoods(registry.ParseRegistration(fields))
}

// readGoods adds the form's label and purchase to parsed goods.
func (t *task) readGoods(r registry.Registration, err error) (request.Request, error) {
	r.Label = t.label()
	r.Purchase = registry.Purchase{Supplier: t.Values["supplier"], Invoice: t.Values["invoice"], Cost: site.Parsed(t, "cost", money.Parse)}
	if file := t.file(invoiceFile.Name); file.Name != "" {
		if err := book.CheckFile(file); err != nil {
			return request.Request{}, fault.New(fault.Invalid, invoiceFile.Name, "%v", err)
		}
		r.Purchase.File = &file
	}
	r.Discreet = t.Account.Discreet
	r.MayBeDelivery = true
	return request.Of(r), err
}

// cultivatedOrigin reads where stones or pearls were farmed or grown. The suffix is one of stoneSuffixes.
func (t *task) cultivatedOrigin(suffix string) string {
	nature, _ := words.Parse[custodyv1.Nature](t.Values["nature"+suffix])
	return site.Parsed(t, "cultivated"+suffix, func(countries string) (string, error) { return t.parseCultivation(nature, countries) })
}

func (t *task) parseCultivation(nature custodyv1.Nature, countries string) (string, error) {
	kind := typedgoods.CultivationOf(nature)
	if kind == 0 || t.Values["origin"] != "" {
		return "", errors.New("this is for cultured pearls and laboratory-grown stones, which have no mining country")
	}
	_, countries = typedgoods.CutCultivation(countries)
	origin, err := typedgoods.ParseOrigin(words.Of(kind) + " " + countries)
	if err != nil {
		return "", errors.New("expected every possible country, such as Japan or India/China")
	}
	return words.Of(kind) + "_" + strings.Join(origin.Countries, "/"), nil
}
