package provenance

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PartOrigin is a part of an item and the origin of each of its components.
type PartOrigin struct {
	Part
	Origins []Origin // in the order of Part.Components
}

// Origin says where a component came from, who says so, and what speaks against it.
type Origin struct {
	// Component has the recorded origin, the reported one, and the level and basis.
	Component
	Issuers []Issuer // who vouch for it, if Basis is BasisIssuer
	// Alternatives are other origins that were stated for all of the component: by the record
	// before a correction, or by a document that still counts.
	Alternatives []rules.Source
	// Ever has every country and name that the chain or an accredited issuer stated about the
	// component or what it was made of, even if that was corrected or withdrawn since. Its lists may be shared.
	Ever     Mentions
	Warnings []Warning // by entry
	// Notices do not count against the goods: advisories about related goods or from behind a melt, and warnings
	// of the entries that a verified list does not bear out.
	Notices []Warning
	// Unconfirmed lists documents of strangers, by entry. They count neither for nor against the goods.
	Unconfirmed []*Attestation
}

// Origins returns origin, level, basis and warnings for every part of an item, in the order of
// [Item.Parts]. It is the function that section 19 of ledger/SPEC.md defines; every output derives from it.
func Origins(item *Item) []PartOrigin {
	parts := item.Parts()
	list := slices.Grow([]PartOrigin(nil), len(parts))
	for _, part := range parts {
		origins := make([]Origin, len(part.Components))
		for n, c := range part.Components {
			origins[n] = c.Origin()
		}
		list = append(list, PartOrigin{part, origins})
	}
	return list
}

// Origin returns what [Origins] says of one component.
func (c Component) Origin() Origin {
	o, documents := c.recorded()
	if c.support != nil {
		o.advise(c.support.at.item, documents)
	}
	return o
}

// recorded returns what the entries alone say of a component, and the documents in its history.
func (c Component) recorded() (o Origin, documents []*Attestation) {
	o = Origin{Component: c, Issuers: c.issuers.all(), Alternatives: c.alternatives.all()}
	if c.support == nil { // not from a graph
		o.Ever.add(c.Source)
		return o, nil
	}
	d := c.digest()
	item := c.support.at.item
	var pieces []ledger.ItemID
	for piece := item.Piece; piece != nil; piece = piece.Piece {
		pieces = append(pieces, piece.ID)
	}
	o.Ever = d.ever
	for _, list := range o.Ever.lists() {
		*list = slices.Clip(*list)
	}
	o.Unconfirmed = slices.Clone(d.unconfirmed)
	o.Warnings = slices.Concat(d.warnings, item.graph.recalled(pieces, nil, Mentions{}))
	o.Warnings = slices.DeleteFunc(sortWarnings(o.Warnings), func(w Warning) bool { return item.graph.dismissed[w.Event.ID] != nil })
	return o, d.documents
}

// GrownBy returns the correction that made a component laboratory-grown, or nil if none did.
// Documents from before it were about natural goods, and do not bear that origin out.
func (o Origin) GrownBy() *Event {
	if o.Said().Kind != labGrown {
		return nil
	}
	for _, w := range o.Warnings {
		if body, _ := w.Event.Body.(*custodyv1.Downgrade); w.Advisory == nil && body.GetNature() == custodyv1.Nature_NATURE_LAB_GROWN {
			return w.Event
		}
	}
	return nil
}

// Earlier returns those of Ever that are neither in the recorded nor in the reported origin.
func (o Origin) Earlier() Mentions {
	var now Mentions
	now.add(o.Source)
	now.add(o.Said())
	now.sort()
	return o.Ever.without(now)
}

// Warnings returns the warnings of all components of some parts, by entry, each once.
func Warnings(parts ...PartOrigin) []Warning {
	var list []Warning
	for _, part := range parts {
		for _, o := range part.Origins {
			list = append(list, o.Warnings...)
		}
	}
	return sortWarnings(list)
}

// addAlternative keeps another origin that was stated for all of the component.
func (c *Component) addAlternative(s rules.Source) {
	if s.Countries+s.Producer+s.Refiner != "" && !slices.Contains(c.alternatives.all(), s) {
		c.alternatives = freeze(append(c.alternatives.all(), s))
	}
}
