package shop

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemPage is the page of one stone or piece.
type itemPage struct {
	*stock.Item
	Facts, Notes look.Facts
	Deliveries   int    // that it may be from, if it was sold by stock number
	OtherPieces  string // the other items of its stock number, in a sentence
	Tag          string // the scanned code that led here
	Listed       string // see stock.Watch.Summary
	NotWitnessed *business.Warning
	Conditions   []stock.Condition
	Unmatched    string // see stock.Service.UnmatchedWarning
	Contradictor string // the supplier whose answer contradicts the record
	MayAmend     bool   // the record can be amended to that answer
	MayPropose   bool   // a fix goes to the member that has bought the goods
	Proposals    []*proposals.Proposal
	SupplierWord stock.SupplierWord
	Kept         string // see retail.KeptInReturn
	Own          itemBook

	// These come from the verified record. Without one, Missing says why.
	Heading                      string
	Origin                       string
	Origins                      []telling.OriginRow
	OriginNotes                  telling.OriginNotes
	Opinions                     []string
	Drawing                      chainDrawing
	Chains                       []string
	Evidence, Holders, Documents look.Facts
	Work                         look.Facts
	IsSigned                     bool
	Checked                      string
	Confidential                 bool // its entries are
	Missing                      string
	Actions                      itemActions
	MayVoid                      bool // the rules still allow taking the registration back

	papers []*provenance.Attestation
}

// DisplayName prefers the shop's own description.
func (p *itemPage) DisplayName() string { return cmp.Or(p.Name, p.Heading, p.What()) }

// WhoIsSeller returns the footnote of Origin, if it needs one.
func (p itemPage) WhoIsSeller() string { return telling.SellerNoteFor(p.Origin) }

func (v *visit) line(text string) (*stock.Item, error) {
	id, err := ledger.ParseItemID(text)
	if err != nil {
		return nil, site.ErrNoPage
	}
	l, err := v.Shop.Item(id)
	if err != nil {
		return nil, err
	}
	return l, v.Shop.MarkWaitingSales(l)
}

func (v *visit) showItem() error {
	v.Sync(site.PagePatience)
	l, err := v.line(v.R.PathValue("item"))
	if err != nil {
		return err
	}
	p, err := v.readItem(l)
	if err != nil {
		return err
	}
	if p.Proposals, err = v.Shop.Proposals.About(l.ID); err != nil {
		return err
	}
	if l.State == stock.Gone {
		if p.MayPropose, err = v.Shop.Proposals.IsSold(v.R.Context(), l.ID); err != nil {
			return err
		}
	}
	if p.Own, err = v.readItemBook(l, p.papers); err != nil {
		return err
	}
	p.Actions = p.actions(v.offer())
	return v.Render("item", l.Title(), p)
}

func (v *visit) readItem(l *stock.Item) (*itemPage, error) {
	if err := v.Shop.Describe(l); err != nil {
		return nil, err
	}
	p := &itemPage{Item: l, Facts: describe(l), Notes: notes(l), Tag: tagIn(v.R.FormValue("tag"))}
	deliveries, err := v.Shop.Holdings.Deliveries()
	if err != nil {
		return nil, err
	}
	p.Deliveries = len(deliveries.OfPiece(l.ID))
	left, err := v.Shop.Holdings.One(l.Stock, l.ID)
	if err != nil {
		return nil, err
	}
	if left != nil {
		p.OtherPieces = left.Sentence()
	}
	said, err := v.Shop.SupplierWords(l)
	if err != nil {
		return nil, err
	}
	p.SupplierWord = said[l.ID]
	wasKept, err := v.Shop.WasKeptInReturn(l.ID)
	if err != nil {
		return nil, err
	}
	if wasKept {
		p.Kept = retail.KeptInReturn
	}
	if p.NotWitnessed, err = v.Shop.WitnessWarning(l.ID); err != nil {
		return nil, err
	}
	if p.Conditions, err = v.Shop.Conditions(l.ID); err != nil {
		return nil, err
	}
	if p.Unmatched, err = v.Shop.UnmatchedWarning(l.ID); err != nil {
		return nil, err
	}
	switch r, err := v.record(v.R.Context(), l.ID); {
	case err == nil:
		if err := v.Shop.AddRecord(l, r); err != nil {
			return nil, err
		}
		if err := p.addSummary(v, r); err != nil {
			return nil, err
		}
		item := r.Entries
		if item == nil {
			break
		}
		p.addEntries(item, telling.Names{Parties: v.Shop.Contacts(), Graph: item.Graph(), InWords: true}, v.Shop.Locale())
		_, registered := item.MadeBy.Body.(*custodyv1.ItemRegister)
		p.MayVoid = registered && !item.Offered && item.Registrant == v.Shop.Party && len(item.Title) == 1
	case v.CopyState().LoggedOut:
		p.Missing = "Unlock your key to see its history."
	case fault.CodeOf(err) == proof.OwnersProve, errors.Is(err, &client.Refused{Reason: contract.ReasonNotPermitted}):
		p.Missing = "Only its owner can see its history and print its printouts."
	case records.IsUnavailable(err), fault.CodeOf(err) == proof.NoSummary:
		p.Missing = "Its history and any ruling against it cannot be shown, because the records cannot be read just now."
	default:
		err = v.Shop.ExplainLoss(l.ID, err)
		if p.Missing = v.Explain(err).String(); fault.CodeOf(err) != business.LostInRecovery {
			p.Missing = "Its history could not be verified. " + p.Missing
		}
	}
	return p, nil
}

