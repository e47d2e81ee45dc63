package screen

import (
	"fmt"
	"slices"
	"strings"
)

// statement is how a rule answers for something that was stated beside a component's mining origin.
type statement struct {
	answer                   answer
	format                   string
	what                     any  // the argument of format
	onceStated, needsEntries bool // as in Reason
}

// statements asks a rule about the refiner and the maker of a bar, about other origins that were stated for all of the
// component, and about whatever else was ever stated. The last may concern only a part of what it
// was made of, so it leaves the verdict open and never flags.
func (j *judged) statements(f *Facts, listed nameList, stamps spellings) (list []statement) {
	seen := map[string]answer{} // a name is told again only if it matches better in another role
	add := func(got answer, format string, what any) {
		if key := fmt.Sprint(what); got > max(no, seen[key]) {
			seen[key] = got
			list = append(list, statement{answer: got, format: format, what: what})
		}
	}
	omitted := func(what string) {
		list = append(list, statement{answer: maybe, format: "the summary does not %s", what: what + screenFullRecord, needsEntries: true})
	}
	earlier := func(got answer, what any) {
		before := len(list)
		add(min(maybe, got), "%s was once stated for it, or for something that it was made of", what)
		if len(list) > before {
			list[before].onceStated = got == yes
		}
	}
	name := func(text string) answer {
		switch {
		case text == "":
			return no
		case j.named[plain(text)]:
			return yes
		case len(j.Owners) > 0:
			return max(listed.match(text), j.had.of(plain(text)))
		}
		return listed.match(text)
	}
	id := func(text string) answer {
		if text != "" && j.named[plain(text)] {
			return yes
		}
		return no
	}
	maker := func(stamp string) answer { return name(stamps.spellOut(stamp)) }
	refiner := func(text string) answer { // see LatinName
		if text != "" && isStamp(text) {
			return max(name(text), maker(text))
		}
		return name(text)
	}
	add(j.mines.match(f.Mine), "from the mine %s", f.Mine)
	add(refiner(f.Refiner), "refined by %s", f.Refiner)
	for _, text := range f.RefinedBy {
		add(refiner(text), "refined by %s", text)
	}
	add(id(f.RefinerID), "refined by %s", f.RefinerID)
	for _, stamp := range f.Makers {
		add(maker(stamp), "the bar's serial names the maker %s", stamp)
	}
	for _, stamp := range f.formerIssuers {
		add(maker(stamp), "an earlier record has a serial or report number of %s", stamp)
	}
	if why := j.unconfirmed(f); why != "" && j.needsIssuerID(f) {
		omitted("identify every issuer")
	} else if why != "" {
		add(maybe, "%s", why)
	}
	const other = "a document or an earlier record names %s for all of it"
	for _, s := range f.Alternatives {
		countries := strings.Fields(s.Countries)
		if len(countries) > 0 && !slices.ContainsFunc(countries, func(c string) bool { return j.country(c) != yes }) {
			add(yes, other, anyOf(countries...))
		}
		add(j.mines.match(s.Mine), other, s.Mine)
		add(name(s.Producer), other, s.Producer)
		add(refiner(s.Refiner), other, s.Refiner)
		add(id(s.RefinerID), other, s.RefinerID)
	}
	for _, country := range f.Earlier.Countries {
		earlier(j.country(country), anyOf(country))
	}
	for _, text := range slices.Concat(f.Earlier.Producers, f.Earlier.Refiners) {
		earlier(name(text), text)
	}
	for _, text := range f.Earlier.RefinerIDs {
		earlier(id(text), text)
	}
	for _, stamp := range f.upstreamMakers {
		earlier(maker(stamp), stamp)
	}
	if f.anonymous && len(j.Parties) > 0 {
		omitted("say which businesses had the goods")
	}
	if f.namesOmitted && len(j.Producers)+len(j.Owners) > 0 {
		omitted("name every producer and refiner")
	}
	if f.makersOmitted && len(j.Producers)+len(j.Owners) > 0 {
		list = append(list, statement{answer: maybe, format: "%s", what: makersOmitted, needsEntries: true})
	}
	return list
}
