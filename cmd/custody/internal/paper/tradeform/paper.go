// Package tradeform fills forms of the trade from the record of goods: a transfer document
// of the kind that a chain of custody asks for, the text of a warranty, and what the United
// States, the European Union and the United Kingdom ask importers of diamonds to declare.
//
// What neither ledger nor caller knows is left as a blank line to be filled in by hand, and
// never made up: names, addresses, invoice and certificate numbers, signatures. Where
// the record speaks against the goods or the form, the document says so above the place
// for the signature. No form makes anything true; whoever signs it answers for it.
package tradeform

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Kind is a form.
type Kind string

const (
	Transfer  Kind = "transfer"   // of material in a chain of custody
	Warranty  Kind = "warranty"   // of diamonds, on an invoice or memo
	USLoose   Kind = "us-loose"   // self-certification, loose diamonds
	USJewelry Kind = "us-jewelry" // self-certification, jewelry and unsorted diamonds
	EUOrigin  Kind = "eu-origin"  // due diligence statement on diamond origin

	USGrandfathered Kind = "us-grandfathered" // self-certification, loose diamonds that were outside Russia before the ban
	UKOrigin        Kind = "uk-origin"        // origin of natural diamonds
	UKGrown         Kind = "uk-grown"         // origin of laboratory-grown diamonds
)

// Kinds lists all forms.
var Kinds = []Kind{Transfer, Warranty, USLoose, USJewelry, EUOrigin, USGrandfathered, UKOrigin, UKGrown}

// The statement on loose diamonds is that of U.S. Customs and Border Protection, a work of the United States Government
// (17 U.S.C. 105). The one on jewelry had "or" in the same message. CBP's later message is reported to have "and",
// which is what the ban requires, but its text was not at hand.
const (
	usLooseSource = "CBP's message CSMS 59635420 of February 28, 2024"
	usLooseText   = "I certify that the non-industrial diamonds in this shipment were not mined, extracted, produced, or manufactured wholly or in part in the Russian Federation, notwithstanding whether such diamonds have been substantially transformed into other products outside of the Russian Federation."
	usJewelryText = "DRAFT, to compare with CBP's message CSMS 61912001: I certify that the diamond jewelry and unsorted diamonds in this shipment are not of Russian Federation origin and were not exported from the Russian Federation."
)

// warrantyText says in our words what a warranty of the trade says. The protected text
// is the World Diamond Council's; who uses its system puts that in.
const warrantyText = "DRAFT, in place of the wording of the system of warranties that you take part in: We bought the natural diamonds on this document from lawful sources that do not " +
	"pay for conflict, in keeping with the resolutions of the United Nations and with the national laws that apply. From what we know ourselves, and from the written warranties of those who " +
	"supplied them, we give our word that they are free of conflict, and that we hold to the system's guidelines on human rights, labor, money laundering and corruption."

const conformityText = "DRAFT, in place of the wording of your standard: We confirm that the material on this document is eligible under the chain of custody standard named above, and that it was kept apart from, or accounted for against, all other material as the standard asks."

// Document is a filled form.
type Document struct {
	Kind      Kind        `json:"kind"`
	Title     string      `json:"title"`
	Ledger    string      `json:"ledger"`
	Entries   uint64      `json:"entries"` // that the ledger had
	Fields    []Field     `json:"fields"`
	Lines     []Line      `json:"lines"`
	Total     string      `json:"total,omitempty"` // mass of all lines
	Matrix    []MatrixRow `json:"matrix"`          // transfer document: metals by kind of origin
	Types     []Choice    `json:"types"`           // transfer document: what kind of transfer
	Statement string      `json:"statement"`
	Source    string      `json:"wording_source,omitempty"` // of an official Statement
	Warnings  []string    `json:"warnings"`                 // all Points as text, advice included

	// OwnWording means that Statement is Details.Wording.
	OwnWording bool `json:"own_wording,omitempty"`
	// UnknownOrigin is how much of the diamonds under a statement on Russia has no recorded country, in words.
	UnknownOrigin string `json:"unknown_origin,omitempty"`
	// OriginNotes has the sentences of telling.OriginNotesOf, such as the mark of a restatement.
	OriginNotes []string `json:"origin_notes,omitempty"`

	Points   []Point              `json:"points"` // the most serious first
	Concerns telling.ItemConcerns `json:"concerns"`

	details   Details
	countries map[ledger.PartyID]string
	goods     []goods
	parts     []part
	calm      []calmLine
}

