package association

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// draftForms answer what an association has signed and posted.
var draftForms = []*form{
	{Name: "countersign", Title: "Sign what an association asks", Button: site.LookAgain,
		run: countersign, Fields: []site.Field{site.DraftID}},
	{Name: "close-draft", Title: "Decline or withdraw", Button: site.LookAgain, run: closeDraft, Fields: []site.Field{site.DraftID}},
	{Name: "replace-keys", Title: "Replace lost keys", Button: "Continue", run: replaceKeys,
		Note: "A member that has lost all its keys and its sheet makes two files for you. In its app, it chooses “Recover with the sheet”, " +
			"and then “ask for new keys”. The list of members has the lines that you must tell it. " +
			"The first file gives notice. The inbox then says when to sign the second, whose name ends in .complete.",
		Fields: []site.Field{{Name: "file", Label: "File", Type: "file", Required: true, Wide: true}}},
}

func (v *visit) showDrafts() error {
	if !v.Shop.MayPost() {
		return v.Render("office-drafts", "To sign", map[string]any{})
	}
	drafts, warnings, err := v.Shop.Drafts.PostedDrafts(v.R.Context())
	if err != nil {
		return err
	}
	return v.Render("office-drafts", "To sign", map[string]any{"Drafts": drafts, "Warnings": site.WarningTexts(warnings)})
}

func countersign(t *task) error { return t.Countersign(t.describeDraft) }

func closeDraft(t *task) error { return t.CloseDraft(t.describeDraft) }

func (t *task) describeDraft(r *site.Review, d *outbox.PostedDraft) {
	t.Back = site.BackLink{Address: "signatures", Text: "Back to what is to sign"}
	r.Facts.Add(t.Office().Subject(t.Ctx, d.Received.Event.Body))
	t.describeSubject(r, d)
}

// replaceKeys countersigns one of the two files of a member that has lost its keys, or of its successor.
func replaceKeys(t *task) error {
	t.Back = backToMembers
	d, err := t.Shop.Drafts.ReadDraft(keyfile.DecodeText(t.Upload))
	if err != nil {
		return fault.At("file", err)
	}
	if _, ok := d.Event.Body.(*custodyv1.PartyRecover); !ok {
		return fault.New(fault.Invalid, "file", "this file does not ask for new keys; choose one of the two that the business has sent")
	}
	if err := t.Shop.Oversight.CheckDraft(t.Ctx, d.Event); err != nil {
		return err
	}
	r := site.Review{
		Lead:     "Sign this request for new keys?",
		Lines:    []string{"The ledger then says for good: " + site.Sentence("your association "+t.Shop.Named(format.EventText(d.Event.Body)))},
		Warnings: []string{format.LinksEnded(d.Event.Body), business.LostWithTheKeys},
		Ticks:    []string{"I have checked who sent this file"},
		Folded:   true,
	}
	r.Facts.Add(t.Office().Subject(t.Ctx, d.Event.Body))
	format.EventFacts(d.Message, func(label, value string) { r.Fields.Add(label, value) })
	if err := t.AgreeToSign(r); err != nil {
		return err
	}
	outcome, err := t.Office().CountersignFile(t.Ctx, d)
	if err == nil {
		t.Report(outcome)
	}
	return err
}
