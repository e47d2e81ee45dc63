package summary

import (
	"cmp"
	"slices"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summary describes one item.
type Summary struct {
	Status rules.Status `json:"status"`
	// Matter is that of the item as a whole, without its id, origin, bill and children.
	Matter   rules.Matter      `json:"matter"`
	Numbers  []rules.OutsideID `json:"numbers,omitempty"`
	HSCode   string            `json:"hs_code,omitempty"`
	Parts    []Part            `json:"parts"` // in the order of provenance.Item.Parts
	Concerns Concerns          `json:"concerns,omitempty"`
	// EndsAtSale means that the reader's entries end with a sale. That is a gap, not a concern.
	EndsAtSale bool `json:"ends_at_sale,omitempty"`

	// MadeIn is the country of manufacture of the item itself, and not of its parts; "" if not recorded.
	MadeIn string `json:"made_in,omitempty"`
	// Description is that of a piece as a whole. Loose goods have theirs in their part.
	Description *custodyv1.Description `json:"description,omitempty"`
	// Owner is the managing owner. Its role is Consumer or NonMember once the goods are sold outside the ledger.
	Owner       Owner        `json:"owner,omitzero"`
	Corrections []Correction `json:"corrections,omitempty"`
	// CorrectionsOmitted counts the earlier corrections that a signed summary leaves out.
	CorrectionsOmitted int `json:"corrections_omitted,omitempty"`
	// LateNews marks version 2. Without it, a summary lacks what was learned upstream after the goods moved on.
	LateNews bool `json:"late_news,omitempty"`
	// ListsReports marks version 3. Without it, the parts lack the findings of their laboratory reports.
	ListsReports bool `json:"lists_reports,omitempty"`
	// ListsMakers marks version 4. Without it, metal lacks the makers of the bars that it was made of.
	ListsMakers bool `json:"lists_makers,omitempty"`

	lateOriginOmitted bool     // by TakeLateNews
	restated          *Summary // the signed summary that TakeLateNews was given, if that has a restatement
}

// RestatedSince returns the signed summary that s took its late news from, if that summary has a restatement which the
// entries of the item lack. Otherwise it returns nil. This happens to a seller whose entries end before a repair, and
// who restated the goods after that repair.
func (s *Summary) RestatedSince(entries *provenance.Item) *Summary {
	count := func(of *Summary) int { return len(of.Concerns.Filter(Concern.IsRestatement)) }
	if s.restated == nil || count(s.restated) <= count(Of(entries)) {
		return nil
	}
	return s.restated
}

// LacksLateNews reports whether a reader must be told that the summary lacks all or some late news.
func (s *Summary) LacksLateNews() bool { return !s.LateNews || s.lateOriginOmitted }

// SoldOutside reports whether a consumer, or a business outside the ledger, owns the goods.
func (s *Summary) SoldOutside() bool {
	return s.Owner.Role == Consumer || s.Owner.Role == NonMember
}

// Part is goods with an origin of their own: a loose item, a set item or a line of a bill.
type Part struct {
	// Matter has no id and no origin. Its treatments are the recorded ones.
	Matter rules.Matter `json:"matter"`
	// Line is its number in the bill of its piece, from 1; 0 for an item.
	Line int `json:"line,omitempty"`
	// Unlisted marks the part that stands for whatever an incomplete bill leaves out.
	Unlisted    bool                   `json:"unlisted,omitempty"`
	Description *custodyv1.Description `json:"description,omitempty"`
	Numbers     []rules.OutsideID      `json:"numbers,omitempty"`
	// NatureDisputed means that it is recorded as natural, and a document finds otherwise.
	NatureDisputed bool `json:"nature_disputed,omitempty"`
	// FoundTreatments are those that documents name and the record lacks.
	FoundTreatments []string   `json:"found_treatments,omitempty"`
	Origins         []Origin   `json:"origins"` // in the order of provenance.Part.Components
	Route           Route      `json:"route"`
	Chains          []Chain    `json:"chains,omitempty"`
	Documents       []Document `json:"documents,omitempty"` // that still count
	Grading         Grading    `json:"grading,omitzero"`    // of stones
	// Derived means that it was made of, or taken from, another item.
	Derived bool `json:"derived,omitempty"`
	// Kimberley means that certificates that still count cover all of it, or all rough that it was cut from.
	Kimberley bool      `json:"kimberley,omitempty"`
	Gaps      []string  `json:"gaps,omitempty"` // GapMissing, GapOutside
	Screening Screening `json:"screening,omitzero"`
	// Reports are the laboratories' opinions of a single stone. Readers must print ReportsOmitted, which counts the rest.
	Reports        []Report `json:"reports,omitempty"`
	ReportsOmitted int      `json:"reports_omitted,omitempty"`

	// Files has those of the latest documents, except from behind a melt. Only signed summaries have them.
	Files []File `json:"files,omitempty"`
	// NamesOmitted means that more producers, refiners or makers were stated than Origins lists.
	NamesOmitted bool `json:"names_omitted,omitempty"`
}

// Of returns the summary of an item of a graph.
func Of(item *provenance.Item) *Summary {
	cache := &Cache{}
	records := cache.read(item)
	s := cache.summarize(item, records, cache.assess(item, records).list())
	if s.mayHaveReports() {
		s.addReports(item)
	}
	return s
}

func (cache *Cache) summarize(item *provenance.Item, records []record, concerns Concerns) *Summary {
	s := &Summary{
		Status:   item.Status,
		Matter:   anonymous(item.Matter),
		Numbers:  provenance.Part{Item: item}.Numbers(),
		HSCode:   cmp.Or(cache.crossingCode(item), item.HSCode),
		MadeIn:   cache.madeIn(item),
		Concerns: concerns,
		LateNews: cache.lateNews,
	}
	s.ListsMakers = item.Graph() != nil && item.Graph().Edition >= provenance.Edition4
	s.Parts = make([]Part, len(records))
	for i, r := range records {
		s.Parts[i] = r.summarize()
	}
	if item.Matter.Form == custodyv1.Form_FORM_PIECE {
		s.Description = item.Description
	}
	if spans := stageAt(point{item, item.End()}).spans; len(spans) > 0 {
		s.Owner = ownerOf(item.Graph(), spans[len(spans)-1].Title[0].Owner)
	}
	s.Corrections = correctionsOf(item, records)
	s.EndsAtSale = endsAtSale(item)
	for i, p := range s.Parts {
		s.Parts[i].NatureDisputed = p.Matter.Nature == custodyv1.Nature_NATURE_NATURAL && s.Concerns.OfPart(i+1).Has(NatureFound)
		if r := &records[i]; r.revised.adoptedOrigin && !r.disputesOrigin(s.Concerns.OfPart(i+1)) {
			for n := range p.Origins {
				p.Origins[n].Disputed = false
			}
		}
	}
	return s
}

// record is everything that the graph has on one part.
type record struct {
	provenance.PartOrigin
	history   provenance.History // without a path
	course    *course
	stages    []stage // the last, and at least those with corrections or later news
	allStages func() []stage
	cache     *Cache
	all       []record // of the item
	late      lateNews
	revised   revisedPart
}

func (cache *Cache) read(item *provenance.Item) []record {
	records := cache.readOwn(item)
	for i := range records {
		if len(records[i].late.predecessors) > 0 {
			records[i].inherit()
		}
	}
	return records
}

// readOwn leaves out what the parts inherit from earlier records.
func (cache *Cache) readOwn(item *provenance.Item) []record {
	origins := provenance.Origins
	if cache.lateNews {
		origins = provenance.LateOrigins
	}
	parts := origins(item)
	records := make([]record, len(parts))
	for i, part := range parts {
		history := cache.withLateDocuments(part.PaperTrail(), part.Part)
		if i > 0 && records[i-1].sharesCourse(part.Item, history) {
			records[i] = records[i-1]
			records[i].PartOrigin, records[i].history = part, history
			continue
		}
		c := cache.courseOf(part.Part)
		records[i] = record{
			PartOrigin: part, history: history, course: c, cache: cache, all: records,
			stages:    c.stages(func(c *course) []*course { return c.eventful }),
			allStages: sync.OnceValue(func() []stage { return c.stages(func(c *course) []*course { return c.inputs }) }),
		}
	}
	for i := range records {
		records[i].revised = records[i].readRevisions()
		records[i].late = records[i].readLateNews()
	}
	return records
}

// sharesCourse reports whether another part has the course of r: both have only ever been in one item, and have the
// same documents.
func (r record) sharesCourse(item *provenance.Item, h provenance.History) bool {
	return item == r.Item && len(item.Inputs) == 0 &&
		slices.Equal(h.Documents, r.history.Documents) && slices.Equal(h.Superseded, r.history.Superseded)
}

func (r record) summarize() Part {
	p := Part{
		Matter:      anonymous(r.Matter),
		Line:        r.Line,
		Unlisted:    r.Unlisted,
		Description: r.Description(),
		Numbers:     r.Numbers(),
		Origins:     make([]Origin, len(r.Origins)),
		Route:       r.route(),
		Chains:      r.course.chains,
		Derived:     len(r.course.inputs) > 0 || r.Item.IsPortion(),
		Kimberley:   r.course.kimberley,
		Gaps:        r.course.gaps,
		Screening:   r.screening(),
	}
	if r.revised.gained {
		p.Chains = withGaps(p.Chains)
		p.Screening.Gap = true
	}
	if isStone(r.Matter.Material) {
		p.Grading = GradingWords(r.Part)
	}
	mistaken := r.mistakenDocuments()
	for i, o := range r.Origins {
		p.Origins[i] = r.origin(i, mistaken)
		makers := r.makers(i)
		p.Origins[i].Makers = makers.stamps
		p.NamesOmitted = p.NamesOmitted || makers.isOmitted
		if len(r.history.Amendments) > 0 {
			p.Origins[i].Former = r.former(o.Component, p.Origins[i])
		}
	}
	p.Origins = r.withShares(p.Origins, mistaken)
	listed := make([]*provenance.Attestation, 0, len(r.history.Documents))
	for _, a := range r.history.Documents {
		if r.lists(a) {
			listed = append(listed, a)
		}
		if a.Attest.Treatments != nil && a.Objects() && !a.AboutSeveralStones() {
			p.FoundTreatments = union(p.FoundTreatments, r.found(a)...)
		}
	}
	p.Documents = r.cache.count(listed)
	return p
}

// origin summarizes one component, without its former records.
func (r record) origin(component int, mistaken []uint64) Origin {
	from := r.Origins[component]
	var words Origin
	if len(r.Item.Inputs) == 0 { // it has no ancestors whose words other goods share
		words = r.cache.wordsOf(from)
	} else {
		words = r.cache.words.get(from.WordKey(), func(provenance.Key) Origin { return r.cache.wordsOf(from) })
	}
	return r.originFrom(from, words, component, mistaken)
}

// originFrom is origin for a component or one of its shares. words is the result of wordsOf.
func (r record) originFrom(from provenance.Origin, words Origin, component int, mistaken []uint64) Origin {
	o := completeOrigin(words, r.Matter, from)
	o.Slips = r.slips(from, o.Earlier, mistaken)
	r.addLateNames(&o, from, component)
	return o
}

// lists reports whether a document is among those of the part. The paperwork of later owners is not.
func (r record) lists(d *provenance.Attestation) bool {
	later := d.Index >= r.Item.End() && vocabulary.IsCommercial(d.Attest.Kind) && d.Item.MadeBy.Index >= r.Item.MadeBy.Index
	return !later && r.history.Supports(d)
}

func anonymous(m rules.Matter) rules.Matter {
	m.Item = ledger.ItemID{}
	m.Origin = nil
	m.Bill = nil
	m.Children = nil
	return m
}

// union adds values, except "", to an ascending set.
func union(set []string, values ...string) []string {
	for _, v := range values {
		if at, found := slices.BinarySearch(set, v); !found && v != "" {
			set = slices.Insert(slices.Clip(set), at, v)
		}
	}
	return set
}

// joinSets returns the union of two ascending sets. It may be one of them.
func joinSets(a, b []string) []string {
	if len(a) == 0 {
		return slices.Clip(b)
	}
	return union(a, b...)
}

// name returns the stable name of an enum value, such as "grading-report"; "" for zero.
func name(value protoreflect.Enum) string {
	d := value.Descriptor().Values().ByNumber(value.Number())
	if d == nil || value.Number() == 0 {
		return ""
	}
	return vocabulary.Name(d)
}
