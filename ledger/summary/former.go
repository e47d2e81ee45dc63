package summary

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Former is what the record said of a component until an amendment. It has no total weight and no count.
type Former struct {
	Matter   rules.Matter `json:"matter"`
	Origin   Origin       `json:"origin"`
	Stone    Size         `json:"stone,omitzero"`
	OnBill   bool         `json:"on_bill,omitempty"`
	Unlisted bool         `json:"unlisted,omitempty"`
	Tariff   Tariff       `json:"tariff,omitzero"`
	// Dates has the month of the amendment, and the evidence filed since. After a restatement that kept the origin
	// or was undone, it has all evidence, and the month of the last amendment that did neither.
	Dates Dates `json:"dates"`
	// Partly means that the amended goods were since mixed with others.
	Partly bool `json:"partly,omitempty"`

	Cause Cause `json:"-"`
}

// former returns the replaced records of a component, whose origin of today is present.
func (r record) former(c provenance.Component, present Origin) (list []Former) {
	var distinct distinctFormers
	all := c.Replacements()
	var begun uint64 // the last amendment that ended the part's dates
	for _, replacement := range all {
		begun = cmp.Or(r.replaced(replacement).endedDates, begun)
	}
	for _, replacement := range all {
		for old := range r.replacedRecords(replacement) {
			f := old.Former
			if old.keepsDates {
				f.Dates = r.dates(MonthOf(begun), 0)
			} else {
				f.Dates = r.dates(MonthOf(old.by.RecordedAt), old.by.Index)
			}
			if r.isRevised() {
				f = f.WithCountries(r.Matter, present)
			}
			list = append(list, f)
			if r.cache.limited && distinct.fillsSummary(f) {
				return list
			}
		}
	}
	return list
}

// replacedIn is a replacement as the parts of one item see it.
type replacedIn struct {
	provenance.Replacement
	item *provenance.Item
}

// replacedParts is what has been read of a replacement. Lines that were amended together share it.
type replacedParts struct {
	endedDates uint64 // the time of the amendment, or 0 if all parts kept their dates
	read       int    // the number of parts that records covers
	records    []replacedRecord
}

// replacedRecord is a Former without the values that depend on its heir.
type replacedRecord struct {
	Former
	by         *provenance.Event
	keepsDates bool
}

func (r record) replaced(replacement provenance.Replacement) *replacedParts {
	return r.cache.replaced.get(replacedIn{replacement, r.Item}, func(replacedIn) *replacedParts {
		for n := range replacement.Len() {
			if old := replacement.At(n); !old.KeepsDates() {
				return &replacedParts{endedDates: old.Amendment.Event.RecordedAt}
			}
		}
		return &replacedParts{}
	})
}

// replacedRecords yields the records of a replacement, and reads no more parts than its caller needs.
func (r record) replacedRecords(replacement provenance.Replacement) iter.Seq[replacedRecord] {
	return func(yield func(replacedRecord) bool) {
		p := r.replaced(replacement)
		for n := 0; ; n++ {
			for ; n == len(p.records) && p.read < replacement.Len(); p.read++ {
				r.readReplaced(p, replacement.At(p.read))
			}
			if n == len(p.records) || !yield(p.records[n]) {
				return
			}
		}
	}
}

func (r record) readReplaced(p *replacedParts, old provenance.Former) {
	if r.cache.addsNothing(old) {
		return
	}
	m, event, code := old.Matter, old.Amendment.Event, old.Amendment.Before.HSCode
	if old.Amendment.IsUndone() {
		code = old.Amendment.After.HSCode
	}
	if old.Item.ID == r.Item.ID {
		old.Item = r.Item // it may be a view
	}
	for _, component := range old.Components {
		o := OriginOf(m, component.Origin())
		f := Former{
			Matter: rules.Matter{Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Species: m.Species},
			Origin: Origin{
				Source: o.Source, Recorded: o.Recorded, Level: o.Level, Disputed: o.Disputed,
				Alternatives: o.Alternatives, Earlier: o.Earlier,
			},
			Stone:    r.formerStone(old, o.Micrograms),
			OnBill:   old.Line > 0,
			Unlisted: old.Unlisted,
			Tariff:   tariffOf(old.Part, code),
			Partly:   old.Partly,
			Cause:    causeOf(event),
		}
		if next := (replacedRecord{f, event, old.KeepsDates()}); !r.cache.limited || !p.hasEnough(next) {
			p.records = append(p.records, next)
		}
	}
}

