package api

import (
	"errors"

	"github.com/danielgtaylor/huma/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// SaleRequest sells to a private customer. The ledger learns only the country.
type SaleRequest struct {
	Envelope
	Item     string    `json:"item" maxLength:"200" doc:"An id or a stock number. A number with several deliveries sells the oldest."`
	Count    uint32    `json:"count,omitempty" minimum:"1" doc:"Of equal pieces. Default: 1."`
	All      bool      `json:"all,omitempty" doc:"Sell the whole lot or parcel."`
	Customer string    `json:"customer,omitempty" maxLength:"200"`
	Address  string    `json:"address,omitempty" maxLength:"1000"`
	Country  string    `json:"country,omitempty" maxLength:"60" doc:"Where the goods go. Default: the business's own."`
	Price    string    `json:"price,omitempty" maxLength:"60" example:"4500 USD" doc:"Of all that is sold."`
	Invoice  string    `json:"invoice,omitempty" maxLength:"200"`
	Day      string    `json:"day,omitempty" format:"date" doc:"For the book. Default: today."`
	Payments []Payment `json:"payments,omitempty" maxItems:"20"`
}

// Payment is one payment of a sale.
type Payment struct {
	Means  means  `json:"means"`
	Amount string `json:"amount,omitempty" maxLength:"60" doc:"Default: the rest of the price."`
}

type means string

// Schema implements huma.SchemaProvider.
func (means) Schema(huma.Registry) *huma.Schema { return oneOf(retail.Means) }

func sell(c *call, in SaleRequest) (Result, error) {
	var p parser
	sale := retail.Sale{
		Customer: in.Customer, Address: in.Address, Invoice: in.Invoice, Count: in.Count,
		Country: parsed(&p, "country", in.Country, typedgoods.CountryCode),
		Price:   parsed(&p, "price", in.Price, money.Parse), Day: parsed(&p, "day", in.Day, retail.ParseDay),
	}
	for _, paid := range in.Payments {
		sale.Payments = append(sale.Payments, parsed(&p, "payments", string(paid.Means)+" "+paid.Amount, retail.ParsePayment))
	}
	if !in.All {
		sale.Count = max(in.Count, 1)
	} else if in.Count > 0 {
		return Result{}, invalid("count", errors.New("give either count or all"))
	}
	if p.err != nil {
		return Result{}, p.err
	}
	return c.execute(func() (*planning.Batch, error) {
		checkout := retail.Checkout{Sale: sale}
		checkout.Target.Item, checkout.LookupErr = c.itemInLot(in.Item)
		if isID := checkout.Target.Item.String() == in.Item; !isID {
			checkout.Number = "stock:" + in.Item
		}
		batch, err := c.shop.Retail.PlanCheckout(c.ctx, checkout)
		if fieldOf(err) == "count" && sale.Count == 1 {
			return nil, c.explainOnePiece(checkout.Number, err)
		}
		return batch, err
	})
}

// explainOnePiece words the refusal to sell one piece, which is the default count. The caller is pointed to the field
// "all", unless the stock number has several deliveries.
func (c *call) explainOnePiece(number string, refusal error) error {
	h, err := c.shop.Holdings.Of(number)
	if err != nil {
		return err
	}
	if h.Shelf() != nil {
		return refusal
	}
	return invalid("all", errors.New("these goods are not equal pieces; set all to sell the whole, or split them first"))
}

// ReturnRequest takes goods that a customer bought back into stock, with their history.
type ReturnRequest struct {
	Envelope
	Item  string `json:"item" maxLength:"200" doc:"As in the result of the sale."`
	Count uint32 `json:"count,omitempty" minimum:"1" doc:"Of equal pieces. Default: all. The others stay sold under a new id, with their share of the price."`
}

func takeBack(c *call, in ReturnRequest) (Result, error) {
	return c.execute(func() (*planning.Batch, error) {
		item, err := c.item(in.Item, holding.ComingBack...)
		if err != nil {
			return nil, err
		}
		return planning.One(c.shop.Returns.PlanTakeBack(c.ctx, stock.Target{Item: item}, retail.TakingIn{Part: in.Count}))
	})
}
