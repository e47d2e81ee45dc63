package enroll

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/office/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A join that lost power after any file resumes with the same files, words and sheet, and needs no passphrase.
func TestJoinResumes(t *testing.T) {
	g := newGuild(t, honest)
	a := g.computer()
	a.Prompt = account.NoPrompt
	j := g.start(a)
	saved := must(os.ReadFile(j.pending.path))
	_, err := j.Send(t.Context())
	wantCode(t, err, SheetNotShown)
	status, sheet := g.send(j)
	files := []string{a.Profile.Dir, filepath.Join(a.Profile.Dir, "profile.json"), a.GenesisPath, a.KeyPath}
	want := map[string][]byte{}
	for _, path := range files[1:] {
		want[path] = must(os.ReadFile(path))
	}
	for written := range len(files) + 1 {
		for _, path := range files[written:] {
			noError(t, os.RemoveAll(path))
		}
		noError(t, os.WriteFile(j.pending.path, saved, 0o600))
		if got, gotSheet := g.send(must(FindJoin(a, j.pending.invitation))); *got != *status || gotSheet.Key != sheet.Key {
			t.Errorf("after %d files: got %+v, want %+v and the same sheet", written, got, status)
		}
		for path, before := range want {
			if !bytes.Equal(must(os.ReadFile(path)), before) {
				t.Errorf("after %d files: %s changed", written, path)
			}
		}
	}
	if bytes.Contains(must(os.ReadFile(j.pending.path)), []byte(sheet.Key)) {
		t.Error("the recovery key is still stored after it was shown")
	}
}

// fickle is a node that answers with other random bytes each time.
type fickle struct{ *joining.Service }

func (f fickle) BindInvitation(ctx context.Context, r *custodyv1.BindInvitationRequest) (*custodyv1.BindInvitationResponse, error) {
	response, err := f.Service.BindInvitation(ctx, r)
	if err == nil {
		response = &custodyv1.BindInvitationResponse{NodeRandom: make([]byte, client.JoinRandomBytes)}
		_, _ = rand.Read(response.NodeRandom)
	}
	return response, err
}

func TestNodeCannotChangeWords(t *testing.T) {
	g := newGuild(t, func(s *joining.Service) custodyv1.JoinServiceServer { return fickle{s} })
	a := g.computer()
	first, _ := g.send(g.start(a))
	if second, _ := g.send(must(PendingJoins(a))[0]); second.Words != first.Words {
		t.Errorf("the words changed from %q to %q", first.Words, second.Words)
	}
}

func TestJoinChecksTime(t *testing.T) {
	g := newGuild(t, honest)
	a := g.computer()
	request := g.invite()
	for _, offset := range []time.Duration{-24 * time.Hour, clockTolerance + time.Second} {
		a.Now = func() time.Time { return g.Now().Add(offset) }
		_, err := PlanJoin(t.Context(), a, request)
		wantCode(t, err, WrongClock)
	}
	a.Now = func() time.Time { return g.Now().Add(clockTolerance) }
	must(PlanJoin(t.Context(), a, request))
	g.Backend.Advance(24*time.Hour + time.Millisecond)
	_, err := PlanJoin(t.Context(), a, request)
	wantCode(t, err, InvitationExpired)
}

func TestCanceledWaitLosesNothing(t *testing.T) {
	g := newGuild(t, honest)
	a := g.computer()
	j := g.start(a)
	status, _ := g.send(j)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := j.Wait(ctx); !errors.Is(err, context.Canceled) {
		t.Fatalf("Wait returned %v", err)
	}
	if resumed, _ := g.send(must(PendingJoins(a))[0]); *resumed != *status {
		t.Errorf("got %+v, want %+v", resumed, status)
	}
}

func TestSecondProgramKeepsFirstKeys(t *testing.T) {
	g := newGuild(t, honest)
	a := g.computer()
	plan := must(PlanJoin(t.Context(), a, g.invite()))
	first := must(plan.Commit(Applicant{Name: "First", Country: "BE", Key: testKeyOptions}))
	for _, name := range []string{"First", "Second"} {
		_, err := plan.Commit(Applicant{Name: name, Country: "BE", Key: testKeyOptions})
		wantCode(t, err, JoinInProgress)
	}
	if must(PendingJoins(a))[0].Status().Party != first.Status().Party {
		t.Error("the first keys were replaced")
	}
}
