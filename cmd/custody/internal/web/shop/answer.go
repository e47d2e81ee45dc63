package shop

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// answerReview is a supplier's answer as the person decides on it.
type answerReview struct {
	*origin.Answer
	Warnings []business.Warning
	Errors   site.Excerpt[origin.RowError]
	Remarks  site.Excerpt[string]
}

// takeOriginFile imports the declarations, replies, answers and customers' requests in a file. It reports whether the file has any.
func (t *task) takeOriginFile(field string) (bool, error) {
	contents := transfer.ReadContents(t.file(field), "")
	t.Notices = append(t.Notices, contents.Notices()...)
	switch len(contents.Enclosures) {
	case 0:
		return false, nil
	case 1:
		return true, t.takeEnclosure(contents.Enclosures[0], field)
	}
	return true, t.takeSeveral(contents, field)
}

// takeSeveral asks about each enclosure in turn, and goes on after one that fails or is declined.
func (t *task) takeSeveral(contents transfer.Contents, field string) error {
	whole := t.Ctx
	defer func() { t.Ctx = whole }()
	var failed []string
	for n, e := range contents.Enclosures {
		title := contents.Title(n)
		t.Ctx, _ = planning.NewAction(whole) // Each answer is undone by itself.
		t.Text, t.Mails = "", nil            // The replies that were offered so far would lack this answer.
		if err := t.takeEnclosure(e, field); err != nil {
			failed = append(failed, title)
			t.Text = site.Sentence(err.Error())
		}
		t.Notices = append(t.Notices, telling.Capital(title)+": "+t.Text)
	}
	if failed != nil {
		t.Text = ""
		return contents.Incomplete(failed)
	}
	t.Text = "Imported " + telling.Count(len(contents.Enclosures), "answer") + "."
	return nil
}

func (t *task) takeEnclosure(e transfer.Enclosure, field string) error {
	if e.Err != nil {
		return fault.At(field, e.Err)
	}
	if e.Declaration != nil {
		return t.takeDeclaration(e.Declaration, field)
	}
	if isCustomers, err := t.Shop.Supplier.IsCustomers(e.Returned); err != nil {
		return err
	} else if isCustomers {
		return t.openRequest(e.Returned, field)
	}
	return t.takeAnswer(func() (*origin.Answer, error) {
		answer, err := t.Shop.Supplier.PlanReturned(t.Ctx, e.Returned)
		return answer, fault.At(field, err)
	})
}

func typeAnswer(t *task) error {
	v := t.Values
	typed := origin.TypedAnswer{
		Supplier: v["supplier"], Material: v["material"], Invoice: v["invoice"], Goods: v["goods"], File: t.file("file"), Standing: v["standing"] == "true",
		ByPhone: v["by-phone"] == "true", OtherFirm: v["other-firm"] == "true",
		Reply: inquiry.Reply{
			Source: v["source"], Countries: v["countries"], Producer: v["producer"], Refiner: v["refiner"], RefinerID: v["refiner-id"],
			GrownIn: v["grown-in"], Owners: v["owners"],
		},
	}
	if typed.Source == inquiry.Sources[0] && typed.GrownIn != "" { // nobody chose it
		typed.Source = ""
	}
	if typed.Reply == (inquiry.Reply{Source: inquiry.Sources[0]}) { // as the blank form has it
		return fault.New(fault.Missing, "countries", "expected the country of mining; or choose another source")
	}
	return t.takeAnswer(func() (*origin.Answer, error) {
		for _, name := range site.SplitList(v["numbers"], ",;") {
			item, err := t.itemNamed(name)
			if err != nil {
				return nil, fault.At("numbers", err)
			}
			typed.Items = append(typed.Items, item)
		}
		return t.Shop.Supplier.PlanTypedAnswer(t.Ctx, typed)
	})
}

func useStanding(t *task) error {
	return t.takeAnswer(func() (*origin.Answer, error) { return t.Shop.Supplier.PlanStanding(t.Ctx, t.Values["supplier"]) })
}

func fileFindings(t *task) error {
	return t.takeAnswer(func() (*origin.Answer, error) { return t.Shop.Supplier.PlanFindings(t.Ctx, t.Values["supplier"]) })
}

func endStanding(t *task) error {
	ended, err := t.Shop.Supplier.EndStanding(t.Values["supplier"], t.Values["material"])
	if err == nil {
		t.Text = "Ended: " + ended[0].String() + "."
		t.ToSuppliers = true
	}
	return err
}

// takeAnswer shows what an answer changes, and records it once that is confirmed.
func (t *task) takeAnswer(plan func() (*origin.Answer, error)) error {
	if err := t.Shop.Sync(t.Ctx); err != nil {
		return err
	}
	answer, err := plan()
	if err != nil {
		return err
	}
	if doubt := answer.CuttingDoubt(); doubt != "" {
		decision, err := t.ask(t.Ctx, prompt{Cutting: doubt})
		if err == nil && decision.Get("choice") == "cut" {
			err = t.Shop.Supplier.TakeAsCut(t.Ctx, answer)
		} else if decision.Get("choice") != "yes" {
			err = cmp.Or(err, site.ErrDeclined)
		}
		if err != nil {
			return err
		}
	}
	review := &answerReview{
		Answer: answer, Errors: site.FirstOf(answer.Errors, listedMax), Remarks: site.FirstOf(answer.Remarks, listedMax),
		Warnings: answer.Doubts(),
	}
	for _, g := range answer.WithheldGroups() {
		review.Warnings = append(review.Warnings, business.Warning{Code: g.Code, Message: strings.ToLower(g.Verdict()) + ": " + g.String()})
	}
	decision, err := t.ask(t.Ctx, prompt{Answer: review})
	if err != nil {
		return err
	}
	if decision.Get("choice") != "yes" {
		return site.ErrDeclined
	}
	if err := t.Shop.Supplier.CommitAnswer(t.Ctx, answer, true); err != nil {
		if answer.Recorded > 0 {
			t.Notices = append(t.Notices, fmt.Sprintf("%d of %d are recorded. The same answer goes on with the rest.", answer.Recorded, len(answer.Changes)))
		}
		return err
	}
	t.Text = answer.Outcome()
	t.ToSuppliers = true
	if answer.Contrary > 0 {
		t.Contradictor = answer.Supplier
		t.MayAmend = t.Shop.Proposals.CanAdoptAnswers(t.Ctx, answer.Supplier)
	}
	for _, w := range review.Warnings {
		if w.Code == origin.UnreadText || w.Code == origin.CuttingCountry { // the person has settled those
			continue
		}
		t.Notices = append(t.Notices, site.Advised(w))
	}
	for _, g := range answer.WithheldGroups() {
		if g.Code == origin.Refused {
			t.Notices = words.AppendOnce(t.Notices, site.Advised(business.Warning{Code: g.Code, Message: strings.ToLower(g.Verdict()) + ": " + g.String()}))
		}
	}
	t.offerReplies()
	return nil
}

// proposeStanding mentions the standing answers that cover new purchases.
func (t *task) proposeStanding() {
	if standing, _ := t.Shop.Supplier.StandingAnswers(); len(standing) == 0 || t.Shop.Sync(t.Ctx) != nil {
		return
	}
	proposals, _ := t.Shop.Supplier.Proposals() // the work is done, and Suppliers shows them too
	for _, g := range proposals {
		t.Notices = append(t.Notices, words.Join(" ", "A standing answer of", g.Supplier, "covers",
			telling.Count(g.Proposed(), "unknown origin")+". You can record it under Suppliers."))
		t.ToSuppliers = true
	}
}
