package access

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// afterSaleMax bounds the entries that are read to extend a seller's history.
const afterSaleMax = 512

// sellerHistory returns the entry up to which the seller of a piece sees its history: the sale or, so that
// certificates are right, its last downgrade since. It never passes an entry in which the seller had no part, since
// that would tell where the customer took the piece. last is the seller's last event on it.
func sellerHistory(l Ledger, piece rules.Item, last uint64) (uint64, error) {
	sale := piece.Owner().Outside
	ends, read := []uint64{sale.Since}, 0
	for open := []ledger.ItemID{piece.ID}; len(open) > 0 && last > sale.Since; open = open[1:] {
		err := l.ItemEntries(open[0], sale.Since+1, func(index uint64, _ []byte) (bool, error) {
			_, _, event, err := l.Event(index)
			if err != nil {
				return false, err
			}
			// A rework may have taken out a part with entries of others.
			_, reworked := event.Body.(*custodyv1.Transform)
			if read++; read > afterSaleMax || reworked || !slices.Contains(event.Parties(), sale.ReleasedBy) {
				last = min(last, index-1)
			} else if _, ok := event.Body.(*custodyv1.Downgrade); ok && open[0] == piece.ID {
				ends = append(ends, index)
			}
			return index < last, nil
		})
		if err != nil || len(ends) == 1 {
			return sale.Since, err
		}
		matter, _ := l.Matter(open[0])
		open = append(open, matter.Children...)
	}
	return slices.Max(slices.DeleteFunc(ends, func(end uint64) bool { return end > max(last, sale.Since) })), nil
}

// downgradedSince reports whether the seller downgraded a sold piece after an entry.
func downgradedSince(l Ledger, piece rules.Item, since uint64) (bool, error) {
	sale := piece.Owner().Outside
	if sale == nil {
		return false, nil
	}
	for id := piece.Last; ; {
		index, ok := l.EventIndex(id)
		if !ok || index <= max(since, sale.Since) {
			return false, nil
		}
		_, _, event, err := l.Event(index)
		if err != nil {
			return false, err
		}
		_, downgrade := event.Body.(*custodyv1.Downgrade)
		at := slices.IndexFunc(event.Items, func(ref ledger.ItemRef) bool { return ref.Item == piece.ID })
		if downgrade || at < 0 {
			return downgrade, nil
		}
		id = event.Items[at].Prev
	}
}
