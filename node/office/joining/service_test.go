package joining_test

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const day = 24 * time.Hour

// office is the node of an association, with clock and disk of its own.
type office struct {
	*apitest.World
	dir    string
	now    time.Time
	server *apitest.Server
	reader sign.PrivateKey // of one of the association's people
}

// readers is a node's list with one reader.
type readers struct{ key sign.PublicKey }

func (r readers) Reader(id sign.KeyID) (api.Reader, bool) {
	return api.Reader{Public: r.key, Name: "front desk", Staff: true}, id == r.key.ID()
}
func (r readers) Version() uint64 { return 1 }

func newOffice(t *testing.T) *office {
	o := &office{World: apitest.New(t), dir: filepath.Join(t.TempDir(), "joining"), now: time.UnixMilli(apitest.Start)}
	o.reader = o.Key()
	o.start(t)
	return o
}

// start begins to serve from what is on disk, as after a restart.
func (o *office) start(t *testing.T) {
	t.Helper()
	service, err := joining.Open(joining.Config{Dir: o.dir, Genesis: o.File, Clock: func() time.Time { return o.now }, Random: rand.Reader})
	if err != nil {
		t.Fatal(err)
	}
	o.server = o.Serve(0, o.Backend, func(c *api.Config) {
		c.Association, c.Joining, c.OpenReads = o.Genesis.Associations[0].AssociationID, service, true
		c.Readers = readers{o.reader.Public()}
	})
}

