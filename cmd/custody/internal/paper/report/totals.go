package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (p precision) totals(all []goods, parts []summary.Part) Totals {
	t := Totals{Items: len(all)}
	for _, g := range all {
		s := g.facts
		words := vocabulary.HSWords(s.HSCode)
		if s.HSCode == "" {
			words = "no code declared"
		}
		t.HS = p.addTotal(t.HS, s.HSCode, words, s.Matter, s.Matter.Material)
	}
	for _, part := range parts {
		m := part.Matter
		t.Materials = p.addTotal(t.Materials, "", materialName(m), m, m.Material)
	}
	t.Countries = p.countries(parts)
	slices.SortFunc(t.HS, func(a, b Total) int { return strings.Compare(a.Code, b.Code) })
	slices.SortFunc(t.Materials, func(a, b Total) int { return strings.Compare(a.Words, b.Words) })
	return t
}

func (p precision) addTotal(list []Total, code, words string, m rules.Matter, material custodyv1.Material) []Total {
	at := slices.IndexFunc(list, func(t Total) bool { return t.Code == code && t.Words == words })
	if at < 0 {
		at = len(list)
		list = append(list, Total{Code: code, Words: words})
	}
	t := &list[at]
	t.Items++
	switch {
	case m.Count > 0:
		t.Count += uint64(m.Count)
	case m.Form == custodyv1.Form_FORM_SINGLE || m.Form == custodyv1.Form_FORM_PIECE:
		t.Count++
	}
	t.Micrograms = provenance.Sum(t.Micrograms, m.Mass)
	if m.Mass == 0 {
		t.Unweighed++
	}
	t.Text = p.sum(t.Micrograms, t.Unweighed > 0, material)
	return list
}

func (p precision) countries(parts []summary.Part) []Country {
	type key struct{ country, substance string }
	rows := map[key]*Country{}
	add := func(country string, material custodyv1.Material, c summary.Origin, sure bool) {
		k := key{country, telling.Substance(material, c.Metal)}
		if rows[k] == nil {
			rows[k] = &Country{Country: k.country, Substance: k.substance}
		}
		r := rows[k]
		sum, unweighed := &r.May, &r.MayUnweighed
		if sure {
			sum, unweighed = &r.Only, &r.OnlyUnweighed
		}
		*sum = provenance.Sum(*sum, c.Micrograms)
		if c.Micrograms == 0 {
			*unweighed++
		}
		r.OnlyText = p.sum(r.Only, r.OnlyUnweighed > 0, material)
		r.MayText = p.sum(r.May, r.MayUnweighed > 0, material)
	}
	for _, part := range parts {
		for _, o := range part.Origins {
			if o.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || provenance.Cultivated(o.Kind) {
				continue
			}
			mined := o.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || o.Kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT
			if !mined {
				add("", part.Matter.Material, o, true)
			}
			// Every country that the summary names is possible, so the origin is sure only if there is no other.
			possible := slices.Concat(strings.Fields(o.Countries), o.AlsoNamed().Countries)
			for _, country := range possible {
				add(country, part.Matter.Material, o, mined && len(possible) == 1 && !o.Disputed)
			}
		}
	}
	var list []Country
	for _, r := range rows {
		list = append(list, *r)
	}
	slices.SortFunc(list, func(a, b Country) int {
		return cmp.Or(strings.Compare(a.Substance, b.Substance), strings.Compare(a.Country, b.Country))
	})
	return list
}

// materialName names a material with its nature and stage.
func materialName(m rules.Matter) string {
	return strings.TrimSpace(telling.Declared(m.Stage) + " " + telling.Material(rules.Matter{Nature: m.Nature, Species: m.Species, Material: m.Material}))
}
