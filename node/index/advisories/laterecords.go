package advisories

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The keys of late news begin with keyLate and one of these.
const (
	lateStatement   = 'S' // head of a lot, 0, topic -> lotStatement
	lateFiling      = 'F' // topic, entry -> lotFiling
	lateSaid        = 'D' // head of a lot, entry -> Said
	lateTrade       = 'T' // item, entry -> 1 if it changed owners, 0 if that was voided
	lateBench       = 'B' // piece, party -> nothing: it added a line, or revised the item
	lateAdded       = 'A' // piece -> the first line that a rework added, numbered as if none was removed
	lateDropped     = 'R' // first item of a parcel -> nothing: a revision dropped a line of some of it
	lateSilence     = 'X' // head of a lot, party, entry -> the entry of its dismissed document
	lateNews        = 'N' // entry -> announcement
	lateMark        = 'M' // item, entry -> nothing: associations recalled it, or an accredited issuer found against it
	lateEvent       = 'E' // id of an announced event -> its entry
	lateDismissible = 'W' // id of a correction or of a listed claim, its entry, item -> nothing: the event counts for the item

	lateNumbers       = 'I' // item, entry -> numberList
	lateWeighing      = 'G' // item, entry -> weighing
	lateDroppedNumber = 'O' // topic -> nothing: some record has dropped the number; no view reads it
)

func lateKey(kind byte, subject []byte, numbers ...uint64) []byte {
	return key(keyLate, append([]byte{kind}, subject...), numbers...)
}

// lotStatement is something that was stated or found of a part of a lot. However often that was, it has one record.
type lotStatement provenance.LotNews

func (n *lotStatement) fields(c *codec) {
	numbers(c, &n.Goods.Material)
	texts(c, &n.Goods.Species, &n.Origin.Countries, &n.Origin.Producer, &n.Origin.Refiner)
	numbers(c, &n.Goods.Metal)
	numbers(c, &n.Line)
	for _, names := range []*[]string{&n.Named.Countries, &n.Named.Producers, &n.Named.Refiners, &n.Named.RefinerIDs, &n.Treatments} {
		c.names(names)
	}
	numbers(c, &n.Document)
	numbers(c, &n.Origin.Kind)
	numbers(c, &n.Nature)
}

// lotFiling is an event that made a lotStatement.
type lotFiling struct {
	cause      // its item is the part of the lot
	Party      ledger.PartyID
	ByMaker    bool // of the head
	IsDocument bool
}

func (f *lotFiling) fields(c *codec) {
	f.cause.fields(c)
	c.fixed(f.Party[:])
	c.flags(&f.ByMaker, &f.IsDocument)
}

// Said is a document or a correction that may be late news to other goods of its lot.
type Said struct {
	Event      ledger.EventID
	Item       ledger.ItemID // that the event is about
	Party      ledger.PartyID
	Kind       custodyv1.DocumentKind // zero for a correction
	OriginKind custodyv1.OriginKind
	Countries  []string
	Names      []string // of producers and refiners
}

func (s *Said) fields(c *codec) {
	c.fixed(s.Event[:], s.Item[:], s.Party[:])
	numbers(c, &s.Kind)
	numbers(c, &s.OriginKind)
	c.names(&s.Countries)
	c.names(&s.Names)
}

// numberList has the outside ids of an item after an entry that wrote them.
type numberList struct {
	Index   uint64
	Numbers []rules.OutsideID
}

func (l *numberList) fields(c *codec) {
	numbers(c, &l.Index)
	list(c, &l.Numbers, c.number)
}

// weighing has the weights of an item after an entry that wrote its matter; see weightsIn.
type weighing struct {
	Index   uint64
	Weights []uint64
}

func (w *weighing) fields(c *codec) {
	numbers(c, &w.Index)
	c.weights(&w.Weights)
}

// announcement says where an event may change the summaries of goods that it does not name.
type announcement struct {
	Starts []newsStart
	Topics []topic // the lots of all goods that these are tied to
	Claims []topic // all goods with a claim on one of these
}

// newsStart is an item, and all that was made of it from an entry on.
type newsStart struct {
	Item ledger.ItemID
	From uint64
}

func (a *announcement) fields(c *codec) {
	list(c, &a.Starts, func(s *newsStart) {
		c.fixed(s.Item[:])
		numbers(c, &s.From)
	})
	list(c, &a.Topics, func(t *topic) { c.fixed(t[:]) })
	list(c, &a.Claims, func(t *topic) { c.fixed(t[:]) })
}
