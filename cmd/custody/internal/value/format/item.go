package format

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ItemReport is an item as people and programs read it.
type ItemReport struct {
	Item         string            `json:"item"`
	Status       string            `json:"status"`
	Goods        Phrase            `json:"goods"`
	Micrograms   uint64            `json:"micrograms,omitempty"` // absent if unknown
	Pieces       uint32            `json:"pieces,omitempty"`
	Origin       Phrase            `json:"origin"`
	OutsideIDs   []outsideID       `json:"outside_ids,omitempty"`
	Contested    bool              `json:"contested,omitempty"`
	Begins       string            `json:"record_begins"`
	RegisteredBy string            `json:"registered_by"`
	RegisteredAt uint64            `json:"registered_at_ms"`
	Registered   uint64            `json:"registered_index"`
	MadeBy       string            `json:"made_by,omitempty"` // event, unless it was registered
	Holder       string            `json:"holder"`
	Owner        string            `json:"owner"` // the managing one
	Shares       []shareReport     `json:"shares,omitempty"`
	Terms        []termReport      `json:"terms,omitempty"`
	Within       string            `json:"within,omitempty"`
	Parts        []string          `json:"parts,omitempty"` // of a piece: items, and lines of its bill
	Incomplete   bool              `json:"bill_incomplete,omitempty"`
	Earlier      string            `json:"earlier_item,omitempty"`        // of a trade-in, as its registrant says
	Treated      string            `json:"treatments_in_words,omitempty"` // of a piece: those of its parts
	Treatments   []string          `json:"treatments,omitempty"`
	Concerns     []telling.Concern `json:"concerns"`
	Route        summary.Route     `json:"route"`
	Chains       []string          `json:"chains,omitempty"` // of owners
	Warnings     []string          `json:"warnings,omitempty"`
	WhoSays      []string          `json:"who_says_so,omitempty"`
	Opinions     []string          `json:"opinions,omitempty"`
	Notes        []string          `json:"notes,omitempty"` // corrections, and concerns of that rank
	Offers       []offerReport     `json:"sent,omitempty"`
	Prev         string            `json:"last_event"`
	LastIndex    uint64            `json:"last_index"`
	Proven       *ProvenAt         `json:"proven,omitempty"` // the event of that entry
	Reference    string            `json:"reference,omitempty"`
	// AsOfIndex is the entry by which the reader lost the item, which is shown as it was
	// then; 0: it is shown as it is now.
	AsOfIndex uint64    `json:"as_of_index,omitempty"`
	ReadAt    *ReadAt   `json:"read_at,omitempty"`
	Stated    *StatedAt `json:"stated,omitempty"`

	// OriginNotes has what the fixes in the record mean for the origin and the earlier owners.
	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`

	// FromLot is set if the item was accepted as a part of a lot.
	FromLot *FromLot `json:"from_lot,omitempty"`

	// Checked is "signatures" or "entries"; absent if neither was verified.
	Checked string `json:"checked,omitempty"`
	// UpstreamChecked is absent if the record was not read.
	UpstreamChecked *bool `json:"upstream_checked,omitempty"`
	// LacksLateNews is set by a caller that does not say so itself.
	LacksLateNews bool `json:"lacks_late_news,omitempty"`

	concerns    summary.Concerns
	summary     *summary.Summary // nil until AddSummary
	corrections []string
	bill        []*custodyv1.BillLine
	partsText   []string // Parts for a person
	acquired    string   // Begins for a person, if it was registered
	checkedText string
	natureMark  string
	soldAt      uint64 // index of the sale to a non-member, if one owns it
	setParts    int    // how many of Parts are items
	inPiece     bool   // holder and owner are those of the piece around it
}

const (
	madeOfOthers = "made of other items"
	confidential = "confidential"
)

// FromLot describes the lot that an item was a part of.
type FromLot struct {
	Seller       string `json:"seller,omitempty"` // from the private book
	Confidential bool   `json:"confidential,omitempty"`
}

type outsideID struct {
	Kind   string `json:"kind"`
	Issuer string `json:"issuer"`
	Number string `json:"number"`
}

type offerReport struct {
	Event     string `json:"event"`
	From      string `json:"from"`
	To        string `json:"to"`
	Mode      string `json:"mode"`
	ExpiresAt uint64 `json:"expires_at_ms"`
	Expired   bool   `json:"expired,omitempty"`
	GoodsLeft bool   `json:"goods_left,omitempty"`
	Declined  bool   `json:"declined,omitempty"`
	Until     uint64 `json:"until_ms,omitempty"`
	Part      string `json:"part,omitempty"`
	Agent     string `json:"agent,omitempty"`
	modeText  string
	partText  string
}

type shareReport struct {
	Owner string `json:"owner"`
	Parts uint32 `json:"parts"`
}

type termReport struct {
	Mode  string `json:"mode"`
	From  string `json:"from"`
	Until uint64 `json:"until_ms,omitempty"`
}

// NewItemReport describes an item and what it is now; who vouches for it is for the caller to add.
func NewItemReport(v *custodyv1.ItemView, what *custodyv1.ItemRegister) *ItemReport {
	r := &ItemReport{
		Item: ledger.ItemID(v.Item).String(), Status: words.Of(v.Status),
		Goods: phraseOf(func(s style) string { return s.goods(what) }), Micrograms: v.Matter.GetMicrograms(), Pieces: v.Matter.GetCount(),
		Contested: v.Contested, RegisteredBy: Party(v.RegisteredBy), RegisteredAt: v.RegisteredAtMs, Registered: v.RegisteredIndex,
		Holder: Holder(v.Custody), Owner: Holder(v.GetTitle().GetManagingOwner()), Treatments: v.Matter.GetTreatments().GetCodes(),
		Prev: ledger.EventID(v.Prev).String(), LastIndex: v.LastIndex,
		soldAt: v.GetTitle().GetManagingOwner().GetOutside().GetSinceIndex(),
	}
	if len(v.RegisteredBy) == 0 { // the reader only holds the item
		r.RegisteredBy = ""
	}
	r.Incomplete = v.Matter.GetBillIncomplete()
	r.Earlier = idText("item", v.Registration.GetEarlierItem())
	r.Treated = telling.TreatmentWords(r.Treatments)
	r.setParts = len(v.Matter.GetChildren())
	components := v.Matter.GetOrigin()
	if v.Registration != nil {
		if r.acquired = telling.Declared(v.Registration.Acquisition); r.acquired != "" {
			r.Begins = vocabulary.Value(v.Registration.Acquisition)
		}
		r.Reference = fmt.Sprintf("%x", v.Registration.Reference)
		if v.Matter.GetForm() == 0 {
			components = v.Registration.Origin
		}
	} else if v.Confidential && v.RegisteredIndex == 0 {
		r.Begins = confidential
	} else {
		r.Begins, r.MadeBy = madeOfOthers, fmt.Sprintf("%x", v.CreatedBy)
	}
	r.Origin = origins(what.GetMaterial(), components)
	if what.GetForm() == custodyv1.Form_FORM_PIECE {
		r.Origin = phraseOf(func(style) string { return "of its parts" })
	}
	for _, id := range what.OutsideIds {
		r.OutsideIDs = append(r.OutsideIDs, outsideID{words.Of(id.Kind), id.Issuer, id.Number})
	}
	if shares := v.GetTitle().GetShares(); len(shares) > 1 {
		for _, s := range shares {
			r.Shares = append(r.Shares, shareReport{Holder(s.Owner), s.Parts})
		}
	}
	for _, t := range v.Terms {
		r.Terms = append(r.Terms, termReport{words.Of(t.Mode), Party(t.From), t.UntilMs})
	}
	if len(v.Within) > 0 {
		r.Within = ledger.ItemID(v.Within).String()
	}
	for _, child := range v.Matter.GetChildren() {
		r.Parts = append(r.Parts, "item "+ledger.ItemID(child).String())
	}
	r.partsText = slices.Clone(r.Parts)
	r.bill = v.Matter.GetBill()
	for i, line := range r.bill {
		r.addLine(i, origins(line.Material, line.Origin), line.Treatments.GetCodes())
	}
	r.concerns = summary.OfView(v)
	r.Concerns = telling.Concerns(r.concerns)
	r.Warnings = Alerts(r.concerns.Filter(hasNoField))
	for _, o := range v.OpenOffers {
		sent := offerReport{
			Event: ledger.EventID(o.EventId).String(), From: Party(o.From), To: Party(o.To), Mode: words.Of(o.Mode), modeText: vocabulary.Word(o.Mode),
			ExpiresAt: o.ExpiresAtMs, Expired: o.Expired, GoodsLeft: o.GoodsLeft, Declined: o.Declined, Until: o.UntilMs,
		}
		if o.Part != nil {
			sent.Part, sent.partText = Portion(o.Part), PortionOf(o.Part, v.Matter)
		}
		if len(o.Agent) > 0 {
			sent.Agent = Party(o.Agent)
		}
		r.Offers = append(r.Offers, sent)
	}
	return r
}

func (r *ItemReport) addLine(i int, origin Phrase, treatments []string) {
	treated := words.After("; ", telling.TreatmentWords(treatments))
	r.Parts = append(r.Parts, exact.goods(r.bill[i])+"; origin "+origin.exact+treated)
	r.partsText = append(r.partsText, forPeople.goods(r.bill[i])+"; origin "+origin.forPeople+treated)
}

// SetIn gives a part the state of the outermost piece around it. The part's own stops when it is set.
func (r *ItemReport) SetIn(view *custodyv1.ItemView) {
	piece := NewItemReport(view, &custodyv1.ItemRegister{})
	r.inPiece = true
	r.Holder = piece.Holder
	r.Owner = piece.Owner
	r.Shares = piece.Shares
	r.Terms = piece.Terms
	r.Offers = piece.Offers
	r.soldAt = piece.soldAt
	inherited := piece.concerns.Filter(hasNoField)
	r.concerns = r.concerns.With(inherited...)
	r.Concerns = telling.Concerns(r.concerns)
	for _, text := range Alerts(inherited.Filter(func(c summary.Concern) bool { return c.Code != summary.Recalled })) {
		r.Warnings = append(r.Warnings, "its piece: "+text)
	}
}

func (r *ItemReport) Text(w io.Writer) {
	fmt.Fprintf(w, "Item %s\n", r.Item)
	r.write(w, true)
}

// BriefText is Text without entries and checkpoints, under the shop's name for the goods.
func (r *ItemReport) BriefText(w io.Writer, name string) {
	fmt.Fprintf(w, "Item %s%s\n", r.Item, words.After(": ", name))
	r.write(w, false)
}

func (r *ItemReport) write(w io.Writer, details bool) {
	switch r.Status {
	case words.Of(custodyv1.ItemStatus_ITEM_STATUS_VOID):
		fmt.Fprintf(w, "  registration taken back: this item counts for nothing\n")
	case words.Of(custodyv1.ItemStatus_ITEM_STATUS_CONSUMED):
		fmt.Fprintf(w, "  used up: other items were made of it\n")
	case words.Of(custodyv1.ItemStatus_ITEM_STATUS_DESTROYED):
		fmt.Fprintf(w, "  destroyed\n")
	}
	var adverse []string
	concerns := telling.Qualified(r.summary, r.concerns)
	for _, c := range concerns.Adverse() {
		adverse = words.AppendOnce(adverse, fmt.Sprintf("  %-14s %s\n", c.Rank, telling.Clause(c)))
	}
	for _, text := range r.OriginNotes.WithCode(telling.StoneChanged).Texts() {
		adverse = append(adverse, fmt.Sprintf("  %-14s %s\n", summary.Warning, text))
	}
	fmt.Fprint(w, strings.Join(adverse, ""))
	fmt.Fprintf(w, "  goods          %s%s\n", r.Goods, r.natureMark)
	if details || r.partsText == nil {
		fmt.Fprintf(w, "  origin         %s\n", r.Origin)
	}
	for _, id := range r.OutsideIDs {
		fmt.Fprintf(w, "  %-14s %s %s\n", id.Kind, id.Issuer, id.Number)
	}
	if r.Contested {
		fmt.Fprintln(w, "  contested      another item has the same report or serial number")
	}
	for i, part := range r.partsText {
		label := "part"
		if i >= r.setParts {
			label = fmt.Sprint("line ", i-r.setParts+1)
		}
		fmt.Fprintf(w, "  %-14s %s\n", label, part)
	}
	if len(r.Treatments) > 0 && r.Treated == telling.TreatmentWords(r.Treatments) {
		fmt.Fprintf(w, "  treatments     %s (%s)\n", strings.Join(r.Treatments, "+"), r.Treated)
	} else if r.Treated != "" {
		fmt.Fprintf(w, "  treatments     %s\n", r.Treated)
	}
	for _, text := range slices.Concat(r.WhoSays, r.Opinions) {
		fmt.Fprintf(w, "  who says so    %s\n", text)
	}
	if note := telling.SellerNoteFor(r.WhoSays...); note != "" {
		fmt.Fprintf(w, "  %-14s %s\n", "", note)
	}
	if route := telling.Route(r.Route); route != "" {
		fmt.Fprintf(w, "  route          %s\n", route)
	}
	for _, text := range r.Chains {
		fmt.Fprintf(w, "  owners         %s\n", text)
	}
	for _, text := range r.OriginNotes.WithCode(telling.Restated).Texts() {
		fmt.Fprintf(w, "  restated       %s\n", text)
	}
	for _, text := range slices.Concat(r.corrections, telling.Clauses(concerns.Notes())) {
		fmt.Fprintf(w, "  note           %s\n", text)
	}
	if r.Earlier != "" {
		fmt.Fprintf(w, "  earlier record %s, according to who registered it\n", r.Earlier)
	}
	begins, by := "record begins", "registered"
	switch r.Begins {
	case madeOfOthers:
		begins, by = "made", "made"
	case PartOfDividedLot:
		by = "divided"
	}
	if r.Begins == confidential || r.FromLot != nil && r.FromLot.Confidential {
		fmt.Fprintln(w, "  earlier trade  confidential; your association can see it")
	}
	when := telling.Date(r.RegisteredAt)
	if details {
		when = fmt.Sprintf("%s, entry %d", telling.Moment(r.RegisteredAt), r.Registered)
	}
	if r.FromLot != nil {
		fmt.Fprintf(w, "  record begins  part of a lot%s; accepted%s, %s\n", words.After(" bought from ", r.FromLot.Seller),
			words.After(" by ", r.RegisteredBy), when)
	} else if r.Begins != confidential {
		fmt.Fprintf(w, "  %-14s %s; %s%s, %s\n", begins, cmp.Or(r.acquired, r.Begins), by, words.After(" by ", r.RegisteredBy), when)
	}
	if r.Within != "" {
		fmt.Fprintf(w, "  set in         %s; it moves with that piece\n", r.Within)
		if !r.inPiece {
			fmt.Fprintln(w, "  attention      holder and owner may have changed since it was set; see the piece")
		}
	}
	fmt.Fprintf(w, "  held by        %s\n", r.Holder)
	for _, t := range r.Terms {
		until := ""
		if t.Until != 0 {
			until = " until " + telling.Moment(t.Until)
		}
		fmt.Fprintf(w, "  on %-11s from %s%s\n", t.Mode, t.From, until)
	}
	fmt.Fprintf(w, "  owned by       %s\n", r.Owner)
	for _, share := range r.Shares {
		fmt.Fprintf(w, "  share          %d: %s\n", share.Parts, share.Owner)
	}
	for _, o := range r.Offers {
		fmt.Fprintf(w, "  sent           to %s (%s), %s\n", o.To, o.modeText, o.state())
	}
	if details { // a document or a ruling is an entry on the item that does not change it
		fmt.Fprintf(w, "  last change    event %s\n  last entry     %d\n", r.Prev, r.LastIndex)
	}
	if details && r.checkedText != "" {
		fmt.Fprintf(w, "  checked        %s\n", r.checkedText)
	}
	if r.LacksLateNews {
		fmt.Fprintf(w, "  %-14s %s\n", "record", telling.LacksLateNews)
	}
	if details && r.Proven != nil {
		fmt.Fprintf(w, "  proven         event %s, entry %d, %s\n", r.Proven.Event, r.LastIndex, r.Proven.FinalAt)
	}
	unproven := words.ReaderOf(w).Choose("; one node says so", "")
	switch {
	case r.AsOfIndex != 0 && r.soldAt != 0 && r.AsOfIndex > r.soldAt:
		fmt.Fprintf(w, "  no longer yours: this is the item as of your last report or repair, entry %d%s\n", r.AsOfIndex, unproven)
	case r.AsOfIndex != 0:
		fmt.Fprintf(w, "  no longer yours: this is the item as it was by entry %d, when it left you%s\n", r.AsOfIndex, unproven)
	case r.ReadAt != nil && details:
		r.ReadAt.Write(w)
	case r.ReadAt != nil && unproven != "":
		fmt.Fprintf(w, "  as of          %s%s\n", telling.Moment(r.ReadAt.LedgerTime), unproven)
	}
	if r.Stated != nil {
		r.Stated.write(w)
	}
}

func (o offerReport) state() string {
	var text string
	switch {
	case o.Declined:
		text = "declined; open until the goods are back"
	case o.Expired && o.GoodsLeft:
		text = "not answered by " + telling.Moment(o.ExpiresAt) + "; open until the goods are back"
	case o.Expired:
		text = "lapsed at " + telling.Moment(o.ExpiresAt)
	default:
		text = "answer due by " + telling.Moment(o.ExpiresAt)
	}
	if o.GoodsLeft {
		text += "; the goods have left"
	}
	if o.Until != 0 {
		text += "; " + o.Mode + " until " + telling.Moment(o.Until)
	}
	return text + words.After("; of it ", o.partText)
}

// StateText says what is special about the item, such as "sent (memo), set in a piece".
func (r *ItemReport) StateText() string {
	state := ""
	for _, o := range r.Offers {
		if !o.Expired || o.GoodsLeft {
			state = "sent (" + o.Mode + ")"
		}
	}
	if len(r.Terms) > 0 {
		state = words.Join(", ", state, "on "+r.Terms[len(r.Terms)-1].Mode)
	}
	if r.Within != "" {
		state = words.Join(", ", state, "set in a piece")
	}
	switch r.Status {
	case words.Of(custodyv1.ItemStatus_ITEM_STATUS_VOID):
		state = "taken back"
	case words.Of(custodyv1.ItemStatus_ITEM_STATUS_LIVE):
	default:
		state = r.Status
	}
	return state
}

// PartOfDividedLot is the value of ItemReport.Begins in a text about goods that were split off a lot.
const PartOfDividedLot = "part of a divided lot"
