package transfer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const sameLedgerText = "this declaration is of your own ledger, which has the goods already; " +
	"if you bought them, have the seller send them to you there"

// Difference is one thing that a refused file says about the business's goods, and that their record does not.
type Difference struct {
	Stock string // the business's own number
	Text  string
}

// Differences is wrapped by the refusal of a file that contradicts the business's records.
type Differences []Difference

func (list Differences) Error() string {
	var text strings.Builder
	for _, d := range list {
		fmt.Fprintf(&text, "\n  %s: %s.", words.OneLine(d.Stock), words.OneLine(d.Text))
	}
	return text.String()
}

// refuseSameLedger refuses another member's declaration or reply, whose goods would be on the ledger twice. The
// business may have typed those goods in, so the refusal names whatever the file says against its records.
func (s *Service) refuseSameLedger(ctx context.Context, d *Declaration, bought origin.Bought) error {
	p, err := s.compare(ctx, d, bought)
	if err != nil {
		return fault.New(SameLedger, "", "%s. It could not be compared with your records (%v), so read it yourself", sameLedgerText, err)
	}
	if differences := p.differences(); differences != nil {
		return fault.New(SameLedger, "", "%s. Nothing was recorded, but it differs from your records; "+
			"check these goods, and correct them before you sell them:%w", sameLedgerText, differences)
	}
	return fault.New(SameLedger, "", sameLedgerText)
}

// differences lists the goods that fit no line, and then the bad news on the lines that do fit.
func (p *Purchase) differences() (list Differences) {
	for _, q := range p.Questions {
		if q.Kind != FitsNone {
			continue
		}
		text := q.Reason.Text() + ". Your record says " + q.Description
		hasNumber := func(line matching.Shown) bool { return line.Number == cmp.Or(q.SupplierStock, q.Stock) }
		for _, line := range q.Lines {
			if hasNumber(line) || !slices.ContainsFunc(q.Lines, hasNumber) {
				text += ". The supplier's " + line.Title() + " is " + line.Description
			}
		}
		list = append(list, Difference{q.Stock, text})
	}
	for _, l := range p.Lines {
		isSuspected := l.badNews != "" && p.Unmatched != nil
		if l.ours == "" && !isSuspected {
			continue
		}
		stock := l.ours
		if stock == "" {
			stock = "the supplier's " + l.SupplierStock
		}
		for _, text := range l.findings {
			list = append(list, Difference{stock, text})
		}
		for _, c := range l.Concerns {
			list = append(list, Difference{stock, c.Text})
		}
	}
	return list
}

// noteFindings keeps on a line what one of its documents says against a part of the business's goods.
func (l *Line) noteFindings(document *custodyv1.Attest, own ownPart, listed string) {
	if listed != "" {
		l.findings = words.AppendOnce(l.findings, listed)
	}
	for _, c := range summary.Preview(document, own.Part).Concerns.Adverse() {
		l.findings = words.AppendOnce(l.findings, "for the "+own.name+", "+telling.Clause(c))
	}
}
