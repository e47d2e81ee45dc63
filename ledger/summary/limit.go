package summary

import (
	"slices"
	"strings"
)

// Limits of a signed summary. None of them drops a country or a stop.
const (
	originsApartMax = 8  // origins of a part that each list their own earlier countries
	namesMax        = 48 // earlier producers and refiners of a part
	issuersMax      = 8  // named issuers in a list of documents
	repeatsMax      = 8  // warnings or notes with the same code, rank and part
)

func (p *Part) limit() {
	if len(p.Origins) > originsApartMax {
		p.poolEarlier()
	}
	room := namesMax
	for i := range p.Origins {
		o := &p.Origins[i]
		for _, names := range []*[]string{&o.Earlier.Refiners, &o.Earlier.RefinerIDs, &o.Earlier.Producers} {
			if len(*names) > room {
				*names = nil
				p.NamesOmitted = true
			}
			room -= len(*names)
		}
		o.Word.Documents = limitIssuers(o.Word.Documents)
		o.ProducerWord.Documents = limitIssuers(o.ProducerWord.Documents)
	}
	p.Documents = limitIssuers(p.Documents)
}

// poolEarlier lists what was ever stated once for all origins of the same metal and kind.
func (p *Part) poolEarlier() {
	for i := range p.Origins {
		o := &p.Origins[i]
		for _, before := range p.Origins[:i] {
			if before.Metal != o.Metal || before.Kind != o.Kind {
				continue
			}
			e, listed := &o.Earlier, before.Earlier
			e.Countries = without(e.Countries, slices.Concat(listed.Countries, strings.Fields(before.Countries))...)
			e.Producers = without(e.Producers, listed.Producers...)
			e.Refiners = without(e.Refiners, listed.Refiners...)
			e.RefinerIDs = without(e.RefinerIDs, listed.RefinerIDs...)
		}
	}
}

// limitIssuers counts the documents of a long list by kind and basis alone.
func limitIssuers(documents []Document) (limited []Document) {
	if len(documents) <= issuersMax {
		return documents
	}
	for _, d := range documents {
		if sameKind := countFunc(documents, func(other Document) bool { return other.Kind == d.Kind }); sameKind > issuersMax {
			d.Issuer = ""
		}
		limited = countDocument(limited, d)
	}
	return limited
}

// limitConcerns drops further repeats of a warning or a note, unless they name another country, nature or treatment.
func limitConcerns(list Concerns) (limited Concerns) {
	type kind struct {
		code Code
		rank Rank
		part int
	}
	repeats, named := map[kind]int{}, map[kind][]string{}
	for _, c := range list {
		k := kind{c.Code, c.Rank, c.Part}
		values := slices.Concat(c.Found.Countries, c.Was.Countries, c.Found.Treatments, []string{c.Found.Nature})
		for _, change := range c.Changes {
			if change.Field == FieldCountries {
				values = append(values, strings.Fields(change.Was+" "+change.Now)...)
			}
		}
		all := union(named[k], values...)
		if repeats[k]++; c.Rank == Stop || repeats[k] <= repeatsMax || len(all) > len(named[k]) {
			limited = append(limited, c)
		}
		named[k] = all
	}
	return limited
}

func countFunc[T any](list []T, counts func(T) bool) (n int) {
	for _, x := range list {
		if counts(x) {
			n++
		}
	}
	return n
}
