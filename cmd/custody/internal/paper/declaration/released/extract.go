package released

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func extractItem(g *provenance.Graph, i *provenance.Item) *Item {
	item := &Item{ID: i.ID.String(), What: goodsName(i), Mass: massOf(i.Matter.Mass, i.Matter.Material), HSCode: i.HSCode, Current: i.Stated}
	outermost := i
	for ; outermost.Piece != nil; outermost = outermost.Piece {
		item.within = append(item.within, outermost.Piece.ID.String())
	}
	for _, share := range outermost.Title {
		item.owners = append(item.owners, share.Owner.Party.String())
	}
	for _, part := range provenance.Origins(i) {
		if len(part.Origins) == 0 {
			item.Materials = append(item.Materials, newMaterial(g, i, part.Part, nil))
		}
		for _, o := range part.Origins {
			item.Materials = append(item.Materials, newMaterial(g, i, part.Part, &o))
		}
		if part.Matter.NatureUnknown() {
			item.addGap("nature-unknown", "Whether a stone or pearl is natural is not known.")
		}
	}
	item.addGaps(i)
	item.addCustodyGaps(g, i)
	item.addWarnings(i)
	item.warn("corrected", corrections(i)...)
	for _, text := range notices(i) {
		item.addGap("related-goods", text)
	}
	for _, text := range obstacles(g, i) {
		item.warn("open", capital(text)+".")
	}
	item.addStatements(i)
	return item
}

func (item *Item) addGap(code, text string) {
	item.gaps = append(item.gaps, Cause{Code: code, Text: text})
}

func (item *Item) addGaps(i *provenance.Item) {
	for _, m := range item.Materials {
		switch {
		case m.Unlisted:
			item.addGap("parts-unlisted", "The list of parts is incomplete; nothing is known of the rest.")
			continue
		case m.Unknown() && m.Alloying:
			item.addGap("alloy-unknown", "The origin of the other metals in an alloy is not known.")
		case m.Unknown():
			item.addGap("origin-unknown", "The origin of the "+m.Material+" is not known.")
		}
		if m.Mass.Unweighed > 0 {
			item.addGap("unweighed", "The weight of a material is not known.")
		}
		if m.gold && m.Refiner == "" {
			item.addGap("refiner-unknown", "The refiner of the gold is not known.")
		}
		if slices.ContainsFunc(m.lots, func(s Step) bool { return s.Gap }) {
			item.addGap("earlier-owners", "The owners before the first record are not on the ledger.")
		}
	}
	if !i.Stated {
		item.addGap("not-current", "The proof does not show that nothing followed, such as a sale or a withdrawn document.")
	} else if !i.UpstreamChecked() {
		item.addGap("upstream-not-current", "The proof lacks what was said later of goods that these were made of, such as a withdrawn document.")
	}
}

// newMaterial makes the line of one origin of a part, or of a part that has none.
func newMaterial(g *provenance.Graph, item *provenance.Item, part provenance.Part, o *provenance.Origin) *Material {
	matter := part.Matter
	m := &Material{
		unasked: !isAsked(matter),
		Line:    part.Line, Of: part.Item.ID.String(), Unlisted: part.Unlisted, unit: matter.Material,
		Part:     partName(item, part),
		Material: materialName(matter), Mass: massOf(matter.Mass, matter.Material),
		Origin: Origin{Kind: unknown, Text: unknown}, Evidence: unknown,
	}
	if o == nil || part.Unlisted {
		m.addChains(g, []*provenance.Item{part.Item})
		return m
	}
	if o.Metal != 0 {
		m.Material = substance(matter.Material, o.Metal)
		m.gold = o.Metal == custodyv1.Metal_METAL_GOLD
		m.unasked = o.Metal > custodyv1.Metal_METAL_RUTHENIUM
		m.Alloying = o.Metal != cmp.Or(matter.Metal, provenance.MainMetal(matter))
	}
	if mayBePlating(item, part) {
		m.Material = plating
	}
	said := o.Said()
	m.Mass, m.Origin = massOf(o.Micrograms, matter.Material), originOf(said)
	m.Origin.addDoubts(o.Ever.Countries, o.Disputed || isStone(matter.Material) && natureContradicted(o))
	earlier := o.Earlier()
	m.otherNames = listOf(slices.Concat(earlier.Producers, earlier.Refiners), "and")
	m.Mine, m.Producer = realName(said.Mine), realName(said.Producer)
	m.ProducerSaysSo = producerSaysSo(*o)
	m.Refiner, m.RefinerID = said.Refiner, said.RefinerID
	m.Earlier = earlierText(*o)
	m.addBasis(part, o)
	m.addChains(g, o.Path())
	return m
}

