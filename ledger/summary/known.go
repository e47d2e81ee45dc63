package summary

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// Known has the summaries that a caller has computed already, perhaps with further concerns. It may be nil.
type Known map[ledger.ItemID]*Summary

// Of returns the known summary of an item, or else computes it.
func (k Known) Of(item *provenance.Item) *Summary {
	if s := k[item.ID]; s != nil {
		return s
	}
	return Of(item)
}
