package origin

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// A question about goods that the business has sold and bought back would come full circle, because their last seller
// can only ask the business. The question therefore goes to the supplier of the first purchase.

// FullCircle is the code of the error that a supplier's goods came from the business itself.
const FullCircle fault.Code = "question-full-circle"

// stillHasSupplier reports whether an earlier purchase names somebody else to ask than a later one of the same goods.
func stillHasSupplier(earlier, later book.Trade) bool {
	return earlier.Name != "" && earlier.Partner != later.Partner && earlier.TakenBack.IsZero()
}

// preferFirstPurchase gives a material the first purchase of goods that came back, if the goods had the material then.
func (l *materialLister) preferFirstPurchase(m *Material, part summary.Part) {
	first, cameBack := l.firstPurchases[m.purchased]
	wasAdded := slices.ContainsFunc(part.Chains, func(c summary.Chain) bool { return slices.Contains(c.Acquired, summary.Added) })
	if !cameBack || wasAdded {
		return
	}
	isOfLot := m.id().Item == first.Item || slices.ContainsFunc(m.splits, func(s book.Split) bool { return s.From == first.Item })
	wasSetBefore := l.parts[m.Part] != nil && l.parts[m.Part].View.LastIndex < first.Entry
	if isOfLot || wasSetBefore {
		m.BackFrom = m.Supplier
		m.setPurchase(first, l.supplierStock.Of(first.Item, first))
	}
}

// checkFullCircle returns an error if a supplier has sold the business goods with gaps that another supplier is asked about.
func (s *Suppliers) checkFullCircle(supplier string) error {
	latest, first, err := s.purchases.purchasesFrom(beginsLike(supplier))
	if err != nil || len(first) == 0 {
		return err
	}
	if supplier, err = findSupplier(supplier, latest, first); err != nil {
		return err
	}
	gaps, err := s.materials(choice{gaps: true})
	if err != nil {
		return err
	}
	var toAsk []string
	for _, m := range gaps {
		if m.BackFrom != "" && equalNames(m.BackFrom, supplier) {
			toAsk = words.AppendOnce(toAsk, m.Supplier)
		}
	}
	if toAsk == nil {
		return nil
	}
	return fault.New(FullCircle, "", "you owned the goods from %s before, so your question would come back to you; ask %s, who first sold them to you",
		supplier, words.Some(toAsk, labelsShown, "and"))
}
