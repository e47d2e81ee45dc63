package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// Limits of a signed summary. None of them drops a country of origin, or the last stop of a code.
const (
	formerMax      = 8 // replaced records of a part
	correctionsMax = 16
	namesMax       = 48 // earlier producers and refiners of a part
	issuersMax     = 16 // named issuers of one kind of document, or of the origins of a part
	repeatsMax     = 8  // warnings or notes with the same code, rank and part
)

func (s *Summary) limitCorrections() {
	s.CorrectionsOmitted = max(0, len(s.Corrections)-correctionsMax)
	s.Corrections = s.Corrections[s.CorrectionsOmitted:]
}

func (p *Part) limit() {
	names, formers := namesMax, formerMax
	for i := range p.Origins {
		o := &p.Origins[i]
		names = p.limitNames(o, names)
		all := o.Former
		o.Former = nil
		for _, f := range all {
			switch {
			case slices.ContainsFunc(o.Former, f.equal):
			case formers == 0:
				p.Screening.FormerOmitted = true
			default:
				formers--
				names = p.limitNames(&f.Origin, names)
				o.Former = append(o.Former, f)
			}
		}
		o.Word.limit(max(1, issuersMax/len(p.Origins)))
		o.ProducerWord.limit(max(1, issuersMax/len(p.Origins)))
	}
}

// limitNames drops the lists of earlier names that do not fit, and returns the room that is left.
func (p *Part) limitNames(o *Origin, room int) int {
	lists := func(m *provenance.Mentions) []*[]string { return []*[]string{&m.Refiners, &m.RefinerIDs, &m.Producers} }
	for i, names := range lists(&o.Earlier) {
		if len(*names) > room {
			*names = nil
			*lists(&o.Slips)[i] = nil
			p.NamesOmitted = true
		}
		room -= len(*names)
	}
	return room
}

// limit names at most so many issuers.
func (w *Word) limit(issuers int) {
	if len(w.Documents) > issuers {
		w.Documents = countDocuments(w.Documents, func(d Document) Document { return d }, issuers)
	}
	w.MoreIssuers = max(0, len(w.Issuers)-issuers)
	w.Issuers = w.Issuers[:len(w.Issuers)-w.MoreIssuers]
}

var keptFields = []Field{FieldCountries, FieldProcessedIn, FieldCustomsOrigin, FieldExportedFrom, FieldNature, FieldTreatments}

// limitConcerns drops further repeats of a warning or a note, unless they name another country, nature, treatment or ground.
// Late news is counted apart and more strictly, since its author does not own the goods. Their origins have its countries.
func limitConcerns(list Concerns) (limited Concerns) {
	type kind struct {
		code Code
		rank Rank
		part int
		late bool
	}
	var kept memo[changesID, []string]
	repeats, named := map[kind]int{}, map[kind][]string{}
	for _, c := range list {
		k := kind{c.Code, c.Rank, c.Part, c.Via != ""}
		values := slices.Concat(c.Found.Treatments, []string{c.Found.Nature, c.Ground})
		if !k.late {
			values = slices.Concat(values, c.Found.Countries, c.Was.Countries)
		}
		changed := kept.get(c.Changes.id(), func(changesID) []string { return keptValues(c.Changes) })
		all := union(joinLongSets(named[k], changed), values...)
		if repeats[k]++; c.Rank == Stop && !k.late || repeats[k] <= repeatsMax || len(all) > len(named[k]) {
			limited = append(limited, c)
		}
		named[k] = all
	}
	return limited
}

// keptValues returns the set of the old and new values of keptFields.
func keptValues(changes Changes) (values []string) {
	for _, c := range changes {
		if slices.Contains(keptFields, c.Field) {
			values = union(values, strings.Fields(c.Was+" "+c.Now)...)
		}
	}
	return values
}
