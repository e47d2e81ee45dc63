package association

import (
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	invitationDays = 14
	anyRole        = "any but auditor"
	auditorTick    = "I grant this business the right to read all trade at our node"
)

var (
	requestNumber  = site.Field{Name: "number", Type: "hidden", Required: true}
	backToRequests = site.BackLink{Address: "requests", Text: "Back to the requests"}
)

var requestForms = []*form{
	{Name: "invite", Title: "Invite a business", Button: "Make the invitation", run: inviteMember, complete: offerEmail,
		Note: "An invitation works once, and for 14 days. The business becomes a member only when you admit it.",
		Fields: []site.Field{
			{Name: "name", Label: "Legal name", Wide: true}, {Name: "country", Label: "Country", Example: "Belgium", Wide: true},
			{Name: "role", Label: "Role", Choices: append([]string{anyRole}, words.All[custodyv1.Role]()...), Wide: true},
			{Name: "email", Label: "E-mail address, if your node is to send the letter", Type: "email", Wide: true},
		}},
	{Name: "admit", Title: "Admit a business", Button: site.LookAgain, run: admitMember, Fields: []site.Field{requestNumber}},
	{Name: "refuse", Title: "Refuse a request or invitation", Button: site.LookAgain,
		run: refuseRequest, Fields: []site.Field{requestNumber}},
}

// requestsPage has the requests that wait, and the invitations that nobody has used.
type requestsPage struct{ Waiting, Unused []enroll.RequestSummary }

func (v *visit) showRequests() error {
	o, err := enroll.OpenOfficeByLogin(v.R.Context(), v.Account, v.Shop.Client)
	if err != nil {
		return err
	}
	defer o.Close()
	all, err := o.Requests(v.R.Context(), true)
	if err != nil {
		return err
	}
	var p requestsPage
	for _, r := range all {
		switch r.State {
		case words.Of(custodyv1.InvitationState_INVITATION_STATE_REQUESTED):
			p.Waiting = append(p.Waiting, r)
		case words.Of(custodyv1.InvitationState_INVITATION_STATE_OPEN), words.Of(custodyv1.InvitationState_INVITATION_STATE_BOUND), enroll.StateExpired:
			p.Unused = append(p.Unused, r)
		}
	}
	return v.Render("office-requests", "Requests", p)
}

// atOffice runs work with a connection to the association's own node.
func (t *task) atOffice(work func(*enroll.Office) error) error {
	t.Back = backToRequests
	o, err := enroll.OpenOfficeByLogin(t.Ctx, t.Account, t.Shop.Client)
	if err != nil {
		return err
	}
	defer o.Close()
	return work(o)
}

// chosen returns the value of a field whose choices are the words of an enum, or zero for any other.
func chosen[E words.Enum](t *task, field string) E {
	value, _ := words.Parse[E](t.Values[field])
	return value
}

// offerEmail leaves out the address unless the node can send e-mail, or one was typed.
func offerEmail(v *visit, f *site.Filled) error {
	if f.Values["email"] == "" && v.desk.service.Operations(v.R.Context()).GetEmail() == nil {
		offer(f, "email", nil)
	}
	return nil
}

func inviteMember(t *task) error {
	member := enroll.Member{Name: t.Values["name"], Country: t.Values["country"]}
	request := enroll.InviteRequest{Members: []enroll.Member{member}, Days: invitationDays, Role: chosen[custodyv1.Role](t, "role")}
	request.Email = t.Values["email"]
	plan, err := enroll.PlanInvitations(t.Ctx, t.Account, request)
	if err != nil {
		return err
	}
	if len(plan.Warnings) > 0 {
		r := site.Review{Lead: "Invite an auditor?", Ticks: []string{"I mean to invite an auditor"}, Button: "Make the invitation"}
		r.Facts.Add("Legal name", member.Name)
		r.Facts.Add("E-mail", request.Email)
		r.Warnings = site.WarningTexts(plan.Warnings)
		if err := t.Agree(r); err != nil {
			return err
		}
	}
	return t.atOffice(func(o *enroll.Office) error {
		made, err := plan.CommitAt(t.Ctx, o, enroll.Accept(enroll.AuditorRole))
		if err != nil {
			return err
		}
		t.letter = made[0].Letter()
		t.Download = &site.Download{Name: "invitation-" + strconv.FormatUint(made[0].Number, 10) + ".txt", Content: []byte(t.letter)}
		t.Text = "The invitation holds until " + telling.Day(made[0].Expires) + "."
		if to := made[0].MailedTo; to != "" {
			t.Text += " Your mail server has taken it for " + to + "."
			return nil
		}
		t.Text += " Save or copy it now, and send it: your node does not keep its text."
		if why := made[0].NotMailed; why != "" {
			t.Notices = append(t.Notices, site.Sentence("It was not e-mailed, or not yet: "+why))
		}
		return nil
	})
}

func admitMember(t *task) error {
	return t.atOffice(func(o *enroll.Office) error {
		plan, err := o.PlanAdmission(t.Ctx, t.Values["number"], enroll.AdmissionOptions{})
		if err != nil {
			return err
		}
		name, admit := plan.Request.LegalName.Value, plan.Request.Admit
		r := site.Review{
			Lead: "Admit this business in the name of your association?", Button: "Sign and admit",
			Lines: []string{"Call it on a number that you know already. Somebody else may have used its invitation."},
			Ticks: []string{"They read the same four words to me"},
		}
		r.Facts.Add("Legal name", name)
		r.Facts.Add("Country", telling.Country(admit.Country))
		r.Facts.Add("Role", words.Of(admit.Role))
		r.Facts.Add("Four words", plan.Words)
		r.Facts.Add("Its id", plan.Request.Party.String())
		if r.Warnings = site.WarningTexts(enroll.RoleWarnings(admit.Role)); r.Warnings != nil {
			r.Ticks = append(r.Ticks, auditorTick)
		}
		if plan.Namesakes != nil {
			r.Warnings = append(r.Warnings, "The same name is on request "+listOf(plan.Namesakes)+". One of them may be an impostor.")
		}
		if err := t.AgreeToSign(r); err != nil {
			return err
		}
		t.Account.OnWarning = func(err error) { t.Notices = append(t.Notices, site.Sentence(err.Error())) }
		if _, err := plan.Commit(t.Ctx, enroll.Accept(enroll.WordsNotCompared, enroll.AuditorRole)); err != nil {
			return err
		}
		t.Text = name + " is admitted."
		return nil
	})
}

func refuseRequest(t *task) error {
	return t.atOffice(func(o *enroll.Office) error {
		all, err := o.Requests(t.Ctx, true)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(all, func(r enroll.RequestSummary) bool { return strconv.FormatUint(r.Number, 10) == t.Values["number"] })
		if at < 0 {
			return fault.New(enroll.UnknownRequest, "", "there is no such request any more")
		}
		r := site.Review{Lead: "End this invitation? The business then needs a new one.", Button: "End it"}
		r.Facts.Add("Number", t.Values["number"])
		r.Facts.Add("Invited as", all[at].Invited)
		r.Facts.Add("Asks as", all[at].LegalName)
		r.Facts.Add("Four words", all[at].Words)
		if err := t.Agree(r); err != nil {
			return err
		}
		refused, err := o.Refuse(t.Ctx, t.Values["number"])
		if err != nil {
			return err
		}
		if t.Text = "The invitation is withdrawn."; refused.Used {
			t.Text = "The request is refused."
		}
		return nil
	})
}
