package site

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DraftID is the field that names a draft.
var DraftID = Field{Name: "draft", Type: "hidden", Required: true}

// DraftArrival says who asks for which signature.
func DraftArrival(d *outbox.PostedDraft) string {
	return fmt.Sprintf("%s asks you to sign %s.", d.From, draftKind(d))
}

// DraftSubject returns the heading of a draft.
func DraftSubject(d *outbox.PostedDraft) string {
	return telling.Capital(draftKind(d)) + " from " + d.From
}

// draftKind names a draft without the past tense of its event, which has not happened yet.
func draftKind(d *outbox.PostedDraft) string {
	switch body := d.Received.Event.Body.(type) {
	case *custodyv1.Accredit:
		return fmt.Sprintf("the accreditation of %q", words.OneLine(body.Name))
	case *custodyv1.Ruling:
		return "a ruling"
	case *custodyv1.Recall:
		return "a recall"
	case *custodyv1.Dismiss:
		return "the end of a recall or finding"
	case *custodyv1.Hold:
		return "a hold"
	case *custodyv1.HoldRelease:
		return "the end of a hold"
	}
	return "a decision"
}

// Describer adds what a page knows about a draft to its review. It may be nil.
type Describer func(*Review, *outbox.PostedDraft)

// reviewDraft returns the form's draft, and a review with all that it says.
func (t *Task) reviewDraft(describe Describer) (*outbox.PostedDraft, Review, error) {
	id := Parsed(t, "draft", ledger.ParseEventID)
	if t.Invalid != nil {
		return nil, Review{}, t.Invalid
	}
	d, err := t.Office().Draft(t.Ctx, id)
	if err != nil {
		return nil, Review{}, err
	}
	var r Review
	format.EventFacts(d.Received.Message, func(label, value string) {
		if party, err := ledger.ParsePartyID(value); err == nil && t.Shop.Named(party.String()) != value {
			value = t.Shop.Named(value) + " (" + value + ")"
		}
		r.Fields.Add(label, value)
	})
	for _, signer := range d.Signers {
		if signer.Signed {
			r.Facts.Add("Signed by", signer.Name)
		} else {
			r.Facts.Add("Not yet by", signer.Name)
		}
	}
	r.Facts.Add("Open until", t.Shop.Locale().Moment(d.Expires))
	if describe != nil {
		describe(&r, d)
	}
	r.Lines = []string{"Once all have signed, the ledger says for good: " + Sentence(d.What)}
	switch body := d.Received.Event.Body.(type) {
	case *custodyv1.Recall, *custodyv1.Dismiss:
		r.Folded = r.Warnings == nil
	case *custodyv1.Ruling:
		r.Folded = r.Warnings == nil && body.OutsideId == nil
		r.Lines = append(r.Lines, RulingEffects(body.Outcome, body.OutsideId != nil)...)
	case *custodyv1.Accredit:
		r.Folded = true
		r.Warnings = []string{fmt.Sprintf(
			"This publishes the name %q beside the business's id, for good. Every association can then tell its trade by name.",
			words.OneLine(body.Name))}
	}
	return d, r, nil
}

// Countersign shows the form's draft, and signs it if the person agrees.
func (t *Task) Countersign(describe Describer) error {
	d, r, err := t.reviewDraft(describe)
	if err != nil {
		return err
	}
	if err := d.Check(); err != nil {
		return err
	}
	r.Lead = DraftArrival(d)
	if err := t.AgreeToSign(r); err != nil {
		return err
	}
	outcome, err := t.Office().Countersign(t.Ctx, d.ID) // the id is the hash of what was shown
	if err != nil {
		return err
	}
	t.Report(outcome)
	return nil
}

// CloseDraft shows the form's draft, and declines or withdraws it if the person agrees.
func (t *Task) CloseDraft(describe Describer) error {
	d, r, err := t.reviewDraft(describe)
	if err != nil {
		return err
	}
	r.Lead, r.Button, r.Warnings = "Decline "+draftKind(d)+"?", "Decline it", nil
	if d.Own {
		r.Lead, r.Button = "Withdraw "+draftKind(d)+"?", "Withdraw it"
		r.Warnings = []string{"This takes it out of the inboxes. A signer who kept a copy can still complete it until it expires."}
	}
	if err := t.AgreeToSign(r); err != nil {
		return err
	}
	posting, err := t.Shop.Drafts.CloseDraft(t.Ctx, d.ID)
	if err != nil {
		return err
	}
	t.Text = Sentence("It is " + posting.Draft.Status)
	t.Notices = WarningTexts(posting.Warnings)
	return nil
}

// Report says what became of a signature.
func (t *Task) Report(o office.Outcome) {
	if o.Recorded != nil {
		t.Text = o.Recorded.Text
		return
	}
	t.Text = Sentence("You have signed. It is " + o.Posted.Draft.Status)
	t.Notices = WarningTexts(o.Posted.Warnings)
}

// RulingEffects says what a ruling on a dispute or on a number does, and what it does not.
func RulingEffects(outcome custodyv1.RulingOutcome, onNumber bool) []string {
	isUpheld := outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
	const ends = "The ruling ends this dispute and its freeze. Unless something else stops the goods, their recorded owner can sell them again."
	switch {
	case onNumber && isUpheld:
		return []string{"The number no longer counts as that of these goods. Owner and holder stay the same."}
	case onNumber:
		return []string{"The number stays with these goods. Owner and holder stay the same."}
	case isUpheld:
		return []string{ends, "It moves no title and corrects no entry, although it says that the dispute is right. " +
			"If the goods belong to somebody else, their recorded owner must still hand them over. While the dispute is open, they stay frozen."}
	}
	return []string{ends, "It moves no title and corrects no entry. The dispute stays in the history of the goods."}
}
