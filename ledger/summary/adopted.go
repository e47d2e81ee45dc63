package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// dropAdopted removes each finding that a restatement has made the record agree with (SPEC.md, section 22.11). It must
// run after all concerns are collected, and only for the summary's own item. Earlier views and later records of the
// goods may still have the old value, and must still get the finding.
func (a *assessment) dropAdopted() {
	a.found = slices.DeleteFunc(a.found, func(c Concern) bool {
		isFinding := (c.Code == NatureFound || c.Code == OriginFound) && !c.Past
		isOfOnePart := c.Part > 0 || len(a.records) == 1
		if !isFinding || !isOfOnePart {
			return false
		}
		r := &a.records[max(c.Part, 1)-1]
		if !r.hasAdopted(c.Found) {
			return false
		}
		r.revised.adoptedOrigin = r.revised.adoptedOrigin || c.Code == OriginFound
		return true
	})
}

// hasAdopted reports whether a restatement has made the part's record agree with a finding. Making a value unknown is
// not agreement.
func (r record) hasAdopted(f Finding) bool {
	present := r.revised.traits
	if f.Nature != "" {
		return r.hasRevised(FieldNature) && present.has(FieldNature, f.Nature)
	}
	isBlank := f.Kind+f.Producer+f.Refiner == "" && len(f.Countries) == 0
	if isBlank || !r.hasRevised(FieldNature, FieldOrigin, FieldCountries, FieldProducer, FieldRefiner) {
		return false
	}
	findsGrown := f.Kind == name(custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN)

	// A finding of countries has no kind, so only its document tells "grown in China" from "mined in China".
	for _, d := range r.history.Documents {
		if len(f.Countries) == 0 || !d.Objects() || !slices.Equal(d.Attest.Countries, f.Countries) {
			continue
		}
		if provenance.Contradicted(d.Attest, r.Matter).Kind != 0 {
			return false
		}
		findsGrown = findsGrown || d.Attest.OriginKind == custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	}

	// Compare the finding with each recorded source.
	becameGrown := findsGrown && r.Matter.Nature == custodyv1.Nature_NATURE_LAB_GROWN && r.hasRevised(FieldNature)
	hasName := func(field Field, recorded, found string) bool {
		return found == "" || strings.EqualFold(recorded, found) || recorded == "" && !r.hasRevised(field)
	}
	var countries []string
	for _, c := range r.Matter.Origin {
		if c.Metal != provenance.MainMetal(r.Matter) {
			continue
		}
		hasKind := f.Kind == "" || f.Kind == name(c.Kind)
		hasPlace := becameGrown || hasKind && (len(f.Countries) == 0 || c.Countries != "")
		if !hasPlace || !hasName(FieldProducer, c.Producer, f.Producer) || !hasName(FieldRefiner, c.Refiner, f.Refiner) {
			return false
		}
		countries = union(countries, strings.Fields(c.Countries)...)
	}
	return len(f.Countries) == 0 || slices.Equal(countries, f.Countries) || becameGrown && len(countries) == 0
}

// hasRevised reports whether a restatement changed one of the fields, in the part itself or in what it was made of.
func (r record) hasRevised(fields ...Field) bool {
	isMeant := func(c Change) bool { return slices.Contains(fields, c.Field) }
	return slices.ContainsFunc(r.revised.own, func(e *edit) bool {
		return e.Amendment.IsRevision() && slices.ContainsFunc(e.changes, isMeant)
	})
}

// disputesOrigin reports whether anything but adopted findings disputes the origin of a part with some concerns.
func (r record) disputesOrigin(concerns Concerns) bool {
	return len(r.history.Revisions) > 0 || slices.ContainsFunc(concerns, func(c Concern) bool {
		return c.Code == OriginFound && !c.Past || c.Code == DisputeOpen || c.Code == DisputeUpheld
	})
}

// IsRestatement reports whether the concern is the note of a restatement.
func (c Concern) IsRestatement() bool { return c.Code == Amended && c.Ground == ByOwner }

// HasAdopted reports whether the concerns of a summary lack the finding of an advisory, because a restatement has put
// that finding on the record. Advisory lists keep such findings. The summary must not be older than the advisory.
func (list Concerns) HasAdopted(advised Concern) bool {
	fields := []Field{FieldNature}
	if advised.Code == OriginFound {
		fields = append(fields, FieldOrigin, FieldCountries, FieldProducer, FieldRefiner)
	} else if advised.Code != NatureFound {
		return false
	}
	revises := func(c Concern) bool {
		return c.IsRestatement() && slices.ContainsFunc(c.Changes, func(made Change) bool { return slices.Contains(fields, made.Field) })
	}
	remains := func(c Concern) bool {
		return c.Code == advised.Code && len(without(advised.Found.Countries, c.Found.Countries...)) == 0
	}
	return advised.Scope != Unconfirmed && slices.ContainsFunc(list, revises) && !slices.ContainsFunc(list, remains)
}
