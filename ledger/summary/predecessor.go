package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// predecessor is an earlier record of one component of a part.
type predecessor struct {
	provenance.Predecessor
	component  int
	sortedAway bool
}

func (news *lateNews) addPredecessors(list []provenance.Predecessor, component int, sortedAway bool) {
	for _, p := range list {
		news.predecessors = append(news.predecessors, predecessor{p, component, sortedAway})
	}
}

// earlierRecord is an item as it is today, without what it inherits.
type earlierRecord struct {
	parts    []earlierPart
	concerns Concerns // that may pass on
}

type earlierPart struct {
	material     string
	isMetal      bool
	isRevised    bool // it has only what was said after a restatement; see unrevised
	origins      []earlierOrigin
	predecessors []predecessor
}

type earlierOrigin struct {
	metal       custodyv1.Metal
	isMain      bool
	firm, slips provenance.Mentions
	makers      makers
}

func (cache *Cache) earlierRecord(item *provenance.Item) earlierRecord {
	return cache.earlier.get(item, func(item *provenance.Item) (earlier earlierRecord) {
		records := cache.readOwn(item)
		a := cache.assess(item, records)
		for i, r := range records {
			a.addLaterNews(i+1, r)
			a.addRefinerRecalls(i+1, r)
			p := earlierPart{material: MaterialOf(r.Matter), isMetal: isMetal(r.Matter), predecessors: r.late.predecessors}
			mistaken := r.mistakenDocuments()
			for n := range r.Origins {
				o := r.origin(n, mistaken)
				firm := provenance.MentionsOf(o.Source).Union(o.AlsoNamed())
				p.origins = append(p.origins, earlierOrigin{o.Metal, !o.Alloying, firm, o.Slips, r.makers(n)})
			}
			earlier.parts = append(earlier.parts, p)
		}
		earlier.concerns = List(a.found...).Adverse().Filter(func(c Concern) bool {
			// A restatement that agrees with a finding may end it, and raises Downgraded. That warning must pass on instead.
			replacesFinding := c.Code == Downgraded && slices.ContainsFunc(records, record.isRevised)
			return c.isFinding() || replacesFinding || c.Code.Rank() == Stop
		})
		return earlier
	})
}

func isMetal(m rules.Matter) bool { return m.Material == custodyv1.Material_MATERIAL_METAL }

func (c Concern) isFinding() bool {
	return slices.Contains([]Code{NatureFound, OriginFound, TreatmentFound, FindingWithdrawn}, c.Code)
}

// inherit adds what passes to a part from its predecessors, and from theirs.
func (r *record) inherit() {
	seen := make(map[predecessor]bool, len(r.late.predecessors))
	// Restating the part as another material must not end what it inherits, so its earlier goods are matched too.
	goods := append([]rules.Matter{r.Matter}, r.revised.earlier...)
	for open := slices.Clone(r.late.predecessors); len(open) > 0; open = open[1:] {
		p := open[0]
		item := r.Item.Graph().Item(p.Item)
		revision := item.NextRevision(p.Index)
		p.Index = 0
		if revision != nil {
			p.Index = revision.Index
		}
		if seen[p] {
			continue
		}
		seen[p] = true
		earlier := r.cache.earlierRecord(item)
		if revision != nil {
			earlier = r.cache.revised.get(revisedRecord{item, revision}, r.cache.unrevised)
		}
		r.inheritConcerns(p, earlier.concerns, 0)
		for n, old := range earlier.parts {
			if !slices.ContainsFunc(goods, func(m rules.Matter) bool { return earlier.passesTo(old, m) }) {
				continue
			}
			r.inheritConcerns(p, earlier.concerns, n+1)
			if p.Replaced {
				r.inheritNames(p.component, old)
			}
			for _, next := range old.predecessors {
				next.Replaced = next.Replaced && p.Replaced
				open = append(open, predecessor{next.Predecessor, p.component, p.sortedAway || next.sortedAway})
			}
		}
	}
}

// passesTo reports whether a part of the record is the earlier record of some goods: it has their material or, if no
// part has that, both are metal or neither is.
func (e earlierRecord) passesTo(old earlierPart, goods rules.Matter) bool {
	material := MaterialOf(goods)
	isSame := func(p earlierPart) bool { return p.material == material && p.isRevised == old.isRevised }
	return isSame(old) || old.isMetal == isMetal(goods) && !slices.ContainsFunc(e.parts, isSame)
}

// inheritConcerns adds the concerns of one earlier part or, for 0, of the earlier item.
func (r *record) inheritConcerns(p predecessor, concerns Concerns, part int) {
	for _, c := range concerns {
		// Anybody can name a recalled producer or file, so without the later party's word only an authority's counts.
		isAuthoritys := c.Code == Recalled && c.Detail == "item" || c.isFinding() && len(c.Issuers) > 0
		if c.Part != part || !p.Replaced && !isAuthoritys {
			continue
		}
		if names := &r.late.origins[p.component]; r.Components[p.component].Metal == provenance.MainMetal(r.Matter) {
			names.firm = append(names.firm, provenance.Mentions{Countries: c.Found.Countries})
		}
		passes := true
		if c.isFinding() || c.Code == Downgraded {
			c, passes = r.despiteRevisions(func(r record) (Concern, bool) { return r.against(c) })
		}
		if passes && p.sortedAway {
			c.Rank = Warning
			r.late.add(c, ViaSorting)
		} else if passes {
			r.late.add(c, ViaEarlier)
		}
	}
}

// inheritNames gives a component all that was ever stated for the same metal of an earlier part.
func (r *record) inheritNames(component int, old earlierPart) {
	metal, names := r.Components[component].Metal, &r.late.origins[component]
	for _, o := range old.origins {
		if o.metal == metal || o.isMain && metal == provenance.MainMetal(r.Matter) {
			names.firm = append(names.firm, o.firm)
			names.slips = append(names.slips, o.slips)
			names.makers = names.makers.join(o.makers)
		}
	}
}