// Field is one thing to be said. An empty value is a blank to be filled in by hand.
type Field struct {
	Label string `json:"label"`
	Value string `json:"value"`

	// A field about a party has the two parts of its Label, such as "Issuer" and "address".
	role, name string
}

// Choice is a box; it is ticked where the record shows that it holds.
type Choice struct {
	Text   string `json:"text"`
	Ticked bool   `json:"ticked"`
}

// Line is one part of the goods.
type Line struct {
	Item    string `json:"item"`
	Numbers string `json:"numbers"` // of reports, inscriptions, bars
	What    string `json:"what"`
	Count   string `json:"count"`
	Mass    string `json:"mass"`
	Origin  string `json:"origin"`

	Treatments string `json:"treatments,omitempty"` // recorded or found
	Route      string `json:"route,omitempty"`
}

// MatrixRow is one metal by kinds of origin, as masses; "" for none.
type MatrixRow struct {
	Metal         string `json:"metal"`
	Mined         string `json:"mined"`
	ByProduct     string `json:"by_product"`
	Recycled      string `json:"recycled"`
	Grandfathered string `json:"grandfathered"`
	LessIsKnown   string `json:"not_known"`
}

// Parties names both ends; zero where not known.
type Parties struct{ From, To ledger.PartyID }

// Details is what a business adds to the record from its own books. All of it may be empty.
type Details struct {
	Parties
	Self          ledger.PartyID // whose Letterhead it is
	Letterhead    look.Letterhead
	Names         map[ledger.PartyID]string
	Customer      string // in place of To: somebody who is not on the ledger
	Date, Invoice string
	// InWords writes names in place of ids and codes, weights as a scale shows them, and calls items by their StockNumbers.
	InWords      bool
	StockNumbers map[ledger.ItemID]string
	// Summaries are used where given. Their private concerns are left out.
	Summaries summary.Known
	// Corrections are what the issuer's book has stored against the records. Each is given beside its part.
	Corrections map[ledger.ItemID]summary.Concerns
	// Wording replaces the form's statement, and is marked as the business's own. It may have several lines.
	Wording string
}

// Make fills a form for items of a graph. From is by default the one who holds the
// first of them, To the one an open offer is made to.
func Make(kind Kind, g *provenance.Graph, items []*provenance.Item, p Parties) (*Document, error) {
	return Fill(kind, g, items, Details{Parties: p})
}

// Fill is Make with details that the ledger does not have.
func Fill(kind Kind, g *provenance.Graph, items []*provenance.Item, details Details) (*Document, error) {
	if len(items) == 0 {
		return nil, fmt.Errorf("paper: no items")
	}
	// A seller that has handed the goods over still issues the form.
	held := func(span provenance.Span) bool { return span.Custody.Is(details.Self) }
	if details.From == (ledger.PartyID{}) && !items[0].Custody.Is(details.Self) && slices.ContainsFunc(items[0].Spans, held) {
		details.From, details.To = details.Self, cmp.Or(details.To, items[0].Custody.Party)
	}
	details.Parties = details.of(items)
	r := Record{Ledger: g.Name, Entries: g.Size, Countries: map[ledger.PartyID]string{}}
	for _, party := range []ledger.PartyID{details.From, details.To} {
		r.Countries[party] = g.Parties[party].Country
	}
	for _, item := range items {
		r.Goods = append(r.Goods, Goods{ID: item.ID, Summary: details.Summaries.Of(item), entries: item})
	}
	return r.Fill(kind, details)
}

