package association

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	upheld    = "The dispute is right"
	dismissed = "The dispute has no ground"
	seeFirst  = "You see everything before you sign."
)

var (
	second   = site.Field{Name: "association", Label: "Association that signs with you", Verbatim: true, Required: true, Wide: true}
	memberID = site.Field{Name: "party", Type: "hidden", Required: true}
	caseID   = site.Field{Name: "case", Type: "hidden", Required: true}
	// subject says on a form what it is about. The review names that again, from the ledger.
	subject = site.Field{Name: "about", Label: "About", Type: "hidden"}
)

var decisionForms = []*form{
	{Name: "suspend", Title: "Suspend a member", Button: "Continue", run: suspendMember, Note: seeFirst,
		Fields: []site.Field{memberID, subject, requiredChoice[custodyv1.SuspendReason]("reason", "Why")}},
	{Name: "reinstate", Title: "Reinstate a member", Button: site.LookAgain, run: reinstateMember, Fields: []site.Field{memberID}},
	{Name: "sponsor", Title: "Take over a member", Button: "Continue", run: sponsorMember,
		Note: "For a business that another association admitted. Ask it for its card, and check who it is.",
		Fields: []site.Field{
			{Name: "member", Label: "Its card or id", Required: true, Wide: true},
			{Name: "name", Label: "Legal name", Required: true, Wide: true},
		}},
	{Name: "accredit", Title: "Accredit a member", Button: "Continue", run: accreditMember, complete: offerMembers,
		Note: "The member gets a public name as the issuer of these documents, and of those that it is accredited for already. It signs too, on its own page.",
		Fields: []site.Field{
			{Name: "member", Label: "Member", Type: "party", Required: true, Wide: true},
			{Name: "name", Label: "Public name", Required: true, Wide: true},
			{Name: "kinds", Label: "Documents that it issues", Type: "checkboxes", Choices: issuedKinds(), Required: true}, second,
		}},
	{Name: "revoke", Title: "Revoke an accreditation", Button: "Continue", run: revokeAccreditation, Note: seeFirst,
		Fields: []site.Field{memberID, subject, {
			Name: "cause", Label: "Its earlier documents are in doubt too", Choices: []string{"false", "true"}, Wide: true,
		}}},
	{Name: "rule", Title: "Rule on a dispute", Button: "Continue", run: ruleOnDispute, complete: offerAssociations, Note: seeFirst,
		Fields: []site.Field{
			caseID, subject, {Name: "outcome", Label: "Ruling", Choices: []string{"", upheld, dismissed}, Verbatim: true, Required: true, Wide: true}, second,
		}},
	{Name: "dismiss", Title: "Dismiss a finding", Button: "Continue", run: liftCase(office.Findings, backToCases), complete: offerAssociations,
		Note: "Its warning leaves the goods. The finding stays in their history.", Fields: []site.Field{caseID, subject, second}},
	{Name: "dismiss-document", Title: "Dismiss a late document", Button: "Continue", run: dismissDocument, complete: offerAssociations,
		Note: "For a false document that a business filed on goods that had left it. Its later ones on that lot no longer count either.",
		Fields: []site.Field{{Name: "event", Label: "Event id of the document", Required: true, Wide: true},
			{Name: "goods", Label: "Id of the item that it is on, so that the second association sees it", Wide: true}, second}},
	{Name: "recall", Title: "Recall goods", Button: "Continue", run: recallGoods, complete: offerAssociations,
		Note: "Name one of the three. Whoever has or scans goods that rest on it is warned. A recall stops no trade.",
		Fields: []site.Field{
			{Name: "goods", Label: "Goods, by id or report number", Linked: true, Wide: true},
			{Name: "producer", Label: "Or a producer or refiner", Linked: true, Wide: true},
			{Name: "file", Label: "Or a document", Type: "file", Wide: true}, requiredChoice[custodyv1.RecallGround]("ground", "Why"), second,
		}},
	{Name: "lift", Title: "Lift a recall", Button: "Continue", run: liftCase(office.Recalls, backToRecalls), complete: offerAssociations,
		Note: seeFirst, Fields: []site.Field{caseID, subject, second}},
}

