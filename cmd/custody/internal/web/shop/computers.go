package shop

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

var computerForms = []*form{
	{Name: "invite-computer", Title: "Invite a computer", Button: "Make the invitation", run: inviteComputer,
		Note: "A counter may receive, send and sell. A clerk may do all but let computers in or remove them. " +
			"Either gets your whole book, with prices.",
		Fields: []site.Field{
			{Name: "name", Label: "Name of the computer or clerk", Example: "Front desk", Required: true, Wide: true},
			{Name: "may", Label: "Rights", Choices: []string{"clerk", "counter", "all"}, Required: true, Wide: true},
		}},
	{Name: "admit-computer", Title: "Let a computer in", Button: "Sign and let it in", run: admitComputer,
		Fields: []site.Field{{Name: "file", Label: "The answer that the other computer saved", Type: "file", Required: true, Wide: true}}},
	{Name: "remove-computer", Title: "Remove a computer", Button: "Continue", run: removeComputer,
		Fields: []site.Field{
			{Name: "key", Label: "Its key", Type: "hidden", Required: true},
			{Name: "misuse", Label: "Could somebody misuse its key, such as a thief who knows the passphrase?",
				Choices: []string{"false", "true"}, Required: true, Wide: true},
		}},
}

var rightsTexts = map[string]string{
	"all":     "everything",
	"clerk":   "everything but letting computers in or removing them",
	"counter": "receive, send and sell",
}

// computerRow is a computer as the page lists it.
type computerRow struct {
	Name, Key, May string
	This           bool
}

func computerRowOf(c enroll.Computer) computerRow {
	unnamed := "Another computer"
	if c.This {
		unnamed = "This computer"
	}
	return computerRow{cmp.Or(c.Name, unnamed), ledger.KeyIDText(c.Key)[:enroll.KeyDigits], cmp.Or(rightsTexts[c.Rights()], c.Rights()), c.This}
}

type computersPage struct {
	Rows    []computerRow
	Manages bool // this computer may let others in
}

func (v *visit) showComputers() error {
	ctx, cancel := context.WithTimeout(v.R.Context(), site.NodePatience)
	defer cancel()
	a := v.Account.Fork(v.Account.Prompt)
	defer a.Close()
	all, err := enroll.Computers(ctx, a)
	if err != nil {
		return err
	}
	p := computersPage{Manages: slices.ContainsFunc(all, func(c enroll.Computer) bool { return c.This && c.Scopes.Has(ledger.ScopeAdminister) })}
	for _, c := range all {
		p.Rows = append(p.Rows, computerRowOf(c))
	}
	return v.Render("computers", "Computers", p)
}

func inviteComputer(t *task) (err error) {
	if _, err := t.Shop.Signer(); err != nil { // it asks again after a mistyped passphrase
		return err
	}
	code, file, err := enroll.NewComputerInvitation(t.Account, t.Values["name"], t.Values["may"])
	if err == nil {
		t.Invitation = &computerInvitation{code, file}
	}
	return err
}

// computerInvitation is the file for a second computer, and the words that open it.
type computerInvitation struct {
	Words string
	file  []byte
}

func (v *visit) sendComputerInvitation() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	p := outcomeOf(j)
	if v.Phone || p.Invitation == nil {
		return site.ErrNoPage
	}
	site.SendAttachment(v.W, "computer.invitation", p.Invitation.file)
	return nil
}

func admitComputer(t *task) error {
	if _, err := t.Shop.Signer(); err != nil {
		return err
	}
	c, err := enroll.AdmitComputerFrom(t.Ctx, t.Account, enroll.SealedFile{Name: "this file", Content: t.Upload})
	if err != nil {
		return err
	}
	row := computerRowOf(*c)
	t.Text = row.Name + " is in. Rights: " + row.May + ". The books of your computers keep each other up to date."
	t.resealBook()
	return nil
}

func removeComputer(t *task) error {
	plan, err := enroll.PlanRemoval(t.Ctx, t.Account, t.Values["key"])
	if err != nil {
		return err
	}
	approval := enroll.Accept(enroll.BookNotMerged)
	approval.Compromised = t.Values["misuse"] == "true"
	links := business.Warning{Message: "This affects what it printed or shared. " + format.LinksOfSalesRemain}
	if approval.Compromised {
		links.Message = "This affects what it printed or shared. " + format.AllLinksEnd
	}
	name := computerRowOf(plan.Computer).Name
	if err := t.confirm("Remove "+name+"? This cannot be changed later.", append(plan.Warnings, links)...); err != nil {
		return err
	}
	if _, err := t.Shop.Signer(); err != nil {
		return err
	}
	if err := plan.Commit(t.Ctx, approval); err != nil {
		return err
	}
	t.Text = name + " can no longer sign or read for you. It still has its copy of your book, and gets no later changes."
	t.resealBook()
	return nil
}

// resealBook encrypts the backup for the computers that the business has now.
func (t *task) resealBook() {
	if err := t.Shop.SyncBook(t.Ctx); err != nil && fault.CodeOf(err) != mail.NoMailbox {
		t.Notices = append(t.Notices, "The backup of your book is not up to date yet. It is tried again by itself.")
	}
}
