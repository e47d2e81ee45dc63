package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// weightsIn returns the weights of the things that a number of an item may name: a single stone, pearl or bar, or each
// single stone in the bill of a piece. It returns nil if one of the weights is unknown.
func weightsIn(m rules.Matter) (weights []uint64) {
	switch {
	case m.Form == custodyv1.Form_FORM_SINGLE:
		weights = []uint64{m.Mass}
	case m.Form == custodyv1.Form_FORM_PIECE && m.Count <= 1 && len(m.Children) == 0:
		for _, line := range m.Bill {
			if isSingleStone(line) {
				weights = append(weights, line.Mass)
			}
		}
	}
	if slices.Contains(weights, 0) {
		return nil
	}
	return weights
}

func isSingleStone(m rules.Matter) bool {
	return m.Form == custodyv1.Form_FORM_SINGLE && m.Material != custodyv1.Material_MATERIAL_METAL
}

// noteWeights records the new weights of the items that the event changes. A claim has the weights of its own entry.
func (s *step) noteWeights() {
	for _, item := range s.Changes.Items {
		at := slices.IndexFunc(s.Changes.Matters, func(m rules.Matter) bool { return m.Item == item.ID })
		if at < 0 || item.Registered == s.Index || item.Status != rules.Live {
			continue
		}
		s.put(lateKey(lateWeighing, item.ID[:], s.Index), &weighing{s.Index, weightsIn(s.Changes.Matters[at])})
		for _, c := range s.listedClaims(item.ID) {
			s.announceIfDropped(c.Topic)
		}
	}
}

// noteNumbers records the numbers of each earlier item whose numbers the event writes. A voided item has no numbers.
func (s *step) noteNumbers() {
	for _, item := range s.Changes.Items {
		isVoided := item.Status == rules.Voided && s.isVoiding()
		isWritten := slices.ContainsFunc(s.Changes.Claims, func(c rules.Claim) bool { return c.Item == item.ID })
		if item.Registered == s.Index || !isVoided && !isWritten {
			continue
		}
		before := s.Before.Claims(item.ID)
		var after []rules.OutsideID
		if !isVoided {
			after = before
			for _, c := range s.Changes.Claims {
				if c.Item == item.ID {
					after = c.Apply(after)
				}
			}
		}
		s.put(lateKey(lateNumbers, item.ID[:], s.Index), &numberList{s.Index, after})
		for _, id := range slices.Concat(before, after) {
			about := numberTopic(id)
			if !slices.ContainsFunc(after, func(kept rules.OutsideID) bool { return store.SameNumber(id, kept) }) {
				s.fail(s.Set(lateKey(lateDroppedNumber, about[:]), nil))
			}
			s.announceIfDropped(about)
		}
	}
}

func (s *step) isVoiding() bool {
	_, isVoid := s.Event.Body.(*custodyv1.ItemVoid)
	return isVoid
}

// listedClaims returns the claims of an item that other goods may have made too.
func (s *step) listedClaims(item ledger.ItemID) (claims []claim) {
	if !s.flagged(item) {
		return nil
	}
	for _, f := range all[fact](&s.tables, key(keyFact, item[:]), 0) {
		if f.Kind == claimed {
			claims = append(claims, f.Claim)
		}
	}
	return claims
}

// announceIfDropped announces all goods with a claim on a number, if some record has ever dropped that number.
// Whether a dropped number was a typing error depends on the numbers, reports and weights of all those goods.
func (s *step) announceIfDropped(about topic) {
	if s.raw(lateKey(lateDroppedNumber, about[:])) != nil {
		s.announceClaimants(about)
	}
}

// announceClaimants announces all goods with a claim on a topic, unless one item has made all the claims.
func (s *step) announceClaimants(about topic) {
	var first firstClaim
	if s.get(key(keyFirstClaim, about[:]), &first) && first.Contested && !slices.Contains(s.announced.Claims, about) {
		s.announced.Claims = append(s.announced.Claims, about)
	}
}

// announceClaimsOf announces the goods to which it may matter whether the claims of a document have ended. The claims
// of a dismissed document end by section 26.3, which signed lists do not show.
func (s *step) announceClaimsOf(d document, isDismissed bool) {
	for _, c := range s.listedClaims(d.Subjects[0]) {
		switch {
		case c.Index != d.Index:
		case isDismissed:
			s.announceClaimants(c.Topic)
		case c.Of == advisory.Number:
			s.announceIfDropped(c.Topic)
		}
	}
}
