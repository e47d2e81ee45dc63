// Package certificate prints what goes with a piece over the counter: its certificate and
// its label. Neither proves anything; the QR code on them leads to the check that does.
package certificate

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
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

// Details is what the shop adds to the record. All may be empty; without a link there is no QR code.
type Details struct {
	Ledger      ledger.LedgerID
	Letterhead  look.Letterhead
	Name        string            // of a piece, such as "ring"
	Layer       telling.Layer     // stands in for Notes.Gold
	Notes       telling.ShopNotes // platings, and what else the ledger cannot record
	Words       MetalWords        // nil for those of Notes
	StockNumber string
	Photo       look.Picture
	Buyer       string
	Link        string
	LinkExpires uint64 // unix milliseconds
	SoldOn      string // the day in the book of the shop, in the form of telling.DayIn
	IssuedOn    string // today, in the same form
	Size        string // of a ring or chain, from the book
	Country     string // the shop's, for the form of dates and for the route

	// Summary is computed if it is nil. Its private concerns are left out.
	Summary *summary.Summary
}

// Certificate describes one item to its buyer. Of a lot of equal pieces, it describes one piece.
type Certificate struct {
	Title    string              `json:"title"`
	Sale     string              `json:"sale,omitempty"`
	Origin   string              `json:"origin"`
	Origins  []telling.OriginRow `json:"-"`                     // Origin as a table
	Seller   string              `json:"seller_note,omitempty"` // who "the seller" is; it is not printed
	Notes    []string            `json:"notes,omitempty"`       // whose word the grades are, and corrections
	Warnings []string            `json:"warnings,omitempty"`    // all stops and warnings of Concerns, then later changes
	Ledger   string              `json:"ledger_fingerprint,omitempty"`
	Link     string              `json:"link"`

	// OriginNotes has what the fixes in the record mean for the origin.
	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`

	Concerns   []telling.Concern `json:"concerns"`
	Notice     string            `json:"notice,omitempty"`     // of a self-kept ledger
	Advice     string            `json:"advice,omitempty"`     // what to do about stops and warnings
	Treatments string            `json:"treatments,omitempty"` // recorded or found
	Care       []string          `json:"care,omitempty"`       // which treatments may not be permanent or require special care
	Route      summary.Route     `json:"route"`
	Checked    string            `json:"checked"` // "signatures" or "entries"

	// Listed is set by a caller that knows the import rules; see telling.ListingsOf.
	Listed telling.Listings `json:"listed_countries,omitempty"`
	// Calm has those of the caller's own Warnings that only tell of a correction or a repair, and raise no alarm.
	Calm []string `json:"-"`

	inCaveat []string // the Notes that the page leaves to its one caveat
	details  Details
	piece    telling.Piece
}

// New makes the certificate of an item from its entries, and says what those may lack.
func New(item *provenance.Item, d Details) *Certificate {
	if d.Summary == nil {
		d.Summary = summary.Of(item)
	}
	var soldAt uint64
	if item.Owner().Outside != nil {
		sold := len(item.Spans) - 1
		for sold > 0 && item.Spans[sold-1].Title[0].Owner.Equal(item.Owner()) { // a repair is no sale
			sold--
		}
		soldAt = item.Spans[sold].From.RecordedAt
	}
	c := OfSummary(d, soldAt)
	c.Checked = "entries"
	stones := telling.StonesOf(d.Summary)
	if slices.ContainsFunc(stones, func(p summary.Part) bool { return p.Derived }) {
		c.Notes = append(c.Notes, "Later documents on the lots that its stones came from may be missing.")
	}
	if d.Summary.EndsAtSale && len(stones) > 0 {
		c.Notes = append(c.Notes, telling.LaterTreatments)
	}
	return c
}

// OfSummary makes the certificate of d.Summary, which a quorum has signed. soldAt is when the sale to the customer
// was recorded, in Unix milliseconds, or 0.
func OfSummary(d Details, soldAt uint64) *Certificate {
	d.Summary = telling.WithoutParcelFindings(d.Summary)
	d.Notes.Gold = cmp.Or(d.Notes.Gold, d.Layer)
	if d.Words == nil {
		d.Words = d.Notes
	}
	if plated := d.Notes.Plated(d.Summary); plated != "" { // a supplier's name ends with it, and the metals follow the name
		d.Name = strings.TrimSuffix(d.Name, ", "+plated)
	}
	p := d.Words.PieceOf(d.Summary, d.Name, d.Country)
	s, concerns := p.Summary, p.Concerns
	c := &Certificate{
		Title: p.Name, Sale: sale(d, soldAt), Origin: p.Origin, Origins: p.Origins, Link: d.Link,
		Concerns: telling.ConcernsIn(s, s.Concerns.Public()), Treatments: p.Treatments, Route: s.Route(), Checked: "signatures",
		Care: telling.Care(s), OriginNotes: telling.OriginNotesOf(s), details: d, piece: p,
	}
	if all := numbers(s); len(all) > 0 && len(telling.StonesOf(s)) < 2 { // else it could not say which stone has the number
		c.Title += ", " + all[0]
	}
	for _, concern := range concerns.Adverse() {
		c.Warnings = append(c.Warnings, telling.Sentence(concern))
		c.Advice = advice(s)
	}
	if s.Status != rules.Live {
		c.Warnings = append(c.Warnings, "This piece no longer exists on the ledger.")
	}
	onOtherGoods := func(c summary.Concern) bool { return c.Scope != "" || c.Code == summary.ClaimedFirst }
	isSorting := func(c summary.Concern) bool { return c.Code == summary.Sorted }
	c.Notes = slices.Concat(
		telling.Opinions(s),
		atMost(telling.GradingsOf(s), "notes on grades"),
		objections(concerns),
		atMost(telling.Names{InWords: true}.CorrectionsOf(s), "corrections"),
		atMost(telling.Sentences(concerns.Filter(isSorting)), "notes on sorting"),
		atMost(telling.Sentences(concerns.Filter(onOtherGoods)), "notes on related goods"),
	)
	if plated := d.Notes.Plated(s); plated != "" {
		c.Notes = append(c.Notes, "That it is "+plated+" is the shop's statement.")
	}
	if caveat := d.Notes.WeightCaveat(); caveat != "" { // first, so that it stands directly below the weights
		c.Notes = slices.Insert(c.Notes, 0, telling.Capital(caveat)+".")
	}
	if telling.RestsOnAnswer(s) {
		c.Notes = append(c.Notes, AnswerLegend)
	}
	c.inCaveat = []string{AnswerLegend}
	if !slices.ContainsFunc(s.Parts, hasNotableGrading) {
		c.inCaveat = append(c.inCaveat, atMost(telling.GradingsOf(s), "notes on grades")...)
	}
	if s.Matter.Count != d.Summary.Matter.Count {
		c.Notes = append(c.Notes, fmt.Sprintf("This describes one of %d equal pieces, which share a record. Its weights are their average.", d.Summary.Matter.Count))
	}
	if telling.RestsOnSeller(s) || slices.ContainsFunc(telling.StonesOf(s), gradedBySeller) {
		c.Seller = telling.SellerLegend
	}
	if d.Ledger != (ledger.LedgerID{}) {
		c.Ledger = d.Ledger.Fingerprint()
	}
	return c
}

func sale(d Details, soldAt uint64) string {
	if soldAt == 0 {
		if d.Buyer == "" {
			return ""
		}
		return "For " + d.Buyer
	}
	to := ""
	if d.Buyer != "" {
		to = " to " + d.Buyer
	}
	recorded := telling.DayIn(d.Country, soldAt)
	if d.SoldOn == "" && d.Summary.Owner.Role == summary.NonMember { // it may be a return or scrap
		return "Ownership passed on " + recorded + to
	}
	if d.SoldOn != "" && d.SoldOn != recorded {
		return "Sold on " + d.SoldOn + to + ", recorded on " + recorded
	}
	return "Sold on " + recorded + to
}

func advice(s *summary.Summary) string {
	if s.SoldOutside() {
		return "Ask the shop that sold it."
	}
	return "Ask the shop before you buy it."
}

func gradedBySeller(stone summary.Part) bool {
	return telling.GradingOf(stone) != "" && stone.Grading.Grades.Basis < provenance.BasisIssuer
}

// hasNotableGrading reports whether there is more to say of a stone's grades than that a seller stated them.
func hasNotableGrading(stone summary.Part) bool {
	g := stone.Grading
	return g.Regraded || max(g.Grades.Basis, g.Number.Basis) > provenance.BasisSeller
}

// objections keeps a reader from taking an issuer that confirmed one claim, and found against another, for a guarantor.
func objections(concerns summary.Concerns) (list []string) {
	for _, c := range concerns.Adverse() {
		for _, issuer := range c.Issuers {
			list = append(list, issuer.Name+" contradicts the record; see the warning.")
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// splitWarnings returns the warnings that raise an alarm, and those that are calm lines in a customer's words.
func (c *Certificate) splitWarnings() (alarms, calm []telling.Concern) {
	s := c.piece.Summary
	for i, text := range c.Warnings {
		warning := telling.Concern{Concern: summary.Concern{Rank: summary.Warning}, Text: text} // a later change has no code
		if i < len(c.Concerns) && c.Concerns[i].Rank >= summary.Warning {
			warning.Concern = c.Concerns[i].Concern
		}
		list := &alarms
		if telling.IsCalm(s, warning.Concern) {
			warning.Text = telling.CalmLine(s, warning.Concern, c.details.Country)
			list = &calm
		} else if slices.Contains(c.Calm, text) {
			list = &calm
		} else if plain := telling.WithoutLot(warning.Concern); plain.Ground != warning.Ground {
			warning.Text = telling.Sentence(telling.Qualified(s, summary.Concerns{plain})[0])
		}
		// Several parts may have the same concern.
		if !slices.ContainsFunc(*list, func(other telling.Concern) bool { return other.Text == warning.Text }) {
			*list = append(*list, warning)
		}
	}
	for _, text := range c.OriginNotes.WithCode(telling.StoneChanged).Texts() {
		alarms = append(alarms, telling.Concern{Concern: summary.Concern{Rank: summary.Warning}, Text: text})
	}
	return alarms, calm
}

// restatedMark returns the mark of a restatement, unless the calm lines already say what was restated.
func (c *Certificate) restatedMark() []string {
	if telling.CalmLinesTellAll(c.piece.Summary) {
		return nil
	}
	return c.OriginNotes.WithCode(telling.Restated).Texts()
}

func atMost(list []string, what string) []string {
	if len(list) > partsMax {
		return append(list[:partsMax], fmt.Sprintf("The record has %d more %s.", len(list)-partsMax, what))
	}
	return list
}

// Text writes the certificate for a terminal.
func (c *Certificate) Text(w io.Writer) {
	write := func(label string, lines ...string) {
		for _, line := range lines {
			if line != "" {
				fmt.Fprintln(w, label+line)
			}
		}
	}
	write("", c.Title)
	alarms, calm := c.splitWarnings()
	for _, alarm := range alarms {
		write("", alarm.Ranked())
	}
	write("", c.Listed.String())
	if len(alarms) > 0 {
		write("", c.Advice)
	}
	write("", c.Sale, c.Origin)
	write("", c.restatedMark()...)
	for _, line := range calm {
		write("", line.Text)
	}
	write("", c.Notice)
	write("Treatment: ", c.details.Notes.Treatments(c.piece.Summary))
	write("", c.Care...)
	write("Route: ", c.piece.Route)
	write("", c.Notes...)
	write("Ledger fingerprint: ", c.Ledger)
	write("", c.Link)
}