// isAsked reports whether a supplier is asked for the origin of such matter: it is, or may be, mined.
func isAsked(m rules.Matter) bool {
	if m.Material == custodyv1.Material_MATERIAL_PEARL {
		return m.Nature == custodyv1.Nature_NATURE_NATURAL
	}
	return m.Material != custodyv1.Material_MATERIAL_OTHER && m.Nature != custodyv1.Nature_NATURE_IMITATION && m.Nature != custodyv1.Nature_NATURE_LAB_GROWN
}

func originOf(s rules.Source) Origin {
	o := Origin{Kind: enumWord(cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN)), Countries: strings.Fields(s.Countries)}
	if s.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN {
		o.Kind = "lab-grown"
	}
	switch {
	case !o.Unknown():
		o.Text = sourceText(rules.Source{Kind: s.Kind, Countries: s.Countries})
	case s.Countries != "":
		o.Text = "unknown; some of it from " + countryList(s.Countries, "or")
	default:
		o.Text = unknown
	}
	return o
}

// addDoubts puts a dispute, and every other country that was ever stated, into the text. Totals go
// by the text, so such goods are never added to those of a plain origin.
func (o *Origin) addDoubts(ever []string, disputed bool) {
	others := slices.DeleteFunc(slices.Clone(ever), func(code string) bool { return slices.Contains(o.Countries, code) })
	o.Text += after("; the record also names ", countryList(strings.Join(others, " "), "and"))
	if disputed {
		o.Disputed, o.Text = true, "disputed: "+o.Text
		o.Countries = append(o.Countries, others...)
		slices.Sort(o.Countries)
	}
}

// natureContradicted reports whether a finding of another nature stands, and no correction followed it.
func natureContradicted(o *provenance.Origin) bool {
	return o.GrownBy() == nil && slices.ContainsFunc(o.Warnings, func(w provenance.Warning) bool {
		return w.OfNature() && (w.Advisory != nil || w.Document.Stands())
	})
}

func (m *Material) addBasis(part provenance.Part, o *provenance.Origin) {
	word := o.Word()
	basis, documents := word.Basis, o.Papers()
	if r := o.Reported; r != nil {
		m.ReportedOn = date(r.Document.RecordedAt)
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
	m.Evidence, m.Basis = level(o.Level), basis.String()
	for _, issuer := range word.Issuers {
		m.Issuers = append(m.Issuers, Issuer{Party: issuer.Party.String(), Name: issuer.Name, Associations: issuer.Associations})
	}
	if basis == provenance.BasisSeller && o.Reported == nil {
		m.sayers = append(m.sayers, recorders(part, o)...)
	}
	if basis != provenance.BasisNone {
		m.WhoSays = sayer(word)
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

// nameSayers says on whose word or copy an origin rests, unless that is an accredited issuer.
func (m *Material) nameSayers(declarant string) {
	who := seller
	if slices.Contains(m.sayers, declarant) {
		who = "the declarant"
		if slices.ContainsFunc(m.sayers, func(party string) bool { return party != declarant }) {
			who = "the declarant or another member"
		}
	}
	switch m.Basis {
	case provenance.BasisSeller.String():
		m.WhoSays = who
	case provenance.BasisCopy.String():
		m.WhoSays = strings.Replace(m.WhoSays, " that "+seller+" filed;", " that "+who+" filed;", 1)
	}
}
