package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// chainsMax bounds the distinct chains of a part. Beyond it they are pooled, as behind a melt.
const chainsMax = 8

// The roles of owners outside the ledger. Members have the names of custodyv1.Role, such as "cutter".
const (
	Consumer  = "consumer"
	NonMember = "non-member"
)

// Added stands in Chain.Acquired for matter that a workshop added without a registration.
const Added = "added"

// Owner is an owner by role and country.
type Owner struct {
	Role    string `json:"role"`
	Country string `json:"country"`
}

// Chain lists the owners of one or more lots.
type Chain struct {
	// Gap means that owners before the first record are unknown.
	Gap     bool    `json:"gap,omitempty"`
	Earlier Earlier `json:"earlier,omitzero"`
	// Pooled is the set of owners before a melt, in ascending order.
	Pooled []Owner `json:"pooled,omitempty"`
	// Owners are in order of time. Joint owners follow each other.
	Owners []Owner `json:"owners"`
	// Acquired says how the registrants got the lots: names of custodyv1.Acquisition, such as "trade-in", or Added.
	Acquired []string `json:"acquired,omitempty"`
}

func ownerOf(g *provenance.Graph, h rules.Holder) Owner {
	switch {
	case h.Outside == nil:
		return Owner{name(g.Parties[h.Party].Role), g.Parties[h.Party].Country}
	case h.Outside.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER:
		return Owner{Consumer, h.Outside.Country}
	}
	return Owner{NonMember, h.Outside.Country}
}

// extendChains returns the chains of a stage, given those of its inputs and their title. It modifies list.
func (s stage) extendChains(list []Chain, title []rules.Share, h provenance.History) []Chain {
	made, _ := s.MadeBy.Body.(*custodyv1.Transform)
	switch {
	case len(list) == 0:
		produced := s.Acquisition == custodyv1.Acquisition_ACQUISITION_PRODUCED &&
			!isPiece(point{s.Item, s.left}.matter()) && !isPiece(s.Created)
		list = []Chain{{Gap: !produced, Acquired: []string{cmp.Or(name(s.Acquisition), Added)}}}
	case isMelted(s.Item) || len(list) > chainsMax:
		list = []Chain{pool(list)}
		if len(made.GetAdditions()) > 0 {
			list[0].Gap = true
			list[0].Acquired = union(list[0].Acquired, Added)
		}
		title = nil
	}
	owners := s.newOwners(title)
	earlier, complete := EarlierOwners(h, s.Item)
	for i := range list {
		c := &list[i]
		if len(earlier.Owners) > 0 {
			c.Earlier = earlier
			c.Gap = !complete
		}
		c.Owners = append(slices.Clip(c.Owners), owners...)
	}
	return list
}

// newOwners returns those who gained title during the stage.
func (s stage) newOwners(title []rules.Share) (owners []Owner) {
	for _, span := range s.spans {
		for _, share := range span.Title {
			if !slices.ContainsFunc(title, func(before rules.Share) bool { return before.Owner.Equal(share.Owner) }) {
				owners = append(owners, ownerOf(s.Graph(), share.Owner))
			}
		}
		title = span.Title
	}
	return owners
}

func addChains(list []Chain, chains ...Chain) []Chain {
	for _, c := range chains {
		same := func(d Chain) bool {
			return c.Gap == d.Gap && slices.Equal(c.Pooled, d.Pooled) && slices.Equal(c.Owners, d.Owners) &&
				c.Earlier.Unordered == d.Earlier.Unordered && slices.Equal(c.Earlier.Owners, d.Earlier.Owners)
		}
		if at := slices.IndexFunc(list, same); at >= 0 {
			list[at].Acquired = joinSets(list[at].Acquired, c.Acquired)
		} else {
			list = append(list, c)
		}
	}
	return list
}

func pool(chains []Chain) (all Chain) {
	for _, c := range chains {
		all.Gap = all.Gap || c.Gap
		all.Acquired = joinSets(all.Acquired, c.Acquired)
		all.Pooled = append(append(all.Pooled, c.Pooled...), c.Owners...)
		all.Earlier.Owners = append(all.Earlier.Owners, c.Earlier.Owners...)
	}
	all.Pooled = ownerSet(all.Pooled)
	all.Earlier = Earlier{ownerSet(all.Earlier.Owners), len(all.Earlier.Owners) > 0}
	return all
}

func ownerSet(owners []Owner) []Owner {
	slices.SortFunc(owners, func(a, b Owner) int { return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Country, b.Country)) })
	return slices.Compact(owners)
}