var (
	backToMembers        = site.BackLink{Address: "members", Text: "Back to the members"}
	backToCases          = site.BackLink{Address: "cases", Text: "Back to the cases"}
	backToRecalls        = site.BackLink{Address: "recalls", Text: "Back to the recalls"}
	backToAccreditations = site.BackLink{Address: "accreditations", Text: "Back to the accreditations"}
)

func requiredChoice[E words.Enum](name, label string) site.Field {
	return site.Field{Name: name, Label: label, Choices: append([]string{""}, words.All[E]()...), Required: true, Wide: true}
}

// issuedKinds returns the kinds of documents that a member can issue.
func issuedKinds() (kinds []string) {
	for _, kind := range vocabulary.Choices[custodyv1.DocumentKind]() {
		if document, _ := vocabulary.DocumentOf(kind); document.Issuer != vocabulary.Nobody {
			kinds = append(kinds, words.Of(kind))
		}
	}
	return kinds
}

// ownMembers lists all of the association's members.
func (d *desk) ownMembers(ctx context.Context) ([]office.Member, error) {
	return office.All(ctx, d.service.Members, office.MemberQuery{Association: d.association.ID})
}

func offerMembers(v *visit, f *site.Filled) error {
	members, err := v.desk.ownMembers(v.R.Context())
	f.Dealers = nil
	for _, m := range members {
		f.Dealers = append(f.Dealers, cmp.Or(m.Name, m.Party.String()))
	}
	slices.Sort(f.Dealers)
	if err != nil {
		return err
	}
	return offerAssociations(v, f)
}

// member finds a business among the association's members by its whole name, or else by any name that is listed.
func (t *task) member(text string) (ledger.PartyID, error) {
	members, err := t.desk.ownMembers(t.Ctx)
	if err != nil {
		return ledger.PartyID{}, err
	}
	switch named := slices.DeleteFunc(members, func(m office.Member) bool { return !enroll.SameName(m.Name, text) }); len(named) {
	case 0:
		return t.Office().ResolveMember(t.Ctx, text)
	case 1:
		return named[0].Party, nil
	}
	return ledger.PartyID{}, fault.New(fault.Invalid, "", "several members have this name; paste the id from the list of members")
}

// second returns the association that countersigns, or zero if the ledger has no other.
func (t *task) second() (ledger.PartyID, error) {
	if t.Values["association"] == "" {
		return ledger.PartyID{}, nil
	}
	other, err := t.Account.Association(t.Ctx, t.Values["association"])
	return other.ID, fault.At("association", err)
}

// decide shows a plan with what r says of its subject, and signs it once that is confirmed.
func (t *task) decide(back site.BackLink, r site.Review, planWith func(second ledger.PartyID) (*planning.Plan, error)) error {
	t.Back = back
	if !t.desk.signs {
		return errReadOnly
	}
	second, err := t.second()
	if err := cmp.Or(t.Invalid, err); err != nil {
		return err
	}
	plan, err := planWith(second)
	if err != nil {
		return err
	}
	r.Lead = cmp.Or(r.Lead, plan.Question)
	r.Warnings = site.WarningTexts(plan.Warnings)
	r.Facts.Add("Signs with you", t.Values["association"])
	if plan.NeedsDraft() {
		r.Button = "Sign and send"
	}
	outcome, err := t.Office().Submit(t.Ctx, func(*planning.Batch) error { return t.AgreeToSign(r) }, plan)
	if err == nil {
		t.Report(outcome)
	}
	return err
}

// aboutMember returns a review that names a party.
func (t *task) aboutMember(party ledger.PartyID) (r site.Review) {
	members, _ := t.desk.ownMembers(t.Ctx) // the id names it in any case
	if at := slices.IndexFunc(members, func(m office.Member) bool { return m.Party == party }); at >= 0 {
		r.Facts.Add("Member", members[at].Name)
		r.Facts.Add("Role", members[at].Role)
	}
	r.Facts.Add("Its id", party.String())
	return r
}

func suspendMember(t *task) error {
	party := site.Parsed(t, "party", ledger.ParsePartyID)
	return t.decide(backToMembers, t.aboutMember(party), func(ledger.PartyID) (*planning.Plan, error) {
		return t.Shop.Oversight.PlanSuspension(t.Ctx,
			oversight.Suspension{Party: party, Reason: chosen[custodyv1.SuspendReason](t, "reason")})
	})
}

