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
// certificates are right, its last downgrade or revision since. It never passes an entry in which the seller had no
// part, since that would tell where the customer took the piece. last is the seller's last event on it.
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
			} else if putsRight(event) && open[0] == piece.ID {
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

// putsRight reports whether an event is of a kind by which a seller corrects sold goods.
func putsRight(event *ledger.Event) bool {
	switch event.Body.(type) {
	case *custodyv1.Downgrade, *custodyv1.Amend:
		return true
	}
	return false
}

func isUndo(body *custodyv1.Amend) bool {
	return body.Revision.GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO
}

// downgradedSince reports whether the seller downgraded a sold piece after an entry.
func downgradedSince(l Ledger, piece rules.Item, since uint64) (bool, error) {
	sale := piece.Owner().Outside
	if sale == nil {
		return false, nil
	}
	return advancedSince(l, piece, max(since, sale.Since), func(event *ledger.Event) bool {
		_, ok := event.Body.(*custodyv1.Downgrade)
		return ok
	})
}

// advancedSince reports whether a matching event advanced a piece after an entry. It tries the newest event first.
func advancedSince(l Ledger, piece rules.Item, since uint64, matches func(*ledger.Event) bool) (bool, error) {
	for id := piece.Last; ; {
		index, ok := l.EventIndex(id)
		if !ok || index <= since {
			return false, nil
		}
		_, _, event, err := l.Event(index)
		if err != nil {
			return false, err
		}
		found := matches(event)
		at := slices.IndexFunc(event.Items, func(ref ledger.ItemRef) bool { return ref.Item == piece.ID })
		if found || at < 0 {
			return found, nil
		}
		id = event.Items[at].Prev
	}
}
