package telling

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OriginRow is one material in a table that says the same as OriginOf.
type OriginRow struct {
	Material string // such as "diamonds"
	Parts    string // with weights and treatments
	Stone    bool
	Place    string           // such as "mined in Canada" or "unknown"
	Basis    provenance.Basis // the weakest; none if the origin is unknown or disputed
	Disputed bool
	// IsOpinion means that Place rests only on origin reports, which are opinions from the stone alone.
	IsOpinion bool
	Who       string // empty if Basis says it all
	Notes     string // refiners, contrary findings, and other countries that the record names

	onlyGrown bool
	ownNotes  string // Notes without the removed stones
}

// WithoutRemoved returns the row for a paper that names the removed stones elsewhere; see RemovedStonesOf.
func (r OriginRow) WithoutRemoved() OriginRow {
	r.Notes = r.ownNotes
	return r
}

func (r *OriginRow) setNotes(own []string, removed RemovedStones) {
	r.ownNotes = joinCommas(own)
	r.Notes = joinCommas(append(own, removed.Clauses()...))
}

// OnlyGrown reports whether Place says no more than Material does: that the stone is laboratory-grown.
func (r OriginRow) OnlyGrown() bool { return r.onlyGrown }

// BasisLegend explains a basis in a table's legend.
func BasisLegend(b provenance.Basis) string {
	return [...]string{"Nobody has said", "Seller's statement", "Document on file, not verified", "Confirmed by an accredited issuer"}[b]
}

// TagNameOf is PartNameOf, and marks the total weight of several stones as ctw.
func TagNameOf(part summary.Part) string { return Tag{Total: true, Scale: true}.PartName(part) }

// OriginRows is like the function OriginRows, with the tag's weights of metal.
func (t Tag) OriginRows(s *summary.Summary) (rows []OriginRow) {
	t.Total = true
	for _, g := range originGroups(s, t.ShopNotes()) {
		rows = append(rows, g.row(t))
	}
	return rows
}

func (g originGroup) row(t Tag) OriginRow {
	r := OriginRow{Material: g.name, Stone: IsStone(g.parts[0].Matter.Material), Place: "unknown"}
	var parts []string
	for _, p := range g.parts {
		if !p.Unlisted {
			parts = append(parts, strings.TrimSuffix(t.PartName(p)+NatureMark(p)+", "+TreatmentWords(p.Treatments()), ", "))
		}
	}
	r.Parts = strings.Join(parts, "; ")
	known := slices.DeleteFunc(slices.Clone(g.origins), isUnknown)
	if len(known) == 0 {
		r.setNotes(originNotes(g.origins), g.removed)
		return r
	}
	findings, found := g.contraryFindings()
	r.setNotes(append(findings, originNotes(g.origins, found...)...), g.removed)
	if r.Place = placeClause(known, g.isGrown()); len(known) < len(g.origins) {
		r.Place = "some " + r.Place + ", the rest unknown"
	}
	if r.Disputed = len(findings) > 0 || slices.ContainsFunc(known, func(o summary.Origin) bool { return o.Disputed }); r.Disputed {
		r.Place = "disputed: " + r.Place
		return r
	}
	r.onlyGrown = g.isGrown() && !slices.ContainsFunc(g.origins, func(o summary.Origin) bool {
		return o.Kind != custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || o.Countries != "" || o.Producer != ""
	})
	word := weakestWord(known)
	r.IsOpinion = isOpinion(word)
	r.Basis = max(word.Basis, provenance.BasisSeller)
	switch {
	case word.Basis == provenance.BasisCopy:
		var names []string
		for _, d := range word.Documents {
			names = addOnce(names, DocumentNameOf(d))
		}
		r.Who = List(names[:min(len(names), documentsMax)], "and")
	case word.Basis == provenance.BasisIssuer:
		r.Who = SayerOf(word, Seller)
	case slices.ContainsFunc(known, isDowngraded):
		r.Who = "an owner's correction"
	case isAllLate(known):
		r.Who = Recorder
	}
	return r
}