func sponsorMember(t *task) error {
	party, err := ledger.ParsePartyID(words.Unspaced(t.Values["member"]))
	if cards := business.Cards(t.Values["member"]); len(cards) == 1 {
		party = cards[0].Party
	} else if err != nil {
		return fault.At("member", err)
	}
	return t.sponsor(party, t.Values["name"])
}

func reinstateMember(t *task) error {
	party := site.Parsed(t, "party", ledger.ParsePartyID)
	if t.Invalid != nil {
		return t.Invalid
	}
	return t.sponsor(party, "")
}

func (t *task) sponsor(party ledger.PartyID, name string) error {
	plan, err := t.Office().PlanSponsorship(t.Ctx, party, name)
	if err != nil {
		return err
	}
	plan.Warnings = append(plan.Warnings, enroll.RoleWarnings(plan.Role)...)
	var r site.Review
	r.Facts.Add("Role", plan.Member.Role)
	r.Facts.Add("Country", telling.Country(plan.Member.Country))
	r.Facts.Add("Its id", party.String())
	if err := t.decide(backToMembers, r, func(ledger.PartyID) (*planning.Plan, error) { return plan.Plan, nil }); err != nil {
		return err
	}
	if err := t.Office().KeepNames(t.Ctx, plan.Member); err != nil {
		t.Notices = append(t.Notices, site.Sentence(err.Error()))
	}
	return nil
}

func accreditMember(t *task) error {
	party, err := t.member(t.Values["member"])
	if err != nil {
		return fault.At("member", err)
	}
	a := oversight.Accreditation{Party: party, Name: t.Values["name"]}
	for word := range strings.FieldsSeq(t.Values["kinds"]) {
		kind, err := words.Parse[custodyv1.DocumentKind](word)
		if err != nil {
			return fault.At("kinds", err)
		}
		a.Kinds = append(a.Kinds, kind)
	}
	return t.decide(backToAccreditations, t.aboutMember(party), func(second ledger.PartyID) (*planning.Plan, error) {
		a.Second = second
		return t.Shop.Oversight.PlanAccreditation(t.Ctx, a)
	})
}

func revokeAccreditation(t *task) error {
	end := oversight.AccreditationEnd{Party: site.Parsed(t, "party", ledger.ParsePartyID), ForCause: t.Values["cause"] == "true"}
	return t.decide(backToAccreditations, t.aboutMember(end.Party), func(ledger.PartyID) (*planning.Plan, error) {
		return t.Shop.Oversight.PlanAccreditationEnd(t.Ctx, end)
	})
}

// openCase finds the open case that an event has opened.
func (t *task) openCase(event ledger.EventID, kinds ...office.CaseKind) (office.Case, error) {
	for _, kind := range kinds {
		cases, err := office.All(t.Ctx, t.Office().Cases, office.CaseQuery{Kind: kind})
		if err != nil {
			return office.Case{}, err
		}
		if at := slices.IndexFunc(cases, func(c office.Case) bool { return c.Event == event }); at >= 0 {
			return cases[at], nil
		}
	}
	return office.Case{}, fault.New(fault.Invalid, "", "this case is not open any more")
}

func addCase(r *site.Review, c office.Case) {
	r.Facts.Add("Goods", words.Join(", ", append([]string{c.Goods}, c.Numbers...)...))
	r.Facts.Add("Owner", c.Owner.Name)
	r.Facts.Add("Case", telling.Capital(c.What))
	r.Facts.Add("Opened by", c.By.Name)
	if c.Appeal {
		r.Facts.Add("If it is right", "The earlier ruling no longer counts against the goods")
	}
}

