package shop

import (
	"cmp"
	"maps"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// work is the shop's part of a job.
type work struct {
	server *server
	subject
	outcome // only the job's goroutine uses it until the job has ended
}

// outcome is what a job ends with, beside its site.Outcome.
type outcome struct {
	Unprinted  []papers.Unprinted
	Link       string
	Paper      []byte
	Bundle     []byte // proves Paper
	Advisories []byte // travel beside Bundle
	Summaries  []byte // likewise
	Imported   *importResult
	Mails      []*mailOffer
	Orders     *ordersView

	PrintsAtOnce bool // the page opens the print dialog for Paper

	Invitation *computerInvitation

	Shipment     string // the id of the one that the job was about
	Outgoing     bool   // that shipment went to a non-member
	Declaration  string // the fingerprint of the one that it signed
	ToSuppliers  bool   // that page is the likely next step
	Contradictor string // the supplier whose answer contradicts the record, and can now be filed as a finding
	MayAmend     bool   // the record can be amended to that answer instead
	ToScreening  bool
	ToBackup     bool

	Undoable     string // the id of the action that the job has logged
	PartlyUndone bool

	item ledger.ItemID   // that the job made
	sold []ledger.ItemID // all items of a sale to a customer
}

// prompt is the detail of a site.Prompt. One of the fields after Error is set.
type prompt struct {
	Error string // about the last answer

	Choice  *choice
	Fix     *fixQuestion
	Grid    *gridPrompt
	Columns *columnsPrompt
	Doubt   *stockimport.Change
	Missing *site.Excerpt[string] // the goods that a stock list lacks
	// GoneUnknown says that Missing may be incomplete; see stockimport.Plan.
	GoneUnknown bool
	Choices     *importChoices
	Preview     *importPreview
	Answer      *answerReview
	Received    *declarationReview
	Cutting     string // the doubt whether diamonds were mined in a country
	Asker       *askerChoice
	Orders      *ordersView
	Shipment    *shipping.ShipmentPlan
}

// promptOf returns the shop's part of the prompt that a job waits at, or zero.
func promptOf(p site.Progress) (detail prompt) {
	if p.Prompt != nil {
		detail, _ = p.Prompt.Detail.(prompt)
	}
	return detail
}

// choice asks whether to go on despite warnings.
type choice struct {
	Question   string
	Warnings   []business.Warning
	ToDealer   bool // a sale to a dealer may be what was meant
	Membership bool // the question is whether an unknown business is a member
}

func (v *visit) startJob() error {
	if err := v.ParseForm(); err != nil {
		return err
	}
	f, err := v.blank(v.R.PathValue("form"), v.R.PostFormValue("item"))
	if err != nil {
		return err
	}
	upload, err := v.ReadForm(&f.Filled)
	if err == nil && f.form.complete != nil {
		err = f.form.complete(v, &f)
	}
	if err != nil {
		return err
	}
	return v.StartJob(f.Filled, upload, &work{server: v.server, subject: f.subject})
}

// subjectOf tells a job from others of its kind.
func subjectOf(j *site.Job) string {
	if l := j.Work.(*work).Line; l != nil {
		return l.Title()
	}
	return cmp.Or(j.Values["list"], j.Values["file"], j.Values["stock"], j.Values["name"], j.Values["to"], j.Values["metal"])
}

// outcomeOf returns zero until the job has ended.
func outcomeOf(j *site.Job) outcome {
	if p, _ := j.Progress(); !p.Ended {
		return outcome{}
	}
	return j.Work.(*work).outcome
}

// jobPage is a job as it stands.
type jobPage struct {
	site.JobPage
	outcome
	Form filled // with the item as it is now
	// SoldParts replaces the form's item after a sale whose pieces came from several items.
	SoldParts []*stock.Item
	Unit      telling.Tag // of the shop
}

func (v *visit) showJob() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	w := j.Work.(*work)
	p := jobPage{JobPage: v.FollowJob(j), Unit: v.InUnit()}
	if g := promptOf(p.Progress).Grid; g != nil && !v.Phone {
		return v.showGrid(j.ID, g)
	}
	if c := promptOf(p.Progress).Columns; c != nil && !v.Phone {
		return v.Render("columns", "Check how your list is read", columnsPage{columnsPrompt: c, Job: j.ID, PromptID: p.Prompt.ID})
	}
	p.Form = filled{Filled: p.JobPage.Form, subject: w.subject}
	if p.Ended {
		p.outcome = w.outcome
	}
	if p.Ended && w.Line != nil {
		now, _ := v.Shop.Item(w.Line.ID) // one that was declined has left the book
		p.Form.Line = cmp.Or(now, w.Line)
	}
	if p.item != (ledger.ItemID{}) {
		p.Form.Line, _ = v.Shop.Item(p.item) // nil until a sync has found it
	}
	if len(p.sold) > 1 {
		p.Form.Line = nil
		for _, item := range p.sold {
			if part, _ := v.Shop.Item(item); part != nil { // nil until a sync has found it
				p.SoldParts = append(p.SoldParts, part)
			}
		}
	}
	if p.Reopen != "" && p.Reopen != p.Form.Name {
		p.Form.Form = formNamed(p.Reopen).shown()
		if p.Reopen == "send" { // the part in a sale to a customer is of the payment
			p.Form.Values = maps.Clone(p.Form.Values)
			p.Form.Values[partOfLot.Name] = p.Form.Values["pieces"]
		}
	}
	return v.Render("job", p.Form.Title, p)
}

func (v *visit) sendPaper() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	if p := outcomeOf(j); p.Paper != nil {
		return v.Send("text/html; charset=utf-8", p.Paper)
	}
	return site.ErrNoPage
}

func (v *visit) sendBundle() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	p := outcomeOf(j)
	name, file := "proof.custody", p.Bundle
	if v.R.URL.Query().Has("advisories") {
		name, file = "proof"+advisory.Extension, p.Advisories
	}
	if v.R.URL.Query().Has("summaries") {
		name, file = "proof"+signed.Extension, p.Summaries
	}
	if file == nil {
		return site.ErrNoPage
	}
	return v.Download(name, "application/octet-stream", file)
}
