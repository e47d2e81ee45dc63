package screen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// statement is how a rule answers for something that was stated beside a component's mining origin.
type statement struct {
	answer answer
	text   string
}

// statements asks a rule about the refiner, about other origins that were stated for all of the
// component, and about whatever else was ever stated. The last may concern only a part of what it
// was made of, so it leaves the verdict open and never flags.
func (j *judged) statements(f *Facts, listed nameList) (list []statement) {
	seen := map[string]bool{}
	add := func(got answer, format, what string) {
		if got > no && !seen[what] {
			seen[what] = true
			list = append(list, statement{got, fmt.Sprintf(format, what)})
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
	add(name(f.Refiner), "refined by %s", f.Refiner)
	add(id(f.RefinerID), "refined by %s", f.RefinerID)
	if why := j.unconfirmed(f); why != "" {
		add(maybe, "%s", why)
	}
	const other = "a document or an earlier record names %s for all of it"
	for _, s := range f.Alternatives {
		countries := strings.Fields(s.Countries)
		if len(countries) > 0 && !slices.ContainsFunc(countries, func(c string) bool { return j.country(c) != yes }) {
			add(yes, other, strings.Join(countries, " or "))
		}
		add(name(s.Producer), other, s.Producer)
		add(name(s.Refiner), other, s.Refiner)
		add(id(s.RefinerID), other, s.RefinerID)
	}
	const earlier = "%s was once stated for it, or for something that it was made of"
	for _, country := range f.Earlier.Countries {
		add(min(maybe, j.country(country)), earlier, country)
	}
	for _, text := range slices.Concat(f.Earlier.Producers, f.Earlier.Refiners) {
		add(min(maybe, name(text)), earlier, text)
	}
	for _, text := range f.Earlier.RefinerIDs {
		add(min(maybe, id(text)), earlier, text)
	}
	return list
}

// addWarnings turns what speaks against a component into alerts.
func (f *Facts) addWarnings(item *provenance.Item, warnings []provenance.Warning) {
	for _, w := range warnings {
		switch w.Code {
		case provenance.WarningCorrected: // it adds to what was ever stated
			continue
		case provenance.WarningDowngraded:
			f.NatureOpen = f.NatureOpen || downgradesNature(w.Event)
			continue
		}
		f.NatureOpen = f.NatureOpen || w.OfNature()
		text := strings.TrimSuffix(telling.Names{}.Warning(w), ".")
		alert := Doubt{Text: text}
		if first, rest, _ := strings.Cut(text, " "); slices.Contains([]string{"A", "An", "The"}, first) {
			alert.Text = strings.ToLower(first) + " " + rest
		}
		if w.Advisory == nil { // a list does not tell the entry
			alert.Step = step(item, w.Event, strings.ReplaceAll(string(w.Code), "_", " "))
		}
		f.Alerts = append(f.Alerts, alert)
	}
}

// addUpheld adds an alert for each upheld dispute. Without it, a ruling against goods would end the doubt that the
// open dispute raised.
func (f *Facts) addUpheld(item *provenance.Item) {
	for _, u := range item.OwnUpheldDisputes() {
		f.NatureOpen = f.NatureOpen || u.Ground == custodyv1.DisputeGround_DISPUTE_GROUND_NATURE
		f.Alerts = append(f.Alerts, Doubt{
			Text: telling.Upheld(u.Ground),
			Step: Step{Item: u.Item, Event: u.Ruling, Index: u.Index, What: "ruling"},
		})
	}
}

const unchecked = "later news on its documents, or on what it was made of, was not checked; " +
	"screen it again online, or get a new proof file with its advisories"

// lacksNews reports whether an item has documents or ancestors, and the graph may lack what was said of them later.
func lacksNews(item *provenance.Item) bool {
	return !item.UpstreamChecked() && len(item.Inputs)+len(item.Attestations) > 0
}

// strayWarnings returns the red advisories of an item that belong to none of its components.
func strayWarnings(item *provenance.Item) []provenance.Warning {
	if list, _ := item.Advisories(); len(list.Advisories) == 0 {
		return nil
	}
	placed := provenance.Warnings(provenance.Origins(item)...)
	return slices.DeleteFunc(item.Warnings(), func(w provenance.Warning) bool { return slices.Contains(placed, w) })
}

func downgradesNature(e *provenance.Event) bool {
	body, _ := e.Body.(*custodyv1.Downgrade)
	return body.GetNature() != 0
}