// originTerm is what describe calls the origin.
const originTerm = "Origin"

// describe gives what the book's copy says, which for discreet goods is more than the ledger does.
func describe(l *stock.Item) (facts look.Facts) {
	for _, fact := range format.Facts {
		switch {
		case l.Goods.ItemRegister == nil, fact.Name == "carat" && l.Micrograms == 0:
		case fact.Name == "treatment":
			facts.Add("Treatment", l.Treatments())
		case fact.Name == "origin":
			facts.Add(originTerm, fact.Of(l.NamedGoods().ItemRegister))
		default:
			facts.Add(telling.Capital(strings.Replace(fact.Name, "colour", "color", 1)), fact.Of(l.NamedGoods().ItemRegister))
		}
	}
	return facts
}

func notes(l *stock.Item) (facts look.Facts) {
	var details map[string]string
	_ = json.Unmarshal([]byte(l.Details), &details) // most items have none
	for _, key := range slices.Sorted(maps.Keys(details)) {
		label := key
		if l.IsRevised() {
			label = stocklist.AsListed(key)
		}
		facts.Add(telling.Capital(label), details[key])
	}
	facts.Add("Customer", l.Customer)
	return facts
}

// checkedTexts says in a shop's words what was verified of a record.
var checkedTexts = map[proof.Basis]string{
	proof.BySignatures: "The signatures on this record are valid.",
	proof.ByEntries:    "Each entry of this record was checked, but later news of its lot may be missing.",
}

func (p *itemPage) addSummary(v *visit, r *proof.Summarized) error {
	known := p.VerifiedSummary(r)
	if !slices.ContainsFunc(p.Concerns, records.IsFlag) || slices.ContainsFunc(p.Concerns, records.IsHomeFlag) {
		watch, err := v.Shop.Watch()
		if err != nil {
			return err
		}
		p.Listed = watch.Summary(known)
	}
	if p.Concerns.Has(summary.AnswerUnrecorded) {
		var err error
		if p.Contradictor, err = v.Shop.Supplier.WhoContradicts(p.ID); err != nil {
			return err
		}
		p.MayAmend = v.Shop.Proposals.CanAdoptAnswers(v.R.Context(), p.Contradictor, p.ID)
	}
	s := p.NamedSummary(known)
	isPiece := s.Matter.Form == custodyv1.Form_FORM_PIECE
	if s.Description != nil || !isPiece && s.Parts[0].Description != nil || p.Goods.GetDescription() == nil {
		p.Facts = certificate.FactsIn(s, v.InUnit())
	}
	// The copy has the origin as it was registered. The table of materials has today's.
	p.Facts = slices.DeleteFunc(p.Facts, func(f struct{ Term, Value string }) bool { return f.Term == originTerm })
	if isPiece {
		p.Heading = telling.NameOf(s, format.PaperName(p.NameWithoutOldSize(), known.Summary))
		p.Facts.Add("Weight and parts", telling.Capital(p.Item.DescriptionIn(v.InUnit())))
	}
	notes, err := platingNotes(p.Item, s)
	if err != nil {
		return err
	}
	tag := v.InUnit()
	tag.Notes = notes
	p.Origin = notes.OriginNaming(s, func(summary.Part) string { return "" })
	p.Origins = tag.OriginRows(s)
	p.OriginNotes = telling.OriginNotesOf(known.Summary)
	p.Opinions = telling.Opinions(s)
	p.Drawing = drawChain(s)
	p.Chains = format.Chains(s)
	p.IsSigned = r.Signed != nil
	p.Checked = checkedTexts[r.Basis()]
	if p.IsSigned && s.LacksLateNews() { // the other basis says so itself
		p.Checked += " " + telling.LacksLateNews
	}
	if r.Entries != nil {
		return nil
	}
	p.Confidential = p.Custody().IsConfidential
	for _, part := range s.Parts {
		for _, d := range part.Documents {
			p.Documents.Add(telling.Capital(telling.QualifiedNoun(part.Matter)), telling.Capital(telling.DocumentNameOf(d)))
		}
	}
	return nil
}

