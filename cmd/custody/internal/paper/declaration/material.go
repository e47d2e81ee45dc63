package declaration

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addMaterials adds a line for each origin of each part.
func (item *Item) addMaterials(s *summary.Summary) {
	routes := tradeform.RoutesOf(s)
	for n, part := range s.Parts {
		blank := newMaterial(s, n)
		blank.Of = item.ID
		blank.route = routes[n]
		if part.Matter.NatureUnknown() {
			item.addGap("nature-unknown", "Whether a stone or pearl is natural is not known.")
		}
		if len(part.Origins) == 0 || part.Unlisted {
			item.Materials = append(item.Materials, blank)
			continue
		}
		for i, o := range part.Origins {
			m := blank
			if i < len(part.Origins)-1 { // the next origin needs the blank line too
				m = new(*blank)
				m.Particulars = new(*blank.Particulars)
			}
			m.addOrigin(o, otherNature(s, n, o))
			m.attributeRemoved(telling.SplitRemoved(s, n, o))
			m.isRestated = telling.IsRestated(s, n, o)
			m.listed = listedNames(part, o)
			if !m.Unknown() && telling.RepeatsOrigin(o, part.Origins) {
				m.ofAlloy = true
				m.Text = telling.AlloyRecordedAs + m.Text
				m.unattributed = words.After(telling.AlloyRecordedAs, m.unattributed)
			}
			if telling.MayBePlatingOf(s, part) {
				m.Material = telling.PossiblyPlating
				m.Code += "/plating"
			}
			item.Materials = append(item.Materials, m)
		}
	}
}

// newMaterial returns the line of a part, with an unknown origin.
func newMaterial(s *summary.Summary, index int) *Material {
	part := s.Parts[index]
	matter := part.Matter
	return &Material{
		part: index, Line: part.Line, Part: partName(s, part),
		Material: materialName(matter), plainName: plainGemName(matter),
		Code: materialCode(matter), Mass: massOf(matter.Mass, matter.Material),
		Particulars: &Particulars{
			unasked: !isAsked(matter), cultivated: MayBeCultivated(matter), Treatments: part.Treatments(),
			Unlisted: part.Unlisted, unit: matter.Material, Origin: Origin{Kind: unknown, Text: unknown}, Evidence: unknown,
			diamond: matter.Material == custodyv1.Material_MATERIAL_DIAMOND && matter.Nature != custodyv1.Nature_NATURE_IMITATION,
		},
	}
}

func (m *Material) addOrigin(o summary.Origin, otherNature bool) {
	if o.Metal != 0 {
		m.Material = telling.Substance(m.unit, o.Metal)
		m.Code = "metal/" + codeOf(o.Metal)
		m.gold = o.Metal == custodyv1.Metal_METAL_GOLD
		m.unasked = o.Metal > custodyv1.Metal_METAL_RUTHENIUM
		m.Alloying = o.Alloying
	}
	m.Mass = massOf(o.Micrograms, m.unit)
	m.Origin = originOf(o, o.Disputed || otherNature)
	m.originDisputed = o.Disputed
	if o.Papers == nil {
		m.undocumented = o.Countries
	}
	m.otherNames = telling.List(slices.Concat(o.AlsoNamed().Producers, o.AlsoNamed().Refiners), "and")
	m.Mine = telling.Named(o.Mine)
	m.Producer = telling.Named(o.Producer)
	m.RefinedBy = o.RefinedBy
	if m.Refiner = strings.Join(o.Refiners(), "; "); m.Refiner == o.Refiner {
		m.RefinerID = o.RefinerID
	}
	var earlier []string
	for _, country := range o.Earlier.Countries {
		earlier = append(earlier, inWords.Countries(country, ""))
	}
	m.Earlier = telling.List(slices.Concat(earlier, o.Earlier.Producers, o.Earlier.Refiners), "and")
	m.Evidence = cmp.Or(codeOf(o.Level), unknown)
	m.Basis = o.Word.Basis.String()
	m.word = o.Word
	m.late = o.Late
	m.Answered = o.Answered
	m.supplied = o.Supplied
	m.ProducerSaysSo = telling.ProducerSaysSoOf(o)
	for _, issuer := range o.Word.Issuers {
		m.Issuers = append(m.Issuers, report.Issuer{Name: issuer.Name, Associations: issuer.Associations})
	}
	if o.ReportedAt != 0 {
		m.ReportedOn = dayOf(o.ReportedAt)
	} else if o.ReportedMonth != 0 {
		m.ReportedOn = dayOf(o.ReportedMonth)[:len(monthLayout)]
	}
}

// attributeRemoved names the other countries with the removed stones that had them. It changes only words: the fact
// Others keeps those countries. own is the origin without them.
func (m *Material) attributeRemoved(own summary.Origin, removed telling.RemovedStones) {
	if len(removed) == 0 || m.Disputed {
		return
	}
	m.unattributed = m.Text
	m.Text = strings.Join(append([]string{originOf(own, false).Text}, removed.Clauses()...), "; ")
}

// MayBeCultivated reports whether matter was grown, or may have been farmed.
func MayBeCultivated(m rules.Matter) bool {
	return m.Nature == custodyv1.Nature_NATURE_LAB_GROWN ||
		m.Material == custodyv1.Material_MATERIAL_PEARL && m.Nature != custodyv1.Nature_NATURE_NATURAL
}

// isAsked reports whether a supplier is asked for the origin of such matter.
func isAsked(m rules.Matter) bool {
	return m.Material != custodyv1.Material_MATERIAL_OTHER && m.Nature != custodyv1.Nature_NATURE_IMITATION
}

const monthLayout = "2006-01"

var inWords = telling.Names{InWords: true}

// originOf puts a dispute, and every other country that was ever stated, into the origin, so that such goods
// are never added to those of a plain one.
func originOf(s summary.Origin, disputed bool) Origin {
	s.Kind = cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN)
	o := Origin{Kind: codeOf(s.Kind), Countries: strings.Fields(s.Countries), Others: s.AlsoNamed().Countries, Disputed: disputed}
	if s.Harvested && (s.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || s.Kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT) {
		o.Kind = harvested
	}
	o.Text = inWords.Place(s) + words.After("; the record also names ", inWords.Countries(strings.Join(o.Others, " "), "and"))
	if disputed {
		o.Text = "disputed: " + o.Text
		o.Countries = append(o.Countries, o.Others...)
		slices.Sort(o.Countries)
	}
	return o
}

func massOf(micrograms uint64, unit custodyv1.Material) (m Mass) {
	one := Mass{Micrograms: micrograms}
	if micrograms == 0 {
		one.Unweighed = 1
	}
	m.add(one, unit)
	return m
}

func (m *Mass) add(more Mass, unit custodyv1.Material) {
	m.Micrograms = provenance.Sum(m.Micrograms, more.Micrograms)
	m.stone = telling.IsStone(unit)
	m.Unweighed += more.Unweighed
	m.Text = telling.SumWeight(m.Micrograms, m.Unweighed > 0, unit)
}