func (o *office) connect(t *testing.T, login *tls.Certificate) *client.JoinNode {
	t.Helper()
	pin := sha256.Sum256(leaf(t, o.Certificate(0)))
	n, err := client.NewJoinNode(client.JoinConfig{TLSKey: pin, Addresses: []string{o.server.Address}, Login: login})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func (o *office) clerk(t *testing.T) *client.JoinNode {
	t.Helper()
	return o.connect(t, o.LoginWith(o.Ledger, o.Genesis.Associations[0].AssociationID(), o.Governance[0], time.Now().Add(time.Hour)))
}

func (o *office) invite(t *testing.T, names ...string) (codes [][]byte) {
	t.Helper()
	var invitations []*custodyv1.NewInvitation
	for _, name := range names {
		code := make([]byte, client.InvitationCodeBytes)
		_, _ = rand.Read(code)
		hash := client.InvitationCodeHash(code)
		codes = append(codes, code)
		invitations = append(invitations, &custodyv1.NewInvitation{CodeHash: hash[:], Name: name, Country: "BE"})
	}
	response, err := o.clerk(t).Invite(t.Context(), invitations, 14*day)
	if err != nil {
		t.Fatal(err)
	}
	if response.ExpiresMs != uint64(o.now.Add(14*day).UnixMilli()) {
		t.Errorf("the invitation ends at %d", response.ExpiresMs)
	}
	return codes
}

// refused demands a reason.
func refused(t *testing.T, what string, err error, reason ledger.Reason) {
	t.Helper()
	var got *client.Refused
	if !errors.As(err, &got) || got.Reason != reason {
		t.Errorf("%s: %v, expected %s", what, err, reason)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestOneRequest goes the whole way, with a restart after each step, and each step twice.
func TestOneRequest(t *testing.T) {
	o := newOffice(t)
	code := o.invite(t, "Example Diamonds")[0]
	request, random := []byte("a request"), [client.JoinRandomBytes]byte{1}
	commitment := client.JoinCommitment(request, random)

	found, err := o.connect(t, nil).Genesis(t.Context(), code, o.Ledger)
	must(t, err)
	if !bytes.Equal(found.Genesis, o.File) || found.Name != "Example Diamonds" || found.Country != "BE" || found.State != custodyv1.InvitationState_INVITATION_STATE_OPEN {
		t.Errorf("the invitation says %v", found)
	}
	refused(t, "a request before its hash", o.connect(t, nil).Use(t.Context(), code, request, random), client.ReasonRequestDiffers)

	first, err := o.connect(t, nil).Bind(t.Context(), code, commitment)
	must(t, err)
	o.start(t)
	again, err := o.connect(t, nil).Bind(t.Context(), code, commitment)
	must(t, err)
	if first != again || first == [32]byte{} {
		t.Error("the node drew its random bytes anew")
	}
	_, err = o.connect(t, nil).Bind(t.Context(), code, [32]byte{})
	refused(t, "a second hash", err, client.ReasonInvitationUsed)
	refused(t, "another request", o.connect(t, nil).Use(t.Context(), code, []byte("another"), random), client.ReasonRequestDiffers)

	o.now = o.now.Add(20 * day) // who was in time to be bound may finish
	for range 2 {
		must(t, o.connect(t, nil).Use(t.Context(), code, request, random))
		o.start(t)
	}
	all, err := o.clerk(t).Invitations(t.Context())
	must(t, err)
	if len(all) != 1 || !bytes.Equal(all[0].Request, request) || [32]byte(all[0].NodeRandom) != first || [32]byte(all[0].DealerRandom) != random || all[0].Number != 1 {
		t.Fatalf("the clerk sees %v", all)
	}
	for range 2 {
		must(t, o.clerk(t).Settle(t.Context(), 1, custodyv1.InvitationState_INVITATION_STATE_ADMITTED))
		o.start(t)
	}
	found, err = o.connect(t, nil).Invitation(t.Context(), code)
	must(t, err)
	if found.State != custodyv1.InvitationState_INVITATION_STATE_ADMITTED || found.Genesis != nil {
		t.Errorf("after the admission: %v", found)
	}
	refused(t, "a refusal after the admission", o.clerk(t).Settle(t.Context(), 1, custodyv1.InvitationState_INVITATION_STATE_REFUSED), client.ReasonInvitationUsed)
}

// TestOneWins: of many that use an invitation at once, exactly one gets the random bytes.
func TestOneWins(t *testing.T) {
	o := newOffice(t)
	code := o.invite(t, "")[0]
	errs := make([]error, 8)
	var all sync.WaitGroup
	for i := range errs {
		n := o.connect(t, nil)
		all.Go(func() { _, errs[i] = n.Bind(t.Context(), code, [32]byte{byte(i)}) })
	}
	all.Wait()
	won := 0
	for _, err := range errs {
		if err == nil {
			won++
			continue
		}
		refused(t, "a loser", err, client.ReasonInvitationUsed)
	}
	if won != 1 {
		t.Errorf("%d won", won)
	}
}

func TestTimeAndRefusal(t *testing.T) {
	o := newOffice(t)
	codes := o.invite(t, "late", "refused", "never")
	must(t, o.clerk(t).Settle(t.Context(), 2, custodyv1.InvitationState_INVITATION_STATE_REFUSED))
	_, err := o.connect(t, nil).Bind(t.Context(), codes[1], [32]byte{1})
	refused(t, "an invitation that was taken back", err, client.ReasonInvitationEnded)
	refused(t, "an admission without a request", o.clerk(t).Settle(t.Context(), 1, custodyv1.InvitationState_INVITATION_STATE_ADMITTED), client.ReasonInvalidArgument)
	refused(t, "an unknown number", o.clerk(t).Settle(t.Context(), 9, custodyv1.InvitationState_INVITATION_STATE_REFUSED), client.ReasonInvitationUnknown)

	o.now = o.now.Add(14*day + time.Millisecond)
	_, err = o.connect(t, nil).Bind(t.Context(), codes[0], [32]byte{1})
	refused(t, "a late one", err, client.ReasonInvitationEnded)
	if !strings.Contains(err.Error(), "by this node's clock") {
		t.Errorf("a late one: %v", err)
	}
	o.now = o.now.Add(30 * day)
	_, err = o.connect(t, nil).Invitation(t.Context(), codes[0])
	refused(t, "a forgotten one", err, client.ReasonInvitationUnknown)
	o.start(t)
	if all, err := o.clerk(t).Invitations(t.Context()); err != nil || len(all) != 0 {
		t.Errorf("kept: %v, %v", all, err)
	}
	o.invite(t, "next")
	if all, err := o.clerk(t).Invitations(t.Context()); err != nil || len(all) != 1 || all[0].Number != 4 {
		t.Errorf("a number was used again: %v, %v", all, err)
	}
}

// TestLimits: at the limit and one beyond it.
func TestLimits(t *testing.T) {
	o := newOffice(t)
	code := o.invite(t, "")[0]
	request := make([]byte, contract.JoinRequestBytesMax+1)
	refused(t, "too long", o.connect(t, nil).Use(t.Context(), code, request, [32]byte{}), client.ReasonInvalidArgument)
	request = request[1:]
	_, err := o.connect(t, nil).Bind(t.Context(), code, client.JoinCommitment(request, [32]byte{}))
	must(t, err)
	must(t, o.connect(t, nil).Use(t.Context(), code, request, [32]byte{}))

	many := make([]*custodyv1.NewInvitation, joining.InvitationsMax)
	for i := range many {
		hash := sha256.Sum256(fmt.Append(nil, i))
		many[i] = &custodyv1.NewInvitation{CodeHash: hash[:]}
	}
	clerk := o.clerk(t)
	_, err = clerk.Invite(t.Context(), many, day)
	refused(t, "one too many", err, client.ReasonTooManyInvitations)
	for range 2 {
		_, err = clerk.Invite(t.Context(), many[1:], day)
		must(t, err)
	}
	if all, err := clerk.Invitations(t.Context()); err != nil || len(all) != joining.InvitationsMax {
		t.Errorf("listed %d, %v", len(all), err)
	}
	for what, bad := range map[string]*custodyv1.NewInvitation{
		"no hash": {}, "a line break": {CodeHash: many[0].CodeHash, Name: "a\nb"},
		"a long name": {CodeHash: many[0].CodeHash, Name: strings.Repeat("a", 257)}, "no country": {CodeHash: many[0].CodeHash, Country: "XX"},
	} {
		_, err := clerk.Invite(t.Context(), []*custodyv1.NewInvitation{bad}, day)
		refused(t, what, err, client.ReasonInvalidArgument)
	}
	_, err = clerk.Invite(t.Context(), nil, joining.ValidMax+time.Millisecond)
	refused(t, "for too long", err, client.ReasonInvalidArgument)
}

// TestClerks: only the association that runs the node invites, lists and settles, though
// reads are open to everybody.
func TestClerks(t *testing.T) {
	o := newOffice(t)
	dealer := o.Dealer()
	for who, login := range map[string]*tls.Certificate{
		"stranger": nil,
		"dealer":   o.Login(dealer.Party()),
		"rival":    o.LoginWith(o.Ledger, o.Genesis.Associations[1].AssociationID(), o.Governance[1], time.Now().Add(time.Hour)),
	} {
		n := o.connect(t, login)
		_, err := n.Invitations(t.Context())
		refused(t, who+" lists", err, client.ReasonNotPermitted)
		_, err = n.Invite(t.Context(), nil, day)
		refused(t, who+" invites", err, client.ReasonNotPermitted)
		refused(t, who+" refuses", n.Settle(t.Context(), 1, custodyv1.InvitationState_INVITATION_STATE_REFUSED), client.ReasonNotPermitted)
	}
	o.invite(t, "by the governance key")
	desk := o.connect(t, o.LoginWith(o.Ledger, ledger.PartyID{}, o.reader, time.Now().Add(time.Hour)))
	if all, err := desk.Invitations(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("a reader of the node sees %v, %v", all, err)
	}
	socket := filepath.Join(t.TempDir(), "client.sock")
	listener, err := net.Listen("unix", socket)
	must(t, err)
	served := make(chan error, 1)
	go func() { served <- o.server.Serve(listener) }()
	o.server.Address = "unix:" + socket
	if all, err := o.connect(t, nil).Invitations(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("the operator sees %v, %v", all, err)
	}
	apitest.Stop(o.server.Server, 10*time.Second)
	must(t, <-served)
}

func TestWrongNode(t *testing.T) {
	o := newOffice(t)
	code := o.invite(t, "")[0]
	_, err := o.connect(t, nil).Genesis(t.Context(), code, ledger.LedgerID{1})
	if !errors.Is(err, client.ErrTampered) {
		t.Errorf("the genesis of another ledger: %v", err)
	}
	n, err := client.NewJoinNode(client.JoinConfig{TLSKey: [32]byte{1}, Addresses: []string{o.server.Address}})
	must(t, err)
	defer n.Close()
	if _, err := n.Invitation(t.Context(), code); !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("a node with another TLS key: %v", err)
	}
}

func TestDamagedBook(t *testing.T) {
	o := newOffice(t)
	o.invite(t, "")
	path := filepath.Join(o.dir, "invitations.json")
	must(t, os.WriteFile(path, []byte("{"), 0o600))
	if _, err := joining.Open(joining.Config{Dir: o.dir, Clock: time.Now}); err == nil {
		t.Error("a damaged file was taken for an empty one")
	}
}

// leaf gives the public key of a certificate as it is hashed for a pin.
func leaf(t *testing.T, certificate tls.Certificate) []byte {
	t.Helper()
	parsed, err := x509.ParseCertificate(certificate.Certificate[0])
	must(t, err)
	return parsed.RawSubjectPublicKeyInfo
}

func TestCheckNamesTheDamagedFile(t *testing.T) {
	o := newOffice(t)
	code := o.invite(t, "Example Diamonds")[0]
	request := []byte("a request")
	random := [client.JoinRandomBytes]byte{1}
	_, err := o.connect(t, nil).Bind(t.Context(), code, client.JoinCommitment(request, random))
	must(t, err)
	must(t, o.connect(t, nil).Use(t.Context(), code, request, random))
	must(t, joining.Check(o.dir, o.now))
	cut := func(path string) error { return os.Truncate(path, 3) }
	for _, name := range []string{"1.request", "invitations.json"} {
		for _, damage := range []func(string) error{cut, os.Remove} {
			dir := t.TempDir()
			must(t, os.CopyFS(dir, os.DirFS(o.dir)))
			must(t, damage(filepath.Join(dir, name)))
			if err := joining.Check(dir, o.now); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestUnreadableNamesTheCause(t *testing.T) {
	o := newOffice(t)
	o.server = o.Serve(0, o.Backend, func(c *api.Config) {
		c.Association = o.Genesis.Associations[0].AssociationID
		c.Joining = joining.Unreadable()
	})
	if _, err := o.clerk(t).Invite(t.Context(), nil, day); err == nil || !strings.Contains(err.Error(), "invitations.json") {
		t.Error(err)
	}
}
