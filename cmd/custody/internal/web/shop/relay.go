package shop

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// offeredMax bounds the e-mails that a job writes unasked.
const offeredMax = 3

var chosenCustomer = site.Field{Name: "customer", Label: "Customer", Type: "hidden", Required: true}

var relayForms = []*form{
	{Name: "reply", Title: "Reply to the customer", Button: "Write the reply", run: writeReply,
		Note:   "You get an e-mail to send yourself, with a declaration of this customer's invoices. It names none of your suppliers.",
		Fields: []site.Field{chosenCustomer, {Name: "to", Label: "E-mail address, if it is new", Example: "shop@example.org", Wide: true}}},
	{Name: "match-sale", Title: "Which sale is meant?", Button: "Save", run: matchSale,
		Note: "Put commas between several numbers, or type none if you did not sell these goods. The match holds for this invoice only.",
		Fields: []site.Field{
			chosenCustomer, {Name: "theirs", Label: "Its number", Type: "hidden", Required: true},
			{Name: "ours", Label: "Your stock number or invoice", Required: true, Wide: true},
		}},
	{Name: "give-origin", Title: "Answer a customer's question", Button: "Continue", run: giveOrigin,
		Note: "This is your own word. If a supplier has told you the origin, type its answer under Suppliers instead. " +
			"You see what changes before anything is signed.",
		Fields: []site.Field{
			{Name: "question", Type: "hidden", Required: true}, {Name: "about", Label: "Asked about", Type: "hidden"},
			{Name: "origin", Label: "Country of mining, or recycled, or unknown", Example: "Canada", Required: true, Wide: true},
		}},
	{Name: "dismiss-request", Title: "Dismiss without a reply", Button: "Dismiss", run: dismissRequest,
		Note: "The customer is listed again if it asks again, or if there is more news.", Fields: []site.Field{chosenCustomer}},
	{Name: "pass-on", Title: "Passing questions on", Button: "Save", run: setPassingOn,
		Note:   "A supplier among the members is asked only about what it sold you. E-mail always waits for you.",
		Fields: []site.Field{{Name: "on", Label: "Pass customers' questions on to members by themselves", Choices: []string{"true", "false"}, Linked: true, Wide: true}}},
}

// mailOffer is an e-mail that counts as sent once the person saves it.
type mailOffer struct {
	To          string // empty if the person asked for it
	FileName    string // without an extension
	Kind        string // the extension of attachment
	IsUnchecked bool   // a reply without an address

	draft, attachment []byte
	sent              func(*shop.Service) error
}

func (t *task) offerRequest(q *origin.Inquiry, to string) {
	t.Mails = append(t.Mails, &mailOffer{
		To: to, FileName: q.FileName, Kind: "xlsx", draft: q.Draft, attachment: q.Workbook,
		sent: func(s *shop.Service) error { return s.Supplier.KeepInquiries(q) },
	})
}

func (t *task) offerReply(r *relay.Reply, to string) {
	t.Mails = append(t.Mails, &mailOffer{
		To: to, FileName: r.FileName, Kind: "zip", IsUnchecked: r.Email == "", draft: r.Draft, attachment: r.Archive,
		sent: func(s *shop.Service) error { return s.Relay.Sent(r) },
	})
	for _, warning := range r.Warnings {
		t.Notices = append(t.Notices, site.Sentence(warning))
	}
}

// offerReplies writes to the first customers that have yet to hear some news. Today lists the others, and any that fail.
func (t *task) offerReplies() {
	waiting, _ := t.Shop.Relay.Waiting(t.Ctx)
	for _, c := range waiting {
		if c.News == 0 || len(t.Mails) == offeredMax {
			continue
		}
		if r, err := t.Shop.Relay.PlanReply(t.Ctx, c.Name, ""); err == nil {
			t.offerReply(r, c.Name)
		}
	}
}

func (v *visit) sendMail() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	n, _ := strconv.Atoi(v.R.FormValue("n")) // the first has none
	mails, kind := outcomeOf(j).Mails, v.R.PathValue("kind")
	if n < 0 || n >= len(mails) || kind != "eml" && kind != mails[n].Kind {
		return site.ErrNoPage
	}
	m := mails[n]
	if err := m.sent(v.Shop); err != nil {
		return err
	}
	if kind == "eml" {
		return v.Download(m.FileName+".eml", "message/rfc822", m.draft)
	}
	return v.Download(m.FileName+"."+kind, map[string]string{"xlsx": inquiry.WorkbookType, "zip": "application/zip"}[kind], m.attachment)
}

