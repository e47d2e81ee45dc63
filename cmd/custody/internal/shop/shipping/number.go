package shipping

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

var firstNumbers = map[ShipmentKind]string{
	SaleShipment: "INV-0000", MemoSaleShipment: "INV-0000", MemoShipment: "MEMO-0000", ServiceShipment: "JOB-0000", ReturnShipment: "RET-0000",
	ScrapShipment: "SCRAP-0000",
}

// refreshNumbers takes in what the other computers have sent, however recently the book was synced.
func (s *Shipments) refreshNumbers(ctx context.Context) {
	if syncer := s.core.Syncer.BookSyncer(); syncer != nil {
		syncer.RefreshNow(ctx)
	}
}

// sentNumbers returns the numbers of all shipments that the business has sent or is sending, oldest first.
func (s *Shipments) sentNumbers() ([]book.ShipmentNumber, error) {
	recorded, recordedErr := s.recordedNumbers()
	pending, err := s.pendingNumbers()
	return append(recorded, pending...), cmp.Or(recordedErr, err)
}

func (s *Shipments) recordedNumbers() ([]book.ShipmentNumber, error) {
	numbers, numbersErr := s.book.ShipmentNumbers()
	numbers = slices.DeleteFunc(numbers, func(n book.ShipmentNumber) bool { return !n.Own })
	heads, headsErr := s.book.OutgoingHeads()
	return append(outgoingNumbers(heads), numbers...), cmp.Or(numbersErr, headsErr)
}

// pendingNumbers returns the numbers of the shipments in the outbox.
func (s *Shipments) pendingNumbers() (numbers []book.ShipmentNumber, _ error) {
	requests, err := s.core.Outbox.PendingRequests()
	for _, r := range requests {
		numbers = append(numbers, outgoingNumbers(r.Outgoing)...)
		for _, encoded := range r.Enclosures {
			m, err := pendingManifest(encoded)
			if err != nil {
				return nil, err
			}
			numbers = append(numbers, book.ShipmentNumber{Shipment: m.Shipment, Number: m.Number, Own: true})
		}
	}
	return numbers, err
}

// NextShipmentNumber continues the business's series for a kind of shipment. It never returns a number that was sent.
func (s *Shipments) NextShipmentNumber(kind ShipmentKind) (string, error) {
	start := firstNumbers[kind]
	if start == "" {
		return "", fault.New(fault.Invalid, "kind", "%.40q: expected sale, memo, service or return", kind)
	}
	numbers, numbersErr := s.sentNumbers()
	series, err := book.NumberSeries.All(s.book)
	old, oldErr := s.book.ArchivedNumbers()
	if err := cmp.Or(numbersErr, oldErr, err); err != nil {
		return "", err
	}
	var used, invoices []string
	taken := map[string]bool{}
	for _, number := range old.Shipments {
		if taken[words.Lower(number)] = true; series[number] == start {
			used = append(used, number)
		}
	}
	for _, number := range old.Invoices {
		if taken[words.Lower(number)] = true; series[number] == "" && start == firstNumbers[SaleShipment] {
			invoices = append(invoices, retail.ReceiptNumber(number))
		}
	}
	archived := maps.Clone(taken) // their copies would disturb the order
	for _, n := range numbers {
		if taken[words.Lower(n.Number)] = true; series[n.Number] == start && !archived[words.Lower(n.Number)] {
			used = append(used, n.Number)
		}
	}
	if start == firstNumbers[SaleShipment] { // the invoices of other sales may be of the same series
		sales, salesErr := s.book.Trades(book.Sales)
		sales, err = s.trades.WithWaitingSales(sales)
		if err := cmp.Or(salesErr, err); err != nil {
			return "", err
		}
		for _, sale := range sales {
			if sale.Invoice != "" && series[sale.Invoice] == "" && !archived[words.Lower(sale.Invoice)] {
				taken[words.Lower(sale.Invoice)], invoices = true, append(invoices, retail.ReceiptNumber(sale.Invoice))
			}
		}
	}
	next := continueSeries(append(slices.Compact(invoices), used...), nil, start, len(taken)+1)
	return next[slices.IndexFunc(next, func(number string) bool { return !taken[words.Lower(number)] })], nil
}

// chosenNumber is the number that a shipment is going to get.
type chosenNumber struct {
	number string
	// earlier has the ids of the shipments that had the number when it was chosen, such as one that was withdrawn.
	earlier  []string
	warnings []business.Warning
}

