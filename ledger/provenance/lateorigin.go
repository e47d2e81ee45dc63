package provenance

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const supplierDeclaration = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION

// LateAlternativesMax bounds the alternatives that late documents give a component.
const LateAlternativesMax = 8

// lateOrigin is the origin of a component once late documents count. It flows beside that of section 19, which it
// never changes. A value is not modified once a component has it.
type lateOrigin struct {
	reported     *Reported   // nil only if the component's own is
	said         []*Reported // what late documents last reported of any of it, ordered by bySaying
	alternatives []rules.Source
	disputed     bool
}

// Late reports whether this is a document as it counts for the matter that its party first recorded, wherever that
// went. Graph.Attestation returns the same document as section 19 sees it.
func (a *Attestation) Late() bool { return a.late }

// about returns the document as if its party had filed it as the owner of some goods of a version.
func (f lateFiling) about(v *version, goods rules.Matter) *Attestation {
	a := *f.Attestation
	a.Attest = proto.CloneOf(a.Attest)
	a.Attest.BillLine = uint32(f.line)
	a.late = true
	a.byOwner = true
	a.Unconfirmed = false
	for _, news := range a.discredits.all() {
		a.heed(news)
	}
	if a.Basis == BasisIssuer { // late news raises no level
		a.Basis, a.issuers = BasisCopy, frozen[Issuer]{}
	}
	a.subject = a.subjectOf(v, goods, append(partsOf(goods), f.beside...))
	return &a
}

// hearLate applies a late document to the components that its party recorded.
func hearLate(a *Attestation, part rules.Matter, components []Component) {
	for n := range components {
		c := &components[n]
		if c.Metal != MainMetal(part) {
			continue
		}
		late := *cmp.Or(c.late, &lateOrigin{})
		twin := Component{Component: c.Component, Reported: late.reported, alternatives: freeze(late.alternatives), support: &support{}}
		twin.note(a, true)
		if !a.subject.several && a.subject.at.covers(a) {
			twin.hear(a, part)
		}
		late.reported = twin.Reported
		late.disputed = late.disputed || twin.Disputed
		late.alternatives = twin.alternatives.all()
		late.alternatives = late.alternatives[:min(len(late.alternatives), LateAlternativesMax)]
		if late.said = nil; late.reported != nil {
			late.said = []*Reported{late.reported}
		}
		c.late = &late
		h := c.support.lateHistory()
		h.documents = append(h.documents, a)
		h.revisions = append(h.revisions, twin.support.revisions...)
	}
}

// lateAdditions returns the metal that was added to a melt, with the late documents on one output.
func (v *version) lateAdditions() []Component {
	added := additions(v.event)
	for n := range added {
		added[n].support = &support{}
	}
	metal := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: MainMetal(v.matter)}
	for _, f := range v.late.documents {
		hearLate(f.about(v, metal), metal, added)
	}
	return added
}

// addLate mixes the late origin of a component into a blend that does not have the component yet.
func (b *blend) addLate(c Component) {
	if b.count == 0 || b.late == c.late {
		b.late = c.late
		return
	}
	mixed, in := *cmp.Or(b.late, &lateOrigin{reported: b.reported}), cmp.Or(c.late, &lateOrigin{reported: c.Reported})
	mixed.reported = mixReports(mixed.reported, in.reported)
	mixed.alternatives = common(mixed.alternatives, in.alternatives)
	mixed.disputed = mixed.disputed || in.disputed
	mixed.said = merged(mixed.said, in.said, bySaying)
	b.late = &mixed
}

func bySaying(a, b *Reported) int { return byGoods(a.Document, b.Document) }

// byGoods orders late documents by entry, then from the last version back, then by line.
func byGoods(a, b *Attestation) int {
	if a.Index != b.Index {
		return byEntry(a, b)
	}
	return cmp.Or(cmp.Compare(b.subject.at.event.Index, a.subject.at.event.Index), cmp.Compare(a.Attest.BillLine, b.Attest.BillLine))
}

// lateReport returns the component's report once late documents count, or nil.
func (c Component) lateReport() *Reported {
	if c.late == nil {
		return c.Reported
	}
	return c.late.reported
}

// setLateReport replaces the late report of a component that has late news.
func (c *Component) setLateReport(r *Reported) {
	if c.late != nil && c.late.reported != r {
		late := *c.late
		late.reported = r
		c.late = &late
	}
}