func (p *itemPage) addEntries(item *provenance.Item, names telling.Names, locale format.Locale) {
	g := item.Graph()
	for level := custodyv1.Evidence_EVIDENCE_SOURCE_MATCHED; level > custodyv1.Evidence_EVIDENCE_STATED; level-- {
		var claims []string
		for _, c := range item.Claims {
			if c.Level == level && !c.Disputed {
				claims = append(claims, vocabulary.Word(c.Claim))
			}
		}
		p.Evidence.Add(telling.Capital(telling.Level(level)), telling.Capital(telling.List(claims, "and")))
	}
	// Setting a stone and taking it out again start new spans, although nobody else gets the stone.
	spans := slices.CompactFunc(g.Holders(item), func(a, b provenance.Span) bool {
		return names.Holder(a.Custody) == names.Holder(b.Custody) && len(a.Terms) == len(b.Terms) && isBenchWork(a.From, b.From)
	})
	for _, span := range slices.Backward(spans) {
		text := telling.Capital(names.Holder(span.Custody))
		if last := len(span.Terms) - 1; last >= 0 {
			text += fmt.Sprintf(" (%s from %s)", vocabulary.Word(span.Terms[last].Mode), names.Party(span.Terms[last].From))
		} else if _, made := span.From.Body.(*custodyv1.Transform); made && p.Heading != "" {
			text += " (the piece's record begins)"
		} else if span.From == item.MadeBy {
			text += " (" + telling.Event(span.From) + ")"
		}
		p.Holders.Add(locale.DayOf(span.From.RecordedAt), text)
	}
	for _, e := range slices.Backward(item.Events) {
		if body, ok := e.Body.(*custodyv1.Transform); ok && body.Process == custodyv1.Process_PROCESS_REWORK && e.Named[0] == item {
			p.Work.Add(locale.DayOf(e.RecordedAt), telling.Capital(telling.Event(e)))
		}
	}
	if made, ok := item.MadeBy.Body.(*custodyv1.ItemRegister); ok && len(made.EarlierItem) > 0 {
		p.Holders.Add("Before", "Not known. It was traded in as the goods of an earlier record, "+ledger.ItemID(made.EarlierItem).String()+
			". Nobody has checked that they are the same.")
	}
	p.papers = item.Papers()
	for _, a := range p.papers {
		issuer := a.Attest.Issuer
		if a.Attest.Own {
			issuer = names.Party(a.Party)
		}
		text := words.Join(" ", vocabulary.Word(a.Attest.Kind), a.Attest.Number, words.After("from ", issuer))
		if a.Withdrawn != nil {
			text += ", withdrawn: " + vocabulary.Word(a.Reason)
		}
		if a.Unconfirmed {
			text = "unconfirmed: " + text
		}
		if a.Unconfirmed || a.Withdrawn == nil && !a.Stands() {
			text += ", filed by " + names.Party(a.Party) + ". " + names.Standing(a)
		}
		p.Documents.Add(locale.DayOf(a.RecordedAt), telling.Capital(text))
	}
}

