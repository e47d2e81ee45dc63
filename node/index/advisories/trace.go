package advisories

import (
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// TracedMax bounds the items of one trace.
const TracedMax = 1_000_000

// ErrTooWide means that a trace reaches more than TracedMax items.
var ErrTooWide = errors.New("the trace reaches too many items")

// Start is where a trace begins. Make one with the functions below.
type Start struct {
	item   ledger.ItemID
	from   uint64 // what left the item before this entry is not reached, unless the item ended
	topics []topic
	party  bool
}

// FromItem begins at an item and what is set in it.
func FromItem(item ledger.ItemID) Start { return Start{item: item} }

// FromDocument begins at the goods that a file was filed on.
func FromDocument(sha256 []byte) Start { return Start{topics: []topic{fileTopic(sha256)}} }

// FromProducer begins at the goods whose record or documents name a producer or refiner.
func FromProducer(name string) Start { return Start{topics: producerTopics(name)} }

// FromParty begins at the goods that a party owned, held, filed a document on or reviewed a copy for.
func FromParty(party ledger.PartyID) Start {
	return Start{topics: []topic{partyTopic(party)}, party: true}
}

// Filings visits the entries that filed a file, each with the item in whose history it is.
func (v *View) Filings(sha256 []byte, use func(item ledger.ItemID, index uint64)) {
	v.mentions(fileTopic(sha256), func(item ledger.ItemID, index, _ uint64) {
		if d := v.document(index); item == d.Subjects[0] {
			use(d.Item, index)
		}
	})
}

// Reports looks up a report number, of any laboratory if it has no issuer. It returns each form in which the number was
// ever registered, and the items on which a document with the number was filed.
func (v *View) Reports(id rules.OutsideID) (registered []rules.OutsideID, filedOn []ledger.ItemID, err error) {
	fits := func(number rules.OutsideID) bool { return id.Issuer == "" || store.SameNumber(id, number) }
	for _, c := range v.claimsOn(numberTopic(id)) {
		if !c.Filed && fits(c.Number) && !slices.Contains(registered, c.Number) {
			registered = append(registered, c.Number)
		}
	}
	v.mentions(numberTopic(id), func(item ledger.ItemID, index, _ uint64) {
		if d := v.document(index); item == d.Subjects[0] && fits(d.number()) {
			filedOn = append(filedOn, item)
		}
	})
	return registered, filedOn, v.err
}

// Reached says how a trace reached an item.
type Reached struct {
	// Since is the entry from which the item's own history shows the connection. It is ledger.NoLink if that never
	// does, as for a document that was filed on an ancestor after its use.
	Since uint64
	// MeltSince is the same for connections through a melt too, and so never later.
	MeltSince  uint64
	BehindMelt bool // every connection leads through a melt
}

// tracer spreads one trace.
type tracer struct {
	*View
	horizon func(ledger.ItemID) uint64
	reached map[visit]arrival
	open    []visit
}

// visit is an item that a trace has reached in one way.
type visit struct {
	item   ledger.ItemID
	melted bool
	around bool // it only contains traced goods, so the lines of its bill are not traced
}

// arrival has the entry from which the goods are affected, and the one from which their history shows it.
type arrival struct{ from, shown uint64 }

// Trace returns the goods at the start, everything made of them since, and the pieces that those are set in. The
// horizon gives the entry as of which a piece is looked at.
func (v *View) Trace(start Start, horizon func(piece ledger.ItemID) uint64) (map[ledger.ItemID]Reached, error) {
	t := &tracer{View: v, horizon: horizon, reached: map[visit]arrival{}}
	if start.item != (ledger.ItemID{}) {
		t.reachWithParts(start.item, arrival{from: start.from}, horizon(start.item))
	}
	for _, about := range start.topics {
		v.mentions(about, func(item ledger.ItemID, index, from uint64) {
			if start.party {
				t.reachWithParts(item, arrival{from, index}, from)
			} else {
				t.reach(visit{item: item}, arrival{from, index})
			}
		})
	}
	for ; len(t.open) > 0 && v.err == nil; t.open = t.open[1:] {
		t.spread(t.open[0])
	}
	found := make(map[ledger.ItemID]Reached, len(t.reached))
	for at, a := range t.reached {
		r, ok := found[at.item]
		if !ok {
			r = Reached{Since: ledger.NoLink, MeltSince: ledger.NoLink, BehindMelt: true}
		}
		if r.MeltSince = min(r.MeltSince, a.shown); !at.melted {
			r.Since, r.BehindMelt = min(r.Since, a.shown), false
		}
		found[at.item] = r
	}
	return found, v.err
}

func (t *tracer) reachWithParts(item ledger.ItemID, a arrival, at uint64) {
	t.reach(visit{item: item}, a)
	for part := range t.parts(item, at) {
		t.reachWithParts(part, a, at)
	}
}

func (t *tracer) reach(at visit, a arrival) {
	before, ok := t.reached[at]
	if ok {
		a = arrival{min(a.from, before.from), min(a.shown, before.shown)}
	}
	if !ok || a != before {
		t.reached[at] = a
		t.open = append(t.open, at)
	}
	if len(t.reached) > TracedMax {
		t.fail(ErrTooWide)
	}
}

func (t *tracer) spread(at visit) {
	t.fail(t.ctx.Err())
	a := t.reached[at]
	for _, stay := range t.stays(at.item) {
		if horizon := min(t.horizon(stay.piece), t.size); stay.from <= horizon && horizon < stay.until {
			t.reach(visit{stay.piece, at.melted, true}, arrival{max(a.from, stay.from), max(a.shown, stay.from)})
		}
	}
	if at.around {
		return
	}
	for _, index := range t.uses(at.item) {
		c, next := t.change(index), arrival{index, index}
		if index < a.from && !c.Ends {
			continue
		}
		if index < a.shown {
			next.shown = ledger.NoLink
		}
		for _, output := range c.Outputs {
			t.reach(visit{item: output, melted: at.melted || c.Melts}, next)
		}
	}
}