// Record is what a form needs of a ledger.
type Record struct {
	Ledger    string // its name
	Entries   uint64
	Goods     []Goods
	Countries map[ledger.PartyID]string // of the form's parties, where known
}

// Goods is an item with its summary.
type Goods struct {
	ID ledger.ItemID
	*summary.Summary

	entries *provenance.Item // if set, it adds the ids of parts and the numbers of documents
}

// Fill fills a form from summaries. The parties have no defaults.
func (r Record) Fill(kind Kind, details Details) (*Document, error) {
	if len(r.Goods) == 0 {
		return nil, fmt.Errorf("paper: no items")
	}
	d := &Document{
		Kind: kind, Ledger: r.Ledger, Entries: r.Entries, Points: []Point{}, Concerns: telling.ItemConcerns{},
		details: details, countries: r.Countries,
	}
	for _, item := range r.Goods {
		d.addGoods(item)
	}
	switch kind {
	case Transfer:
		d.transfer(details.Parties)
	case Warranty:
		d.warranty(details.Parties)
	case USLoose, USJewelry, USGrandfathered:
		d.us()
	case EUOrigin:
		d.eu()
	case UKOrigin, UKGrown:
		d.uk()
	default:
		return nil, fmt.Errorf("paper: form %.40q, expected one of %v", kind, Kinds)
	}
	if slices.ContainsFunc(d.goods, func(g goods) bool { return g.EndsAtSale }) {
		d.fill("Record", telling.EndsAtSale)
	}
	d.OriginNotes = d.originNotes()
	d.settleWording()
	d.measureUnknown()
	d.orderPoints()
	return d, nil
}

func (p Parties) of(items []*provenance.Item) Parties {
	p.From = cmp.Or(p.From, items[0].Custody.Party)
	if outside := items[0].Custody.Outside; outside != nil {
		p.From = cmp.Or(p.From, outside.ReleasedBy)
	}
	if p.To == (ledger.PartyID{}) && len(items[0].Offers) > 0 {
		p.To = items[0].Offers[len(items[0].Offers)-1].To
	}
	return p
}

func (d *Document) blanks(labels ...string) {
	for _, l := range labels {
		d.Fields = append(d.Fields, Field{Label: l})
	}
}

func (d *Document) fill(label, value string) {
	d.Fields = append(d.Fields, Field{Label: label, Value: value})
}

func (d *Document) blanksOf(role string, names ...string) {
	for _, name := range names {
		d.fillOf(role, name, "")
	}
}

// fillOf adds a field about the party with a role.
func (d *Document) fillOf(role, name, value string) {
	d.Fields = append(d.Fields, Field{Label: role + ": " + name, Value: value, role: role, name: name})
}

// party gives what is known of one end: a customer by name, or else a party.
func (d *Document) party(role string, id ledger.PartyID, customer string) {
	business := look.Letterhead{Name: d.details.Names[id]}
	if customer != "" {
		id, business.Name = ledger.PartyID{}, customer
	} else if id == d.details.Self && id != (ledger.PartyID{}) {
		business = d.details.Letterhead
	}
	d.fillOf(role, "company", business.Name)
	d.fillOf(role, "address", business.Address)
	switch {
	case d.details.InWords:
		d.fillOf(role, "country", telling.Country(d.countries[id]))
	case id == ledger.PartyID{}:
		d.blanksOf(role, "party of the ledger")
	default:
		d.fillOf(role, "party of the ledger", id.String())
		d.fillOf(role, "country of admission", d.countries[id])
	}
}

