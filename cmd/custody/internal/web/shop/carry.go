package shop

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

var carryForms = []*form{{
	Name: "carry", Title: "Carry my stock over", Button: site.LookAgain, run: carryStock,
	Fields: []site.Field{{Name: "from", Label: "Records that you kept alone"}},
}}

func carryStock(t *task) error {
	source, err := transfer.Source(t.Account, t.Values["from"])
	if err != nil {
		return err
	}
	defer source.Close()
	from, err := shop.Open(source)
	if err != nil {
		return err
	}
	defer from.Close()
	report, err := t.Shop.CarryFrom(t.Ctx, t.Account, from, func(r transfer.Report) error {
		return t.Agree(site.Review{Lead: r.Summary(), Lines: r.Lines(), Button: "Carry it over"})
	})
	if report.Done {
		t.Text = report.Summary()
		t.Notices = report.Lines()
	}
	return err
}

// StockToCarry returns the self-kept profiles whose stock waits to be carried over.
func (v *visit) StockToCarry() []string { return v.Shop.WaitingProfiles(v.Account) }

// MayJoin reports whether the shop keeps real records alone, and still works in them.
func (v *visit) MayJoin() bool {
	isRealShop := v.Account.Profile != nil && !v.Account.Profile.Sample
	return v.Shop.IsSelfKept() && isRealShop && !v.IsArchive()
}

// IsArchive reports whether the stock of these records has moved to an association's ledger.
func (v *visit) IsArchive() bool { return v.Shop.CheckNotCarried(ledger.ItemID{}) != nil }
