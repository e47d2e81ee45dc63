package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// digestedMax bounds the elements of all digests that a graph caches.
const digestedMax = 1 << 22

// digest is the history of a support and of all below it. Its slices are shared, and must not be modified.
type digest struct {
	ever      Mentions
	warnings  []Warning // in the order of the walk
	revisions []Revision
	amended   []*support
	lots      []*Item      // at most two of the registrations
	late      *lateHistory // nil if there is none

	// These are ordered by entry.
	documents, unconfirmed, papers []*Attestation
	current                        []*Attestation // documents and unconfirmed ones that no amendment supersedes
}

// link sets the shortcuts of the version's components, once its documents are applied.
func (v *version) link() {
	for _, components := range append([][]Component{v.components, v.unlisted}, v.lines...) {
		for _, c := range components {
			c.support.link()
		}
	}
}

// link sets g.same. Only blends below g are still unlinked, so the recursion is shallow.
func (g *support) link() {
	if g.same != nil {
		return
	}
	g.same = g
	g.hasLate = g.late != nil
	for _, below := range g.from {
		below.link()
		g.hasLate = g.hasLate || below.hasLate
	}
	if old := g.superseded; old != nil {
		g.hasLate = g.hasLate || slices.ContainsFunc(old.from, func(below *support) bool { return below.hasLate })
	}
	if g.superseded != nil || len(g.from) == 0 ||
		slices.ContainsFunc(g.from, func(below *support) bool { return below.same != g.from[0].same }) {
		return
	}
	g.next = g.from[0].same
	if g.at != nil {
		if g.next.source == nil || *g.next.source != *g.source || !g.isPlain() {
			return
		}
	}
	g.same = g.next
}

// isPlain reports whether the support of a component has nothing but its source.
func (g *support) isPlain() bool {
	return len(g.filed)+len(g.warnings) == 0 && g.late == nil && !g.at.item.graph.recalledItems[g.at.item.ID]
}

// digest returns the history of a component. The part from its last mixing back is cached, so that all goods from one
// melt share it. So is a history that consists of its first record.
func (c Component) digest() *digest {
	if c.support == nil {
		return &digest{}
	}
	g := c.support.at.item.graph
	var recent []*support
	mixing := c.support.same
	for ; mixing.next != nil; mixing = mixing.next {
		recent = append(recent, mixing)
	}
	if len(recent) > 0 && len(mixing.from) == 0 && mixing.superseded == nil {
		return g.digest(append(recent, mixing))
	}
	earlier := mixing.digested.Load()
	if earlier == nil {
		var elements int
		if earlier, elements = g.digestFrom(mixing); len(earlier.amended) > 0 {
			earlier.papers = mixing.collect()
			earlier.current = mixing.filedCurrent()
		}
		elements += len(earlier.documents)
		if late := earlier.late; late != nil {
			elements += len(late.documents) + len(late.lots)
		}
		if g.digested.Add(int64(elements)) <= digestedMax {
			mixing.digested.Store(earlier)
		}
	}
	// The output of a mixing usually adds nothing to it.
	if len(recent) == 0 || len(recent) == 1 && recent[0].isPlain() && earlier.ever.has(*recent[0].source) {
		return earlier
	}
	return g.digest(recent).join(earlier)
}

// digestFrom returns the digest of a support and of all below it, with a measure of its size.
func (g *Graph) digestFrom(top *support) (_ *digest, size int) {
	var all []*support
	if past := top.superseded; past != nil && len(top.from) == 0 {
		all = append([]*support{top}, g.outline(past)...)
	} else {
		top.walk(func(at *support) { all = append(all, at) })
	}
	return g.digest(all), len(all)
}

// outline returns the walk of a past without the supports that add nothing to a digest. All heirs of the past share it.
func (g *Graph) outline(past *support) (list []*support) {
	if known := past.outline.Load(); known != nil {
		return *known
	}
	type statement struct {
		item   *Item
		source rules.Source
	}
	seen := map[statement]bool{}
	past.walk(func(at *support) {
		if at.at != nil && at.amendment == nil && at.isPlain() && len(at.papers)+len(at.revisions) == 0 {
			said := statement{at.at.item, *at.source}
			if seen[said] {
				return
			}
			seen[said] = true
		}
		list = append(list, at)
	})
	if g.digested.Add(int64(len(list))) <= digestedMax {
		past.outline.Store(&list)
	}
	return list
}