func (d *Document) transfer(p Parties) {
	d.fill("Date", d.details.Date)
	d.blanks("Document number")
	d.party("Issuer", p.From, "")
	d.blanksOf("Issuer", "certificate number", "certificate valid from", "certificate valid to")
	d.party("Receiver", p.To, d.details.Customer)
	d.blanksOf("Receiver", "certificate number", "certificate valid from", "certificate valid to")
	d.blanks("Responsible person")
	d.fill("Sales invoice number", d.details.Invoice)
	total, unweighed := uint64(0), false
	for _, item := range d.goods {
		total += item.Matter.Mass
		unweighed = unweighed || item.Matter.Mass == 0
	}
	d.fill("Total weight", d.sum(total, unweighed))
	d.fill("Number of items", strconv.Itoa(len(d.goods)))
	if parts := d.lines(nil); parts != 0 && !unweighed && d.sum(parts, false) != d.sum(total, false) {
		d.raise(WeightsDiffer, Point{}.withDetail(d.sum(parts, false)))
	}
	d.matrix()
	d.types()
	d.Statement = conformityText
	d.blanks("Further information", "Signature")
}

var metalKinds = []custodyv1.OriginKind{
	custodyv1.OriginKind_ORIGIN_KIND_MINED, custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT,
	custodyv1.OriginKind_ORIGIN_KIND_RECYCLED, custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED,
}

// recordedKind ignores a later report, which makes no metal eligible.
func recordedKind(o summary.Origin) custodyv1.OriginKind { return cmp.Or(o.Recorded, &o.Source).Kind }

// matrix adds up all metals by the kind of their origin. A chain of custody covers the precious ones.
func (d *Document) matrix() {
	covered := []custodyv1.Metal{
		custodyv1.Metal_METAL_GOLD, custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_PLATINUM, custodyv1.Metal_METAL_PALLADIUM,
		custodyv1.Metal_METAL_RHODIUM, custodyv1.Metal_METAL_IRIDIUM, custodyv1.Metal_METAL_RUTHENIUM,
	}
	precious := false
	for metal := custodyv1.Metal_METAL_GOLD; metal <= custodyv1.Metal_METAL_OTHER; metal++ {
		var sums [5]uint64
		var unweighed [5]bool
		for _, p := range d.parts {
			for _, o := range p.Origins {
				if o.Metal != metal {
					continue
				}
				at := slices.Index(metalKinds, recordedKind(o))
				if at < 0 {
					at = 4
				}
				sums[at] += o.Micrograms
				unweighed[at] = unweighed[at] || o.Micrograms == 0
			}
		}
		if sums == [5]uint64{} && unweighed == [5]bool{} {
			continue
		}
		text := func(n int) string {
			if sums[n] == 0 && !unweighed[n] {
				return ""
			}
			return d.sum(sums[n], unweighed[n])
		}
		d.Matrix = append(d.Matrix, MatrixRow{vocabulary.Word(metal), text(0), text(1), text(2), text(3), text(4)})
		precious = precious || slices.Contains(covered, metal)
		if slices.Contains(covered, metal) && text(4) != "" {
			d.raise(MetalUnknown, Point{}.withDetail(vocabulary.Word(metal)))
		}
	}
	if !precious {
		d.raise(NoPreciousMetal, Point{})
	}
}

// types ticks what kind of transfer it is, as far as the record shows.
func (d *Document) types() {
	kinds := map[custodyv1.OriginKind]bool{}
	begins, jewelry := true, false
	for _, item := range d.goods {
		begins = begins && item.begins()
		jewelry = jewelry || item.Matter.Form == custodyv1.Form_FORM_PIECE
		for _, part := range item.Parts {
			for _, c := range part.Origins {
				if c.Metal != 0 || part.Unlisted {
					kinds[recordedKind(c)] = true
				}
			}
		}
	}
	mined := kinds[custodyv1.OriginKind_ORIGIN_KIND_MINED] || kinds[custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT]
	known := !kinds[custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN] && len(kinds) > 0
	d.Types = []Choice{
		{"first declaration of eligible material", known && begins && !mined && len(kinds) == 1 && !jewelry},
		{"first declaration of eligible mined material", known && begins && mined && len(kinds) == 1 && !jewelry},
		{"later transfer of material of one kind", known && !begins && len(kinds) == 1 && !jewelry},
		{"jewelry, or material of several kinds", known && (jewelry || len(kinds) > 1)},
	}
}

