package enroll

import (
	"crypto/rand"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestAdmissionNeedsTheWords(t *testing.T) {
	g := newGuild(t, honest)
	ctx := t.Context()
	a := g.computer()
	j := g.start(a)
	o := g.office()
	_, err := o.PlanAdmission(ctx, "1", AdmissionOptions{})
	wantCode(t, err, InvitationUnused)
	status, _ := g.send(j)
	for code, options := range map[fault.Code]AdmissionOptions{
		WordsNotCompared: {},
		WordsDiffer:      {Words: "these are other words"},
		RoleDiffers:      {Words: status.Words, Role: custodyv1.Role_ROLE_AUDITOR},
	} {
		_, err := must(o.PlanAdmission(ctx, "1", options)).Commit(ctx, Approval{})
		wantCode(t, err, code)
	}
	if must(j.Send(ctx)).Admitted || must(o.Requests(ctx, false))[0].Words != status.Words {
		t.Fatal("the request no longer waits with the dealer's words")
	}
	must(must(o.PlanAdmission(ctx, "example  gems", AdmissionOptions{})).Commit(ctx, Accept(WordsNotCompared)))
	if !must(j.Wait(ctx)).Admitted || len(must(PendingJoins(a))) > 0 || len(must(o.Requests(ctx, false))) > 0 {
		t.Error("the join is not complete on both sides")
	}
	_, err = o.Refuse(ctx, "1")
	wantCode(t, err, AlreadyMember)
	if !strings.Contains(err.Error(), "Suspend it instead") {
		t.Errorf("the refusal of an admitted request: %v", err)
	}
	_, err = OpenOffice(ctx, a)
	wantCode(t, err, NotAssociation)
}

func TestRefusedDealerKeepsItsKeys(t *testing.T) {
	g := newGuild(t, honest)
	a := g.computer()
	j := g.start(a)
	first, _ := g.send(j)
	must(g.office().Refuse(t.Context(), first.Name))
	_, err := j.Wait(t.Context())
	wantCode(t, err, JoinRefused)
	if second, sheet := g.send(g.start(a)); second.Party != first.Party || sheet != nil {
		t.Error("a second invitation made new keys")
	}
}

func TestAdmissionByFile(t *testing.T) {
	g := newGuild(t, honest)
	ctx := t.Context()
	a := g.computerWithGenesis()
	path := a.KeyPath + ".request"
	join := must(JoinByFile(ctx, a, FileJoinRequest{
		File: path, Name: "Example Gems", Country: "BE", Association: g.Genesis.Associations[0].Name,
		Role: custodyv1.Role_ROLE_DEALER, Scopes: ledger.ScopesAll, ValidFor: time.Hour, Key: testKeyOptions,
	}))
	admit := func(words string) error {
		plan := must(PlanFileAdmission(g.clerk, path, must(os.ReadFile(path)), AdmissionOptions{Words: words}))
		_, err := plan.Commit(ctx, Approval{})
		return err
	}
	wantCode(t, admit("other words"), FileWordsDiffer)
	noError(t, admit(PartyWords(join.Request.Party)))
	must(Computers(ctx, a))
}

func TestAuditorNeedsItsOwnApproval(t *testing.T) {
	g := newGuild(t, honest)
	content, _, err := NewRequest(client.AdmissionConfig{
		Ledger: g.Ledger, Association: g.Association(0).Party(), Governance: g.Governance[0].Public(),
		Applicant: client.Applicant{Scopes: ledger.ScopesAll, Country: "BE", Role: custodyv1.Role_ROLE_AUDITOR},
		Now:       g.Now(), Random: rand.Reader, NotAfter: time.Hour,
	}, "Example Audits", g.Key(), g.Key())
	noError(t, err)
	_, err = must(PlanFileAdmission(g.clerk, "request", content, AdmissionOptions{})).Commit(t.Context(), Accept(WordsNotCompared))
	wantCode(t, err, AuditorRole)
}

func TestRefusedRequestIsNeverAdmitted(t *testing.T) {
	g := newGuild(t, honest)
	ctx := t.Context()
	status, _ := g.send(g.start(g.computer()))
	o, options := g.office(), AdmissionOptions{Words: status.Words}
	underReview := must(o.PlanAdmission(ctx, "1", options))
	must(o.Refuse(ctx, "1"))
	size, _ := g.Backend.Store.Head()

	_, err := underReview.Commit(ctx, Approval{})
	wantCode(t, err, RequestRefused)
	_, err = o.PlanAdmission(ctx, "1", options)
	wantCode(t, err, RequestRefused)
	if after, _ := g.Backend.Store.Head(); after != size {
		t.Error("the admission is on the ledger")
	}
	if err := o.joinNode.Settle(ctx, 1, custodyv1.InvitationState_INVITATION_STATE_ADMITTED); !errors.Is(err, client.ErrRefused) {
		t.Errorf("the node notes the admission of a refused request: %v", err)
	}
}

func TestUnusedInvitationExpires(t *testing.T) {
	g := newGuild(t, honest)
	g.invite()
	o := g.office()
	for _, want := range []string{"open", "expired"} {
		if got := must(o.Requests(t.Context(), true))[0].State; got != want {
			t.Errorf("the invitation is %s, want %s", got, want)
		}
		g.Backend.Advance(48 * time.Hour)
	}
}
