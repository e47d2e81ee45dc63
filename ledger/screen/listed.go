package screen

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Partners are the names that a business has privately for those it trades with.
type Partners struct {
	Suppliers map[ledger.ItemID][]string // from whom it bought an item
	Parties   map[ledger.PartyID]string  // its address book
}

// WithLists returns a Screener that also compares producers, refiners, makers of bars and partners with sanctions lists.
func (s *Screener) WithLists(lists *Watchlist, partners Partners) *Screener {
	with := *s
	with.memo = nil
	if len(lists.Lists()) > 0 {
		with.lists = lists
		with.partners = partners
		with.partnerListed = sync.OnceValue(func() bool {
			for _, name := range partners.Parties {
				if slices.ContainsFunc(lists.Check(name), func(m Match) bool { return m.Verdict != Clear }) {
					return true
				}
			}
			return false
		})
	}
	return &with
}

// WithParties returns a Screener for a reader who knows some of the members that had the goods of a summary,
// such as their seller.
func (s *Screener) WithParties(parties ...ledger.PartyID) *Screener {
	with := *s
	with.parties = parties
	return &with
}

// suppliersOf returns the suppliers of a part, of what it was made of, and of the pieces that it is set in.
func (s *Screener) suppliersOf(item *provenance.Item) (names []string) {
	if len(s.partners.Suppliers) == 0 {
		return nil
	}
	for _, at := range provenance.Upstream(item) {
		names = append(names, s.partners.Suppliers[at.ID]...)
	}
	for piece := item.Piece; piece != nil; piece = piece.Piece {
		names = append(names, s.partners.Suppliers[piece.ID]...)
	}
	return names
}

// listed returns a reason for each match of a name behind a component.
func (s *Screener) listed(f *Facts) (reasons []Reason) {
	if s.lists == nil {
		return nil
	}
	check := func(role, name string, limit Verdict) {
		for _, m := range s.lists.Check(name) {
			known := slices.ContainsFunc(reasons, func(r Reason) bool { return r.Match.ID == m.ID })
			if m.Verdict != Clear && !known {
				reasons = append(reasons, Reason{
					Verdict: min(limit, m.Verdict), Texts: []string{role + " " + name + " " + m.Text()}, Match: &m,
					OnceStated: m.Verdict > limit,
				})
			}
		}
	}
	check("the producer", f.Producer, Flagged)
	checkStamps := func(role string, stamps []string, limit Verdict) {
		for _, stamp := range stamps {
			check(role, strings.ToUpper(s.lists.stamps().spellOut(stamp)), limit)
		}
	}
	checkRefiner := func(role, name string) {
		if name != "" && isStamp(name) { // see LatinName
			checkStamps(role, []string{name}, Flagged)
		}
		check(role, name, Flagged)
	}
	checkRefiner("the refiner", f.Refiner)
	for _, name := range f.RefinedBy {
		checkRefiner("the refiner", name)
	}
	checkStamps("the bar's maker", f.Makers, Flagged)
	checkStamps("the issuer of an earlier number,", f.formerIssuers, Flagged)
	checkStamps("the maker of a bar in its history,", f.upstreamMakers, Undetermined)
	for _, name := range f.Suppliers {
		check("the supplier", name, Flagged)
	}
	for _, hand := range f.Hands {
		check("the owner or holder", s.partners.Parties[hand.Party], Flagged)
	}
	for _, other := range f.Alternatives {
		check("the producer once stated,", other.Producer, Flagged)
		checkRefiner("the refiner once stated,", other.Refiner)
	}
	for _, name := range slices.Concat(f.Earlier.Producers, f.Earlier.Refiners) {
		check("a name in its history,", name, Undetermined)
	}
	if f.namesOmitted {
		reasons = append(reasons, needsEntries("the summary does not name every producer and refiner"))
	}
	if f.makersOmitted {
		reasons = append(reasons, Reason{Verdict: Undetermined, Texts: []string{makersOmitted}, NeedsEntries: true})
	}
	if f.anonymous && s.partnerListed() {
		reasons = append(reasons, needsEntries("a list may name one of your partners, and the summary does not say which businesses had the goods"))
	}
	if s.listsCover(f) && f.mined() && f.Producer == "" && !s.policy.UnknownProducerPermitted {
		reasons = append(reasons, Reason{Verdict: Undetermined, Texts: []string{unknownProducer}, Origin: true})
	}
	return reasons
}

// listsCover reports whether lists are in use, and the goods are a stone or a precious metal that has a producer.
func (s *Screener) listsCover(f *Facts) bool {
	switch f.Material {
	case custodyv1.Material_MATERIAL_METAL:
		return s.lists != nil && f.Metal != custodyv1.Metal_METAL_OTHER
	case custodyv1.Material_MATERIAL_DIAMOND, custodyv1.Material_MATERIAL_GEM, custodyv1.Material_MATERIAL_PEARL:
		return s.lists != nil && f.Nature != custodyv1.Nature_NATURE_IMITATION
	}
	return false
}