// begins reports whether goods are as their registrant entered them, and were not passed on.
func (g Goods) begins() bool {
	if g.entries != nil {
		return g.entries.Begins() && !g.entries.Offered
	}
	return !slices.ContainsFunc(g.Parts, func(p summary.Part) bool { return p.Derived || !hasFirstOwner(p) })
}

func hasFirstOwner(p summary.Part) bool {
	return len(p.Chains) == 1 && len(p.Chains[0].Owners)+len(p.Chains[0].Pooled)+len(p.Chains[0].Earlier.Owners) == 1
}

func (d *Document) warranty(p Parties) {
	d.fill("Date", d.details.Date)
	d.fill("Invoice or memo number", d.details.Invoice)
	d.party("Seller", p.From, "")
	d.blanksOf("Seller", "number in the system of warranties")
	d.party("Buyer", p.To, d.details.Customer)
	d.diamondLines()
	for _, item := range d.goods {
		if !item.warranted() {
			d.raise(NoWarranty, item.about)
		}
	}
	d.Statement = warrantyText
	d.blanks("Name and function", "Signature")
}

// warranted tells whether a warranty about the item or something it was made of
// stands, or its holder produced all of it.
func (g Goods) warranted() bool {
	item := g.entries
	if item == nil {
		isWarranty := func(d summary.Document) bool { return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_WARRANTY }
		return !slices.ContainsFunc(g.Parts, func(p summary.Part) bool {
			produced := hasFirstOwner(p) && !p.Chains[0].Gap
			return naturalDiamond(p.Matter) && !produced && !slices.ContainsFunc(p.Documents, isWarranty)
		})
	}
	produced := true
	superseded := item.Superseded()
	for _, at := range provenance.Upstream(item) {
		for _, a := range at.Attestations {
			if a.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_WARRANTY && a.Stands() &&
				!slices.Contains(superseded, a) && aboutDiamonds(a, item) {
				return true
			}
		}
		if at.Begins() && !(at.Acquisition == custodyv1.Acquisition_ACQUISITION_PRODUCED && item.Custody.Is(at.Registrant)) {
			produced = false
		}
	}
	return produced
}

func aboutDiamonds(a *provenance.Attestation, item *provenance.Item) bool {
	return a.Attest.BillLine == 0 || slices.ContainsFunc(item.Parts(), func(p provenance.Part) bool {
		return naturalDiamond(p.Matter) && slices.Contains(p.History().Documents, a)
	})
}

func (d *Document) us() {
	check := d.notRussian
	switch d.Kind {
	case USLoose:
		d.Statement, d.Source = usLooseText, usLooseSource
	case USJewelry:
		d.Statement = usJewelryText
	case USGrandfathered:
		d.Statement = usGrandfatheredText
		check = d.oldStock
	}
	d.fill("Company letterhead", d.details.Letterhead.Name)
	d.fill("Date", d.details.Date)
	d.blanks("Entry number")
	for _, g := range d.goods {
		if g.Matter.Form == custodyv1.Form_FORM_PIECE && d.Kind != USJewelry {
			d.raise(NotLoose, g.about)
		}
	}
	check()
	d.blanks("Name and function", "Signature")
}

// naturalDiamond includes diamonds of unknown nature, which no form may leave out.
func naturalDiamond(m rules.Matter) bool {
	return m.Material == custodyv1.Material_MATERIAL_DIAMOND && (m.Nature == custodyv1.Nature_NATURE_NATURAL || m.NatureUnknown())
}
