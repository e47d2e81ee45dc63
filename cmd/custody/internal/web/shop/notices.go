package shop

import (
	"net/http"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

var noticeForms = []*form{{
	Name: "notices", Title: "E-mail notices", Button: "Save", run: saveNotices, complete: fillNotices,
	Note: "Your association sends an e-mail when an offer, a recall, a warning or a customer's request waits for you, " +
		"at most one an hour. It names no goods and no business. Leave the address empty to stop.",
	Fields: []site.Field{{Name: "address", Label: "Your e-mail address", Type: "email", Wide: true}},
}}

func fillNotices(v *visit, f *filled) error {
	if v.R.Method == http.MethodPost { // the form has the typed address
		return nil
	}
	state, err := v.Shop.Mail.Notices(v.R.Context())
	f.Values["address"] = state.Address
	if err == nil && !state.Offered {
		f.Problem.Text = "Your association sends no e-mail notices. Ask it if you want them."
	}
	if remarks := state.Remarks(); remarks != nil {
		f.Problem.Text = strings.Join(remarks, " ")
	}
	if state.Address == "" && state.Elsewhere != nil {
		f.Values["address"] = state.Elsewhere[0].Address
	}
	return err
}

func saveNotices(t *task) error {
	address := t.Values["address"]
	if t.Text = "You get no e-mail notices."; address != "" {
		t.Text = "When something waits for you, an e-mail goes to " + address + ". If no first message arrives there, check the address."
	}
	return t.Shop.Mail.SetNoticeAddress(t.Ctx, address)
}
