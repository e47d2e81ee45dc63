package association

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// draftForms answer what an association has signed and posted.
var draftForms = []*form{
	{Name: "countersign", Title: "Sign what an association asks", Button: site.LookAgain,
		run: countersign, Fields: []site.Field{site.DraftID}},
	{Name: "close-draft", Title: "Decline or withdraw", Button: site.LookAgain, run: closeDraft, Fields: []site.Field{site.DraftID}},
}

func (v *visit) showDrafts() error {
	if !v.Dealer.MayPost() {
		return v.Render("office-drafts", "To sign", map[string]any{})
	}
	drafts, warnings, err := v.Dealer.Drafts.PostedDrafts(v.R.Context())
	if err != nil {
		return err
	}
	return v.Render("office-drafts", "To sign", map[string]any{"Drafts": drafts, "Warnings": site.WarningTexts(warnings)})
}

func countersign(t *task) error { return t.Countersign(t.describeDraft) }

func closeDraft(t *task) error { return t.CloseDraft(t.describeDraft) }

func (t *task) describeDraft(r *site.Review, d *outbox.PostedDraft) {
	t.Back = site.BackLink{Address: "signatures", Text: "Back to what is to sign"}
	t.describeSubject(r, d)
}
