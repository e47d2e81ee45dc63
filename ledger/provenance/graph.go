package provenance

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Graph is what some entries of a ledger say about items. Nothing in it may be
// changed. Safe for concurrent use.
type Graph struct {
	Ledger ledger.LedgerID
	Name   string // of the ledger, as its genesis says
	// Edition is the version of summaries by whose rules it was read.
	Edition Edition
	Size    uint64 // entries of the ledger that it was read at
	Time    uint64 // ledger time that it was read at, unix milliseconds
	// Whole tells that every entry to Size is in it, and not only what leads to Subjects.
	Whole    bool
	Subjects []*Item  // what was asked about, in the order of asking
	Items    []*Item  // all, by their first entry
	Events   []*Event // all, by index
	Parties  map[ledger.PartyID]rules.Party
	// Associations gives the names of associations.
	Associations map[ledger.PartyID]string

	items        map[ledger.ItemID]*Item
	events       map[ledger.EventID]*Event
	attestations map[ledger.EventID]*Attestation
	versions     []*version // in the order of their making
	recalls      []*Event
	revoked      map[ledger.PartyID]*Event // the last revocation of its accreditation for cause
	dismissed    map[ledger.EventID]*Event // the dismissal of the warning that an event raised

	// lastSuperseding is the index of the last amendment or line removal; 0 if there is none.
	lastSuperseding uint64
	recalledItems   map[ledger.ItemID]bool
	digested        *atomic.Int64 // see digestedMax
	hasLateNews     bool
}

// Item finds an item; nil if it is not in the graph.
func (g *Graph) Item(id ledger.ItemID) *Item { return g.items[id] }

// Event finds an event; nil if it is not in the graph.
func (g *Graph) Event(id ledger.EventID) *Event { return g.events[id] }

// Attestation finds an attestation by its event; nil if it is not in the graph.
func (g *Graph) Attestation(id ledger.EventID) *Attestation { return g.attestations[id] }

// Event is an entry that holds an event, with what it did.
type Event struct {
	*ledger.Event
	Index      uint64
	RecordedAt uint64        // unix milliseconds
	Named      []*Item       // that it advances or is about, in the order of the event
	Made       []*Item       // that it creates, by position
	Changes    rules.Changes // all that the rules wrote

	amendment *Amendment
}

// Item is one item and what the graph knows of it. Its registers are those after
// the last event.
type Item struct {
	rules.Item
	Created  rules.Matter // as it came into being
	Matter   rules.Matter // as it is, or was when it ended
	MadeBy   *Event       // registration, change of matter, or acceptance of a part
	Position int          // among what MadeBy made
	EndedBy  *Event       // what consumed, destroyed or voided it; nil while it lives
	Events   []*Event     // that made or name it, by index
	Inputs   []Link       // what it was made of: inputs, what it was parted from, what was set in it
	Outputs  []Link       // what was made of it, and pieces that it was set in
	Children []*Item      // set in it now, or when it ended
	Piece    *Item        // that it is set in; nil if none
	Spans    []Span       // who had and who owned it, by time; never empty
	Voided   []Span       // outside the ledger by a release that was voided; they are not in Spans
	Lot      *Lot         // nil unless it was registered, or only split off registered goods
	Described
	Amendments   []*Amendment   // of the item itself, by index, without those that were undone
	Attestations []*Attestation // about it or a line of its bill, by index
	// Contested tells that another live item claims one of the same outside ids. Of a
	// bundle it is known for subjects with statements only.
	Contested bool
	// Stated tells that the bundle has statements of associations, which StatedBy names,
	// that the item is in this state at Graph.Size. Of others more may have been said
	// since.
	Stated   bool
	StatedBy []string
	Origin   []Component // of Matter.Origin, in its order, with their levels
	Lines    []Part      // of Matter.Bill, in its order
	Claims   []Claim     // other than of origin and producer that a document raised, ascending

	versions []*version
	undone   []*Amendment
	replaced []Described // as it was before each correction
	// placeChanges has the changes of the item's own places, by entry, without those that were undone.
	placeChanges []placeChange
	upheld       []UpheldDispute
	graph        *Graph
	partial      bool    // it is in a bundle, but is not one of its subjects
	advice       *advice // nil without a list
	end          uint64  // of a view; see End
	portion      bool
}

