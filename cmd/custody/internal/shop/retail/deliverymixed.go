package retail

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Mixed is the code of the warning that the pieces of one delivery may have been swapped for those of another.
const Mixed fault.Code = "deliveries-mixed"

// WarnIfMixed warns of goods that go out under one delivery's record, if sales by stock number may have left pieces of
// a different delivery in their place. It asks no node.
func WarnIfMixed(core *core.Core, x *holding.Deliveries, p *planning.Plan, lot *stock.Item) error {
	if !x.IsRestocked(lot.ID) {
		return nil
	}
	others, complete, err := x.Samples(lot.ID, x.OnShelf([]*stock.Item{lot}))
	if err != nil || complete && others == nil {
		return err
	}
	known, err := core.Records.Summaries(append(others, lot.ID)...)
	if !complete || slices.ContainsFunc(others, func(id ledger.ItemID) bool { return differ(known[lot.ID], known[id]) }) {
		p.Warn(business.Warning{Code: Mixed, Routine: true, Message: lot.Label + " has deliveries that differ, and some were " +
			"sold without their tags, so the pieces may be mixed. Check each tag: this delivery's record holds only for its own."})
	}
	return err
}

func differ(a, b *records.Summary) bool {
	if a == nil || b == nil {
		return true
	}
	saysMore := func(own, other *summary.Summary) bool { return Statements(own) != Statements(Common(own, other)) }
	return saysMore(a.Summary, b.Summary) || saysMore(b.Summary, a.Summary) ||
		!slices.Equal(telling.Sentences(a.Concerns.Adverse()), telling.Sentences(b.Concerns.Adverse()))
}

// Statements returns what a paper would say of goods, for comparison.
func Statements(s *summary.Summary) string {
	return fmt.Sprint(certificate.FactsOf(s), telling.OriginOf(s), telling.Route(s.Route()), s.MadeIn)
}
