package origin

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of the errors and warnings of a review.
const (
	NoSuchFiling  fault.Code = "no-such-filing"
	OtherIssuer   fault.Code = "other-issuer"
	OtherDocument fault.Code = "other-document"
)

// Review is an accredited issuer's verdict on a copy that another party filed.
type Review struct {
	Outcome custodyv1.ReviewOutcome
	// Event or Number chooses the filing. Both may be empty if only one is of a kind that the issuer is accredited for.
	Event  ledger.EventID
	Number string
	// Bundle is a proof file with the filing, for goods that the node does not show. It replaces the Target.
	Bundle []byte
	// OriginalSHA256 is the hash of the issuer's own file, to compare with the copy; it may be nil.
	OriginalSHA256 []byte
}

// filing is a document as it was signed.
type filing struct {
	*custodyv1.Attest
	ID ledger.EventID
	By ledger.PartyID
}

// PlanReview plans confirming or denying a filed copy. It never plans one that it could not read.
func (s *Documents) PlanReview(ctx context.Context, t stock.Target, r Review) (*planning.Plan, error) {
	accreditation, err := s.ownAccreditation(ctx)
	if err != nil {
		return nil, err
	}
	all, err := s.filingsFor(ctx, t, r.Bundle)
	if err != nil {
		return nil, err
	}
	f, err := r.choose(all, s.book.Party, accreditation.Kinds)
	if err != nil {
		return nil, err
	}
	p, err := s.core.StartPlanAbout(ctx, stock.Target{Item: wire.ItemID(f.Item)})
	if err != nil {
		return nil, err
	}
	p.SetBody(&custodyv1.AttestReview{Item: f.Item, Attestation: f.ID[:], Outcome: r.Outcome})
	r.describe(p, f, accreditation.Name)
	return p, nil
}

func (s *Documents) ownAccreditation(ctx context.Context) (*custodyv1.AccreditationView, error) {
	own, err := s.core.Client.GetParty(ctx, s.book.Party, client.Linearizable)
	if err != nil {
		return nil, err
	}
	accreditation := own.Party.GetAccreditation()
	if accreditation == nil || accreditation.RevokedIndex != 0 {
		const what = "Only an accredited issuer confirms or denies a document, and this business is not accredited."
		return nil, business.NewRefusal(&client.Refused{Reason: ledger.NotAccredited, Message: what}, fault.Invalid, what)
	}
	return accreditation, nil
}

func (r Review) describe(p *planning.Plan, f filing, name string) {
	verb, past := "Confirm", "Confirmed"
	if r.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED {
		verb, past = "Deny", "Denied"
	}
	document := words.Join(" ", "the", vocabulary.Word(f.Kind), f.Number, "about", p.Goods.Label)
	p.Title = verb + " " + document
	p.Question = p.Title + "?"
	p.Text = past + " " + document + "."
	details := words.After("; treatments: ", telling.TreatmentWords(f.Treatments.GetCodes())) + words.After("; producer: ", f.Producer)
	p.Warn(business.Warning{Code: business.PublicWord, Routine: true, Message: fmt.Sprintf(
		"You answer as %s, for good. Its filer %s%s. The file has SHA-256 %x.", name, format.EventText(f.Attest), details, f.DocumentSha256)})
	switch {
	case f.Own:
		p.Warn(business.Warning{Code: OtherIssuer, Message: "The business that filed this copy says that it issued the document itself. " +
			"Answer only if the document is in fact yours."})
	case f.Issuer == "":
		p.Warn(business.Warning{Code: OtherIssuer, Message: "The copy keeps its issuer private, so it may not be about a document of yours. " +
			"Compare the copy with your own files first."})
	case !provenance.NamesIssuer(f.Issuer, name):
		p.Warn(business.Warning{Code: OtherIssuer, Message: fmt.Sprintf("The copy names %q as its issuer, and you are accredited as %q. "+
			"Readers will be told that the answer is not its issuer's.", f.Issuer, name)})
	}
	if r.OriginalSHA256 != nil && !bytes.Equal(r.OriginalSHA256, f.DocumentSha256) &&
		r.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED {
		p.Warn(business.Warning{Code: OtherDocument, Field: "file", Message: "The filed copy is not the same file as yours. Compare their contents before you answer."})
	}
}

func (r Review) choose(all []filing, me ledger.PartyID, kinds []custodyv1.DocumentKind) (filing, error) {
	var found []filing
	var ids []string
	for _, f := range all {
		fits := f.ID == r.Event || r.Event == (ledger.EventID{}) && f.By != me && slices.Contains(kinds, f.Kind)
		if fits && (r.Number == "" || f.Number == DocumentNumber(r.Number)) {
			found = append(found, f)
			ids = append(ids, words.Join(" ", f.ID.String(), words.After("of number ", f.Number)))
		}
	}
	switch len(found) {
	case 0:
		return filing{}, fault.New(NoSuchFiling, "", "you can see no such copy of a kind that you are accredited for")
	case 1:
		return found[0], nil
	}
	return filing{}, fault.New(fault.Missing, "event", "%d copies fit; name one of them: %s", len(found), words.Some(ids, 5, "or"))
}

// filingsFor returns the documents in a bundle or, without one, those about an item. A bundle need not be
// verified: an event's id is its hash, and the ledger refuses the review of an id that it does not have.
func (s *Documents) filingsFor(ctx context.Context, t stock.Target, file []byte) (all []filing, err error) {
	if file == nil {
		p, err := s.core.StartPlanAbout(ctx, t)
		if err != nil {
			return nil, err
		}
		if all, err = s.filingsAbout(ctx, p.Record()); err != nil {
			return nil, err
		}
		if !p.Goods.Raw().View.GetConfidential() {
			return all, nil
		}
		copies, err := s.core.Client.Copies(ctx) // the history lacks those of earlier owners
		for _, c := range copies {
			isAbout := wire.ItemID(c.Document.Item) == p.Item || wire.ItemID(c.Document.Part) == p.Item
			if isAbout && !slices.ContainsFunc(all, func(f filing) bool { return f.ID == c.Event }) {
				all = append(all, filing{Attest: c.Document, ID: c.Event})
			}
		}
		return all, err
	}
	b, err := bundle.Parse(file)
	if err != nil {
		return nil, fault.New(NoSuchFiling, "", "this is not a proof file: %w", err)
	}
	for _, raw := range b.Entries {
		if entry, err := ledger.DecodeEntry(raw.Bytes); err == nil && entry.Kind == ledger.KindEvent {
			if event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed); rejection == nil {
				all = appendFiling(all, event)
			}
		}
	}
	return all, nil
}

// filingsAbout returns the documents that the node shows on an item, which may be nil, and those about it on its pieces.
func (s *Documents) filingsAbout(ctx context.Context, item *records.Record) (all []filing, err error) {
	for f, depth := item, 0; f != nil && depth <= wire.NestingMax; depth++ {
		for _, entry := range f.History {
			if body, ok := entry.Event.Body.(*custodyv1.Attest); ok && (f == item || wire.ItemID(body.Part) == item.ID) {
				all = appendFiling(all, entry.Event)
			}
		}
		if len(f.View.Within) == 0 {
			break
		}
		f, err = s.core.Records.Fetch(ctx, wire.ItemID(f.View.Within), nil, wire.NestingMax) // nil if the piece is not shown
		if book.IsFailedRead(err) {
			return nil, err
		}
	}
	return all, nil
}

func appendFiling(all []filing, event *ledger.Event) []filing {
	if body, ok := event.Body.(*custodyv1.Attest); ok {
		return append(all, filing{body, event.ID, event.Party})
	}
	return all
}