// Partial reports whether the item is in a bundle without being a subject. Later entries on it may then be missing.
func (i *Item) Partial() bool { return i.partial }

// Graph returns the graph that the item belongs to.
func (i *Item) Graph() *Graph { return i.graph }

// Link is one step of a lineage.
type Link struct {
	Item *Item
	By   *Event
}

// Span says who had and who owned an item between two events.
type Span struct {
	Custody rules.Holder
	Title   []rules.Share
	Terms   []rules.Term
	Within  ledger.ItemID // the piece that it was set in, whose spans count; zero if none
	From    *Event
	To      *Event // nil for now
}

// Described is what was said of an item beside its matter, as corrections and amendments leave it.
type Described struct {
	Description   *custodyv1.Description // nil if none
	OutsideIDs    []OutsideID
	Declared      *custodyv1.Mass // as it came into being
	Fineness      uint32          // 1/10,000, as declared; 0 if not
	ProcessedIn   string
	CustomsOrigin string
	ExportedFrom  string
	HSCode        string
	Acquisition   custodyv1.Acquisition // of a registration; else unspecified
	Corrections   []*Event
}

// OutsideID is a number that somebody else gave an item.
type OutsideID struct {
	rules.OutsideID
	Struck *Event // the ruling by which it is not the item's; nil if it stands
}

// Attestation is a document that somebody attested about an item.
type Attestation struct {
	*Event
	Attest    *custodyv1.Attest
	Item      *Item  // that it was filed on
	About     *Item  // Item, or the part set in it that Attest.Part names; Attest.BillLine was then a line of this one
	Withdrawn *Event // nil while it stands
	Reason    custodyv1.AttestWithdrawReason
	Expired   bool // by Graph.Time

	Basis Basis
	// Unconfirmed: its party was neither owner, holder nor accredited issuer, and no such issuer confirmed it.
	// From edition 4 on, a dismissal can have the same effect.
	Unconfirmed   bool
	Denied        *Event // the review that denied it; nil if none
	IssuerRevoked *Event // that revoked its issuer's accreditation for cause; nil if none
	Dismissed     *Event // by which associations dismissed its finding; nil if none
	// Advised is the advisory by which it is withdrawn, denied, reused or of a revoked issuer; nil if none.
	Advised *advisory.Advisory
	// Refiled means that an issuer denied the same file under another issuer's name. See Reading.Refiled.
	Refiled bool

	late        bool                      // see Late
	discredits  frozen[advisory.Advisory] // see LateNews.Discredits
	alsoLate    bool                      // it has a late form, other than for the additions of a melt
	byOwner     bool
	onLiveGoods bool // its item had not ended at its entry
	signatures  frozen[signature]
	issuers     frozen[Issuer]
	subject     subject

	outlastedDismissal bool // it stayed in force at its last dismissal
}

// Level gives how well the document bears out a claim; unspecified if it does not make
// it. It says so of a withdrawn document too.
func (a *Attestation) Level(claim custodyv1.Claim) custodyv1.Evidence {
	for _, c := range a.Attest.Claims {
		if c.Claim == claim {
			return c.Level
		}
	}
	return custodyv1.Evidence_EVIDENCE_UNSPECIFIED
}

// Finding tells whether the document found pieces of another nature.
func (a *Attestation) Finding() bool { return a.Attest.FoundCount > 0 }

// Component is a part of goods and where it came from, with its level.
type Component struct {
	rules.Component
	Number int // in its matter, from 1
	// Level of the kind and countries that Said returns: unspecified if the kind is unknown,
	// else stated or better.
	Level custodyv1.Evidence
	Basis Basis // of Level
	// Reported is what a later document says of goods of unknown origin; nil if none does.
	Reported *Reported
	// ProducerLevel is unspecified if no producer is named.
	ProducerLevel custodyv1.Evidence
	ProducerBasis Basis // of ProducerLevel
	// Disputed: documents about it or what went into it name different countries, or an
	// open or upheld dispute is about its origin.
	Disputed bool
	// Sorted: a sorter's word is among what Level rests on.
	Sorted bool
	// Corrected: it was widened by a correction since the documents upstream.
	Corrected bool
	// Opinion lists the countries that the last examining document names, with a space
	// between two; of an unknown origin it is all there is.
	Opinion string

	issuers      frozen[Issuer]
	alternatives frozen[rules.Source]
	amendments   frozen[*Amendment] // that all of it went through
	refinedBy    frozen[string]
	makers       frozen[string] // see Makers
	gain         int64          // micrograms that restatements have added; see growth.go
	mixedIn      string         // countries that were reported for some of what was mixed into it
	late         *lateOrigin    // nil unless a late document is about some of it
	shares       frozen[share]  // none unless reports on what went into it differ in kind; see share.go
	isShare      bool           // it is a result of Origin.Shares
	added        uint64         // the micrograms of metal without an id that went into a melt
	recorder     ledger.PartyID // that first recorded all of it; zero if several did
	support      *support
}

