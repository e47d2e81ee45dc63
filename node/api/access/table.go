// Package access decides who may read what of a node.
//
// [Decide] is the one function that does: it takes who is calling, what a method shows,
// and how the caller stands to the item that is asked about. What its tables do not
// allow is denied. Whoever may not see an item gets the same answer as for one that
// does not exist.
package access

import (
	"math"
	"slices"
)

// Kind is what a caller is to the node.
type Kind uint8

// The kinds of callers.
const (
	Stranger  Kind = iota // showed no login
	Suspended             // a party of which no sponsor stands
	Member                // a party
	Reader                // one of the association's own people or auditors, or everybody where reads are open
	Clerk                 // of the association that runs the node, by a key or the node's socket; open reads make nobody one
)

// Subject is what a method shows.
type Subject uint8

// What methods show. The zero value is nothing that anybody may read.
const (
	Public   Subject = iota + 1 // status, checkpoints, hashes, the policy, and what belongs to an event whose id the caller knows
	Self                        // the caller's own record, and what became of an event whose id it knows
	Parties                     // that a party exists, its country, associations and keys; whether an outside id is claimed
	Items                       // items, their history and proofs, as far as the caller's standing goes
	Log                         // every entry
	Requests                    // the association's own records: invitations, legal names, members' activity, reads and backups
	Mail                        // the caller's own mail and book
	Cases                       // all members, disputes, holds, thefts, findings and recalls; an association asks as a Reader
)

// callers says which subjects each kind of caller may ask about at all.
var callers = map[Kind][]Subject{
	Stranger:  {Public},
	Suspended: {Public, Self, Items, Mail}, // so that it can return what it has
	Member:    {Public, Self, Parties, Items, Mail},
	Reader:    {Public, Self, Parties, Items, Log, Cases},
	Clerk:     {Public, Requests},
}

// Relation is what a party is, or was, to an item.
type Relation uint8

// The relations of a party to an item.
const (
	Owner           Relation = iota + 1 // of a share of the title
	Buyer                               // has an open offer of the title
	Holder                              // has it on memo, for service, as carrier or on loan, or gave it on like that
	Borrower                            // has an open offer of custody without the title
	FormerOwner                         // lost it by the entry Until
	FormerHolder                        // the same, without title
	DownstreamOwner                     // owns or owned what was made of it by the entry Until
	Seller                              // sold it to its present owner, who is no member; Until is that of sellerHistory
	Reporter                            // the same party, which reports loss and theft for that owner; Until is its last event
)

// extent is how much of something is shown.
type extent uint8

const (
	none  extent = iota
	own          // the caller's own entries, and documents that name no supplier
	until        // everything up to and including the entry Until
	all          // everything
)

// items says what each relation shows of an item: its state, and its history with the
// proof of it and of everything upstream.
var items = map[Relation]struct {
	state, history extent
	suspended      bool // also to a suspended party
}{
	Owner:           {all, all, true},
	Buyer:           {all, all, true},
	Holder:          {all, own, true},
	Borrower:        {all, own, true},
	FormerOwner:     {until, until, false},
	FormerHolder:    {until, own, false},
	DownstreamOwner: {until, until, false},
	Seller:          {until, until, true},
	Reporter:        {until, own, true},
}

// Standing is one relation of a caller to an item.
type Standing struct {
	Relation Relation
	Until    uint64 // index of an entry; of the relations that end with one
}

// Now is beyond every entry.
const Now = math.MaxUint64

// Sight is how much of something a caller sees. Each field is the index of the last
// entry that counts: 0 for none, Now for all. Between History and State, the caller sees
// its own entries and documents that name no supplier.
//
// Under confidential trade, History still gives the right to links, news and summaries, but is only a ceiling for entries.
type Sight struct {
	State   uint64
	History uint64
	// Upstream is as much of History as the caller has through what was made of the item. It is never confidential.
	Upstream uint64
}

// Any tells whether there is anything to see.
func (s Sight) Any() bool { return s.State > 0 }

// Whole tells whether the caller sees everything.
func (s Sight) Whole() bool { return s.State == Now && s.History == Now }

// Advised reports whether the caller may have the item's advisories. Only a former holder without title may not:
// a former owner could get them through a share link of its own.
func (s Sight) Advised() bool { return s.State == Now || s.History > 0 }

// Decide says what a caller sees of a subject; of Items, with all its standings to the
// item asked about. Without standings it sees none.
func Decide(kind Kind, subject Subject, standings ...Standing) Sight {
	if !Asks(kind, subject) {
		return Sight{}
	}
	if kind == Reader || subject != Items {
		return Sight{State: Now, History: Now}
	}
	var sight Sight
	for _, s := range standings {
		shown := items[s.Relation]
		if kind == Suspended && !shown.suspended {
			continue
		}
		sight.State = max(sight.State, shown.state.last(s.Until))
		sight.History = max(sight.History, shown.history.last(s.Until))
		if s.Relation == DownstreamOwner {
			sight.Upstream = max(sight.Upstream, s.Until)
		}
	}
	return sight
}

// Asks tells whether a kind of caller may ask about a subject at all.
func Asks(kind Kind, subject Subject) bool {
	return slices.Contains(callers[kind], subject)
}

func (e extent) last(end uint64) uint64 {
	switch e {
	case all:
		return Now
	case until:
		return end
	}
	return 0
}
