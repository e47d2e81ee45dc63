package tradeform

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Point is something that the signer must know. Stops and warnings are printed on the form: they are concerns of the
// goods, or facts against the statement. Notes are advice on gaps and on the choice of form, and are not filed.
type Point struct {
	Item string `json:"item,omitempty"` // the id of an item that was asked about; "" for the form as a whole
	// Concern has the rank, part and values. Its code is the summary's or one of this package.
	summary.Concern
	Subject string `json:"subject,omitempty"` // the item or part, as the form's lines call it
	Text    string `json:"text"`              // a clause without the subject
}

// Filed reports whether the point is printed on the form.
func (p Point) Filed() bool { return p.Rank >= summary.Warning }

// OfForm reports whether the form raises the point, and not the summary.
func (p Point) OfForm() bool { return facts[p.Code] != "" || advice[p.Code] != "" }

// key is equal for points that repeat each other.
func (p Point) key() string { return fmt.Sprint(p.Item, p.Concern) }

// String returns the clause with its subject.
func (p Point) String() string {
	if p.Subject == "" {
		return p.Text
	}
	return p.Subject + ": " + p.Text
}

// Facts against a statement, which are warnings.
const (
	MinedInRussia      summary.Code = "mined-in-russia"
	MaybeRussian       summary.Code = "may-be-mined-in-russia" // Found.Countries
	GrownInRussia      summary.Code = "grown-in-russia"
	OnceRussian        summary.Code = "russia-once-stated"
	ExportedFromRussia summary.Code = "exported-from-russia"
	ImportedToRussia   summary.Code = "imported-to-russia"
	ProcessedInRussia  summary.Code = "processed-in-russia"
	BusinessInRussia   summary.Code = "business-in-russia"
	RouteOnceRussian   summary.Code = "russia-once-on-route"
	OtherPartRussian   summary.Code = "other-part-from-russia" // Detail: the material
	OriginDisputed     summary.Code = "origin-disputed"
	NotGrandfathered   summary.Code = "not-grandfathered"
)

// Advice to the signer, which are notes.
const (
	OriginUnknown   summary.Code = "origin-unknown"
	OriginStated    summary.Code = "origin-only-stated" // Found.Countries
	WeightUnknown   summary.Code = "weight-unknown"
	NatureUnknown   summary.Code = "nature-unknown"
	PartsUnlisted   summary.Code = "parts-unlisted"
	WeightsDiffer   summary.Code = "weights-differ"       // Detail: the weight of the parts
	MetalUnknown    summary.Code = "metal-origin-unknown" // Detail: the metal
	NoPreciousMetal summary.Code = "no-precious-metal"
	NoDiamond       summary.Code = "no-natural-diamond"
	NoWarranty      summary.Code = "no-warranty"
	NotLoose        summary.Code = "not-loose"
	Rough           summary.Code = "rough"
	Light           summary.Code = "below-half-carat"
	LightOnAverage  summary.Code = "average-below-half-carat"
	GrowthUnknown   summary.Code = "growth-country-unknown"
	NoGrownDiamond  summary.Code = "no-laboratory-grown-diamond"
	NoLocation      summary.Code = "no-location-document"
	LicenseNeeded   summary.Code = "license-needed"
)

// In these texts, {} stands for the countries or the detail.
var (
	facts = map[summary.Code]string{
		MinedInRussia:      "the record says that it was mined in Russia",
		MaybeRussian:       "may be mined in Russia; the record says {}",
		GrownInRussia:      "the record names Russia as a country where it was grown",
		OnceRussian:        "a document or an earlier record names Russia as its origin",
		ExportedFromRussia: "Russia is named as its customs origin or country of export",
		ImportedToRussia:   "the record says that it was taken into Russia",
		ProcessedInRussia:  "the record says that it was worked on in Russia",
		BusinessInRussia:   "it, or what it was made of, passed through a business in Russia",
		RouteOnceRussian:   "before a correction, the record named Russia on its route",
		OtherPartRussian:   "the record names Russia as an origin of its {}",
		OriginDisputed:     "where it was mined is disputed",
		NotGrandfathered:   "the record does not call all of it grandfathered",
	}
	advice = map[summary.Code]string{
		OriginUnknown:   "where it was mined is not known",
		OriginStated:    "that it was mined in {} is only stated",
		WeightUnknown:   "its weight is not known",
		NatureUnknown:   "whether it is natural is not known",
		PartsUnlisted:   "its list of parts is incomplete; nothing is known of the rest",
		WeightsDiffer:   "the parts add up to {}, which is not the weight of the goods as a whole",
		MetalUnknown:    "some of the {} has no recorded origin: no standard has a column for it",
		NoPreciousMetal: "there is no gold, silver or platinum metal among the listed parts: a chain of custody of metals does not cover them",
		NoDiamond:       "there is no natural diamond among the listed parts: this form is not for them",
		NoWarranty:      "no warranty that the seller received for it, or for what it was made of, is on the record",
		NotLoose:        "it is set: the other wording is for jewelry",
		Rough:           "rough diamonds need a Kimberley certificate, not this statement",
		Light:           "the statement is asked for from 0.5 ct on",
		LightOnAverage:  LighterStones,
		GrowthUnknown:   "where it was grown is not known",
		NoGrownDiamond:  "there is no laboratory-grown diamond among the listed parts: this form is not for them",
		NoLocation:      "no document on the record says where it was before the ban",
		LicenseNeeded:   "grandfathered stones enter under OFAC's General License 104, which expires; ask your broker whether it is in force",
	}
)

// raise adds a point of the form. The argument says what it is about, and has its values.
func (d *Document) raise(code summary.Code, p Point) {
	p.Code = code
	p.Rank = summary.Note
	if facts[code] != "" {
		p.Rank = summary.Warning
	}
	value := cmp.Or(p.Detail, d.names().Countries(strings.Join(p.Found.Countries, " "), "or"))
	p.Text = strings.Replace(cmp.Or(facts[code], advice[code]), "{}", value, 1)
	d.Points = append(d.Points, p)
}

func (p Point) withDetail(detail string) Point {
	p.Detail = detail
	return p
}

func (p Point) withCountries(countries []string) Point {
	p.Found.Countries = countries
	return p
}

// orderPoints puts the most serious points first, drops repeats, and fills in Warnings.
func (d *Document) orderPoints() {
	slices.SortStableFunc(d.Points, func(a, b Point) int { return cmp.Compare(b.Rank, a.Rank) })
	seen := map[string]bool{}
	d.Points = slices.DeleteFunc(d.Points, func(p Point) bool {
		key := p.key()
		repeated := seen[key]
		seen[key] = true
		return repeated
	})
	for _, p := range d.Points {
		d.Warnings = append(d.Warnings, p.String())
	}
}

// Filed returns the points that are printed on the form.
func (d *Document) Filed() []Point {
	return slices.DeleteFunc(slices.Clone(d.Points), func(p Point) bool { return !p.Filed() })
}

// Advice returns the points that are for the signer alone.
func (d *Document) Advice() []Point { return slices.DeleteFunc(slices.Clone(d.Points), Point.Filed) }
