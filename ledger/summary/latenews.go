package summary

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Via says how a concern reached goods whose own record lacks it. Only version 2 has it.
type Via string

// The ways of late news.
const (
	ViaRecorder Via = "first-recorder" // a late document of the business that registered, added or restated the matter
	ViaLot      Via = "lot"            // what was stated or found of another part of the same unsorted lot
	ViaSorting  Via = "sorting"        // goods that these were sorted from
	ViaEarlier  Via = "earlier-record" // a record that a later one replaces, names or shares a report number with
)

// lateNews is what version 2 adds to a part (SPEC.md, section 24).
type lateNews struct {
	origins      []lateNames // in the order of the components
	concerns     []Concern
	predecessors []predecessor
	sortedAway   []*provenance.Attestation // the documents of what it was sorted from
}

// lateNames are the countries and names that late news adds to one component. Each element is sorted.
type lateNames struct {
	firm, slips []provenance.Mentions
	makers      makers
}

// lateHistory is the late news of a component, as far as it does not depend on the part. Many components share one.
type lateHistory struct {
	provenance.Late
	firm     provenance.Mentions // of the sayings that nobody took back
	mistakes []saying            // the others
	recalls  []lateRecall
	findings []lotFinding
}

// saying is countries and names that late news gives for some goods.
type saying struct {
	named        provenance.Mentions
	via          Via
	goods        *provenance.Item // nil for goods that were sorted away
	since, until uint64           // until is the entry that took it back as a mistake, or 0
	party        ledger.PartyID   // that filed the document, or made the lot
	isUndone     bool
}

// lateRecall is a recall of a name or a file that only late news ties to some goods.
type lateRecall struct {
	saying
	name   string // "" for a file
	recall *provenance.Event
}

type lotFinding struct {
	*provenance.LotNews
	via Via
}

// lateOf returns the late history of a component, or nil if it has none.
func (cache *Cache) lateOf(g *provenance.Graph, c provenance.Component) *lateHistory {
	key := c.LateKey()
	if !cache.lateNews || key == (provenance.Key{}) {
		return nil
	}
	return cache.lates.get(key, func(provenance.Key) *lateHistory {
		h, recalls := &lateHistory{Late: c.Late()}, cache.recallsIn(g)
		sayings := h.sayings(h.All, h.Lots, ViaRecorder, ViaLot)
		if away := h.Sorted; away != nil {
			sayings = slices.Concat(sayings, h.sayings(away.Late, away.Lots, ViaSorting, ViaSorting), []saying{{named: away.Named, via: ViaSorting}})
		}
		var firm []provenance.Mentions
		for _, s := range sayings {
			if h.recalls = append(h.recalls, recalls.ofNames(s)...); s.until == 0 {
				firm = append(firm, s.named)
			} else {
				h.mistakes = append(h.mistakes, s)
			}
		}
		h.firm = provenance.UnionOf(firm...)
		for _, d := range h.Documents {
			for _, e := range recalls.files[string(d.Attest.DocumentSha256)] {
				h.recalls = append(h.recalls, lateRecall{saying{via: ViaRecorder, goods: d.About, since: d.Index}, "", e})
			}
		}
		return h
	})
}

// sayings returns those of some late documents and lots, and keeps the findings on the lots.
func (h *lateHistory) sayings(documents []*provenance.Attestation, lots []*provenance.LotNews, viaDocument, viaLot Via) (list []saying) {
	for _, d := range documents {
		s := saying{named: d.Mentions(), via: viaDocument, goods: d.About, since: d.Index, party: d.Party}
		if isMistakenPaperwork(d) && !d.Contradicts() {
			s.until = d.Withdrawn.Index
		}
		list = append(list, s)
	}
	for _, n := range lots {
		if n.Document != 0 {
			h.findings = append(h.findings, lotFinding{n, viaLot})
		} else {
			list = append(list, saying{n.Named, viaLot, n.Head, n.Since, n.Until, n.Head.MadeBy.Party, n.Undone})
		}
	}
	return list
}

