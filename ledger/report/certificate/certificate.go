// Package certificate prints what goes with a piece over the counter: its certificate and
// its label. Neither proves anything; the QR code on them leads to the check that does.
package certificate

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	//go:embed certificate.html
	markup string
	//go:embed certificate.css
	style string

	templates = sync.OnceValue(func() *template.Template { return template.Must(look.New(style).Parse(markup)) })
)

// partsMax bounds the further parts that are named, so that a certificate stays one page.
const partsMax = 4

// Details is what the shop adds to the record. All but the link may be empty.
type Details struct {
	Ledger      ledger.LedgerID
	Letterhead  look.Letterhead
	Name        string // of a piece, such as "ring"
	StockNumber string
	Photo       look.Picture
	Buyer       string
	Link        string
	LinkExpires uint64 // unix milliseconds
	SoldOn      string // the day in the book of the shop, in the form of telling.DayIn
	Country     string // the shop's, for the form of dates
}

// Certificate describes one item to its buyer.
type Certificate struct {
	Title    string   `json:"title"`
	Sale     string   `json:"sale,omitempty"`
	Origin   string   `json:"origin"`
	Seller   string   `json:"seller_note,omitempty"` // who "the seller" is
	Notes    []string `json:"notes,omitempty"`       // whose word the grades are, and corrections
	Warnings []string `json:"warnings,omitempty"`
	Ledger   string   `json:"ledger_fingerprint,omitempty"`
	Link     string   `json:"link"`

	item    *provenance.Item
	details Details
}

// New makes the certificate of an item.
func New(item *provenance.Item, d Details) *Certificate {
	numbers := telling.Numbers(item)
	if len(telling.Stones(item)) > 1 { // the title could not say which stone has the number
		numbers = nil
	}
	title := append([]string{telling.Name(item, d.Name)}, numbers[:min(len(numbers), 1)]...)
	c := &Certificate{
		Title: strings.Join(title, ", "), Sale: sale(item, d), Origin: telling.OriginSentence(item),
		Warnings: slices.Concat(telling.Names{InWords: true}.UpheldDisputes(item), warnings(item), originWarnings(item)),
		Link:     d.Link, item: item, details: d,
	}
	c.Notes = slices.Concat(atMost(telling.Gradings(item), "notes on grades"), atMost(telling.Names{InWords: true}.Corrections(item), "corrections"))
	c.Notes = append(c.Notes, atMost(telling.Names{InWords: true}.Notices(item), "notes on related goods")...)
	isContested := func(part provenance.Part) bool { return part.Item.Contested && part.Item.ClaimedFirst() }
	if slices.ContainsFunc(item.Parts(), isContested) {
		c.Notes = append(c.Notes, telling.ClaimedFirst)
	}
	if !item.UpstreamChecked() {
		c.Notes = append(c.Notes, telling.UpstreamUnchecked)
	}
	if strings.Contains(c.Origin+strings.Join(c.Notes, " "), telling.Seller) {
		c.Seller = telling.SellerNote
	}
	if d.Ledger != (ledger.LedgerID{}) {
		c.Ledger = d.Ledger.Fingerprint()
	}
	return c
}

func sale(item *provenance.Item, d Details) string {
	if item.Owner().Outside == nil {
		if d.Buyer == "" {
			return ""
		}
		return "For " + d.Buyer
	}
	to := ""
	if d.Buyer != "" {
		to = " to " + d.Buyer
	}
	sold := len(item.Spans) - 1
	for sold > 0 && item.Spans[sold-1].Title[0].Owner.Equal(item.Owner()) { // a repair is no sale
		sold--
	}
	recorded := telling.DayIn(d.Country, item.Spans[sold].From.RecordedAt)
	if d.SoldOn != "" && d.SoldOn != recorded {
		return "Sold on " + d.SoldOn + to + ", recorded on " + recorded
	}
	return "Sold on " + recorded + to
}