// askerChoice asks who has sent a request.
type askerChoice struct {
	Named     string // in its title
	Customers []string
}

// openRequest keeps a customer's request, and writes the e-mails that come next.
func (t *task) openRequest(r *origin.Returned, field string) error {
	if err := t.Shop.Sync(t.Ctx); err != nil {
		return err
	}
	name, choices, err := t.Shop.Relay.Asker(r.Table)
	switch {
	case err != nil:
		return err
	case name == "" && choices == nil:
		return fault.New(relay.UnknownCustomer, field, "this is a customer's request, and your book has no sale to a named customer")
	case name == "":
		answer, err := t.ask(t.Ctx, prompt{Asker: &askerChoice{words.Some(r.Askers, 1, "or"), choices}})
		if name = answer.Get("customer"); answer.Get("choice") != "yes" {
			return cmp.Or(err, site.ErrDeclined)
		}
	}
	c, err := t.Shop.Relay.Open(t.Ctx, r.Table, name)
	if err != nil {
		return fault.At(field, err)
	}
	for _, warning := range relay.LeftOut(r.Table) {
		t.Notices = append(t.Notices, warning.Message)
	}
	return t.showCustomer(c)
}

// showCustomer offers the requests that a customer waits for, or else its reply.
func (t *task) showCustomer(c *relay.Customer) error {
	t.Shop.Relay.Exchange(t.Ctx)
	t.Text, t.ToSuppliers = c.Name+": "+c.StatusIn(t.Shop.Locale())+".", true
	if c.Unmatched != nil {
		t.Notices = append(t.Notices, "Some goods in the request fit no sale to this customer. Under Suppliers, you can say which sales are meant.")
	}
	unasked, err := t.Shop.Supplier.Unasked()
	for _, supplier := range slices.Sorted(maps.Keys(unasked)) {
		if len(t.Mails) == offeredMax || t.Shop.Relay.TakesMail(unasked[supplier]) {
			continue
		}
		gaps, err := t.Shop.Supplier.GapsOf(supplier)
		if err != nil {
			return err
		}
		q, err := t.Shop.Supplier.PlanInquiry(gaps, "")
		if err != nil {
			return err
		}
		t.offerRequest(q, supplier)
	}
	if t.Mails == nil && c.IsDue() && c.Lines[inquiry.StateAnswered]+c.Lines[inquiry.StateUnknown] > 0 {
		if r, err := t.Shop.Relay.PlanReply(t.Ctx, c.Name, ""); err == nil { // Suppliers offers it too
			t.offerReply(r, c.Name)
		}
	}
	return err
}

func writeReply(t *task) error {
	if err := t.Shop.Sync(t.Ctx); err != nil {
		return err
	}
	r, err := t.Shop.Relay.PlanReply(t.Ctx, t.Values["customer"], t.Values["to"])
	if err == nil {
		t.Text, t.ToSuppliers = "The reply to "+r.Customer+" declares "+telling.Count(r.Items, "item")+". It is not sent yet.", true
		t.offerReply(r, "")
	}
	return err
}

func matchSale(t *task) error {
	if err := t.Shop.Relay.Match(t.Values["customer"], map[string]string{t.Values["theirs"]: t.Values["ours"]}); err != nil {
		return fault.At("ours", err)
	}
	c, err := t.Shop.Relay.Customer(t.Ctx, t.Values["customer"])
	if err != nil {
		return err
	}
	return t.showCustomer(c)
}

func giveOrigin(t *task) error {
	_, err := t.fix(ready(request.OwnAnswer{Question: t.Values["question"], Origin: t.Values["origin"]}))
	if err == nil {
		t.Shop.Relay.Exchange(t.Ctx)
		t.ToSuppliers = true
	}
	return err
}

func dismissRequest(t *task) error {
	t.Text, t.ToSuppliers = "Dismissed.", true
	return t.Shop.Relay.Dismiss(t.Values["customer"])
}

func setPassingOn(t *task) error {
	t.Text, t.ToSuppliers = "Saved.", true
	return t.Shop.Relay.SetPassingOn(t.Values["on"] == "true")
}
