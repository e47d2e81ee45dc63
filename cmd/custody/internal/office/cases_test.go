package office_test

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func valueOf[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// desks is a ledger of three associations, each at its own node. Its dealers belong to the first.
type desks struct {
	*apitest.World
	t                    *testing.T
	servers              []*apitest.Server
	first, second, third *office.Service
}

func newDesks(t *testing.T, edit func(node int, c *api.Config)) *desks {
	t.Parallel()
	d := &desks{World: apitest.New(t), t: t}
	for i := range 3 {
		d.servers = append(d.servers, d.Serve(i, d.Backend, func(c *api.Config) {
			c.Finality, c.StatementSigner = d.Backend, apitest.StatementSigner{World: d.World, Nodes: []int{0, 1}}
			if edit != nil {
				edit(i, c)
			}
		}))
	}
	d.first, d.second, d.third = d.open(d.Association(0)), d.open(d.Association(1)), d.open(d.Association(2))
	return d
}

func (d *desks) open(who *client.Author) *office.Service {
	home := d.t.TempDir()
	env := map[string]string{account.HomeVariable: home, "CUSTODY_AGENT": "off"}
	a := &account.Account{
		Now: time.Now, Random: rand.Reader, Timeout: 30 * time.Second, KeyPath: filepath.Join(home, "key"), GenesisPath: filepath.Join(home, "genesis"),
		Env:    func(name string) string { return env[name] },
		Prompt: func(string) ([]byte, error) { return []byte("a passphrase"), nil },
	}
	for _, s := range d.servers {
		a.Nodes = append(a.Nodes, s.Node+"="+s.Address)
	}
	d.t.Cleanup(a.Close)
	valueOf(0, os.WriteFile(a.GenesisPath, d.File, 0o600))
	valueOf(0, a.CreateKeyFile(a.KeyPath, keyfile.Key{Private: d.KeyOf(who.Party()), Party: who.Party()}, 2))
	s := valueOf(office.Open(d.t.Context(), a))
	d.t.Cleanup(func() { s.Close() })
	s.Shop.Now = d.Now // logins go by the real clock, events by the ledger's
	s.Shop.Signer = func() (business.Signer, error) { return business.Signer{Author: who, Key: d.KeyOf(who.Party())}, nil }
	return s
}

// post has the first association sign a plan that others sign too.
func (d *desks) post(p *planning.Plan, err error) *outbox.Posting {
	return valueOf(d.first.Submit(d.t.Context(), outbox.AcceptAll, valueOf(p, err))).Posted
}

func (d *desks) planRecall(producer string) (*planning.Plan, error) {
	recall := oversight.Recall{Producer: producer, Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN, Second: d.second.Association()}
	return d.first.Shop.Oversight.PlanRecall(d.t.Context(), recall)
}

func (d *desks) planAccreditation(lab *office.Service) (*planning.Plan, error) {
	return d.first.Shop.Oversight.PlanAccreditation(d.t.Context(), oversight.Accreditation{
		Party: lab.Association(), Name: "Example Lab", Second: d.second.Association(),
		Kinds: []custodyv1.DocumentKind{custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT},
	})
}

func (d *desks) wantInbox(s *office.Service, want ...outbox.DraftState) {
	d.t.Helper()
	drafts, _, err := s.Shop.Drafts.DraftInbox(d.t.Context())
	var got []outbox.DraftState
	for _, draft := range drafts {
		got = append(got, draft.State)
	}
	if err != nil || !slices.Equal(got, want) {
		d.t.Fatalf("the inbox has %q, %v; want %q", got, err, want)
	}
}

func (d *desks) wantCode(want fault.Code) func(any, error) {
	return func(_ any, err error) {
		d.t.Helper()
		if fault.CodeOf(err) != want {
			d.t.Fatalf("error %v, want code %q", err, want)
		}
	}
}

func (d *desks) cases(kind office.CaseKind) []office.Case {
	return valueOf(office.All(d.t.Context(), d.second.Cases, office.CaseQuery{Kind: kind}))
}

func TestDraftReachesExactlyItsSigners(t *testing.T) {
	d, ctx := newDesks(t, nil), t.Context()
	lab, other := d.open(d.Dealer()), d.open(d.Dealer())
	id := d.post(d.planAccreditation(lab)).Draft.ID
	d.wantInbox(d.first, outbox.DraftWaiting)
	d.wantInbox(d.second, outbox.DraftToSign)
	d.wantInbox(lab, outbox.DraftToSign)
	d.wantInbox(d.third)
	d.wantInbox(other)
	if kept := valueOf(filepath.Glob(filepath.Join(d.MailDir(2), "*"))); len(kept) > 0 {
		t.Errorf("the node of a third association keeps %v", kept)
	}
	if shown := valueOf(lab.Draft(ctx, id)); !strings.Contains(shown.Fields, "Example Lab") || len(shown.Signers) != 3 {
		t.Errorf("shown as %+v", shown)
	}
	d.Backend.Advance(20 * 24 * time.Hour)
	if valueOf(d.second.Countersign(ctx, id)).Recorded != nil {
		t.Fatal("it was recorded without the laboratory")
	}
	if valueOf(lab.Countersign(ctx, id)).Recorded.Receipt.Event != id {
		t.Fatal("another event was recorded")
	}
	d.wantInbox(d.first, outbox.DraftRecorded)
	d.wantInbox(d.second)
	accredited := valueOf(office.All(ctx, d.third.Members, office.MemberQuery{Accredited: true}))
	if len(accredited) != 1 || accredited[0].Name != "Example Lab" || accredited[0].Own {
		t.Errorf("accredited: %+v", accredited)
	}
}

func TestEndedDraftsCannotBeSigned(t *testing.T) {
	d, ctx := newDesks(t, nil), t.Context()
	declined := d.post(d.planRecall("Declined Mining")).Draft
	valueOf(d.second.Shop.Drafts.CloseDraft(ctx, declined.ID))
	valueOf(d.first.Shop.Drafts.PostDraft(ctx, declined.Received.Draft)) // an old copy does not reopen it
	d.wantInbox(d.first, outbox.DraftDeclined)
	d.wantInbox(d.second)
	d.wantCode(outbox.DraftEnded)(d.second.Countersign(ctx, declined.ID))

	withdrawn := d.post(d.planRecall("Withdrawn Mining")).Draft.ID
	valueOf(d.first.Shop.Drafts.CloseDraft(ctx, withdrawn))
	d.wantCode(outbox.DraftEnded)(d.second.Countersign(ctx, withdrawn))

	expired := d.post(d.planRecall("Expired Mining")).Draft.ID
	d.second.Shop.Now = func() time.Time { return d.Now().Add(outbox.PostedDraftLifetime + time.Hour) }
	d.wantInbox(d.second, outbox.DraftExpired)
	d.wantCode(outbox.DraftEnded)(d.second.Countersign(ctx, expired))
	if recalls := d.cases(office.Recalls); len(recalls) > 0 {
		t.Errorf("recalled: %+v", recalls)
	}
}

func TestSettledDisputeMakesItsRulingStale(t *testing.T) {
	suitetest.NeedLong(t)
	d, ctx := newDesks(t, nil), t.Context()
	owner := d.Dealer()
	shop, registration := d.open(owner), d.Register(owner)
	d.Record(registration)
	item := stock.Target{Item: client.RegisteredItem(registration)}
	if _, err := d.second.History(ctx, item.Item); !errors.Is(err, client.ErrRefused) {
		t.Errorf("history before the dispute: %v", err)
	}
	valueOf(shop.Submit(ctx, outbox.AcceptAll,
		valueOf(shop.Shop.Oversight.PlanDispute(ctx, item, oversight.Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))))
	own, others := valueOf(d.first.Inbox(ctx)).Disputes, valueOf(d.second.Inbox(ctx)).Disputes
	if len(own) != 1 || own[0].Item != item.Item || own[0].Owner.ID != owner.Party() || len(others) > 0 {
		t.Fatalf("disputes in the inboxes: %+v and %+v", own, others)
	}
	if text := string(valueOf(json.Marshal(own))); !strings.Contains(text, `"item":"`+item.Item.String()) || !strings.Contains(text, `"party":"`+owner.Party().String()) {
		t.Errorf("as JSON: %s", text)
	}
	if history := valueOf(d.second.History(ctx, item.Item)); len(history) != 2 {
		t.Errorf("history: %+v", history)
	}
	upheld := oversight.Ruling{
		Dispute: own[0].Event[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD, Second: d.second.Association(),
	}
	id := d.post(d.first.Shop.Oversight.PlanRuling(ctx, item, upheld)).Draft.ID
	settled := oversight.Ruling{Dispute: own[0].Event[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED}
	valueOf(shop.Submit(ctx, outbox.AcceptAll, valueOf(shop.Shop.Oversight.PlanRuling(ctx, item, settled))))
	d.wantInbox(d.first, outbox.DraftStale)
	d.wantCode(outbox.DraftEnded)(d.second.Countersign(ctx, id))
	d.wantCode(outbox.DraftRefused)(d.first.Submit(ctx, outbox.AcceptAll, valueOf(d.first.Shop.Oversight.PlanRuling(ctx, item, upheld))))
	if open := d.cases(office.Disputes); len(open) > 0 {
		t.Errorf("open disputes: %+v", open)
	}
}

func TestAppealIsListedAsOne(t *testing.T) {
	d, ctx := newDesks(t, nil), t.Context()
	owner := d.Dealer()
	registration := d.Register(owner)
	d.Record(registration)
	shop, item := d.open(owner), stock.Target{Item: client.RegisteredItem(registration)}
	dispute := func(event ledger.EventID, wantAppeal bool) (ruling ledger.EventID) {
		request := oversight.Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_NATURE, Event: event[:]}
		valueOf(shop.Submit(ctx, outbox.AcceptAll, valueOf(shop.Shop.Oversight.PlanDispute(ctx, item, request))))
		open := d.cases(office.Disputes)
		if len(open) != 1 || open[0].Appeal != wantAppeal || strings.Contains(open[0].What, "appeal") != wantAppeal {
			t.Fatalf("want an appeal: %t; got %+v", wantAppeal, open)
		}
		upheld := oversight.Ruling{
			Dispute: open[0].Event[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD, Second: d.second.Association(),
		}
		return valueOf(d.second.Countersign(ctx,
			d.post(d.first.Shop.Oversight.PlanRuling(ctx, item, upheld)).Draft.ID)).Recorded.Receipt.Event
	}
	dispute(dispute(registration.ID(), false), true)
}

func TestHoldsAndRecallsAreListedUntilTheyEnd(t *testing.T) {
	d, ctx := newDesks(t, nil), t.Context()
	registration := d.Register(d.Dealer())
	d.Record(registration)
	item, second := stock.Target{Item: client.RegisteredItem(registration)}, d.second.Association()
	decide := func(p *planning.Plan, err error) ledger.EventID {
		return valueOf(d.second.Countersign(ctx, d.post(p, err).Draft.ID)).Recorded.Receipt.Event
	}
	hold := decide(d.first.Shop.Oversight.PlanHold(ctx, item, oversight.Hold{
		Authority: custodyv1.HoldAuthority_HOLD_AUTHORITY_COURT, OrderSHA256: make([]byte, 32), Second: second,
	}))
	lifted, kept := decide(d.planRecall("Lifted Mining")), decide(d.planRecall("Kept Mining"))
	if holds, recalls := d.cases(office.Holds), d.cases(office.Recalls); len(holds) != 1 || holds[0].Event != hold || len(recalls) != 2 {
		t.Fatalf("holds %+v, recalls %+v", holds, recalls)
	}
	decide(d.first.Shop.Oversight.PlanHoldRelease(ctx, item, oversight.HoldRelease{Hold: hold, Second: second}))
	decide(d.first.Shop.Oversight.PlanDismissal(ctx, oversight.Dismissal{Event: lifted, Second: second}))
	if holds, recalls := d.cases(office.Holds), d.cases(office.Recalls); len(holds) > 0 || len(recalls) != 1 || recalls[0].Event != kept {
		t.Errorf("holds %+v, recalls %+v", holds, recalls)
	}
}

// Cases takes this refusal of LotFindings for an older node.
func TestNodesRefuseUnknownKindAsInvalid(t *testing.T) {
	d := newDesks(t, nil)
	_, err := d.first.Cases(t.Context(), office.CaseQuery{Kind: 99}, office.Page{Size: 1})
	if refused, ok := errors.AsType[*client.Refused](err); !ok || refused.Reason != contract.ReasonInvalidArgument || refused.Field != "kind" {
		t.Errorf("error %v", err)
	}
	if _, err := d.first.Cases(t.Context(), office.CaseQuery{Kind: office.LotFindings}, office.Page{Size: 1, Token: "AAAA"}); err == nil {
		t.Error("a bad page token gave an empty list")
	}
}

func TestDraftOutlastsOneNode(t *testing.T) {
	d, ctx := newDesks(t, nil), t.Context()
	lab := d.open(d.Dealer())
	id := d.post(d.planAccreditation(lab)).Draft.ID
	d.LoseMail(0)
	d.wantInbox(lab)
	d.wantInbox(d.second, outbox.DraftToSign) // which posts it again
	d.wantInbox(lab, outbox.DraftToSign)

	apitest.Stop(d.servers[1].Server, time.Second)
	if posting := valueOf(lab.Countersign(ctx, id)).Posted; len(posting.Warnings) != 1 || !strings.Contains(posting.Warnings[0].Message, "mumbai.example.org did not answer") {
		t.Errorf("warnings: %+v", posting.Warnings)
	}
	if valueOf(d.second.Countersign(ctx, id)).Recorded == nil {
		t.Error("it was not recorded")
	}
}

func TestNodeWithoutAMailboxIsNamed(t *testing.T) {
	d, ctx := newDesks(t, func(_ int, c *api.Config) { c.Mail = nil }), t.Context()
	_, err := d.first.Submit(ctx, outbox.AcceptAll, valueOf(d.planRecall("Example Mining")))
	if fault.CodeOf(err) != outbox.DraftNotPosted || !strings.Contains(err.Error(), "antwerp.example.org keeps no drafts") {
		t.Errorf("posting: %v", err)
	}
	if said := strings.Join(valueOf(d.first.Inbox(ctx)).Incomplete, " "); !strings.Contains(said, "keeps no drafts") {
		t.Errorf("the inbox says %q", said)
	}
	if _, warnings, err := d.open(d.Dealer()).Shop.Drafts.DraftInbox(ctx); len(warnings) > 0 || err != nil {
		t.Errorf("a dealer is told %v, %v", warnings, err)
	}
}