// withLateDocuments adds the late documents of a part to its history.
func (cache *Cache) withLateDocuments(h provenance.History, part provenance.Part) provenance.History {
	var all []*provenance.Late
	for _, c := range part.Components {
		if late := cache.lateOf(part.Item.Graph(), c); late != nil && !slices.Contains(all, &late.Late) {
			all = append(all, &late.Late)
		}
	}
	return h.WithLate(all...)
}

// viaOf returns ViaRecorder for a late document.
func viaOf(d *provenance.Attestation) Via {
	if d.Late() {
		return ViaRecorder
	}
	return ""
}

// readLateNews returns all late news of a part but that of its predecessors.
func (r record) readLateNews() (news lateNews) {
	var sales func() []uint64
	for n, c := range r.Components {
		late := r.cache.lateOf(r.Item.Graph(), c)
		if late == nil {
			continue
		}
		if news.origins == nil {
			news.origins = make([]lateNames, len(r.Components))
			sales = sync.OnceValue(r.sales)
		}
		news.origins[n] = r.lateNames(late, sales)
		for _, w := range late.Warnings {
			news.add(r.lateWarning(w), ViaRecorder)
		}
		for _, recall := range late.recalls {
			news.add(r.lateRecall(recall), recall.via)
		}
		for _, f := range late.findings {
			news.addLotFinding(r, f)
		}
		news.addPredecessors(late.Predecessors, n, false)
		if away := late.Sorted; away != nil {
			news.addSortedAway(r, slices.Concat(away.Documents, away.Late))
			news.addPredecessors(away.Predecessors, n, true)
		}
	}
	return news
}

func (news *lateNews) add(c Concern, via Via) {
	c.Via = via
	c.Cause = Cause{}
	news.concerns = append(news.concerns, c)
}

// lateNames takes a mistake for a slip unless the goods were sold, or were somebody else's, while it stood.
// An undone restatement is always a slip.
func (r record) lateNames(h *lateHistory, sales func() []uint64) lateNames {
	names := lateNames{firm: []provenance.Mentions{h.firm}}
	for _, s := range h.mistakes {
		at, _ := slices.BinarySearch(sales(), s.since)
		wasSold := at < len(sales()) && sales()[at] <= s.until
		if !s.isUndone && (wasSold || r.wasOthers(s)) {
			names.firm = append(names.firm, s.named)
		} else {
			names.slips = append(names.slips, s.named)
		}
	}
	return names
}

// wasOthers reports whether any of the part that came from a mistake's goods had another owner while the mistake stood.
func (r record) wasOthers(mistake saying) bool {
	heirs := r.cache.heirs.get(mistake.goods, heirsOf)
	isOther := func(share rules.Share) bool { return !share.Owner.Is(mistake.party) }
	return slices.ContainsFunc(r.allStages(), func(s stage) bool {
		return heirs[s.ID] && (s.isLast() || s.left > mistake.since) && slices.ContainsFunc(s.spans, func(span provenance.Span) bool {
			during := span.From.Index < mistake.until && (span.To == nil || span.To.Index > mistake.since)
			return during && slices.ContainsFunc(span.Title, isOther)
		})
	})
}

// heirsOf returns an item and all that was made of it.
func heirsOf(item *provenance.Item) map[ledger.ItemID]bool {
	heirs := map[ledger.ItemID]bool{item.ID: true}
	for open := slices.Clone(item.Outputs); len(open) > 0; open = open[1:] {
		if heir := open[0].Item; !heirs[heir.ID] {
			heirs[heir.ID] = true
			open = append(open, heir.Outputs...)
		}
	}
	return heirs
}

// sales returns the entries at which the part changed owners, in ascending order.
func (r record) sales() (entries []uint64) {
	for _, s := range r.allStages() {
		for n, span := range s.spans {
			if n > 0 && !span.Title[0].Owner.Equal(s.spans[n-1].Title[0].Owner) || n == 0 && isSale(s.Graph(), span.From) {
				entries = append(entries, span.From.Index)
			}
		}
	}
	slices.Sort(entries)
	return entries
}

func isSale(g *provenance.Graph, e *provenance.Event) bool {
	accept, ok := e.Body.(*custodyv1.Accept)
	return ok && rules.Offer{Mode: g.Event(ledger.EventID(accept.Offer)).Body.(*custodyv1.Offer).Mode}.MovesTitle()
}

