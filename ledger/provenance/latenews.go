package provenance

import (
	"cmp"
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LateNews has what only a whole log shows of the lots and earlier records of goods (SPEC.md, section 24).
type LateNews interface {
	// OfLot returns what was stated or found of any part of the lot that an item heads.
	OfLot(head ledger.ItemID) []LotNews
	// Silenced returns the entry from which a party's late documents on an item's lot do not count, or ledger.NoLink.
	Silenced(item ledger.ItemID, party ledger.PartyID) uint64
	// Discredits returns the advisories by which the document at an entry is withdrawn, denied or of a revoked issuer,
	// whoever filed it.
	Discredits(index uint64) []advisory.Advisory
	// Predecessors returns the earlier records that an item replaces or names.
	Predecessors(item ledger.ItemID) []Predecessor
}

// LotNews is a statement or a finding about one part of a lot.
type LotNews struct {
	// Goods has the material, species and main metal of that part; none for a whole piece. Line is its line in the
	// head's bill, or 0.
	Goods rules.Matter
	Line  uint32
	Named Mentions
	Head  *Item // set by the graph
	// Since is the entry that first named them. Until is that which took the last of those back as a mistake, or 0.
	Since, Until uint64
	// Undone means that only restatements stated these names, and that all of those restatements were undone.
	Undone bool

	// The rest is zero unless a document finds against the record.
	Document   custodyv1.DocumentKind
	Origin     rules.Source
	Nature     custodyv1.Nature
	Treatments []string
	Withdrawn  bool
}

// Predecessor is an earlier record of the same goods.
type Predecessor struct {
	Item  ledger.ItemID
	Index uint64 // the entry that ties the later record to it
	// Replaced means that the later record's own party says so. Otherwise they only share a report number.
	Replaced bool
}

// lateHistory is the part of a history that section 19 leaves out. Its slices may be shared.
type lateHistory struct {
	documents    []*Attestation // see Attestation.Late
	revisions    []Revision
	misfits      []Warning // against late documents that a nature contradicts which was filled in since
	lots         []*LotNews
	predecessors []Predecessor
	sorted       bool
}

func (h *lateHistory) join(other *lateHistory) *lateHistory {
	if h == nil || other == nil {
		return cmp.Or(h, other)
	}
	all := &lateHistory{}
	all.add(h)
	all.add(other)
	return all
}

func (h *lateHistory) add(other *lateHistory) {
	h.documents = append(h.documents, other.documents...)
	h.revisions = append(h.revisions, other.revisions...)
	h.misfits = append(h.misfits, other.misfits...)
	h.lots = append(h.lots, other.lots...)
	h.predecessors = append(h.predecessors, other.predecessors...)
	h.sorted = h.sorted || other.sorted
}

// lateHistory returns that of the support alone, for writing.
func (g *support) lateHistory() *lateHistory {
	if g.late == nil {
		g.late = &lateHistory{}
	}
	return g.late
}

// lateInput is the late news that begins at one version.
type lateInput struct {
	documents    []lateFiling
	lots         []LotNews
	predecessors []linePredecessor
}

// lateFiling is a supplier's declaration by the party that made a version, with its line in that version.
type lateFiling struct {
	*Attestation
	line int
	// beside has the parts of a whole piece as the party last had it, if there were several.
	beside []rules.Matter
}

type linePredecessor struct {
	Predecessor
	line int // 0 for all parts
}

func (v *version) lateInput() *lateInput {
	if v.late == nil {
		v.late = &lateInput{}
	}
	v.item.graph.hasLateNews = true
	return v.late
}

// HasLateNews reports whether [LateOrigins] can differ from [Origins] for any item.
func (g *Graph) HasLateNews() bool { return g.hasLateNews }

// takeLateNews ties the late news of each item to the versions at which it begins.
func (g *Graph) takeLateNews(news LateNews) {
	for _, item := range g.Items {
		item.takeLateDocuments(news)
		if len(item.Outputs)+len(item.Attestations) > 0 && item.versions[0].flow != flowPart { // it may head a lot
			item.takeLotNews(news.OfLot(item.ID))
		}
		for _, p := range news.Predecessors(item.ID) {
			item.takePredecessor(p)
		}
	}
}

// comesLate reports whether some of a document's goods had left its party, or its item, when it was filed.
func (a *Attestation) comesLate() bool {
	outputs := a.About.Outputs
	return !a.byOwner || len(outputs) > 0 && outputs[0].By.Index < a.Index
}

// takeLateDocuments takes the supplier's declarations of each party that recorded some of the item, if one came late.
func (i *Item) takeLateDocuments(news LateNews) {
	if len(i.Attestations) == 0 {
		return
	}
	var recorders []ledger.PartyID
	for _, v := range i.versions {
		if v.recordsMatter() && !slices.Contains(recorders, v.event.Party) {
			recorders = append(recorders, v.event.Party)
		}
	}
	for _, party := range recorders {
		documents := slices.DeleteFunc(slices.Clone(i.Attestations), func(a *Attestation) bool {
			return a.Party != party || a.Attest.Kind != supplierDeclaration || a.Item != i || a.Dismissed != nil
		})
		if !slices.ContainsFunc(documents, (*Attestation).comesLate) {
			continue
		}
		silenced := news.Silenced(i.ID, party)
		documents = slices.DeleteFunc(documents, func(a *Attestation) bool { return a.Index >= silenced })
		if !slices.ContainsFunc(documents, (*Attestation).comesLate) {
			continue
		}
		had := slices.DeleteFunc(i.graph.Holders(i), func(span Span) bool {
			return !span.Custody.Is(party) && !slices.ContainsFunc(span.Title, func(s rules.Share) bool { return s.Owner.Is(party) })
		})
		for _, a := range documents {
			a.discredits = freeze(news.Discredits(a.Index))
			a.followBack(max(lastIn(had, a.Index), i.lastRevisedBy(party, a.Index))) // a seller may restate after the sale
		}
	}
}

// lastIn returns the last entry of some spans up to an entry, or 0.
func lastIn(spans []Span, index uint64) uint64 {
	for _, span := range slices.Backward(spans) {
		switch {
		case span.From.Index >= index:
		case span.To != nil:
			return min(index, span.To.Index)
		default:
			return index
		}
	}
	return 0
}

// followBack ties a document to the versions of its item that its party recorded, from an entry back.
func (a *Attestation) followBack(index uint64) {
	line := int(a.Attest.BillLine)
	var beside []rules.Matter
	if parts := a.Item.partsAt(index); line == 0 && len(parts) > 1 {
		beside = parts
	}
	for v := a.Item.versionAt(index); v != nil && line <= len(v.matter.Bill); v, line = v.before(line) {
		if v.event.Party == a.Party && v.recordsMatter() {
			v.lateInput().documents = append(v.lateInput().documents, lateFiling{a, line, beside})
		}
	}
}

// versionsAt returns the versions of the item and of all that was set in it after an entry.
func (i *Item) versionsAt(index uint64) (list []*version) {
	for open := []*Item{i}; len(open) > 0; open = open[1:] {
		if open[0] == nil || open[0].versionAt(index) == nil {
			continue
		}
		v := open[0].versionAt(index)
		list = append(list, v)
		for _, child := range v.matter.Children {
			open = append(open, i.graph.items[child])
		}
	}
	return list
}

func (i *Item) partsAt(index uint64) (parts []rules.Matter) {
	for _, v := range i.versionsAt(index) {
		parts = append(parts, partsOf(v.matter)...)
	}
	return parts
}

// versionAt returns the item's version after an entry, or nil if it had none.
func (i *Item) versionAt(index uint64) *version {
	n := sort.Search(len(i.versions), func(n int) bool { return i.versions[n].event.Index > index })
	if n == 0 {
		return nil
	}
	return i.versions[n-1]
}

// before returns the item's previous version, and the number of a line in it. It returns nil if there is none, or if
// an amendment may have put other goods in that place.
func (v *version) before(line int) (*version, int) {
	if len(v.from) == 0 || v.from[0].item != v.item {
		return nil, 0
	}
	previous := v.from[0]
	switch {
	case v.amendment == nil:
		return previous, v.lineBefore(line)
	case v.amendment.IsRevision():
		old := v.amendment.lineBefore(line)
		if isAdded := line > 0 && old == 0; isAdded || !sameMaterial(previous.goods(old), v.goods(line)) {
			return nil, 0
		}
		return previous, old
	case v.amendment.Keeps(line):
	case line > 0 && len(previous.matter.Bill) != len(v.matter.Bill), !sameMaterial(previous.goods(line), v.goods(line)):
		return nil, 0
	}
	return previous, line
}

// recordsMatter reports whether the event of a version may have put some of its matter on the ledger.
func (v *version) recordsMatter() bool {
	if a := v.amendment; a != nil {
		return !a.IsUndone() && !a.KeepsOriginOf(0)
	}
	return len(v.from) == 0 || len(v.matter.Bill) > len(v.from[0].matter.Bill) || v.hasAdditions()
}

// hasAdditions reports whether the version is the output of a melt to which metal without an id was added.
func (v *version) hasAdditions() bool { return v.flow == flowJoined && len(additions(v.event)) > 0 }

// records reports whether the event of a version put one of its parts on the ledger.
func (v *version) records(p Part) bool {
	if a := v.amendment; a != nil {
		return !a.keepsNew(p)
	}
	return len(v.from) == 0 || v.lineBefore(p.Line) > len(v.from[0].matter.Bill)
}

// takeLotNews ties what was said of the parts of a lot to the versions of its head that may have recorded them.
func (i *Item) takeLotNews(news []LotNews) {
	for n, v := range i.versions {
		if len(news) > 0 && (n == 0 || v.recordsMatter()) {
			v.lateInput().lots = news
		}
	}
}

// takePredecessor ties an earlier record to the goods as they were when they named it.
func (i *Item) takePredecessor(p Predecessor) {
	event := i.graph.eventAt(p.Index)
	if event == nil || i.graph.items[p.Item] == nil { // the graph has only some of this item's history
		return
	}
	document, _ := event.Body.(*custodyv1.Attest)
	line := int(document.GetBillLine())
	for _, v := range i.versionsAt(p.Index) {
		in := v.lateInput()
		if in.predecessors = append(in.predecessors, linePredecessor{p, line}); line > 0 {
			return
		}
	}
}

func (g *Graph) eventAt(index uint64) *Event {
	at, found := slices.BinarySearchFunc(g.Events, index, func(e *Event, index uint64) int { return cmp.Compare(e.Index, index) })
	if !found {
		return nil
	}
	return g.Events[at]
}

// hearLateNews applies the late news that begins at a version.
func (v *version) hearLateNews() {
	if v.late == nil {
		return
	}
	parts := v.parts()
	for _, f := range v.late.documents {
		var a *Attestation
		for _, p := range parts {
			if f.line != 0 && f.line != p.Line || !v.records(p) {
				continue
			}
			if a == nil {
				a = f.about(v, v.goods(f.line))
				f.alsoLate = true
			}
			hearLate(a, p.Matter, p.Components)
		}
	}
	for _, p := range parts {
		var lots []*LotNews
		if len(v.late.lots) > 0 && (v == v.item.versions[0] || v.records(p)) {
			lots = v.lotNewsOf(p)
		}
		for _, c := range p.Components {
			if len(lots) > 0 && c.Metal == MainMetal(p.Matter) && c.recorder == v.item.MadeBy.Party {
				c.support.lateHistory().lots = lots
			}
			for _, earlier := range v.late.predecessors {
				if earlier.line == 0 || earlier.line == p.Line {
					h := c.support.lateHistory()
					h.predecessors = append(h.predecessors, earlier.Predecessor)
				}
			}
		}
	}
}

// lotNewsOf returns the news of the lot that is about one part, without what its record has already.
func (v *version) lotNewsOf(p Part) (list []*LotNews) {
	var recorded Mentions
	for _, c := range p.Components {
		recorded.add(c.Source)
	}
	recorded.sort()
	p.Line = v.lineInLot(p.Line)
	for _, n := range v.late.lots {
		if !n.isAbout(p) {
			continue
		}
		if n.Named = n.Named.without(recorded); !contradicts(n.Origin, p.Matter) {
			n.Origin = rules.Source{}
		}
		n.Head = v.item
		list = append(list, &n)
	}
	return list
}

func (n LotNews) isAbout(p Part) bool {
	if n.Line > 0 {
		return p.Line == int(n.Line) && sameMaterial(p.Matter, n.Goods)
	}
	isLoose := p.Line == 0 && !p.Unlisted
	return isLoose || n.Goods.Material == 0 || sameMaterial(p.Matter, n.Goods)
}
