package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// This file decides when a claim on a number was a typing error (SPEC.md, section 26.2).

const (
	// Two weights may be of the same stone unless they differ by more than both of these tolerances.
	weightTolerancePercent    = 2
	weightToleranceMicrograms = 2000
	// weightsMax is the number of different weights beyond which the weight of a claim counts as unknown.
	weightsMax = 64
)

// numberClaim identifies an item's claim on a number.
type numberClaim struct {
	index  uint64
	goods  ledger.ItemID
	number rules.OutsideID
}

func (c claim) id() numberClaim { return numberClaim{c.Index, c.Goods, c.Number} }

// isTypingError reports whether the goods of a claim have dropped its number, and cannot be the goods of a rival claim.
func (v *View) isTypingError(c, rival claim) bool {
	return v.droppedAt(c) != 0 && weighApart(v.weightsOf(c), v.weightsOf(rival))
}

// droppedAt returns the entry from which the goods of a claim no longer have its number. It returns 0 if the goods
// still have the number, or changed owners before that entry.
func (v *View) droppedAt(c claim) uint64 {
	if v.edition < provenance.Edition4 || c.Of != advisory.Number || c.Filed {
		return 0
	}
	return v.drops.get(c.id(), func(numberClaim) uint64 {
		dropped := v.leftRecordAt(c)
		claims := v.claimsOn(c.Topic)
		if dropped == 0 || len(claims) == rivalsMax { // a claim beyond the limit may have restored the number
			return 0
		}
		isSameNumber := func(other claim) bool { return sameNumber(c, other) }
		if slices.ContainsFunc(v.keptClaimsOn(c.Topic)[c.Goods], isSameNumber) {
			return 0
		}
		// A report gave the item the number until the report was withdrawn or denied.
		for _, other := range claims {
			if other.Filed && other.Goods == c.Goods && isSameNumber(other) {
				dropped = max(dropped, v.reviewed(other.Index).voidSince())
			}
		}
		if v.tradedBetween(c.Goods, c.Index+1, dropped) {
			return 0
		}
		return dropped
	})
}

// leftRecordAt returns the entry since which the record of a claim's item has lacked the number, or 0 if it has the number.
func (v *View) leftRecordAt(c claim) (index uint64) {
	lists := v.numberLists.get(c.Goods, func(item ledger.ItemID) []numberList {
		return all[numberList](v.tables, lateKey(lateNumbers, item[:]), 0)
	})
	for _, list := range slices.Backward(lists) {
		if slices.ContainsFunc(list.Numbers, func(id rules.OutsideID) bool { return store.SameNumber(c.Number, id) }) {
			break
		}
		if list.Index <= c.Index {
			break
		}
		index = list.Index
	}
	return index
}

// keptClaimsOn returns the claims on a topic whose number is still in a record or a report. Each claim is listed under
// all items that are the same goods.
func (v *View) keptClaimsOn(about topic) map[ledger.ItemID][]claim {
	return v.keptClaims.get(about, func(about topic) map[ledger.ItemID][]claim {
		kept := map[ledger.ItemID][]claim{}
		for _, c := range v.claimsOn(about) {
			if v.stands(c) && (c.Filed || v.leftRecordAt(c) == 0) {
				for item := range v.kin(c) {
					kept[item] = append(kept[item], c)
				}
			}
		}
		return kept
	})
}

// weightsOf returns the different weights that the item of a claim has had with the number. It returns nil if any
// weight is unknown.
func (v *View) weightsOf(c claim) []uint64 {
	return v.claimWeights.get(c.id(), func(numberClaim) (weights []uint64) {
		later := v.weighings.get(c.Goods, func(item ledger.ItemID) []weighing {
			return all[weighing](v.tables, lateKey(lateWeighing, item[:]), 0)
		})
		add := func(more []uint64) (isKnown bool) {
			weights = append(weights, more...)
			slices.Sort(weights)
			weights = slices.Compact(weights)
			return len(more) > 0 && len(weights) <= weightsMax
		}
		if !add(c.Weights) {
			return nil
		}
		dropped := v.droppedAt(c)
		for _, w := range later {
			hasNumber := w.Index > c.Index && (dropped == 0 || w.Index < dropped)
			if hasNumber && !add(w.Weights) {
				return nil
			}
		}
		return weights
	})
}

// weighApart reports whether two lists of weights are known, and no weight of one list is near a weight of the other.
func weighApart(these, those []uint64) bool {
	for _, this := range these {
		for _, that := range those {
			heavier, lighter := max(this, that), min(this, that)
			if heavier-lighter <= max(weightToleranceMicrograms, heavier*weightTolerancePercent/100) {
				return false
			}
		}
	}
	return len(these) > 0 && len(those) > 0
}
