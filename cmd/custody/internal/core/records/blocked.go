package records

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Use is a set of operations on goods, as section 14 of the specification distinguishes them.
type Use uint8

// The uses.
const (
	Moving Use = 1 << iota // to another holder, or across a border
	Selling
	Altering
	ComingBack // from a non-member
	Reporting  // an incident
	Destroying
)

// Blocked returns the reason for which the state of an item makes the ledger refuse a use, or "".
func Blocked(v *custodyv1.ItemView, use Use) ledger.Reason {
	needsGoods := use&(Moving|Selling|Altering|ComingBack) != 0
	switch {
	case len(v.GetWithin()) > 0 && use != 0:
		return ledger.SetInPiece
	case v.GetStolen() && needsGoods:
		return ledger.ItemStolen
	case v.GetLost() && needsGoods:
		return ledger.ItemLost
	case len(v.GetHolds()) > 0 && use&(Moving|Selling|Altering|Destroying) != 0:
		return ledger.ItemHeld
	case len(v.GetDisputes()) > 0 && use&(Selling|Altering|Destroying) != 0:
		return ledger.ItemDisputed
	}
	return ""
}

// EndsVoiding reports whether an entry on an item keeps its registration from being voided.
func EndsVoiding(entry client.Entry) bool {
	switch entry.Event.Body.(type) {
	case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform, *custodyv1.Reweigh:
		return true
	}
	return false
}