func (g *Graph) digest(supports []*support) *digest {
	d := &digest{}
	var recalled []ledger.ItemID
	for _, at := range supports {
		if at.amendment != nil {
			d.amended = append(d.amended, at)
		}
		if at.late != nil {
			d.late = cmp.Or(d.late, &lateHistory{})
			d.late.add(at.late)
		}
		if at.at == nil {
			continue
		}
		item := at.at.item
		if g.recalledItems[item.ID] {
			recalled = append(recalled, item.ID)
		}
		if item.Begins() && len(d.lots) < 2 && !slices.Contains(d.lots, item) {
			d.lots = append(d.lots, item)
		}
		d.ever.add(*at.source)
		d.warnings = append(d.warnings, at.warnings...)
		d.revisions = append(d.revisions, at.revisions...)
		d.papers = append(d.papers, at.papers...)
		for _, f := range at.filed {
			d.addFiling(f)
		}
	}
	d.ever.sort()
	d.warnings = append(d.warnings, g.recalled(recalled, d.documents, d.ever)...)
	d.documents = ordered(d.documents)
	d.unconfirmed = ordered(d.unconfirmed)
	d.current = merged(d.documents, d.unconfirmed, byEntry)
	d.papers = ordered(d.papers)
	return d
}

func (d *digest) addFiling(f filing) {
	if f.Unconfirmed {
		d.unconfirmed = append(d.unconfirmed, f.Attestation)
		return
	}
	d.documents = append(d.documents, f.Attestation)
	if f.main {
		d.ever.join(f.news())
		d.ever.join(f.pastNews())
	}
	d.warnings = append(d.warnings, f.warnings()...)
}

// join adds another digest to d, and returns d.
func (d *digest) join(other *digest) *digest {
	d.ever = d.ever.Union(other.ever)
	d.warnings = append(d.warnings, other.warnings...)
	d.revisions = append(d.revisions, other.revisions...)
	d.amended = append(d.amended, other.amended...)
	d.lots = append(d.lots, other.lots...)
	d.late = d.late.join(other.late)
	d.documents = merged(d.documents, other.documents, byEntry)
	d.current = merged(d.current, other.current, byEntry)
	d.unconfirmed = merged(d.unconfirmed, other.unconfirmed, byEntry)
	d.papers = merged(d.papers, other.papers, byEntry)
	return d
}

func byEntry(a, b *Attestation) int { return cmp.Compare(a.Index, b.Index) }

// merged returns the union of two ascending sets. It may be one of them.
func merged[T comparable](a, b []T, compare func(T, T) int) []T {
	if len(a) > len(b) {
		a, b = b, a
	}
	if slices.Equal(a, b) {
		return b
	}
	var all []T
	for _, x := range a {
		if at, found := slices.BinarySearchFunc(b, x, compare); !found {
			all = append(append(all, b[:at]...), x)
			b = b[at:]
		}
	}
	if all == nil {
		return b
	}
	return append(all, b...)
}

// SeveralLots reports whether the component goes back to several registrations.
func (c Component) SeveralLots() bool {
	lots := c.digest().lots
	return slices.ContainsFunc(lots, func(lot *Item) bool { return lot != lots[0] })
}

// Key is equal for components of one graph that give the same result. It lets callers cache such results.
type Key struct {
	support              *support
	reported             *Reported
	producer             string
	basis, producerBasis Basis
}

// HistoryKey is the key of all that the entries ever stated about the component.
func (c Component) HistoryKey() Key {
	if c.support == nil {
		return Key{}
	}
	return Key{support: c.support.same}
}

// WordKey is the key of Papers, Origin.Word and Origin.ProducerWord.
func (c Component) WordKey() Key {
	at := c.HistoryKey().support
	for at != nil && at.next != nil && len(at.papers) == 0 {
		at = at.next
	}
	return Key{at, c.Reported, c.Producer, c.Basis, c.ProducerBasis}
}
