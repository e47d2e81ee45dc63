package screen

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Unproven is an item of which the reader has a description but no record, as of goods on memo.
type Unproven struct {
	Item     ledger.ItemID
	Parts    []*custodyv1.MatterView // of the item, and of all that is set in it
	Set      bool
	HSCode   string
	Makers   []string // of the bars among the parts; see [Makers]
	Owners   []ledger.PartyID
	Now      uint64   // unix milliseconds
	Alerts   []string // sentences beside Concerns
	Concerns summary.Concerns
	Why      string // there is no record, and what to do
}

// Described screens goods by their description alone. They can be flagged, but are never clear.
// asOf is as for Item.
func (s *Screener) Described(u Unproven, asOf uint64) Result {
	asOf = cmp.Or(asOf, s.policy.AsOf, u.Now)
	result := Result{Item: u.Item, AsOf: Range{asOf, asOf}, Verdict: Undetermined, Concerns: u.Concerns}
	var hands []Hand
	for _, owner := range u.Owners {
		hands = append(hands, Hand{Party: owner, Step: Step{Item: u.Item, What: "owns it"}})
	}
	for _, m := range mattersOf(u.Parts) {
		origin := m.Origin
		if len(origin) == 0 {
			origin = []rules.Component{{Micrograms: m.Mass, Source: rules.Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}}}
		}
		for n, recorded := range origin {
			c := provenance.Component{Component: recorded, Number: n + 1}
			stated := custodyv1.Evidence_EVIDENCE_STATED
			f := &Facts{
				Material: m.Material, Metal: c.Metal, Species: m.Species, Nature: m.Nature, Stage: m.Stage, HSCode: u.HSCode,
				Set: u.Set, NatureOpen: m.NatureUnknown(), Kind: c.Kind, Countries: strings.Fields(c.Countries), Level: stated,
				Producer: c.Producer, ProducerLevel: stated, StateOwnership: c.StateOwnership, Refiner: c.Refiner, RefinerID: c.RefinerID,
				Stone: Range(summary.LargestStone(m, c.Micrograms)), When: result.AsOf, Hands: hands, Gap: true, Silent: [placesCount]bool{true, true, true},
				Suppliers: s.partners.Suppliers[u.Item], Mine: c.Mine,
			}
			if m.Material == custodyv1.Material_MATERIAL_METAL && m.Form == custodyv1.Form_FORM_SINGLE {
				f.Makers = u.Makers
			}
			for _, text := range u.Alerts {
				f.Alerts = append(f.Alerts, Doubt{Text: strings.TrimSuffix(text, ".")})
			}
			f.addConcerns(u.Concerns.Filter(func(c summary.Concern) bool { return c.Ground != summary.NoRecord })) // Why says that
			said := summary.OriginOf(m, c.Origin())
			verdict, reasons := s.Judge(f)
			reasons = slices.Insert(reasons, 0, Reason{Verdict: Undetermined, Texts: []string{u.Why}})
			result.Verdict = max(result.Verdict, verdict)
			result.Components = append(result.Components, ComponentResult{
				Item: u.Item, Component: c.Number, What: what(m, said), MetalMicrograms: metalMicrograms(m, said),
				Material: telling.Material(m, c.Metal), Origin: telling.Names{InWords: true}.Provenance(said), Unknown: said.Unknown(),
				SaysSo:  "as its owner registered it, not verified",
				Verdict: max(verdict, Undetermined), Covered: true, Reasons: reasons,
			})
		}
	}
	return result
}

// mattersOf returns the materials in views: a piece stands for the lines of its bill.
func mattersOf(views []*custodyv1.MatterView) (all []rules.Matter) {
	for _, v := range views {
		for _, line := range v.GetBill() {
			m := telling.MatterOf(line)
			m.Origin = originOf(line.Origin, line.Metal)
			all = append(all, m)
		}
		if v != nil && v.Form != custodyv1.Form_FORM_PIECE {
			all = append(all, rules.Matter{
				Material: v.Material, Form: v.Form, Nature: v.Nature, Stage: v.Stage, Species: v.Species, Mass: v.Micrograms,
				Count: v.Count, CountBasis: v.CountBasis, EqualPieces: v.EqualPieces, Origin: originOf(v.Origin, 0),
			})
		}
	}
	if len(all) == 0 {
		all = append(all, rules.Matter{Material: custodyv1.Material_MATERIAL_OTHER})
	}
	return all
}

func originOf(wire []*custodyv1.OriginComponent, metal custodyv1.Metal) (origin []rules.Component) {
	for _, c := range wire {
		origin = append(origin, rules.Component{Micrograms: c.Micrograms, Source: rules.Source{
			Kind: c.Kind, Metal: cmp.Or(c.Metal, metal), Countries: strings.Join(c.Countries, " "), Producer: c.Producer,
			StateOwnership: c.StateOwnership, Refiner: c.Refiner, RefinerID: c.RefinerId, Mine: c.Mine,
		}})
	}
	return origin
}
