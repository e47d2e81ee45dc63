package screen

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Former is what the record said of a component until an amendment. Only what was stated counts: its gaps do not.
type Former struct {
	Facts
	What   string // the goods, in words
	Step   Step   // the amendment
	Partly bool   // the goods were since mixed with others, so that it cannot flag
}

// addFormer adds the records that amendments replaced. They share the route and the owners of f.
func (f *Facts) addFormer(part provenance.Part, c provenance.Component) {
	present := *f
	for _, old := range c.Former() {
		event := old.Amendment.Event
		if part.Line == 0 {
			f.Begun = max(f.Begun, event.RecordedAt)
		}
		for _, component := range old.Components {
			was := present
			was.setGoods(old.Part, component.Origin())
			was.former = true
			was.NatureOpen = was.NatureOpen || present.NatureOpen
			was.Set = old.Line > 0 || present.Set && part.Item.Matter.Form != custodyv1.Form_FORM_PIECE
			if old.Line == 0 {
				was.HSCode = old.Amendment.Before.HSCode
			}
			was.Begun = max(was.Begun, event.RecordedAt)
			was.Shown = func(l Located) bool { return located(part, l, event.Index) }
			f.Former = append(f.Former, Former{was, what(old.Part, component), step(old.Item, event, "amended"), old.Partly})
		}
	}
}

// byFormer returns the worst verdict on the replaced records, with the reasons of those that are worse than present.
func (s *Screener) byFormer(f *Facts, present Verdict) (worst Verdict, reasons []Reason) {
	for _, former := range f.Former {
		was := former.withoutPlaceholder()
		if was.Unlisted {
			continue
		}
		limit := Flagged
		if former.Partly {
			limit = Undetermined
		}
		rules, face := s.covering(was), statedFace(was)
		stones, times := s.stones(was, rules), s.times(was, rules)
		verdict := min(limit, judge(rules, s.classed(face, rules, stones, times)))
		if worst = max(worst, verdict); verdict <= present {
			continue
		}
		for _, r := range s.reasons(was, rules, nil, face, nil, stones, times) {
			r.Verdict = min(limit, r.Verdict)
			r.Texts = slices.Insert(r.Texts, 0, "before an amendment, the record had "+former.What)
			r.Steps = append(r.Steps, former.Step)
			reasons = append(reasons, r)
		}
	}
	return worst, reasons
}

// statedFace is like face, but takes what is unknown for harmless.
func statedFace(f *Facts) box {
	b := box{
		countries: f.Countries,
		producers: []string{cmp.Or(plain(f.Producer), nobody)},
		owned:     []custodyv1.StateOwnership{f.StateOwnership},
	}
	if len(b.countries) == 0 {
		b.countries = append(slices.Clone(f.someFrom), "")
	}
	return b
}

// withoutDemands returns the rule without its demands for evidence, which a replaced record can no longer meet.
func (r Rule) withoutDemands() *Rule {
	r.NeedsIssuer = false
	r.SilencePermitted = true
	return &r
}