// shipmentNumber checks a typed number, or proposes one. It warns of the number of a shipment that was withdrawn.
func (s *Shipments) shipmentNumber(kind ShipmentKind, typed string) (chosenNumber, error) {
	number := words.OneLine(typed)
	if number == "" {
		next, err := s.NextShipmentNumber(kind)
		return chosenNumber{number: next}, err
	}
	chosen := chosenNumber{number: number}
	if len(number) > numberBytesMax {
		return chosenNumber{}, fault.New(fault.Invalid, "number",
			"%.40q...: expected a number of at most %d letters and digits", number, numberBytesMax)
	}
	old, err := s.book.ArchivedNumbers()
	if err != nil {
		return chosenNumber{}, err
	}
	if slices.ContainsFunc(slices.Concat(old.Shipments, old.Invoices), func(n string) bool { return words.Lower(n) == words.Lower(number) }) {
		chosen.warnings = []business.Warning{{Code: NumberUsed, Field: "number", Message: number + " is a number in your old records. Choose another number, unless this is the same shipment."}}
	}
	// A shipment in the outbox is not lost, although the book does not show it yet. It may move there at any moment.
	hasNumber := func(n book.ShipmentNumber) bool { return words.Lower(n.Number) == words.Lower(number) }
	pending, err := s.pendingNumbers()
	if err != nil {
		return chosenNumber{}, err
	}
	if slices.ContainsFunc(pending, hasNumber) {
		return chosenNumber{}, fault.New(fault.Invalid, "number", "%q is the number of a shipment that is being sent; choose another one", number)
	}
	numbers, err := s.recordedNumbers()
	for _, n := range numbers {
		if !hasNumber(n) {
			continue
		}
		chosen.earlier = append(chosen.earlier, n.Shipment)
		what := "a shipment that the ledger does not show"
		switch sh, err := s.Shipment(n.Shipment); {
		case err == nil && !sh.withdrawn():
			return chosenNumber{}, fault.New(fault.Invalid, "number", "%q is the number of your %s; choose another one", number, sh.Title())
		case err == nil:
			what = "your " + sh.Title() + ", which you withdrew"
		case fault.CodeOf(err) != UnknownShipment:
			return chosenNumber{}, err
		}
		chosen.warnings = []business.Warning{{Code: NumberUsed, Field: "number", Message: fmt.Sprintf("%s was the number of %s. Choose another number, unless this shipment replaces that one.", number, what)}}
	}
	return chosen, err
}

func (sh *Shipment) withdrawn() bool { return len(sh.In(LineWithdrawn)) == len(sh.Lines) }

// claim makes the first line of a shipment fail if another shipment gets the chosen number first.
func (p *ShipmentPlan) claim(chosen chosenNumber, firstLine *planning.Plan) {
	p.givesNumber = true
	firstLine.ClaimNumber(func() error {
		numbers, err := p.shipments.sentNumbers()
		if err != nil {
			return err
		}
		for _, n := range numbers {
			if words.Lower(n.Number) == words.Lower(chosen.number) && !slices.Contains(chosen.earlier, n.Shipment) {
				return &planning.NumberTaken{Number: chosen.number, Fault: fault.New(NumberUsed, "number",
					"nothing was sent, because another shipment has just got the number %s; send it with the next one", chosen.number)}
			}
		}
		return nil
	})
}

// clashShown is how long the inbox names a number that was used twice.
const clashShown = 14 * 24 * time.Hour

// numberNotices names the numbers that are on several shipments, as happens when two computers send without syncing.
func (s *Shipments) numberNotices() (notices []string, err error) {
	numbers, numbersErr := s.sentNumbers()
	series, err := book.NumberSeries.All(s.book)
	byNumber := map[string][]string{}
	for _, n := range numbers {
		if series[n.Number] != "" { // single offers may share an invoice
			byNumber[words.Lower(n.Number)] = append(byNumber[words.Lower(n.Number)], n.Shipment)
		}
	}
	for _, ids := range byNumber {
		if len(ids) < 2 {
			continue
		}
		var titles []string
		recent := false
		allAgain := true // the lines of a lost shipment may be recorded again in several steps
		for _, id := range ids {
			sh, err := s.shipmentOrNil(id)
			if err != nil {
				return nil, err
			}
			if sh != nil && !sh.withdrawn() {
				titles = append(titles, fmt.Sprintf("%s (%.8s)", sh.Title(), id))
				m, err := s.manifestOf(id)
				if err != nil {
					return nil, err
				}
				allAgain = allAgain && m != nil && len(m.Lines) > 0 && m.Lines[0].First != ledger.EventID{}
				recent = recent || s.core.Now().Sub(sh.At) < clashShown
			}
		}
		if slices.Sort(titles); len(titles) > 1 && recent && !allAgain {
			notices = append(notices, "One number was used twice: "+words.Some(titles, 5, "and")+
				". Withdraw one and send it again, or tell its receiver if it was accepted.")
		}
	}
	return notices, cmp.Or(numbersErr, err)
}