// describeSubject adds the case that a draft would end, or a warning if the node does not list it. It names the case in
// the sentence of a dismissal.
func (t *task) describeSubject(r *site.Review, d *outbox.PostedDraft) {
	var event ledger.EventID
	kinds := []office.CaseKind{office.Disputes}
	switch body := d.Received.Event.Body.(type) {
	case *custodyv1.Ruling:
		if body.OutsideId != nil {
			return
		}
		copy(event[:], body.Dispute)
	case *custodyv1.Dismiss:
		if copy(event[:], body.Event); t.Shop.Oversight.IsLateStatement(t.Ctx, event, wire.ItemID(body.Item)) {
			return
		}
		kinds = []office.CaseKind{office.Recalls, office.Findings}
	default:
		return
	}
	c, err := t.openCase(event, kinds...)
	if err != nil {
		r.Warnings = append(r.Warnings, "The case that this would end was not found among the open ones. Ask "+d.From+" before you sign.")
		return
	}
	addCase(r, c)
	switch c.Kind {
	case words.Of(office.Recalls):
		d.What = "Lifted the recall of " + c.Recalled + words.After(": ", c.Goods)
	case words.Of(office.Findings):
		d.What = "Lifted the warning" + words.After(" on ", c.Goods) + ": " + c.What
	}
}

func ruleOnDispute(t *task) error {
	c, err := t.openCase(site.Parsed(t, "case", ledger.ParseEventID), office.Disputes)
	if err != nil {
		return err
	}
	ruling := oversight.Ruling{Dispute: c.Event[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED}
	if t.Values["outcome"] == upheld {
		ruling.Outcome = custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
	}
	r := site.Review{Lead: "Rule that " + strings.ToLower(t.Values["outcome"]) + "?", Lines: site.RulingEffects(ruling.Outcome, false)}
	r.Lines = append(r.Lines, "The ledger keeps this for good.")
	addCase(&r, c)
	return t.decide(backToCases, r, func(second ledger.PartyID) (*planning.Plan, error) {
		ruling.Second = second
		return t.Shop.Oversight.PlanRuling(t.Ctx, stock.Target{Item: c.Item}, ruling)
	})
}

// liftCase returns the work of a form that dismisses a finding or lifts a recall.
func liftCase(kind office.CaseKind, back site.BackLink) func(*task) error {
	return func(t *task) error {
		c, err := t.openCase(site.Parsed(t, "case", ledger.ParseEventID), kind)
		if err != nil {
			return err
		}
		r := site.Review{Lead: "End the warning of this " + c.Kind + "?"}
		addCase(&r, c)
		return t.decide(back, r, func(second ledger.PartyID) (*planning.Plan, error) {
			return t.Shop.Oversight.PlanDismissal(t.Ctx, oversight.Dismissal{Event: c.Event, Second: second})
		})
	}
}

func dismissDocument(t *task) error {
	id := site.Parsed(t, "event", ledger.ParseEventID)
	var item ledger.ItemID
	if t.Values["goods"] != "" {
		item = site.Parsed(t, "goods", ledger.ParseItemID)
	}
	if t.Invalid != nil {
		return t.Invalid
	}
	event, err := t.Shop.RecordedEvent(t.Ctx, id)
	if err != nil {
		return fault.At("event", err)
	}
	if event != nil {
		if _, ok := event.Body.(*custodyv1.Attest); !ok {
			return fault.New(fault.Invalid, "event", "that event is no document")
		}
	}
	return t.decide(backToCases, site.Review{Lead: "Dismiss this document?"}, func(second ledger.PartyID) (*planning.Plan, error) {
		return t.Shop.Oversight.PlanDismissal(t.Ctx, oversight.Dismissal{Event: id, Item: item, Second: second})
	})
}

func recallGoods(t *task) (err error) {
	recall := oversight.Recall{Producer: t.Values["producer"], Ground: chosen[custodyv1.RecallGround](t, "ground")}
	var r site.Review
	if goods := t.Values["goods"]; goods != "" {
		if recall.Item, err = t.Office().ResolveGoods(t.Ctx, goods); err != nil {
			return fault.At("goods", err)
		}
		r.Facts.Add("Named as", goods)
		r.Facts.Add(t.Office().Subject(t.Ctx, &custodyv1.Recall{Item: recall.Item[:]}))
	}
	if t.Values["file"] != "" {
		sum := sha256.Sum256(t.Upload)
		recall.DocumentSHA256, recall.FileName = sum[:], t.Values["file"]
		r.Facts.Add("File", t.Values["file"])
	}
	return t.decide(backToRecalls, r, func(second ledger.PartyID) (*planning.Plan, error) {
		recall.Second = second
		return t.Shop.Oversight.PlanRecall(t.Ctx, recall)
	})
}
