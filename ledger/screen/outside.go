package screen

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// addPasts adds the owners and places that suppliers state from before the registration. They close no gap in
// the owners, and count even if their document does not.
func (f *Facts) addPasts(h provenance.History) {
	for _, d := range h.Documents {
		past := d.Past()
		if past == nil {
			continue
		}
		at := step(d.About, d.Event, "stated by a supplier")
		for _, o := range past.Owners {
			f.Hands = append(slices.Clip(f.Hands), Hand{Country: o.Country, Step: at})
			f.Gap = true
		}
		for place, countries := range [placesCount][]string{past.ExportedFrom, past.ProcessedIn, past.CustomsOrigin} {
			for _, country := range countries {
				f.Places = append(slices.Clip(f.Places), Saying{Place(place), country, at})
				f.Silent[place] = f.Silent[place] && !h.Supports(d)
			}
		}
	}
}

// addVoided adds the countries of an item's voided releases during a span. The zero span stands for all time.
func (p *past) addVoided(at *provenance.Item, while provenance.Span) {
	for _, span := range at.Voided {
		released := span.From.Index
		if (while.From == nil || while.From.Index < released) && (while.To == nil || released < while.To.Index) {
			p.hands = append(p.hands, Hand{Country: span.Custody.Outside.Country, Step: step(at, span.From, "released"), Voided: true})
		}
	}
}
