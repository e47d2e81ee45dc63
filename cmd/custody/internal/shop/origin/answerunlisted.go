package origin

import (
	"crypto/sha256"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// A request lists only the goods whose origin is missing, but a supplier can answer for a whole invoice. Such an answer
// is never signed for the invoice's other goods, because the supplier may not have thought of those goods.

// coverUnlisted gives the goods in stock that the request did not list the reply on their invoice.
func (r *answerReader) coverUnlisted(materials []*Material, file [sha256.Size]byte) {
	stated := map[records.PartPlace]bool{}
	for _, st := range r.statements {
		stated[st.id] = true
	}
	for _, m := range materials {
		reply := r.invoices[[2]string{parse.Key(m.Invoice), m.Name}]
		invoiceIsAnswered := m.Invoice != "" && reply != nil && !reply.bad
		if m.Gone || !invoiceIsAnswered {
			continue
		}
		lotWasListed := func(split book.Split) bool { return r.asked[records.PartPlace{Item: split.From, Line: m.stableLine}] }
		wasListed := r.asked[m.id()] || slices.ContainsFunc(m.splits, lotWasListed)
		if !wasListed && !stated[m.id()] {
			r.statements = append(r.statements, &Statement{
				id: m.id(), name: m.Name, stock: m.Stock, origin: reply.origin, file: file, unlisted: true,
			})
		}
	}
}

// weighUnlisted is weigh for a statement of coverUnlisted. It reports a contradiction, and has the book keep bad news.
func (a *Answer) weighUnlisted(st Statement, m *Material) {
	const unlisted = "the answer is for the whole invoice, and the request did not list these goods: "
	if m.deniesGrowth(st.origin) {
		a.keepContrary(&st, m)
		a.Withheld = append(a.Withheld, Withheld{m, SaysGrown, unlisted + "the supplier says laboratory-grown"})
		return
	}
	st.origin, _ = a.ownNames.removeFrom(st.origin)
	st.Material = m
	effect := summary.Preview(st.body(), *m.part)
	switch {
	case effect.Repeats:
	case contradicts(effect) || namesListedCountry(st.origin, *m.part):
		a.keepContrary(&st, m)
		a.Withheld = append(a.Withheld, Withheld{m, SaysContrary, unlisted + DescribeEffect(effect)})
	default:
		if addsNames := a.keepNames(&st, m); addsNames {
			a.Withheld = append(a.Withheld, Withheld{m, SaysMore, unlisted + "your book keeps the producer or refiner for screening"})
		}
	}
}
