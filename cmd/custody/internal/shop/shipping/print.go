package shipping

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

//go:embed shipment.html
var shipmentHTML string

//go:embed shipment.css
var shipmentStyle string

var shipmentPage = sync.OnceValue(func() *template.Template {
	page := look.New(shipmentStyle).Funcs(template.FuncMap{
		"route": telling.Route, "ranked": format.Ranked,
	})
	return template.Must(page.Parse(shipmentHTML))
})

var shipmentHeadings = map[ShipmentKind]string{
	SaleShipment: "Invoice", MemoSaleShipment: "Invoice", MemoShipment: "Memo", ServiceShipment: "Service order", ReturnShipment: "Return",
	ScrapShipment: "Scrap for refining",
}

// PrintShipment writes a shipment's invoice, memo or return as HTML. A packing list has no prices. It asks no node.
func (s *Service) PrintShipment(w io.Writer, id string, packingList bool) error {
	sh, err := s.Shipment(id)
	if err != nil {
		return err
	}
	if sh.Partial {
		return ErrPartial
	}
	own, err := s.book.Business()
	if err != nil {
		return err
	}
	sender, receiver := own, book.Business{Name: sh.PartnerName}
	if sh.Incoming {
		sender, receiver = book.Business{Name: sh.PartnerName, Address: sh.sender.Address, Telephone: sh.sender.Telephone}, own
	} else if sh.NonMember != nil {
		receiver.Address = sh.NonMember.Address
	} else if receiver.Address, err = s.addressOf(sh.Partner); err != nil {
		return err
	}
	lines := slices.DeleteFunc(slices.Clone(sh.Lines), (*ShipmentLine).void)
	m, err := s.manifestOf(sh.ID)
	if err != nil {
		return err
	}
	var positions []int // a line keeps its number when others are declined, as on the declaration
	listed := m.byOffer()
	for i, l := range sh.Lines {
		if !l.void() {
			positions = append(positions, cmp.Or(listed[l.Offer].Position, i+1))
		}
	}
	heading := shipmentHeadings[sh.Kind]
	if sh.Credit {
		heading = "Return for credit"
	}
	if packingList || heading == "" {
		heading = "Packing list"
	}
	var facts look.Facts
	facts.Add("To", receiver.Name)
	facts.Add("Address", receiver.Address)
	facts.Add("Date", s.core.Locale().Day(sh.At.In(s.core.Now().Location())))
	if !sh.Until.IsZero() {
		facts.Add("Due back", s.core.Locale().Day(sh.Until.UTC()))
	}
	facts.Add("Total weight", totalWeight(lines))
	facts.Add("Shipment", sh.ID[:8])
	return look.Render(w, shipmentPage(), "shipment", map[string]any{
		"Title": words.Join(" ", heading, sh.Number), "Facts": facts, "Copy": sh.Incoming, "Memo": sh.Kind == MemoShipment,
		"Letterhead": look.Letterhead{
			Name: cmp.Or(sender.Name, s.book.Party.String()), Address: sender.Address, Telephone: sender.Telephone,
		},
		"Lines": lines, "LeftOut": leftOutText(sh), "Prices": !packingList && len(sh.Total) > 0, "Total": alignCents(lines, sh.Total),
		"Positions": positions, "NotInTotal": sh.NotInTotal(),
	})
}

// addressOf returns the address in the latest letterhead that a member sent, or "".
func (s *Service) addressOf(party ledger.PartyID) (string, error) {
	numbers, err := s.book.ShipmentNumbers()
	for _, n := range slices.Backward(numbers) {
		if n.Own {
			continue
		}
		m, err := s.manifestOf(n.Shipment)
		if err != nil {
			return "", err
		}
		if m != nil && m.From == party && m.Sender.Address != "" {
			return m.Sender.Address, nil
		}
	}
	return "", err
}

// statedWeight finds the weight of goods in their description, where it comes before that of anything set in them.
var statedWeight = lazyregexp.New(`unknown weight|weight unknown|\b\d+(?:\.\d+)?\p{Zs}(ct|g)\b`)

// totalWeight adds up carats and grams, and counts the lines whose weight is not known. It takes the weights that
// the lines state, since the goods may weigh otherwise by now.
func totalWeight(lines []*ShipmentLine) string {
	var stones, other uint64
	unknown := 0
	for _, l := range lines {
		stated := statedWeight.FindString(l.Goods)
		switch mass, err := typedgoods.Weighed(strings.Join(strings.Fields(stated), "")); {
		case err != nil:
			unknown++
		case strings.HasSuffix(stated, "ct"):
			stones += mass.Micrograms
		default:
			other += mass.Micrograms
		}
	}
	var totals []string
	if stones > 0 {
		totals = append(totals, parse.FormatCarats(stones)+" ct")
	}
	if other > 0 {
		totals = append(totals, vocabulary.Format(other, custodyv1.Unit_UNIT_GRAM))
	}
	text := strings.Join(totals, " and ")
	if text != "" && unknown > 0 {
		text += ", without " + telling.Count(unknown, "line") + " of unknown weight"
	}
	return text
}

// leftOutText says which lines a printout leaves out, and why.
func leftOutText(sh *Shipment) string {
	var texts []string
	for _, why := range []struct {
		state LineState
		text  string
	}{{LineWithdrawn, "that the sender withdrew"}, {LineDeclined, "that the receiver declined"}, {LineEnded, "whose offer has ended"}} {
		if count := len(sh.In(why.state)); count > 0 {
			texts = append(texts, telling.Count(count, "line")+" "+why.text)
		}
	}
	return telling.List(texts, "and")
}

// alignCents gives all prices of lines and totals two decimals, in each currency in which one of them has any.
// It changes the lines, and returns the totals.
func alignCents(lines []*ShipmentLine, sums []string) []money.Price {
	totals := make([]money.Price, len(sums))
	var prices []*money.Price
	for i, sum := range sums {
		totals[i] = money.Stored(sum)
		prices = append(prices, &totals[i])
	}
	for _, l := range lines {
		prices = append(prices, &l.Price, &l.Rate)
	}
	hasCents := map[string]bool{}
	for _, p := range prices {
		hasCents[p.Currency()] = hasCents[p.Currency()] || strings.Contains(p.Number(), ".")
	}
	for _, p := range prices {
		if hasCents[p.Currency()] {
			*p = p.WithCents()
		}
	}
	return totals
}