// fitLateReport drops a report that the component cannot have, such as one that a nature contradicts which was filled in since.
func (c *Component) fitLateReport(part rules.Matter) {
	if c.late == nil {
		return
	}
	switch r := c.late.reported; {
	case r == nil || !Reportable(c.Kind, r.Kind):
		c.setLateReport(c.Reported)
	case !fits(r.Kind, part):
		if d := r.Document; d.late {
			h := c.support.lateHistory()
			h.misfits = append(h.misfits, Warning{Code: WarningContrary, Event: d.Event, Document: d})
		}
		c.setLateReport(c.Reported)
	}
}

// reportBeside combines the late documents upstream with the report that section 19 has just given a component.
func (c *Component) reportBeside() {
	own := c.Reported
	if c.late == nil {
		return
	}
	if own.Document.alsoLate {
		c.setLateReport(cmp.Or(c.late.reported, own))
		return
	}
	late, joint := *c.late, *own
	for _, r := range late.said {
		switch differs := placesDiffer(own.Source, r.Source) || namesDiffer(own.Source, r.Source); {
		case differs && own.Document.Dismissed == nil:
			late.disputed = true
			h := c.support.lateHistory()
			h.revisions = append(h.revisions, Revision{r.Document, own.Source})
		case !differs && own.Basis != BasisIssuer && own.Countries != "" && !includes(own.Countries, r.Countries):
			joint.Countries = union(joint.Countries, r.Countries)
			joint.join(r)
		}
	}
	if all := late.reported; all != nil && own.Basis != BasisIssuer && !placesDiffer(own.Source, all.Source) {
		before := joint.Source
		if joint.complete(all); joint.Source != before {
			joint.join(all)
		}
	}
	late.reported = &joint
	c.late = &late
}

// join makes a report rest on another one too.
func (r *Reported) join(other *Reported) {
	r.weaken(other)
	r.Late = r.Late || other.Late
	if other.Document.Index > r.Document.Index {
		r.Document = other.Document
	}
}

// Late is what a component's history has beyond section 19 (SPEC.md, section 24).
type Late struct {
	// All has the documents of first recorders, by entry. Documents leaves out those that section 19 counts for the
	// component as an owner's. Superseded are those of Documents that count only against it, because it was amended since.
	All, Documents, Superseded []*Attestation
	// Warnings are raised by Documents. Revisions are late documents that differ from an earlier one or an owner's.
	Warnings     []Warning
	Revisions    []Revision
	Lots         []*LotNews
	Predecessors []Predecessor
	// Sorted is nil unless the component was sorted out of a mixed lot.
	Sorted *SortedAway
}

// SortedAway is the history of the mixed lots that a component was sorted out of, without its own.
type SortedAway struct {
	Named        Mentions       // by records, and by Documents
	Documents    []*Attestation // that are not late
	Late         []*Attestation
	Lots         []*LotNews
	Predecessors []Predecessor
}

// LateOrigins is like [Origins], but late documents report origins too. They raise none of its warnings and add nothing
// to Ever; see [Component.Late].
func LateOrigins(item *Item) []PartOrigin {
	parts := Origins(item)
	for _, part := range parts {
		for n := range part.Origins {
			part.Origins[n].takeLate()
		}
	}
	return parts
}

func (o *Origin) takeLate() {
	late := o.late
	if late == nil {
		return
	}
	o.Disputed = o.Disputed || late.disputed
	for _, s := range late.alternatives {
		if !slices.Contains(o.Alternatives, s) {
			o.Alternatives = append(slices.Clip(o.Alternatives), s)
		}
	}
	if r := late.reported; r != nil && (o.Reported == nil || o.Reported.Basis != BasisIssuer) {
		o.setReported(r)
		o.Issuers = o.issuers.all()
	}
}

// LateDocuments returns those on the registration of a loose item, by entry.
func (i *Item) LateDocuments() []*Attestation {
	if i.graph == nil || !i.graph.hasLateNews {
		return nil
	}
	for _, c := range i.versions[0].components {
		if h := c.support.late; h != nil && len(h.documents) > 0 {
			return h.documents
		}
	}
	return nil
}

// LateKey is equal for components of one graph that have the same Late. It is zero if that is empty.
func (c Component) LateKey() Key {
	if c.support == nil || !c.support.hasLate {
		return Key{}
	}
	at := c.support.same
	if at.next != nil && at.isPlain() { // such as each output of a melt
		at = at.next
	}
	return Key{support: at}
}

