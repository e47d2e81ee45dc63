package web

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// draftInterval is the least time between two requests of a shop's page for its drafts.
const draftInterval = 3 * time.Second

var draftID = field{Name: "draft", Type: "hidden", Required: true}

// draftForms answer what an association has signed and posted. Shops and associations both have them.
var draftForms = []*form{
	{Name: "countersign", Title: "Sign what an association asks", Button: lookAgain, run: countersign, Fields: []field{draftID}},
	{Name: "close-draft", Title: "Decline or withdraw", Button: lookAgain, run: closeDraft, Fields: []field{draftID}},
}

// shopDrafts are the drafts that wait for a shop's signature. They are read beside the sync, which they must not delay.
type shopDrafts struct {
	mu      sync.Mutex
	reading bool // guarded by mu, as are the fields below
	readAt  time.Time
	toSign  []*dealer.PostedDraft
}

func (s *server) refreshDrafts() {
	d := &s.drafts
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.reading || time.Since(d.readAt) < draftInterval {
		return
	}
	d.reading = true
	s.running.Go(func() {
		drafts, _, err := s.shop.DraftInbox(s.ctx)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.reading = false
		d.readAt = time.Now()
		if err == nil { // else the last ones stay
			d.toSign = slices.DeleteFunc(drafts, func(d *dealer.PostedDraft) bool { return d.State != dealer.DraftToSign })
		}
	})
}

func (d *shopDrafts) waiting() []*dealer.PostedDraft {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.toSign
}

func (d *shopDrafts) remove(id ledger.EventID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.toSign = slices.DeleteFunc(slices.Clone(d.toSign), func(d *dealer.PostedDraft) bool { return d.ID == id })
}

func (d *shopDrafts) topics() map[string]topic {
	topics := map[string]topic{}
	for _, draft := range d.waiting() {
		topics[draft.ID.String()] = topic{waits: true, came: draftArrival(draft)}
	}
	return topics
}

func draftArrival(d *dealer.PostedDraft) string {
	return fmt.Sprintf("%s asks you to sign %s.", d.From, draftKind(d))
}

func draftSubject(d *dealer.PostedDraft) string {
	return telling.Capital(draftKind(d)) + " from " + d.From
}

// draftKind names a draft without the past tense of its event, which has not happened yet.
func draftKind(d *dealer.PostedDraft) string {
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

func (v *visit) showDrafts() error {
	if !v.shop.MayPost() {
		return v.render("office-drafts", "To sign", map[string]any{})
	}
	drafts, warnings, err := v.shop.PostedDrafts(v.r.Context())
	if err != nil {
		return err
	}
	return v.render("office-drafts", "To sign", map[string]any{"Drafts": drafts, "Warnings": warningTexts(warnings)})
}

// reviewDraft returns the form's draft, and a review with all that it says.
func (t *task) reviewDraft() (*dealer.PostedDraft, review, error) {
	id := parsed(t, "draft", ledger.ParseEventID)
	if t.invalid != nil {
		return nil, review{}, t.invalid
	}
	d, err := t.office().Draft(t.ctx, id)
	if err != nil {
		return nil, review{}, err
	}
	var r review
	format.EventFacts(d.Received.Message, func(label, value string) {
		if party, err := ledger.ParsePartyID(value); err == nil && t.shop.Named(party.String()) != value {
			value = t.shop.Named(value) + " (" + value + ")"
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
	r.Facts.Add("Open until", t.shop.Locale().Moment(d.Expires))
	if t.server.desk != nil {
		t.Back = backLink{"signatures", "Back to what is to sign"}
		t.describeSubject(&r, d)
	}
	r.Lines = []string{"Once all have signed, the ledger says for good: " + sentence(d.What)}
	switch body := d.Received.Event.Body.(type) {
	case *custodyv1.Recall, *custodyv1.Dismiss:
		r.Folded = r.Warnings == nil
	case *custodyv1.Ruling:
		r.Folded = r.Warnings == nil && body.OutsideId == nil
		r.Lines = append(r.Lines, rulingEffects(body.Outcome, body.OutsideId != nil)...)
	case *custodyv1.Accredit:
		r.Folded = true
		r.Warnings = []string{fmt.Sprintf(
			"This publishes the name %q beside the business's id, for good. Every association can then tell its trade by name.", words.OneLine(body.Name))}
	}
	return d, r, nil
}

func countersign(t *task) error {
	d, r, err := t.reviewDraft()
	if err != nil {
		return err
	}
	if err := d.Check(); err != nil {
		return err
	}
	r.Lead = draftArrival(d)
	if err := t.agreeToSign(r); err != nil {
		return err
	}
	outcome, err := t.office().Countersign(t.ctx, d.ID) // the id is the hash of what was shown
	if err != nil {
		return err
	}
	t.server.drafts.remove(d.ID)
	t.report(outcome)
	return nil
}

func closeDraft(t *task) error {
	d, r, err := t.reviewDraft()
	if err != nil {
		return err
	}
	r.Lead, r.Button, r.Warnings = "Decline "+draftKind(d)+"?", "Decline it", nil
	if d.Own {
		r.Lead, r.Button = "Withdraw "+draftKind(d)+"?", "Withdraw it"
		r.Warnings = []string{"This takes it out of the inboxes. A signer who kept a copy can still complete it until it expires."}
	}
	if err := t.agreeToSign(r); err != nil {
		return err
	}
	posting, err := t.shop.CloseDraft(t.ctx, d.ID)
	if err != nil {
		return err
	}
	t.server.drafts.remove(d.ID)
	t.Text = sentence("It is " + posting.Draft.Status)
	t.Notices = warningTexts(posting.Warnings)
	return nil
}

// report says what became of a signature.
func (t *task) report(o office.Outcome) {
	if o.Recorded != nil {
		t.Text = o.Recorded.Text
		return
	}
	t.Text = sentence("You have signed. It is " + o.Posted.Draft.Status)
	t.Notices = warningTexts(o.Posted.Warnings)
}
