package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// locationsMax bounds the locations of all lots of a part.
const locationsMax = 16

// Dates is what exemptions for old stock ask. Each time is the start of its month in UTC, in Unix milliseconds.
type Dates struct {
	// Begun is when the last registration or listing behind the goods was recorded.
	Begun uint64 `json:"begun_month_ms,omitempty"`
	// Lots has the evidence of location. The goods are located if each lot is. It is empty if some have no evidence.
	Lots []Lot `json:"lots,omitempty"`
	// LotsOmitted means that there is too much evidence to list.
	LotsOmitted bool `json:"lots_omitted,omitempty"`
}

// Lot is some of the goods. Any of its locations locates it.
type Lot struct {
	Locations []Location `json:"locations"`
}

// Location is a document that says where goods were.
type Location struct {
	Country  string             `json:"country"`
	Level    custodyv1.Evidence `json:"level"`
	Issued   uint64             `json:"issued_ms,omitempty"`
	Recorded uint64             `json:"recorded_ms"`
}

// sighting is a point with the documents filed after an entry.
type sighting struct {
	point
	since uint64
}

// inputs returns what locates the goods if their own documents do not. No document reaches across an amendment.
func (s sighting) inputs() (list []sighting) {
	_, wasLine := s.item.TakenFrom()
	if !s.isInputs() && (wasLine || s.lastAmended() > 0) {
		return nil
	}
	for _, p := range s.point.inputs() {
		list = append(list, sighting{p, s.since})
	}
	return list
}

// lastAmended returns the entry of the last amendment that ended the item's origin documents, or 0.
func (s sighting) lastAmended() (index uint64) {
	for _, a := range (stage{Item: s.item, left: s.left}).amendments() {
		if !a.KeepsOriginOf(0) {
			index = a.Event.Index
		}
	}
	return index
}

func (s sighting) locations() []Location {
	if s.isInputs() {
		return nil
	}
	s.since = max(s.since, s.lastAmended())
	documents := slices.DeleteFunc(slices.Clone(s.documents()), func(d *provenance.Attestation) bool { return d.Attest.BillLine != 0 })
	if line, ok := s.item.TakenFrom(); ok {
		documents = append(documents, line.Filed()...)
	}
	return locationsOf(documents, s.since, s.item.End())
}

// locationsOf returns the exact locations in the documents between two entries.
func locationsOf(documents []*provenance.Attestation, since, end uint64) (list []Location) {
	for _, d := range documents {
		if d.Attest.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_LOCATION_AT_DATE || d.Index <= since || d.Index >= end {
			continue
		}
		if level := d.Gives(custodyv1.Claim_CLAIM_LOCATION); level != 0 && d.Attest.Country != "" {
			list = append(list, Location{d.Attest.Country, level, d.Attest.IssuedMs, d.RecordedAt})
		}
	}
	return list
}

// foldLocations combines the locations of a part with the results for what it was made of.
func foldLocations[V any](m *memo[sighting, V], part provenance.Part, since uint64, combine func([]Location, []V) V) V {
	if part.Line > 0 {
		return combine(locationsOf(part.Filed(), since, part.Item.End()), nil)
	}
	last := sighting{point{part.Item, part.Item.End()}, since}
	return m.fold(last, sighting.inputs, func(s sighting, inputs []V) V { return combine(s.locations(), inputs) })
}

// Located reports whether documents filed after an entry locate all of a part. counts gets their exact times.
func Located(part provenance.Part, since uint64, counts func(Location) bool) bool {
	return foldLocations(new(memo[sighting, bool]), part, since, func(own []Location, inputs []bool) bool {
		return slices.ContainsFunc(own, counts) || len(inputs) > 0 && !slices.Contains(inputs, false)
	})
}

func (r record) dates(begun, since uint64) Dates {
	d := foldLocations(&r.cache.lots, r.Part, since, combineLots)
	d.Begun = begun
	return d
}

func combineLots(own []Location, inputs []Dates) (d Dates) {
	if len(inputs) == 0 || slices.ContainsFunc(inputs, func(in Dates) bool { return len(in.Lots) == 0 && !in.LotsOmitted }) {
		if len(own) == 0 {
			return d
		}
		inputs = []Dates{{Lots: []Lot{{}}}}
	}
	var count int
	for _, in := range inputs {
		for _, lot := range in.Lots {
			lot = lot.with(own)
			if !slices.ContainsFunc(d.Lots, func(other Lot) bool { return slices.Equal(other.Locations, lot.Locations) }) {
				d.Lots = append(d.Lots, lot)
				count += len(lot.Locations)
			}
		}
		if in.LotsOmitted || count > locationsMax {
			return Dates{LotsOmitted: true}
		}
	}
	return d
}

func (lot Lot) with(exact []Location) Lot {
	for _, l := range exact {
		if l.Issued != 0 {
			l.Issued = max(1, MonthOf(l.Issued)) // 0 means undated
		}
		l.Recorded = MonthOf(l.Recorded)
		if len(lot.Locations) <= locationsMax && !slices.Contains(lot.Locations, l) {
			lot.Locations = append(slices.Clip(lot.Locations), l)
		}
	}
	return lot
}
