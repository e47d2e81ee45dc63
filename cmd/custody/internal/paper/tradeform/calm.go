package tradeform

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// calmLine is the sentence that a customer's form prints in place of a point that only tells of an honest correction.
type calmLine struct {
	Point
	ItemName, Sentence string
}

// goesToCustomer reports whether the form's receiver is a private customer, who reads what a certificate would say.
// Statements for customs never go to a customer.
func (d *Document) goesToCustomer(item Goods) bool {
	isForReceiver := d.Kind == Transfer || d.Kind == Warranty
	if !isForReceiver || d.details.To != (ledger.PartyID{}) {
		return false
	}
	// An earlier seller's form is for the business that bought from that seller.
	if item.entries != nil {
		if outside := item.entries.Custody.Outside; outside != nil && outside.ReleasedBy != d.details.From {
			return false
		}
	}
	return item.Owner.Role == summary.Consumer || d.details.Customer != "" && item.Owner.Role != summary.NonMember
}

func (d *Document) addCalm(p Point, itemName, sentence string) {
	d.calm = append(d.calm, calmLine{p, itemName, sentence})
}

// alarms returns the filed points that have no calm line.
func (d *Document) alarms() []Point {
	isCalm := map[string]bool{}
	for _, line := range d.calm {
		isCalm[line.key()] = true
	}
	return slices.DeleteFunc(d.Filed(), func(p Point) bool { return isCalm[p.key()] })
}

// calmLines returns each calm line once. A line names its item if the form has several items.
func (d *Document) calmLines() (lines []calmLine) {
	for _, line := range d.calm {
		if len(d.goods) > 1 {
			line.Sentence = fmt.Sprintf("%s: %s", telling.Capital(line.ItemName), line.Sentence)
		}
		if !slices.ContainsFunc(lines, func(other calmLine) bool { return other.Sentence == line.Sentence }) {
			lines = append(lines, line)
		}
	}
	return lines
}
