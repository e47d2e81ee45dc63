package shop

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// takeDeclaration shows a declaration of another ledger as a purchase, and records it once that is confirmed.
func (t *task) takeDeclaration(d *transfer.Declaration) error {
	p, err := t.Dealer.Received.Plan(t.Ctx, d, origin.Bought{Supplier: cmp.Or(d.Declarant.Name, "Unnamed supplier")})
	if err != nil {
		return fault.At("list", err)
	}
	answer, err := t.ask(t.Ctx, prompt{Received: p})
	if answer.Get("choice") != "yes" {
		return cmp.Or(err, site.ErrDeclined)
	}
	bought := origin.Bought{Supplier: words.OneLine(answer.Get("supplier")), Invoice: words.OneLine(answer.Get("invoice"))}
	if err := t.Dealer.Supplier.CheckBought(bought); err != nil {
		return err
	}
	p.Supplier = cmp.Or(bought.Supplier, p.Supplier)
	p.Invoice = bought.Invoice
	err = t.Dealer.Received.Commit(t.Ctx, p, true)
	if err == nil {
		t.Text = p.Title() + ": " + p.Summary()
	} else if p.Count(transfer.Registered) > 0 {
		t.Notices = append(t.Notices, p.Summary()+" Import the same declaration again, and it goes on with the rest.")
	}
	return err
}
