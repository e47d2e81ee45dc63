package admin

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// guild is an association with its node.
type guild struct {
	*apitest.World
	server *apitest.Server
	office *joining.Service
}

func newGuild(t *testing.T, wrap func(*joining.Service) custodyv1.JoinServiceServer) *guild {
	w := apitest.New(t)
	office, err := joining.Open(joining.Config{Dir: t.TempDir(), Genesis: w.File, Clock: w.Now, Random: rand.Reader})
	if err != nil {
		t.Fatal(err)
	}
	g := &guild{World: w, office: office}
	g.server = w.Serve(0, w.Backend, func(c *api.Config) { c.Joining = wrap(office) })
	return g
}

func honest(s *joining.Service) custodyv1.JoinServiceServer { return s }

// invite gives the link of a new invitation.
func (g *guild) invite(t *testing.T) string {
	t.Helper()
	pin, err := hex.DecodeString(g.Genesis.Nodes[0].TLSKeySHA256)
	if err != nil {
		t.Fatal(err)
	}
	i := enroll.Invitation{Ledger: g.Ledger, TLSKey: [sha256.Size]byte(pin), Governance: g.Governance[0].Public(), Addresses: []string{g.server.Address}}
	_, _ = rand.Read(i.Code[:])
	hash := client.InvitationCodeHash(i.Code[:])
	if _, err := g.office.Invite(t.Context(), &custodyv1.InviteRequest{
		Invitations: []*custodyv1.NewInvitation{{CodeHash: hash[:], Name: "Example Gems", Country: "BE"}}, ValidForMs: 1e9,
	}); err != nil {
		t.Fatal(err)
	}
	link, err := i.Link()
	if err != nil {
		t.Fatal(err)
	}
	return link
}

// applicant is a computer with the program.
type applicant struct {
	*guild
	home, sheet string
	// passphrase can be asked for once.
	passphrase string
	now        func() time.Time
	showing    func() // runs when something is about to be printed
}

func newDealer(t *testing.T, g *guild) *applicant {
	return &applicant{guild: g, home: t.TempDir(), sheet: filepath.Join(t.TempDir(), "sheet.txt"), passphrase: "a passphrase", now: g.Now, showing: func() {}}
}

func (d *applicant) Write(b []byte) (int, error) { d.showing(); return len(b), nil }

func (d *applicant) run(ctx context.Context, out io.Writer, args ...string) (code int, said string) {
	var problem bytes.Buffer
	a := &cli.App{
		In: strings.NewReader(""), Out: io.MultiWriter(d, out), Err: &problem,
		Account: account.Account{
			Now: d.now, Random: rand.Reader,
			Env: func(name string) string {
				return map[string]string{"CUSTODY_HOME": d.home, "CUSTODY_NODE": d.server.Address}[name]
			},
			Prompt: func(question string) ([]byte, error) {
				if d.passphrase == "" {
					return nil, errors.New("somebody was asked again")
				}
				if strings.Contains(question, "again") {
					defer func() { d.passphrase = "" }()
				}
				return []byte(d.passphrase), nil
			},
		},
	}
	return a.Run(ctx, append([]string{"join", "--work-factor", "2"}, args...), Join(a)), problem.String()
}

// joins runs the command without waiting, and gives the party and the words.
func (d *applicant) joins(t *testing.T, args ...string) (party, words string) {
	t.Helper()
	var out bytes.Buffer
	if code, said := d.run(t.Context(), &out, append(args, "--no-wait", "-o", "json")...); code != 0 {
		t.Fatalf("exit code %d: %s", code, said)
	}
	var r joined
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || r.Words == "" {
		t.Fatalf("%s: %v", out.String(), err)
	}
	return r.Party, r.Words
}