// hasEnough reports whether another copy of a record cannot change a signed summary. Part.limit drops copies, unless
// it has cut the names of the first.
func (p *replacedParts) hasEnough(next replacedRecord) bool {
	needed := 1
	if names := next.Origin.Earlier; len(names.Producers)+len(names.Refiners)+len(names.RefinerIDs) > 0 {
		needed += formerMax
	}
	for _, known := range p.records {
		if known.Origin.Source == next.Origin.Source && reflect.DeepEqual(known, next) {
			needed--
		}
	}
	return needed <= 0
}

func (f Former) equal(other Former) bool {
	return f.Origin.Source == other.Origin.Source && reflect.DeepEqual(f, other) // the first test is much faster
}

// distinctFormers are replaced records that differ in a signed summary.
type distinctFormers []Former

// fillsSummary adds a record, and reports whether further ones can no longer change a signed summary. Each record
// that Part.limit keeps stands for at most two of these: itself, and one that lacks the names that were cut.
func (list *distinctFormers) fillsSummary(f Former) bool {
	f.Cause = Cause{}
	f.Origin.conceal()
	if !slices.ContainsFunc(*list, f.equal) {
		*list = append(*list, f)
	}
	return len(*list) > 2*formerMax
}

// addsNothing reports whether screening judges a replaced part like the part that it became: the part has kept its
// origin and the size of its stones.
func (cache *Cache) addsNothing(old provenance.Former) bool {
	if !old.KeepsDates() || old.Amendment.IsUndone() {
		return false
	}
	became := cache.editOf(old).became
	return LargestStone(old.Matter, old.Matter.Mass).coarse() == LargestStone(*became, became.Mass).coarse()
}

// formerStone returns the size of the largest stone of a replaced component. After a restatement, a signed summary has
// the exact weight only for a line or a single stone of the reader's own item. Other weights could disclose the size of
// somebody else's goods.
func (r record) formerStone(old provenance.Former, micrograms uint64) Size {
	const point, carat = 2_000, 200_000
	size := LargestStone(old.Matter, micrograms)
	isOwn := old.Item.ID == r.Item.ID && !r.Item.IsPortion() && (old.Line > 0 || old.Matter.Form == custodyv1.Form_FORM_SINGLE)
	if r.cache.limited && old.Amendment.IsRevision() && !isOwn && size.Low > 0 {
		size.Low = max(1, min(carat, size.Low-size.Low%point))
		size.High = max(size.High, size.Low+1)
	}
	return size.coarse()
}

// WithCountries returns the replaced record with every country that was ever stated for the part as it is today.
// Otherwise an owner could first restate a stone to below the size of a ban, and then give it the banned origin.
func (f Former) WithCountries(part rules.Matter, present Origin) Former {
	countries := union(present.Earlier.Countries, strings.Fields(present.Countries)...)
	sources := append([]rules.Source{present.Source}, present.Alternatives...)
	// The origin of a mount says nothing of a stone that was dropped from its bill, nor the reverse.
	if isOtherLine := f.OnBill && isMetal(f.Matter) != isMetal(part); isOtherLine {
		countries = present.Earlier.Countries
		sources = present.Alternatives
	}
	isKnown := map[string]bool{f.Origin.Countries: true}
	for _, s := range f.Origin.Alternatives {
		isKnown[s.Countries] = true
	}
	f.Origin.Alternatives = slices.Clip(f.Origin.Alternatives)
	for _, s := range sources {
		isForAll := s.Countries != "" && s.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
		if isForAll && !isKnown[s.Countries] {
			isKnown[s.Countries] = true
			f.Origin.Alternatives = append(f.Origin.Alternatives, rules.Source{Kind: s.Kind, Countries: s.Countries})
		}
	}
	f.Origin.Earlier.Countries = joinLongSets(f.Origin.Earlier.Countries, without(countries, strings.Fields(f.Origin.Countries)...))
	return f
}

// joinLongSets is like joinSets, and inserts the shorter set into the longer one.
func joinLongSets(a, b []string) []string {
	if len(a) < len(b) {
		a, b = b, a
	}
	return union(a, b...)
}
