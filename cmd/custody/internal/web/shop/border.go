package shop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

const borderNote = "For rough diamonds, add the Kimberley certificate as a document first."

var borderFields = []site.Field{
	{Name: "from", Label: "From", Example: "Botswana", Required: true}, {Name: "to", Label: "To", Example: "Belgium", Required: true},
	{Name: "kimberley", Label: "Kimberley certificate number"}, {Name: "hs", Label: "Customs code", Example: "710239"},
}

var borderForms = []*form{
	{Name: "border", Title: "Border crossing", Button: "Sign", read: readBorder, scope: itemSeen, Note: borderNote,
		Fields: append(slices.Clone(borderFields), picker("with", "What goes with it", pickWhole))},
	{Name: "shipment-border", Title: "Border crossing of a shipment", Button: "Sign", read: readBorder,
		Note:   "The sender records it until the goods are accepted, and then the receiver. " + borderNote,
		Fields: append(slices.Clone(borderFields), shipmentID)},
}

func readBorder(t *task, item stock.Target) (request.Request, error) {
	if err := t.Shop.SyncCopy(t.Ctx); err != nil {
		return request.Request{}, err
	}
	goods, err := t.consignment(item)
	if err != nil {
		return request.Request{}, err
	}
	goods.Kimberley = origin.DocumentNumber(t.Values["kimberley"])
	crossing := registry.Crossing{From: t.Values["from"], To: t.Values["to"], HSCode: origin.DocumentNumber(t.Values["hs"])}
	return request.Of(request.Borders{Goods: goods, Crossing: crossing}), nil
}

func (t *task) consignment(item stock.Target) (goods registry.Consignment, err error) {
	if t.form.scope != noItem {
		with, err := t.itemsOf("with", stock.InStock)
		return registry.Consignment{Items: slices.Insert(with, 0, item.Item)}, err
	}
	sh, err := t.Shop.Shipments.Shipment(t.Values[shipmentID.Name])
	if err != nil {
		return goods, err
	}
	goods.Title = "shipment " + sh.Handle()
	goods.Items, goods.LeftOut, err = t.Shop.Shipments.HeldGoods(sh)
	return goods, err
}