// Late returns the late news in the component's history.
func (c Component) Late() (late Late) {
	d := c.digest()
	if d.late == nil {
		return late
	}
	late.All = latest(d.late.documents)
	late.Documents = slices.DeleteFunc(slices.Clone(late.All), func(a *Attestation) bool { return isOwners(a, d.documents) })
	for _, a := range late.Documents {
		if a.Contradicts() && a.objects() {
			late.Warnings = append(late.Warnings, Warning{Code: WarningContrary, Event: a.Event, Document: a})
		}
		for _, news := range a.discredits.all() {
			late.Warnings = append(late.Warnings, Warning{Code: codeOf(news), Event: a.Event, Document: a, Advisory: &news})
		}
	}
	late.Warnings = append(late.Warnings, d.late.misfits...)
	revised := map[uint64]bool{}
	for _, r := range d.revisions {
		revised[r.Document.Index] = true
	}
	late.Revisions = slices.DeleteFunc(slices.Clone(d.late.revisions), func(r Revision) bool { return revised[r.Document.Index] })
	late.Lots, late.Predecessors = d.late.lots, d.late.predecessors
	if len(d.amended) > 0 {
		current := map[uint64]bool{}
		c.support.walkCurrent(func(at *support) {
			for _, a := range cmp.Or(at.late, &lateHistory{}).documents {
				current[a.Index] = true
			}
		})
		late.Superseded = slices.DeleteFunc(slices.Clone(late.Documents), func(a *Attestation) bool { return current[a.Index] })
	}
	if d.late.sorted {
		late.Sorted = c.sortedAway()
	}
	return late
}

// isOwners reports whether section 19 has a late document among some documents, as an owner's.
func isOwners(late *Attestation, documents []*Attestation) bool {
	at, found := slices.BinarySearchFunc(documents, late, byEntry)
	return found && documents[at].byOwner
}

// latest orders late documents by entry. Of one that is about several versions or lines it keeps the first by byGoods.
func latest(documents []*Attestation) []*Attestation {
	documents = slices.Clone(documents)
	slices.SortFunc(documents, byGoods)
	return slices.CompactFunc(documents, func(a, b *Attestation) bool { return a.Index == b.Index })
}

// WithLate adds the late documents of a part's components to its history. Each takes the place of the same document as
// section 19 sees it, unless that is an owner's.
func (h History) WithLate(all ...*Late) History {
	var documents, current []*Attestation
	var superseded bool
	for _, late := range all {
		documents = append(documents, late.Documents...)
		superseded = superseded || len(late.Superseded) > 0
		h.Revisions = slices.Concat(h.Revisions, late.Revisions)
	}
	if len(all) > 1 {
		documents = latest(documents)
	}
	if documents = slices.DeleteFunc(documents, func(a *Attestation) bool { return isOwners(a, h.Documents) }); len(documents) == 0 {
		return h
	}
	h.Documents = merged(lacking(h.Documents, documents), documents, byEntry)
	if superseded {
		for _, late := range all {
			current = merged(current, lacking(late.Documents, late.Superseded), byEntry)
		}
		h.Superseded = slices.Concat(h.Superseded, lacking(documents, current))
	}
	return h
}

// lacking returns the documents whose entries are not those of others, which ascend.
func lacking(documents, others []*Attestation) []*Attestation {
	return slices.DeleteFunc(slices.Clone(documents), func(a *Attestation) bool {
		_, found := slices.BinarySearchFunc(others, a, byEntry)
		return found
	})
}

// Mentions returns the countries and names that the document adds to the record of its goods.
func (a *Attestation) Mentions() Mentions { return UnionOf(a.news(), a.pastNews()) }

func (c Component) sortedAway() *SortedAway {
	isOwn := map[*support]bool{}
	c.support.walk(func(at *support) { isOwn[at] = true })
	var others []*support
	away := &SortedAway{}
	c.support.traverse(followSortings, func(at *support) {
		if isOwn[at] {
			return
		}
		if others = append(others, at); at.source != nil {
			away.Named.add(*at.source)
		}
	})
	own, d := c.digest(), c.support.at.item.graph.digest(others)
	away.Documents = lacking(d.documents, own.documents)
	for _, a := range away.Documents {
		away.Named.join(a.Mentions())
	}
	away.Named.sort()
	if d.late != nil {
		away.Late = lacking(latest(d.late.documents), latest(own.late.documents))
		away.Lots, away.Predecessors = d.late.lots, d.late.predecessors
	}
	return away
}
