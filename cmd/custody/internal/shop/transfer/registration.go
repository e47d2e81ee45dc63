package transfer

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// treatmentList is the year of the codes where only a document named treatments.
const treatmentList = 2024

func (g *Restated) register(s *summary.Summary, parts []part, how custodyv1.Acquisition) error {
	m := s.Matter
	r := &custodyv1.ItemRegister{
		Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Mass: statedMass(m.Mass),
		Count: m.Count, CountBasis: m.CountBasis, EqualPieces: m.EqualPieces, Model: m.Model,
		Acquisition: how, Description: description(s.Description, m), ProcessedIn: s.MadeIn,
	}
	g.Registration = r
	g.addNumbers(s.Numbers, true)
	for _, p := range parts {
		switch line := p.line(); {
		case p.Unlisted:
			r.BillIncomplete = true
		case m.Form == custodyv1.Form_FORM_PIECE:
			r.Bill = append(r.Bill, line)
			g.addNumbers(p.Numbers, false)
		default:
			r.Description = line.Description
			r.Composition = line.Composition
			r.Treatments = line.Treatments
			r.Origin = line.Origin
		}
	}
	_, rejection := typedgoods.Rejection(r)
	if rejection != nil && rejection.Reason == ledger.MassMismatch && len(r.Bill) > 0 {
		r.Mass = nil // a piece that was weighed again differs from the sum of its parts
		_, rejection = typedgoods.Rejection(r)
	}
	if rejection != nil {
		return refuse("it cannot be registered as described: %s", rejection.Message)
	}
	r.HsCode = s.HSCode
	if _, rejection := typedgoods.Rejection(r); rejection != nil { // the goods were corrected since
		r.HsCode = ""
	}
	return nil
}

// addNumbers adds the item's own numbers, or the report numbers of a part.
func (g *Restated) addNumbers(numbers []rules.OutsideID, own bool) {
	r := g.Registration
	for _, n := range numbers {
		switch isReport := n.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT; {
		case slices.Contains(rules.Claimed(r), n):
		case len(r.OutsideIds) < ledger.OutsideIDsMax && (own || isReport):
			r.OutsideIds = append(r.OutsideIds, &custodyv1.OutsideId{Kind: n.Kind, Issuer: n.Issuer, Number: n.Number})
		default:
			g.Omitted = append(g.Omitted, strings.TrimSpace(n.Issuer+" "+n.Number))
		}
	}
}

func statedMass(micrograms uint64) *custodyv1.Mass {
	if micrograms == 0 {
		return nil
	}
	return &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_STATED}
}

// description leaves out the photo's hash, which would link the two records.
func description(d *custodyv1.Description, m rules.Matter) *custodyv1.Description {
	d = proto.CloneOf(cmp.Or(d, &custodyv1.Description{}))
	d.Species = cmp.Or(m.Species, d.Species)
	d.PhotoSha256 = nil
	if proto.Size(d) == 0 {
		return nil
	}
	return d
}

func (p part) line() *custodyv1.BillLine {
	m := p.Matter
	m.Origin = p.components()
	m.TreatedBy = cmp.Or(m.TreatedBy, treatmentList)
	if vocabulary.CheckTreatments(m.TreatedBy, p.Treatments(), m.Material, m.Nature, m.Species) == nil {
		m.Treatments = p.Treatments() // otherwise only the concern has what was found
	}
	line := contract.MatterView(rules.Matter{Bill: []rules.Line{m}}).Bill[0]
	line.Mass = statedMass(m.Mass)
	line.Description = description(p.Description, m)
	return line
}

// components returns the origins to register. After a reweighing, the largest of each metal takes the difference.
func (p part) components() (all []rules.Component) {
	for _, o := range p.Origins {
		if at := slices.IndexFunc(all, func(c rules.Component) bool { return c.Source == registered(o) }); at >= 0 {
			all[at].Micrograms += o.Micrograms
		} else {
			all = append(all, rules.Component{Source: registered(o), Micrograms: o.Micrograms})
		}
	}
	totals := p.Matter.Composition
	if p.Matter.Material != custodyv1.Material_MATERIAL_METAL {
		totals = []rules.Constituent{{Micrograms: p.Matter.Mass}}
	}
	for _, total := range totals {
		var sum uint64
		largest := &rules.Component{}
		for i, c := range all {
			if c.Metal == total.Metal {
				if sum += c.Micrograms; c.Micrograms > largest.Micrograms {
					largest = &all[i]
				}
			}
		}
		if others := sum - largest.Micrograms; others < total.Micrograms {
			largest.Micrograms = total.Micrograms - others
		}
	}
	return all
}
