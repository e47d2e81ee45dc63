package summary

import (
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
	// Dates has the month of the amendment, and the evidence filed since. After a revision that kept the origin or
	// was undone, it has all evidence, and the month of the last other amendment.
	Dates Dates `json:"dates"`
	// Partly means that the amended goods were since mixed with others.
	Partly bool `json:"partly,omitempty"`

	Cause Cause `json:"-"`
}

// former returns the replaced records of a component, whose origin of today is present.
func (r record) former(c provenance.Component, present Origin) (list []Former) {
	var distinct distinctFormers
	all := c.Former()
	var begun uint64 // the last amendment that ended the part's dates
	for _, old := range all {
		if !old.KeepsDates() {
			begun = old.Amendment.Event.RecordedAt
		}
	}
	for _, old := range all {
		if r.cache.addsNothing(old) {
			continue
		}
		m, event := old.Matter, old.Amendment.Event
		month, since, code := MonthOf(event.RecordedAt), event.Index, old.Amendment.Before.HSCode
		if old.KeepsDates() {
			month, since = MonthOf(begun), 0
		}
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
				Dates:    r.dates(month, since),
				Partly:   old.Partly,
				Cause:    causeOf(event),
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

// distinctFormers are replaced records that differ in a signed summary.
type distinctFormers []Former

// fillsSummary adds a record, and reports whether further ones can no longer change a signed summary. Each record
// that Part.limit keeps stands for at most two of these: itself, and one that lacks the names that were cut.
func (list *distinctFormers) fillsSummary(f Former) bool {
	f.Cause = Cause{}
	f.Origin.conceal()
	if !slices.ContainsFunc(*list, func(other Former) bool { return reflect.DeepEqual(other, f) }) {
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

// formerStone returns the size of the largest stone of a replaced component. After a revision, a signed summary has
// the exact weight only of the reader's own single stone, since other weights could give away the size of a lot.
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
// Otherwise an owner could first revise a stone to below the size of a ban, and then give it the banned origin.
func (f Former) WithCountries(part rules.Matter, present Origin) Former {
	countries := union(present.Earlier.Countries, strings.Fields(present.Countries)...)
	sources := append([]rules.Source{present.Source}, present.Alternatives...)
	// The origin of a mount says nothing of a stone that was dropped from its bill, nor the reverse.
	if isOtherLine := f.OnBill && isMetal(f.Matter) != isMetal(part); isOtherLine {
		countries = present.Earlier.Countries
		sources = present.Alternatives
	}
	for _, s := range sources {
		isKnown := func(other rules.Source) bool { return other.Countries == s.Countries }
		isForAll := s.Countries != "" && s.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
		if isForAll && !isKnown(f.Origin.Source) && !slices.ContainsFunc(f.Origin.Alternatives, isKnown) {
			f.Origin.Alternatives = append(slices.Clip(f.Origin.Alternatives), rules.Source{Kind: s.Kind, Countries: s.Countries})
		}
	}
	f.Origin.Earlier.Countries = union(f.Origin.Earlier.Countries, without(countries, strings.Fields(f.Origin.Countries)...)...)
	return f
}