// TestInterrupted cuts the power after each file that is written. What is made then is the
// same as before, and nobody is asked again.
func TestInterrupted(t *testing.T) {
	d := newDealer(t, newGuild(t, honest))
	link := d.invite(t)
	paths, _ := filepath.Glob(filepath.Join(d.home, "joining", "*"))
	if len(paths) != 0 {
		t.Fatal("something is there before anything was done")
	}
	// The last moment at which the file of everything has the recovery key: the sheet is being shown.
	var first []byte
	d.showing = func() {
		if first == nil {
			paths, _ = filepath.Glob(filepath.Join(d.home, "joining", "*.json"))
			first, _ = os.ReadFile(paths[0])
		}
	}
	var out bytes.Buffer
	if code, said := d.run(t.Context(), &out, link, "--sheet", d.sheet, "--no-wait"); code != 0 {
		t.Fatalf("exit code %d: %s", code, said)
	}
	party, words := d.joins(t)
	if !bytes.Contains(first, []byte(`"recovery"`)) || !strings.Contains(out.String(), words) || !strings.Contains(out.String(), party) {
		t.Fatalf("the first run showed %s", out.String())
	}
	own := filepath.Join(d.home, "profiles", "example-gems")
	files := []string{own, filepath.Join(own, "profile.json"), filepath.Join(own, "genesis.json"), filepath.Join(own, "key"), d.sheet}
	want := map[string][]byte{}
	for _, path := range files[1:] {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		want[path] = content
	}
	for written := range len(files) + 1 {
		for _, path := range files[written:] {
			if err := os.RemoveAll(path); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.WriteFile(paths[0], first, 0o600); err != nil {
			t.Fatal(err)
		}
		if p, w := d.joins(t); p != party || w != words {
			t.Errorf("cut after %d files: party %s with %q, before %s with %q", written, p, w, party, words)
		}
		for path, before := range want {
			if now, err := os.ReadFile(path); err != nil || !bytes.Equal(now, before) {
				t.Errorf("cut after %d files: %s is another one, %v", written, path, err)
			}
		}
	}
	if now, err := os.ReadFile(paths[0]); err != nil || bytes.Contains(now, []byte(`"recovery"`)) {
		t.Errorf("the recovery key is kept after it was shown, %v", err)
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

// TestWordsStay: a node that knows the request cannot change the words any more.
func TestWordsStay(t *testing.T) {
	d := newDealer(t, newGuild(t, func(s *joining.Service) custodyv1.JoinServiceServer { return fickle{s} }))
	_, words := d.joins(t, d.invite(t), "--sheet", d.sheet)
	if _, again := d.joins(t); again != words {
		t.Errorf("the words were %q, and are %q", words, again)
	}
}

// TestClock: a wrong clock is named before anything is asked or made.
func TestClock(t *testing.T) {
	d := newDealer(t, newGuild(t, honest))
	link := d.invite(t)
	for _, off := range []time.Duration{-24 * time.Hour, clockTolerance + time.Second} {
		d.now = func() time.Time { return d.guild.Now().Add(off) }
		if code, said := d.run(t.Context(), io.Discard, link); code != cli.ExitLocal || !strings.Contains(said, "the clock of this computer says") || d.passphrase == "" {
			t.Errorf("%v off: exit code %d, %s", off, code, said)
		}
	}
	d.now = func() time.Time { return d.guild.Now().Add(clockTolerance) }
	d.joins(t, link, "--sheet", d.sheet)
}

// TestLate: an invitation whose time is over is refused before anything is asked.
func TestLate(t *testing.T) {
	d := newDealer(t, newGuild(t, honest))
	link := d.invite(t)
	d.Backend.Advance(1e9*time.Millisecond + time.Millisecond)
	if code, said := d.run(t.Context(), io.Discard, link); code != cli.ExitLocal || !strings.Contains(said, "this invitation ended on 2027-") || d.passphrase == "" {
		t.Errorf("exit code %d, %s", code, said)
	}
}

// TestStopped: who stops waiting is told that nothing is lost.
func TestStopped(t *testing.T) {
	d := newDealer(t, newGuild(t, honest))
	ctx, stop := context.WithCancel(t.Context())
	d.showing = stop
	code, said := d.run(ctx, io.Discard, d.invite(t), "--sheet", d.sheet)
	if code != cli.ExitLocal || !strings.Contains(said, "Nothing is lost: 'custody join' goes on.") {
		t.Errorf("exit code %d, %s", code, said)
	}
	d.showing = func() {}
	d.joins(t)
}

// TestTwoPrograms: the second of two that begin at once leaves the first one's keys alone.
func TestTwoPrograms(t *testing.T) {
	path := filepath.Join(t.TempDir(), "joining", "a.json")
	first, second := &pending{path: path, Profile: "first"}, &pending{path: path, Profile: "second"}
	if err := first.create(); err != nil {
		t.Fatal(err)
	}
	if err := second.create(); err == nil || !strings.Contains(err.Error(), "has just begun") {
		t.Errorf("the second: %v", err)
	}
	if kept, err := os.ReadFile(path); err != nil || !bytes.Contains(kept, []byte("first")) {
		t.Errorf("kept is %s, %v", kept, err)
	}
}