// isBenchWork reports whether the later of two events is a transformation.
func isBenchWork(a, b *provenance.Event) bool {
	if a.Index > b.Index {
		b = a
	}
	_, isWork := b.Body.(*custodyv1.Transform)
	return isWork
}

func (v *visit) sendSummary() error {
	l, err := v.line(v.R.PathValue("item"))
	if err != nil {
		return err
	}
	if err := v.Shop.Papers.CheckProofFile(v.R.Context(), l.ID); err != nil {
		return err
	}
	ctx, issuance, err := v.Shop.Client.BeginIssuance(v.R.Context())
	if err != nil {
		return err
	}
	file, _, err := v.Shop.Client.SummaryFile(ctx, l.ID)
	if err != nil {
		return err
	}
	name := "goods"
	if len(issuance.MissingWitnesses()) > 0 {
		name = "goods-not-witnessed" // a download has no other place to say so
	}
	return v.Download(name+signed.Extension, "application/octet-stream", file)
}

func (v *visit) sendPhoto() error {
	l, err := v.line(v.R.PathValue("item"))
	if err != nil || !l.HasPicture {
		return cmp.Or(err, site.ErrNoPage)
	}
	image, mediaType, err := v.Shop.Files.Picture(l.ID)
	if err != nil {
		return err
	}
	v.W.Header().Set("Cache-Control", "private, no-cache")
	v.W.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(image)))
	return v.Send(mediaType, image)
}

// prevOf is the last event on an item that the page knows of. A form carries it, so that nobody
// signs for terms that have changed since they were shown.
func prevOf(l *stock.Item) string { return hex.EncodeToString(l.Custody().LastEvent) }

// actionsFor gives the forms that fit an item, the likeliest first.
func actionsFor(l *stock.Item) (fitting []*form) {
	var names string
	switch outside := l.Custody().Holder.GetOutside(); {
	case l.State == stock.Waiting:
		names = "receive decline"
	case l.State == stock.Sent:
		names = "withdraw"
	case l.IsMissing() && (l.State != stock.Gone || outside != nil):
		names = "found"
	case l.LostSale != nil && l.State == stock.InStock && l.Queued == 0: // the page links to the lost entries instead
	case l.SaleWaits && l.Queued > 0:
		names = "pay record-sale cancel-sale"
	case l.Queued > 0:
		names = "sell record-sale"
	case l.SaleWaits && l.State != stock.Gone:
		names = "pay cancel-sale"
	case l.State == stock.InRepair:
		names = "hand-back"
	case l.Repair: // a customer's piece is neither sold nor returned to a dealer
	case l.State == stock.Borrowed:
		names = "return"
		if l.OnMemo() {
			names = "return sell-memo"
		}
	case l.State == stock.InStock && l.Custody().IsUntouched:
		names = "sell memo send void"
	case l.State == stock.InStock:
		names = "sell memo send"
	case l.State == stock.Out && outside == nil:
		names = "memo-sold"
	case l.State == stock.Out && outside.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_SERVICE:
		names = "come-back set-outside"
	case l.State == stock.Out && retail.OnOutsideMemo(l):
		names = "come-back memo-sold"
	case l.State == stock.Out:
		names = "come-back sell"
	case l.Outgoing != nil && l.Outgoing.Purpose == book.ForReturn:
		names = "come-back"
	case l.Outgoing != nil && l.Outgoing.Purpose == book.ForScrap:
		names = "pay edit-sale void-sale"
	case outside != nil:
		names = "certificate pay edit-sale void-sale repair take-back missing"
	}
	for name := range strings.FieldsSeq(names) {
		if !l.IsBlocked(formUses[name]) {
			fitting = append(fitting, formNamed(name))
		}
	}
	return fitting
}

// formUses says what the forms that a hold or dispute can block do with the goods.
var formUses = map[string]records.Use{
	"sell": records.Selling, "sell-memo": records.Selling, "send": records.Selling, "memo-sold": records.Selling,
	"memo": records.Moving, "return": records.Moving, "hand-back": records.Moving, "void": records.Altering,
}
