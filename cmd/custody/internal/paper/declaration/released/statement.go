package released

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The US texts are from U.S. Customs and Border Protection, CSMS no. 59635420, and in the public domain.
var (
	usBlanks = []string{"Date", "Entry number", "Name and function", "Signature"}
	usLoose  = Statement{
		Kind: "us-loose", Title: "Self-certification: loose diamonds (United States)", Blanks: usBlanks,
		Text: "I certify that the non-industrial diamonds in this shipment were not mined, extracted, produced, or " +
			"manufactured wholly or in part in the Russian Federation, notwithstanding whether such diamonds have" +
			" been substantially transformed into other products outside of the Russian Federation.",
	}
	usJewelry = Statement{
		Kind: "us-jewelry", Title: "Self-certification: diamond jewelry and unsorted diamonds (United States)", Blanks: usBlanks,
		Text: "I certify that the diamond jewelry and unsorted diamonds in this shipment are not of Russian " +
			"Federation origin or were not exported from the Russian Federation.",
	}
	euOrigin = Statement{
		Kind: "eu-origin", Title: "DRAFT: Due diligence statement on diamond origin (European Union)", Text: euText,
		Blanks: []string{
			"Date", "Invoice number", "Customs declaration", "Documents on record",
			"Importer: company", "Importer: address", "Importer: country", "Importer: EORI number",
			"Supplier: company", "Supplier: address", "Supplier: country", "Name and function", "Signature",
		},
	}
)

const euText = "DRAFT, in place of the official wording, which your customs office has: We declare that no diamond listed here, " +
	"nor any part of one, was mined or worked in the Russian Federation, whatever was done to it elsewhere afterwards. " +
	"We have taken reasonable steps to check the origin given here and to keep these diamonds apart from any whose origin is not known. " +
	"We hold the evidence, and will show it to the authorities on request."

const russia = "RU"

// itemStatement is a form filled for one item.
type itemStatement struct {
	form   Statement // without Items and Warnings
	causes []string
}

func (s *itemStatement) warn(format string, args ...any) {
	s.causes = append(s.causes, capital(fmt.Sprintf(format, args...))+".")
}

func (item *Item) addStatements(i *provenance.Item) {
	parts := i.Parts()
	if !slices.ContainsFunc(parts, naturalDiamond) {
		return
	}
	us, eu := itemStatement{form: usLoose}, itemStatement{form: euOrigin}
	if i.Matter.Form == custodyv1.Form_FORM_PIECE || i.Set() {
		us.form = usJewelry
	}
	for _, part := range parts {
		m := part.Matter
		if part.Unlisted {
			us.warn("its list of parts is incomplete; nothing is known of the rest")
		}
		if part.Unlisted || m.Material == custodyv1.Material_MATERIAL_DIAMOND {
			us.onceRussian(part)
		}
		if !naturalDiamond(part) {
			continue
		}
		us.form.Mass.add(massOf(m.Mass, m.Material), m.Material)
		us.doubts(part)
		us.russian(part)
		if m.Stage == custodyv1.Stage_STAGE_ROUGH {
			eu.warn("rough diamonds need a Kimberley certificate, not this statement")
		} else if m.Mass != 0 && m.Mass < 100_000 {
			eu.warn("only diamonds of 0.5 ct or more need this statement, and these goods have lighter ones")
		}
	}
	us.outOfRussia(i)
	eu.form.Mass = us.form.Mass
	eu.causes = append(eu.causes, us.causes...)
	item.statements = []itemStatement{us, eu}
}

func naturalDiamond(part provenance.Part) bool {
	m := part.Matter
	return m.Material == custodyv1.Material_MATERIAL_DIAMOND && (m.Nature == custodyv1.Nature_NATURE_NATURAL || m.NatureUnknown())
}

func (s *itemStatement) doubts(part provenance.Part) {
	if part.Matter.Mass == 0 && !part.Unlisted {
		s.warn("its weight is not known")
	}
	if part.Matter.NatureUnknown() {
		s.warn("whether it is natural is not known")
	}
	for _, u := range part.Item.OwnUpheldDisputes() {
		s.warn("associations upheld a dispute about its %s", groundName(u.Ground))
	}
	for _, c := range part.Components {
		for _, w := range c.Origin().Warnings {
			s.warn("%s", strings.TrimSuffix(warningText(w), "."))
		}
	}
}

func (s *itemStatement) russian(part provenance.Part) {
	if len(part.Components) == 0 {
		s.warn("nothing is said of where it was mined")
	}
	for _, c := range part.Components {
		c.Source = c.Said()
		countries := strings.Fields(c.Countries)
		switch {
		case slices.Equal(countries, []string{russia}):
			s.warn("the record says that it was mined in Russia")
		case slices.Contains(countries, russia):
			s.warn("may be mined in Russia; possible are %s", strings.Join(countriesOf(c.Countries), ", "))
		case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN || len(countries) == 0:
			s.warn("where it was mined is not known")
		case c.Disputed:
			s.warn("where it was mined is disputed")
		case c.Level <= custodyv1.Evidence_EVIDENCE_STATED:
			s.warn("that it was mined in %s is only stated", strings.Join(countriesOf(c.Countries), " or "))
		}
	}
}

func (s *itemStatement) onceRussian(part provenance.Part) {
	for _, c := range part.Components {
		if slices.Contains(c.Origin().Earlier().Countries, russia) {
			s.warn("a document or an earlier record names Russia as its origin")
		}
	}
}

func (s *itemStatement) outOfRussia(item *provenance.Item) {
	for _, at := range provenance.Upstream(item) {
		places := at.Places()
		if slices.Contains(places.ExportedFrom, russia) || slices.Contains(places.CustomsOrigin, russia) {
			s.warn("the record names Russia as customs origin or country of export")
		}
		if body, _ := at.MadeBy.Body.(*custodyv1.Transform); slices.Contains(places.ProcessedIn, russia) || body.GetCountry() == russia {
			s.warn("the record says that it was worked on in Russia")
		}
		for _, e := range at.Events {
			if b, ok := e.Body.(*custodyv1.BorderCross); ok && b.From == russia {
				s.warn("entry %d takes it out of Russia", e.Index)
			}
		}
	}
}

// statements joins the items' forms. A form that lists no goods is left out.
func statements(items []*Item) []*Statement {
	all := []*Statement{}
	for _, kind := range []string{usLoose.Kind, usJewelry.Kind, euOrigin.Kind} {
		joined, warnings := &Statement{}, causes{}
		for _, item := range items {
			at := slices.IndexFunc(item.statements, func(s itemStatement) bool { return s.form.Kind == kind })
			if at < 0 {
				continue
			}
			s := item.statements[at]
			for _, text := range s.causes {
				warnings.add(Cause{Text: text}, item)
			}
			s.form.Items = append(joined.Items, item.Label)
			s.form.Mass.add(joined.Mass, custodyv1.Material_MATERIAL_DIAMOND)
			*joined = s.form
		}
		if len(joined.Items) > 0 {
			joined.Warnings = warnings.sorted()
			all = append(all, joined)
		}
	}
	return all
}
