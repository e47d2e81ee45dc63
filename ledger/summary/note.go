package summary

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// cutLossMax is the loss in cutting, in thousandths, above which a note is raised. Rough of good shape keeps a third
// to a half, and little is left of a stone that was swapped.
const cutLossMax = 850

// addNotes adds what is unusual in the past of a part.
func (a *assessment) addNotes(part int, r record) {
	if r.Line > 0 {
		for _, c := range r.Components {
			if !provenance.Cultivated(c.Kind) && c.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
				a.addUnusualCountries(part, r.Matter.Material, c.Metal, strings.Fields(c.Countries), r.ListedBy())
			}
		}
	}
	for _, c := range r.course.notes {
		a.add(part, c, nil)
	}
}

func (s stage) notes() []Concern {
	var a assessment
	switch made := s.MadeBy.Body.(type) {
	case *custodyv1.ItemRegister:
		if s.restated == nil {
			a.addRegistration(s.Item, made.Acquisition, made, s.MadeBy)
		} else {
			e := s.restated.Event
			a.addRegistration(e.Named[0], made.Acquisition, e.Body.(*custodyv1.Amend).Goods, e)
		}
	case *custodyv1.Transform:
		if lost := cutLoss(s.MadeBy, made); lost > cutLossMax {
			a.add(0, Concern{Code: CutLoss, Count: lost}, s.MadeBy)
		}
	}
	for _, d := range s.Disputes {
		aboutMatter := d.Ground != custodyv1.DisputeGround_DISPUTE_GROUND_TITLE && d.Ground != custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY
		if aboutMatter && !s.isLast() {
			a.add(0, Concern{Code: DisputeOpen, Scope: Related, Ground: name(d.Ground)}, s.Graph().Event(d.Event))
		}
	}
	s.visit(func(_ *provenance.Item, events []*provenance.Event) {
		for _, e := range events {
			if back, _ := e.Body.(*custodyv1.Reenter); back.GetNeverLeft() {
				a.add(0, Concern{Code: SaleVoided}, e)
			} else if back.GetIdentity() == custodyv1.Identity_IDENTITY_STATED {
				a.add(0, Concern{Code: IdentityStated}, e)
			}
		}
	})
	return a.found
}

// cutLoss returns the thousandths of the inputs that a cut lost.
func cutLoss(e *provenance.Event, body *custodyv1.Transform) uint64 {
	if body.Process != custodyv1.Process_PROCESS_CUT {
		return 0
	}
	var in, lost uint64
	for _, item := range e.Named {
		in = provenance.Sum(in, item.Matter.Mass)
	}
	for _, balance := range body.Balances {
		lost = provenance.Sum(lost, balance.LossMicrograms)
	}
	high, low := bits.Mul64(min(lost, in), 1000)
	thousandths, _ := bits.Div64(high, low, max(in, 1))
	return thousandths
}

// addRegistration notes mining countries that look like a slip.
func (a *assessment) addRegistration(
	item *provenance.Item, acquired custodyv1.Acquisition, body *custodyv1.ItemRegister, stated *provenance.Event,
) {
	for _, c := range body.Origin {
		if !provenance.Cultivated(c.Kind) {
			a.addUnusualCountries(0, body.Material, c.Metal, c.Countries, stated)
		}
	}
	isIndependent := func(c provenance.Component) bool {
		return c.Countries != body.CustomsOrigin || c.Level > custodyv1.Evidence_EVIDENCE_STATED || provenance.Cultivated(c.Kind)
	}
	// The customs origin of rough is its mining country.
	expected := acquired == custodyv1.Acquisition_ACQUISITION_PRODUCED || body.Stage == custodyv1.Stage_STAGE_ROUGH
	if body.CustomsOrigin != "" && !expected && len(item.Origin) > 0 && !slices.ContainsFunc(item.Origin, isIndependent) {
		a.add(0, Concern{Code: CustomsOrigin, Found: Finding{Countries: []string{body.CustomsOrigin}}}, stated)
	}
}

func (a *assessment) addUnusualCountries(
	part int, material custodyv1.Material, metal custodyv1.Metal, countries []string, stated *provenance.Event,
) {
	for _, country := range countries {
		diamond := material == custodyv1.Material_MATERIAL_DIAMOND && !vocabulary.MinesDiamonds(country)
		gold := metal == custodyv1.Metal_METAL_GOLD && !vocabulary.MinesGold(country)
		if diamond || gold {
			substance := cmp.Or(name(metal), name(material))
			a.add(part, Concern{Code: NoKnownOutput, Detail: substance, Found: Finding{Countries: []string{country}}}, stated)
		}
	}
}