// lateWarning returns the concern of a late document's finding or fate.
func (r record) lateWarning(w provenance.Warning) Concern {
	d := w.Document
	c := r.weighWithdrawal(OfWarning(w), d)
	switch rank := c.Code.Rank(); {
	case rank == Warning && d.About.MadeBy.Index < r.course.melted, rank == Stop && r.meltEnds(d.About, raisedAt(d, *w.Advisory)):
		c.Scope = BehindMelt
	}
	return c
}

// latePast returns a concern of a late document's past. Its filer can take a stop back, but not hide it.
func (r record) latePast(c Concern, d *provenance.Attestation) Concern {
	switch c.Via = ViaRecorder; {
	case c.Code.Rank() != Stop:
	case r.meltEnds(d.About, d.Index):
		c.Scope = BehindMelt
	case d.Withdrawn != nil:
		c.Rank = Warning
	}
	return c
}

func (r record) lateRecall(l lateRecall) Concern {
	body := l.recall.Body.(*custodyv1.Recall)
	c := Concern{Code: Recalled, Ground: name(body.Ground), Detail: cmp.Or(body.Producer, "document")}
	isShown := func(o provenance.Origin) bool {
		return l.name != "" && (o.Said().Producer == l.name || o.Said().Refiner == l.name)
	}
	switch {
	case l.via != ViaSorting && !slices.ContainsFunc(r.Origins, isShown) && r.meltEnds(l.goods, max(l.since, l.recall.Index)):
		c.Scope = BehindMelt
	case l.via != ViaRecorder:
		c.Rank = Warning
	}
	return c
}

// addLotFinding adds what was found of another part of the same lot.
func (news *lateNews) addLotFinding(r record, f lotFinding) {
	for _, c := range []Concern{
		{Code: NatureFound, Found: Finding{Nature: name(f.Nature)}},
		{Code: OriginFound, Found: FindingOf(f.Origin)},
		{Code: TreatmentFound, Found: Finding{Treatments: f.Treatments}},
	} {
		c, ok := r.despiteRevisions(func(r record) (Concern, bool) { return r.against(c) })
		if !ok {
			continue
		}
		if c.Document = name(f.Document); f.Withdrawn {
			c.Code = FindingWithdrawn
		}
		if f.Head.MadeBy.Index < r.course.melted {
			c.Scope = BehindMelt
		}
		news.add(c, f.via)
	}
}

// against returns a finding on other goods without what the part's record says already. ok is false if that is all.
func (r record) against(c Concern) (_ Concern, ok bool) {
	f := &c.Found
	if f.Nature == name(r.Matter.Nature) {
		f.Nature = ""
	}
	if len(f.Treatments) > 0 {
		f.Treatments = UndisclosedTreatments(&custodyv1.Attest{Treatments: &custodyv1.Treatments{Codes: f.Treatments}}, r.Matter)
	}
	if len(f.Countries) > 0 && originTraits(r.Matter.Origin).get(FieldCountries) == strings.Join(f.Countries, " ") {
		f.Countries = nil
	}
	return c, len(f.Countries)+len(f.Treatments) > 0 || f.Nature+f.Kind+f.Producer+f.Refiner != ""
}

// addSortedAway keeps what was known of a mixed lot, as a warning at most. The sorter may have told the goods apart.
func (news *lateNews) addSortedAway(r record, documents []*provenance.Attestation) {
	news.concerns = append(news.concerns, Concern{Code: Sorted})
	news.sortedAway = append(news.sortedAway, documents...)
	for _, d := range documents {
		if d.Dismissed != nil {
			continue
		}
		for _, c := range pastConcerns(d.Past()) {
			if c.Rank = min(c.Code.Rank(), Warning); c.Rank == Warning {
				news.add(c, ViaSorting)
			}
		}
		if found := r.undisclosed(d); d.Objects() && len(found) > 0 {
			news.add(Concern{Code: TreatmentFound, Document: name(d.Attest.Kind), Issuers: confirmers(d), Found: Finding{Treatments: found}}, ViaSorting)
		}
	}
}

