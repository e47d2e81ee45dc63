package book

import (
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NoteSenderStock notes the number under which a member has sent an item. An earlier supplier's number is kept too.
func (t *Tx) NoteSenderStock(item ledger.ItemID, number string) {
	if earlier := t.note(SupplierStock.Slot(item)); earlier != "" && earlier != number {
		t.SuggestNote(firstSupplierStock.Note(item, earlier))
	}
	SupplierStock.Put(t, item, number)
}

// SupplierNumbers tells apart the numbers that several suppliers have for the same goods.
type SupplierNumbers struct {
	latest, first map[string]string
	comebacks     map[ledger.ItemID][]*Offer // accepted offers of goods that the book may have had before
	manifests     map[string]string          // by shipment
}

// SupplierNumbers reads the suppliers' numbers of some items.
func (b *Book) SupplierNumbers(items []ledger.ItemID) (n SupplierNumbers, err error) {
	if n.latest, err = b.notesAbout(SupplierStock.Kind(), items); err != nil || len(n.latest) == 0 {
		return n, err
	}
	if n.first, err = b.notesAbout(firstSupplierStock.Kind(), items); err != nil {
		return n, err
	}
	chosen := oneOf("item", items)
	offers, err := b.offers(chosen.where+` AND received = item AND (item IN (SELECT item FROM trades WHERE NOT purchase)
		OR EXISTS (SELECT 1 FROM offers earlier WHERE earlier.item = o.item AND earlier.entry < o.entry))`, chosen.args...)
	if err != nil {
		return n, err
	}
	n.comebacks, n.manifests = map[ledger.ItemID][]*Offer{}, map[string]string{}
	for _, o := range offers {
		if o.Event.Party == b.Party || o.Mode == custodyv1.Mode_MODE_RETURN {
			continue
		}
		n.comebacks[o.Received] = append(n.comebacks[o.Received], o)
		if _, isRead := n.manifests[o.Shipment]; !isRead {
			if n.manifests[o.Shipment], err = b.note(Manifest.Kind(), o.Shipment); err != nil {
				return n, err
			}
		}
	}
	return n, nil
}

// Of returns the number that the supplier of a purchase has for an item. It returns "" if the book has only another
// business's number, as when an earlier release has overwritten the first one.
func (n SupplierNumbers) Of(item ledger.ItemID, purchase Trade) string {
	for _, number := range []string{n.latest[item.String()], n.first[item.String()]} {
		if number != "" && n.isSuppliers(item, purchase, number) {
			return number
		}
	}
	return ""
}

func (n SupplierNumbers) isSuppliers(item ledger.ItemID, purchase Trade, number string) bool {
	mayBeOthers := false
	for _, o := range n.comebacks[item] {
		isFromSupplier := o.Event.Party == purchase.Partner
		hasNumber := strings.Contains(n.manifests[o.Shipment], `"stock":`+JSONText(number))
		if isFromSupplier && hasNumber {
			return true
		}
		// If the purchase is itself a comeback, a number that its manifest lacks is that of an earlier supplier.
		isBuyBack := isFromSupplier && o.Entry <= purchase.Entry && o.Mode != custodyv1.Mode_MODE_MEMO_TO_SALE
		mayBeOthers = mayBeOthers || hasNumber || isBuyBack
	}
	return !mayBeOthers
}