// Claim is what documents say of an item other than its origin.
type Claim struct {
	Claim    custodyv1.Claim
	Level    custodyv1.Evidence
	Disputed bool // documents contradict each other, or an open or upheld dispute is about it

	said    string // by the last examining document
	support *support
}

// Part is goods that have an origin of their own: an item, or a line of a piece's
// bill.
type Part struct {
	Item       *Item // the item itself, or the piece on whose bill it stands
	Line       int   // from 1; 0 for the item itself
	Matter     rules.Matter
	Components []Component
	// Unlisted marks the part that stands for whatever an incomplete bill leaves out. Item is the
	// piece and Line is 0; its material, mass and origin are unknown.
	Unlisted bool

	at *version // nil for the present one
}

// Parts lists what an item consists of: itself, or of a piece the lines of its bill
// (and an unlisted part if that is incomplete), then those of what is set in it, in the order of setting.
func (i *Item) Parts() []Part {
	var parts []Part
	open := []*Item{i}
	for len(open) > 0 {
		item := open[len(open)-1]
		open = open[:len(open)-1]
		if item.Matter.Form != custodyv1.Form_FORM_PIECE {
			parts = append(parts, Part{Item: item, Matter: item.Matter, Components: item.Origin})
			continue
		}
		parts = append(parts, item.Lines...)
		if item.Matter.Incomplete {
			parts = append(parts, item.unlistedPart())
		}
		if len(item.versions) > 0 && len(item.current().lent) > 0 {
			parts = append(parts, item.partsWithPasts()...)
			continue
		}
		for _, child := range slices.Backward(item.Children) {
			open = append(open, child)
		}
	}
	return parts
}

func (i *Item) unlistedPart() Part {
	components := []Component{{Component: unlisted.Origin[0], Number: 1}}
	if len(i.versions) > 0 {
		components = i.current().unlisted
	}
	return Part{Item: i, Matter: unlisted, Components: components, Unlisted: true}
}

// Upstream lists the items and everything they were made of, each once, by their
// first entry.
func Upstream(of ...*Item) []*Item {
	seen := map[*Item]bool{}
	open := slices.Clone(of)
	var items []*Item
	for len(open) > 0 {
		item := open[len(open)-1]
		open = open[:len(open)-1]
		if seen[item] {
			continue
		}
		seen[item] = true
		items = append(items, item)
		for _, in := range item.Inputs {
			open = append(open, in.Item)
		}
		open = append(open, item.Children...)
	}
	slices.SortFunc(items, compareItems)
	return items
}

// Begins lists the items upstream with which the record begins: those that were
// registered.
func Begins(of ...*Item) []*Item {
	return slices.DeleteFunc(Upstream(of...), func(i *Item) bool { return !i.Begins() })
}

// Begins tells whether the item came into being by a registration.
func (i *Item) Begins() bool {
	_, ok := i.MadeBy.Body.(*custodyv1.ItemRegister)
	return ok
}

func compareItems(a, b *Item) int {
	return cmp.Or(cmp.Compare(a.MadeBy.Index, b.MadeBy.Index), cmp.Compare(a.Position, b.Position))
}

// frozen is a slice that nobody changes in place, behind a pointer so that the structs that hold it stay comparable.
type frozen[T any] struct{ items *[]T }

func freeze[T any](items []T) frozen[T] {
	if len(items) == 0 {
		return frozen[T]{}
	}
	return frozen[T]{&items}
}

func (l frozen[T]) all() []T {
	if l.items == nil {
		return nil
	}
	return slices.Clip(*l.items)
}