// openRecalls are the recalls of a graph that name no item.
type openRecalls struct {
	files map[string][]*provenance.Event    // by hash
	names [2]map[string][]*provenance.Event // by each of advisory.ProducerKeys
}

func (cache *Cache) recallsIn(g *provenance.Graph) openRecalls {
	return cache.recalls.get(g, func(g *provenance.Graph) openRecalls {
		all := openRecalls{map[string][]*provenance.Event{}, [2]map[string][]*provenance.Event{{}, {}}}
		for _, e := range g.Recalls() {
			switch body := e.Body.(*custodyv1.Recall); {
			case body.Producer != "":
				for i, key := range advisory.ProducerKeys(body.Producer) {
					all.names[i][key] = append(all.names[i][key], e)
				}
			case len(body.DocumentSha256) > 0:
				all.files[string(body.DocumentSha256)] = append(all.files[string(body.DocumentSha256)], e)
			}
		}
		return all
	})
}

// ofNames returns the recalls of the producers and refiners of a saying, perhaps twice.
func (all openRecalls) ofNames(s saying) (list []lateRecall) {
	if len(all.names[0]) == 0 {
		return nil
	}
	for _, name := range slices.Concat(s.named.Producers, s.named.Refiners) {
		for i, key := range advisory.ProducerKeys(name) {
			for _, e := range all.names[i][key] {
				list = append(list, lateRecall{s, name, e})
			}
		}
	}
	return list
}

// addLateNames completes the origin of one component.
func (r record) addLateNames(o *Origin, from provenance.Origin, component int) {
	if r.late.origins == nil {
		return
	}
	names := r.late.origins[component]
	firm, slips := unionOf(names.firm), unionOf(names.slips)
	o.Late = from.Reported != nil && from.Reported.Late
	present := provenance.MentionsOf(o.Source)
	present.Refiners = o.Refiners()
	o.Earlier = o.Earlier.Union(mentionsWithout(firm.Union(slips), present))
	o.Slips = o.Slips.Union(mentionsWithout(slips.Without(from.Ever), present)).Without(firm)
	o.LateCountries = without(firm.Countries, strings.Fields(from.Countries)...)
}

func unionOf(sorted []provenance.Mentions) provenance.Mentions {
	if len(sorted) == 1 {
		return sorted[0]
	}
	return provenance.UnionOf(sorted...)
}

// vias begin with the closest.
var vias = []Via{"", ViaRecorder, ViaLot, ViaEarlier, ViaSorting}

// dropRepeats removes each late concern that another says at a higher rank or by a closer way, and the notes on related
// goods that a warning on the lot replaces.
func (a *assessment) dropRepeats() {
	if !slices.ContainsFunc(a.found, func(c Concern) bool { return c.Via != "" }) {
		return
	}
	type place struct {
		gist
		part int
	}
	weight := func(c Concern) int { return int(c.ranked().Rank)*len(vias) - slices.Index(vias, c.Via) }
	heaviest, onLot := map[place]int{}, map[gist]bool{}
	for _, c := range a.found {
		at := place{c.gist(), c.Part}
		heaviest[at] = max(heaviest[at], weight(c))
		onLot[at.gist] = onLot[at.gist] || c.Via == ViaLot && c.Scope == ""
	}
	a.found = slices.DeleteFunc(a.found, func(c Concern) bool {
		if c.Via == "" {
			return c.Scope == Related && onLot[c.gist()]
		}
		return weight(c) < max(heaviest[place{c.gist(), c.Part}], heaviest[place{c.gist(), 0}])
	})
}

// gist is equal for concerns that say the same, whoever says it.
type gist struct {
	code                                          Code
	past                                          bool
	ground, detail, countries, nature, treatments string
}

func (c Concern) gist() gist {
	if c.Ground == Confirmed { // that ground says who found it
		c.Ground = ""
	}
	f := c.Found
	return gist{c.Code, c.Past, c.Ground, c.Detail, strings.Join(f.Countries, " "), f.Nature, strings.Join(f.Treatments, " ")}
}
