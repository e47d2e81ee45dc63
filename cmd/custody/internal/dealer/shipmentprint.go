package dealer

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/report/look"
)

//go:embed shipment.html
var shipmentHTML string

//go:embed shipment.css
var shipmentStyle string

var shipmentPage = sync.OnceValue(func() *template.Template {
	page := look.New(shipmentStyle).Funcs(template.FuncMap{"next": func(i int) int { return i + 1 }})
	return template.Must(page.Parse(shipmentHTML))
})

var shipmentHeadings = map[ShipmentKind]string{
	SaleShipment: "Invoice", MemoSaleShipment: "Invoice", MemoShipment: "Memo", ServiceShipment: "Service order", ReturnShipment: "Return",
}

// PrintShipment writes a shipment's invoice, memo or return as HTML. A packing list has no prices. It asks no node.
func (s *Service) PrintShipment(w io.Writer, id string, packingList bool) error {
	sh, err := s.Shipment(id)
	if err != nil {
		return err
	}
	own, err := s.Book.Business()
	if err != nil {
		return err
	}
	sender, receiver := own, sh.PartnerName
	if sh.Incoming {
		sender, receiver = book.Business{Name: sh.PartnerName, Address: sh.sender.Address, Telephone: sh.sender.Telephone}, own.Name
	}
	heading := shipmentHeadings[sh.Kind]
	if packingList || heading == "" {
		heading = "Packing list"
	}
	var facts look.Facts
	facts.Add("To", receiver)
	facts.Add("Date", sh.At.In(s.Now().Location()).Format("2 January 2006"))
	if !sh.Until.IsZero() {
		facts.Add("Due back", sh.Until.UTC().Format("2 January 2006"))
	}
	facts.Add("Shipment", sh.ID[:8])
	return look.Render(w, shipmentPage(), "shipment", map[string]any{
		"Title": words.Join(" ", heading, sh.Number), "Facts": facts, "Copy": sh.Incoming, "Memo": sh.Kind == MemoShipment,
		"Letterhead": look.Letterhead{Name: cmp.Or(sender.Name, s.Book.Party.String()), Address: sender.Address, Telephone: sender.Telephone},
		"Lines":      slices.DeleteFunc(slices.Clone(sh.Lines), (*ShipmentLine).void),
		"LeftOut":    len(sh.In(LineDeclined, LineWithdrawn, LineEnded)),
		"Prices":     !packingList && len(sh.Total) > 0, "Total": sh.Total,
	})
}
