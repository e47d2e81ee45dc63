package provenancetest

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NewVersion5 founds a ledger and takes it to rules version 5.
func NewVersion5(t testing.TB) *World {
	w := NewVersion4(t)
	w.ActivateVersion5()
	return w
}

// ActivateVersion5 takes a ledger from rules version 4 to 5.
func (w *World) ActivateVersion5() {
	w.Helper()
	w.ledger.Want("", w.ledger.Resolve(w.ledger.AdoptRules(ledger.RulesVersion5)))
	w.Now = max(w.Now, w.ledger.Now)
}

// Revision restates an item as the goods of a registration, without some lines of its present bill.
func (w *World) Revision(id ledger.ItemID, goods *custodyv1.ItemRegister, dropped ...uint32) *custodyv1.Amend {
	body := w.Amendment(id, goods)
	body.Revision = w.revision(id, custodyv1.RevisionKind_REVISION_KIND_RESTATE)
	for _, line := range dropped {
		body.Revision.Dropped = append(body.Revision.Dropped, &custodyv1.DroppedLine{Line: line})
	}
	return body
}

// Undo takes the last revision of an item back.
func (w *World) Undo(id ledger.ItemID) *custodyv1.Amend {
	return &custodyv1.Amend{Item: w.Ref(id), Revision: w.revision(id, custodyv1.RevisionKind_REVISION_KIND_UNDO)}
}

func (w *World) revision(id ledger.ItemID, kind custodyv1.RevisionKind) *custodyv1.Revision {
	r := &custodyv1.Revision{Kind: kind}
	for item := w.Item(id); item.Set(); item = w.Item(item.Within) {
		r.Pieces = append(r.Pieces, w.Ref(item.Within))
	}
	return r
}

// Revised records mistakes under rules version 5. A dealer registers 1 ct from Botswana, revises that to Russia, and
// undoes the revision. A shop buys the stone, sets it, and sells the ring to a consumer. The shop then revises the stone
// to 3 ct from Canada, undoes that, revises it to 2 ct from Botswana, and takes the ring back.
func (w *World) Revised() (ring ledger.ItemID, shop *Party) {
	w.Helper()
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "IN")
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stone := w.Make(dealer, Diamond(natural, Mined(Carat, "BW")))[0]
	w.Do(dealer, w.Revision(stone, Diamond(natural, Mined(Carat, "RU"))))
	w.Do(dealer, w.Undo(stone))
	w.Pass(stone, dealer, shop, custodyv1.Mode_MODE_SALE)

	setting := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{stone}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	ring = w.Make(shop, setting)[0]
	w.Do(shop, w.Sale(ring, "US"))
	w.Do(shop, w.Revision(stone, Diamond(natural, Mined(3*Carat, "CA"))))
	w.Do(shop, w.Undo(stone))
	w.Do(shop, w.Revision(stone, Diamond(natural, Mined(2*Carat, "BW"))))
	w.Do(shop, &custodyv1.Reenter{Item: w.Ref(ring), Identity: custodyv1.Identity_IDENTITY_STATED})
	return ring, shop
}
