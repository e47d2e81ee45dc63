package declaration

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addMaterials adds a line for each origin of each part. The graph supplies only what a summary lacks: ids and entries.
func (item *Item) addMaterials(names telling.Names, i *provenance.Item, s *summary.Summary) {
	for n, part := range provenance.Origins(i) {
		history := part.History()
		blank := newMaterial(i, part.Part)
		blank.Treatments = s.Parts[n].Treatments()
		if part.Matter.NatureUnknown() {
			item.addGap("nature-unknown", "Whether a stone or pearl is natural is not known.")
		}
		if len(part.Origins) == 0 || part.Unlisted {
			blank.addChains(names, history, []*provenance.Item{part.Item})
			item.Materials = append(item.Materials, blank)
			continue
		}
		for k, o := range s.Parts[n].Origins {
			m := *blank
			m.addOrigin(o, otherNature(s, n, o))
			if telling.MayBePlating(i, part.Part) {
				m.Material = plating
				m.Code += "/plating"
			}
			m.addBasis(part.Part, &part.Origins[k])
			m.addChains(names, history, part.Origins[k].Path())
			item.Materials = append(item.Materials, &m)
		}
	}
}

// newMaterial returns the line of a part, with an unknown origin.
func newMaterial(item *provenance.Item, part provenance.Part) *Material {
	matter := part.Matter
	return &Material{
		unasked: !isAsked(matter),
		Line:    part.Line, Of: part.Item.ID.String(), Unlisted: part.Unlisted, unit: matter.Material,
		Part:     partName(item, part),
		Material: materialName(matter), Code: materialCode(matter), Mass: massOf(matter.Mass, matter.Material),
		Origin: Origin{Kind: unknown, Text: unknown}, Evidence: unknown,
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
}

// isAsked reports whether a supplier is asked for the origin of such matter: it is, or may be, mined.
func isAsked(m rules.Matter) bool {
	if m.Material == custodyv1.Material_MATERIAL_PEARL {
		return m.Nature == custodyv1.Nature_NATURE_NATURAL
	}
	return m.Material != custodyv1.Material_MATERIAL_OTHER && m.Nature != custodyv1.Nature_NATURE_IMITATION &&
		m.Nature != custodyv1.Nature_NATURE_LAB_GROWN
}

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

func (m *Material) addBasis(part provenance.Part, o *provenance.Origin) {
	word := o.Word()
	basis, documents := word.Basis, o.Papers()
	if r := o.Reported; r != nil {
		m.ReportedOn = dayOf(r.Document.RecordedAt)
		if !slices.Contains(documents, r.Document) {
			documents = append(documents, r.Document)
		}
	}
	for _, d := range documents {
		m.Documents = append(m.Documents, d.Index)
		if a := d.Attest; a.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
			m.Answered = true
			m.supplied = m.supplied || len(a.Countries) > 0 || a.OriginKind != 0 && a.OriginKind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
		}
		if d.Basis == basis {
			m.sayers = append(m.sayers, d.Party.String())
		}
	}
	for _, w := range o.Warnings { // an answer that contradicts the record is an answer too
		if d := w.Document; w.Code == provenance.WarningContrary && d != nil && d.Stands() {
			m.Answered = m.Answered || d.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
		}
	}
	m.ProducerSaysSo = telling.ProducerSaysSo(*o)
	for _, issuer := range word.Issuers {
		m.Issuers = append(m.Issuers, report.Issuer{Party: issuer.Party.String(), Name: issuer.Name, Associations: issuer.Associations})
	}
	if basis == provenance.BasisSeller && o.Reported == nil {
		m.sayers = append(m.sayers, recorders(part, o)...)
	}
}

// recorders returns the parties that put an origin on the record or corrected it.
func recorders(part provenance.Part, o *provenance.Origin) (parties []string) {
	if part.Line > 0 {
		parties = append(parties, part.ListedBy().Party.String())
	} else {
		lots, _ := beginnings(o.Path())
		for _, lot := range lots {
			parties = append(parties, lot.MadeBy.Party.String())
		}
	}
	for _, w := range o.Warnings {
		if w.Code == provenance.WarningCorrected || w.Event == o.GrownBy() {
			parties = append(parties, w.Event.Party.String())
		}
	}
	return parties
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
	m.Unweighed += more.Unweighed
	m.Text = telling.SumWeight(m.Micrograms, m.Unweighed > 0, unit)
}