// warnings lists what a calm certificate must not hide.
func warnings(item *provenance.Item) (list []string) {
	for text, holds := range map[string]bool{
		"This piece no longer exists on the ledger.":                         item.Status != rules.Live,
		"It is reported lost or stolen.":                                     item.Lost || item.Stolen,
		"It is reported damaged.":                                            item.Damaged,
		"It is disputed or on hold.":                                         len(item.Disputes)+len(item.Holds) > 0,
		"Another piece on the ledger has the same number.":                   item.Contested && !item.ClaimedFirst(),
		"A laboratory found stones of another kind in it, or in its parcel.": len(item.Findings()) > 0,
	} {
		if holds {
			list = append(list, text)
		}
	}
	for _, child := range item.Children {
		list = append(list, warnings(child)...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// originWarnings lists what speaks against the origin or nature of the item or what it was made of.
func originWarnings(item *provenance.Item) (list []string) {
	advice := " Ask the shop before you buy it."
	if item.Owner().Outside != nil {
		advice = " Ask the shop that sold it."
	}
	for _, w := range item.Warnings() {
		text := strings.Replace(telling.Names{InWords: true}.Warning(w), telling.AskAssociation, advice, 1)
		told := w.Advisory == nil && w.Code == provenance.WarningContrary && slices.Contains(item.Findings(), w.Document) && len(w.Document.Issuers()) == 0
		if !told && !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return atMost(list, "warnings")
}

func atMost(list []string, what string) []string {
	if len(list) > partsMax {
		return append(list[:partsMax], fmt.Sprintf("The record has %d more %s.", len(list)-partsMax, what))
	}
	return list
}

// Text writes the certificate for a terminal.
func (c *Certificate) Text(w io.Writer) {
	fingerprint := ""
	if c.Ledger != "" {
		fingerprint = "Ledger fingerprint: " + c.Ledger
	}
	for _, line := range slices.Concat([]string{c.Title, c.Sale, c.Origin, c.Seller}, c.Notes, c.Warnings, []string{fingerprint, c.Link}) {
		if line != "" {
			fmt.Fprintln(w, line)
		}
	}
}

// HTML writes one page for A4, Letter and phones that needs nothing else.
func (c *Certificate) HTML(w io.Writer) error {
	main := slices.Concat(telling.Stones(c.item), c.item.Parts())[0]
	shape := telling.Description(main).GetShape()
	pictures := slices.Compact([]look.Picture{look.Drawn(main.Matter, shape, ""), look.Drawn(main.Matter, shape, c.details.Name)})
	if c.details.Photo != (look.Picture{}) {
		pictures = []look.Picture{c.details.Photo}
	}
	_, site, _ := strings.Cut(c.Link, "//")
	site, _, _ = strings.Cut(site, "/")
	facts := Facts(c.item)
	facts.Add("Our number", c.details.StockNumber)
	return look.Render(w, templates(), "certificate", map[string]any{"C": c, "D": c.details, "Pictures": pictures, "Facts": facts, "Site": site})
}

// Facts describes an item: its main stone in full, then its other parts.
func Facts(item *provenance.Item) (facts look.Facts) {
	stones := telling.Stones(item)
	if len(stones) > 0 {
		facts = stoneFacts(stones[0])
		if len(stones) > 1 {
			facts.Add("Its number", firstOf(telling.PartNumbers(stones[0])))
		}
		facts.Add("Other stones", otherStones(stones))
	}
	facts.Add("Treatment", treatments(stones))
	facts.Add("Metal", metals(item))
	if item.Matter.Form == custodyv1.Form_FORM_PIECE || len(stones) == 0 {
		facts.Add("Total weight", telling.TagWeight(item.Matter.Mass, 0))
	}
	if item.Matter.Incomplete {
		facts.Add("Further parts", "It may have parts that are not listed")
	}
	if len(stones) > 1 { // each stone stands with its own number
		facts.Add("Number of the piece", firstOf(telling.OwnNumbers(item)))
	} else {
		facts.Add("Number", firstOf(telling.Numbers(item)))
	}
	return facts
}

func stoneFacts(stone provenance.Part) (facts look.Facts) {
	m, d := stone.Matter, telling.Description(stone)
	name := vocabulary.Word(m.Nature) + " " + telling.Noun(m)
	if m.NatureUnknown() {
		name = telling.Noun(m) + "; not known whether natural"
	}
	facts.Add("Stone", telling.Capital(name))
	facts.Add("Shape", telling.Capital(d.GetShape()))
	facts.Add("Weight", telling.TagWeight(m.Mass, m.Material))
	facts.Add("Colour", telling.Capital(d.GetColour()))
	facts.Add("Clarity", d.GetClarity())
	facts.Add("Grade", telling.Grade(d))
	facts.Add("Cut", telling.Capital(d.GetCut()))
	facts.Add("Size", telling.Size(d, " × ", telling.Millimetres))
	return facts
}

// treatments names those of every stone: a buyer must be told of all.
func treatments(stones []provenance.Part) string {
	var list []string
	for _, stone := range stones {
		for _, code := range stone.Matter.Treatments {
			treatment, _ := vocabulary.TreatmentOf(code)
			list = append(list, telling.Noun(stone.Matter)+" "+treatment.Words)
		}
	}
	slices.Sort(list)
	return telling.Capital(strings.Join(slices.Compact(list), "; "))
}

// metals adds up the parts of each alloy.
func metals(item *provenance.Item) string {
	var alloys []string
	masses, unweighed := map[string]uint64{}, map[string]bool{}
	for _, part := range telling.Metals(item) {
		name := telling.AlloyName(part.Matter)
		if telling.MayBePlating(item, part) {
			name += " (possibly plating)"
		}
		if !slices.Contains(alloys, name) {
			alloys = append(alloys, name)
		}
		unweighed[name] = unweighed[name] || part.Matter.Mass == 0
		masses[name] += part.Matter.Mass
	}
	for i, name := range alloys {
		weight := telling.TagWeight(masses[name], custodyv1.Material_MATERIAL_METAL)
		if unweighed[name] && masses[name] > 0 {
			weight = "more than " + weight
		}
		alloys[i] += ", " + weight
	}
	return telling.Capital(firstOf(alloys))
}

// otherStones names all stones but the first. What is not natural comes first, so that it is not among what is left out.
func otherStones(stones []provenance.Part) string {
	notNatural := func(p provenance.Part) bool { return p.Matter.Nature != custodyv1.Nature_NATURE_NATURAL }
	mixed := slices.ContainsFunc(stones, notNatural)
	var names, natural []string
	for _, part := range stones[1:] {
		name := strings.Join(append([]string{telling.PartName(part)}, telling.PartNumbers(part)...), ", ")
		switch {
		case notNatural(part):
			names = append(names, name)
		case mixed:
			natural = append(natural, "natural "+name)
		default:
			natural = append(natural, name)
		}
	}
	names = append(names, natural...)
	return telling.Capital(firstOf(names))
}

func firstOf(texts []string) string {
	if len(texts) > partsMax {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:partsMax], "; "), len(texts)-partsMax)
	}
	return strings.Join(texts, "; ")
}
