package web

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// These pages are for a member that has lost its keys and its sheet. Once they are done, Today shows the wait.

func (v *startVisit) showLostKeys() error {
	return v.render("start-lost-keys", "Ask for new keys", []string{business.LostWithTheKeys, format.LinksEnded(&custodyv1.PartyRecover{})})
}

func (v *startVisit) requestKey() (string, error) {
	options, err := v.newKeyOptions()
	if err != nil {
		return "", err
	}
	a := v.newAccount()
	defer a.Close()
	request, err := enroll.FindKeyRequest(v.r.Context(), a, enroll.RecoverySheet{
		Business: v.Value("business"), Party: v.Value(enroll.FieldParty), Fingerprint: v.Value(enroll.FieldFingerprint),
		Association: v.Value("association"), Nodes: site.SplitList(v.Value(enroll.FieldNode), ", "),
	})
	if err != nil {
		return "", err
	}
	request.Key = options
	v.requested, err = enroll.RequestKey(a, request)
	return "start/key-request", err
}

// showKeyRequest shows the new sheet, or sends one of the two files.
func (v *startVisit) showKeyRequest() error {
	if v.requested == nil {
		return v.redirect("start/lost-keys")
	}
	switch v.r.URL.Query().Get("file") {
	case "first":
		site.SendAttachment(v.w, "new-keys.request", v.requested.Files[0])
	case "second":
		site.SendAttachment(v.w, "new-keys.request.complete", v.requested.Files[1])
	default:
		return v.render("start-key-request", "Your new sheet, and two files", v.requested)
	}
	return nil
}

// awaitKey sets the business up once its sheet is on paper.
func (v *startVisit) awaitKey() (string, error) {
	if v.requested == nil { // a second click
		return "", nil
	}
	if notice, _ := ledger.ParseEventID(v.Value("printed")); notice != v.requested.Notice { // an old tab shows another sheet
		return "", fault.New(enroll.SheetNotShown, "printed", "print this sheet and save both files, then check the box")
	}
	if err := v.host.mayLeave(); err != nil {
		return "", err
	}
	a := v.newAccount()
	defer a.Close()
	own, err := enroll.AwaitKey(a, v.requested)
	if err != nil {
		return "", err
	}
	v.requested = nil
	if own == nil { // this computer has the business, and recovers with the new sheet after the wait
		return "start/", nil
	}
	return "", v.host.openPage(v.accountOf(own))
}
