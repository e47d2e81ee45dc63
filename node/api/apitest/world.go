// Package apitest gives tests a founded ledger in one process: the real store
// and rules behind the real services, without raft.
package apitest

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"io"
	"math/big"
	mathrand "math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Start is the ledger time of the founding, in unix milliseconds.
const Start = ledgertest.Start

// nodeNames are the made-up associations that run the nodes.
var nodeNames = []string{"antwerp", "mumbai", "dubai"}

// World is a ledger of three associations, of which the tests decide what runs.
type World struct {
	TB         testing.TB
	Genesis    *ledger.Genesis
	File       []byte
	Ledger     ledger.LedgerID
	Governance []sign.PrivateKey // of the associations, in the genesis's order
	Nodes      []NodeKeys        // of the nodes, in the genesis's order
	Backend    *Backend
	// NoSummaries makes later servers refuse summaries, as nodes do while too few of them sign a version. Otherwise
	// servers with a StatementSigner offer summaries.
	NoSummaries bool
	auditor     sign.PrivateKey // whom every server lists as a reader
	certificate []tls.Certificate
	mailRoot    string

	mu      sync.Mutex
	random  *mathrand.ChaCha8
	founded *ledgertest.Ledger                 // makes keys and signs; records nothing; guarded by mu
	parties map[ledger.PartyID]sign.PrivateKey // the first key of each author; guarded by mu
	backups map[ledger.PartyID]sign.PrivateKey // the recovery keys of applicants; guarded by mu
}

// New founds a ledger on the newest rules with confidential trade, unless the edits change that genesis; the backend is closed with the test.
func New(tb testing.TB, edits ...func(*ledger.Genesis)) *World {
	tb.Helper()
	forgetCleanupsAtEnd(tb)
	w := &World{TB: tb, random: mathrand.NewChaCha8(sha256.Sum256([]byte(tb.Name()))), parties: map[ledger.PartyID]sign.PrivateKey{}, backups: map[ledger.PartyID]sign.PrivateKey{}}
	l := ledgertest.New(tb, len(nodeNames), func(g *ledger.Genesis) {
		ledgertest.ConfidentialOnVersion5(g)
		g.Name = "ledger.example.org/test"
		for i, name := range nodeNames {
			certificate, pin := newCertificate(tb)
			w.certificate = append(w.certificate, certificate)
			n := &g.Nodes[i]
			n.ID, n.Association, n.TLSKeySHA256 = name, name+".example.org", pin
			g.Associations[i].Name = n.Association
		}
		for _, edit := range edits {
			edit(g)
		}
	}, ledgertest.Loopback)
	for i, a := range l.Founders {
		w.Governance = append(w.Governance, a.Key)
		w.Nodes = append(w.Nodes, storetest.KeysOf(l, i))
	}
	w.founded, w.Genesis, w.File, w.Ledger = l, l.Genesis, l.File, l.ID
	w.mailRoot = tb.TempDir()
	seed := sha256.Sum256([]byte("the auditor"))
	w.auditor, _ = sign.NewPrivateKey(seed[:]) // any 32 bytes are a seed
	w.Backend = newBackend(tb, l.File)
	return w
}

// forgetCleanupsAtEnd frees what a test's later cleanups refer to, which for each world is a store of many megabytes.
// Package testing keeps a parallel test until the last one has ended, and with it the array of the cleanups that have
// run. Empty cleanups overwrite that array.
func forgetCleanupsAtEnd(tb testing.TB) {
	const mostCleanups = 256
	tb.Cleanup(func() {
		for range mostCleanups {
			tb.Cleanup(func() {})
		}
	})
}

func newCertificate(tb testing.TB) (tls.Certificate, string) {
	tb.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		tb.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		tb.Fatal(err)
	}
	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		tb.Fatal(err)
	}
	pin := sha256.Sum256(parsed.RawSubjectPublicKeyInfo)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, hex.EncodeToString(pin[:])
}

// Random is deterministic and safe for concurrent use.
func (w *World) Random() io.Reader { return lockedReader{w} }

type lockedReader struct{ w *World }

func (r lockedReader) Read(p []byte) (int, error) {
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	return r.w.random.Read(p)
}

// Key makes the next key of the world.
func (w *World) Key() sign.PrivateKey {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.founded.NewKey()
}

// Server is a running server of one node of the world.
type Server struct {
	*api.Server
	Address string // host:port
	Node    string // id in the genesis
	world   *World
}

// AsAuditor returns the credentials of a connection that reads every entry, and does not check the server's key.
func (s *Server) AsAuditor() credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{*s.world.AuditorLogin()}})
}

// Serve runs the node at a position of the genesis on a loopback port until the
// test ends. edit may change the configuration.
func (w *World) Serve(node int, backend api.Backend, edit func(*api.Config)) *Server {
	w.TB.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		w.TB.Fatal(err)
	}
	return w.ServeOn(node, backend, listener, edit)
}

// ServeOn is Serve on a listener.
func (w *World) ServeOn(node int, backend api.Backend, listener net.Listener, edit func(*api.Config)) *Server {
	w.TB.Helper()
	config := api.Config{
		Genesis: w.Genesis, Ledger: w.Ledger, Certificate: w.certificate[node], SoftwareVersion: "test",
		Readers: auditor{w.auditor.Public()}, PartiesChangedAt: w.Backend.Store.PartiesChangedAt, Mail: w.Mail(node, mailbox.DefaultLimits()),
		OnFault: func(err error) { w.TB.Errorf("the server met a fault of its own: %v", err) },
	}
	if edit != nil {
		edit(&config)
	}
	if signer, ok := config.StatementSigner.(StatementSigner); ok && config.AdvisorySigner == nil {
		config.Advisories = w.advisories()
		config.AdvisorySigner = advisorySigner{signer, config.Advisories}
		if config.SummarySigner == nil && !w.NoSummaries {
			config.SummarySigner = advisorySigner{signer, config.Advisories}
		}
	}
	server, err := api.New(config, backend)
	if err != nil {
		w.TB.Fatal(err)
	}
	server.SetServing(true)
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	w.TB.Cleanup(func() {
		Stop(server, 10*time.Second)
		if err := <-served; err != nil {
			w.TB.Errorf("serve: %v", err)
		}
	})
	return &Server{Server: server, Address: listener.Addr().String(), Node: w.Genesis.Nodes[node].ID, world: w}
}

// Client makes a client of servers of the world, closed with the test. It logs in as the auditor, unless edit
// changes that.
func (w *World) Client(edit func(*client.Config), servers ...*Server) *client.Client {
	w.TB.Helper()
	config := client.Config{Genesis: w.File, Login: func(context.Context) (*tls.Certificate, error) { return w.AuditorLogin(), nil }}
	for _, s := range servers {
		config.Addresses = append(config.Addresses, s.Node+"="+s.Address)
	}
	if edit != nil {
		edit(&config)
	}
	c, err := client.New(config)
	if err != nil {
		w.TB.Fatal(err)
	}
	w.TB.Cleanup(func() {
		if err := c.Close(); err != nil {
			w.TB.Errorf("close the client: %v", err)
		}
	})
	return c
}

// Now is the clock of authors: the ledger's time.
func (w *World) Now() time.Time { return time.UnixMilli(int64(w.Backend.Time())) }

// Association gives an author for the association at a position.
func (w *World) Association(at int) *client.Author {
	w.TB.Helper()
	return w.Author(w.Genesis.Associations[at].AssociationID(), w.Governance[at])
}

// Author gives an author of a party.
func (w *World) Author(party ledger.PartyID, key sign.PrivateKey) *client.Author {
	w.TB.Helper()
	author, err := client.NewAuthor(client.AuthorConfig{Ledger: w.Ledger, Party: party, Key: key, Now: w.Now, Random: w.Random()})
	if err != nil {
		w.TB.Fatal(err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, known := w.parties[party]; !known {
		w.parties[party] = key
	}
	return author
}

// Login makes a login certificate of a party with the key of its first author.
func (w *World) Login(party ledger.PartyID) *tls.Certificate {
	w.TB.Helper()
	return w.LoginWith(w.Ledger, party, w.KeyOf(party), time.Now().Add(login.Lifetime))
}

// AuditorLogin makes a login certificate that reads every entry.
func (w *World) AuditorLogin() *tls.Certificate {
	w.TB.Helper()
	return w.LoginWith(w.Ledger, ledger.PartyID{}, w.auditor, time.Now().Add(login.Lifetime))
}

// AsStranger is the edit of a client without a login.
func AsStranger(c *client.Config) { c.Login = nil }

// OnVersion1 is the edit that founds a world on rules version 1.
func OnVersion1(g *ledger.Genesis) {
	g.Format = ledger.GenesisFormat
	g.RulesVersion = ledger.RulesVersion1
}

// auditor is a list of one reader.
type auditor struct{ key sign.PublicKey }

func (a auditor) Reader(key sign.KeyID) (api.Reader, bool) {
	return api.Reader{Public: a.key, Name: "Example Audit"}, key == a.key.ID()
}

func (auditor) Version() uint64 { return 0 }

// KeyOf gives the first key of a party's first author.
func (w *World) KeyOf(party ledger.PartyID) sign.PrivateKey {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.parties[party]
}

// RecoveryKey gives the recovery key of a party that Applicant or Dealer made.
func (w *World) RecoveryKey(party ledger.PartyID) sign.PrivateKey {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.backups[party]
}

// LoginWith makes any login certificate.
func (w *World) LoginWith(id ledger.LedgerID, party ledger.PartyID, key sign.PrivateKey, expires time.Time) *tls.Certificate {
	w.TB.Helper()
	certificate, err := login.New(id, party, key, expires, rand.Reader)
	if err != nil {
		w.TB.Fatal(err)
	}
	return &certificate
}

// Dealer admits a dealer, straight at the backend.
func (w *World) Dealer() *client.Author {
	w.TB.Helper()
	return w.DealerOf(0)
}

// DealerOf is Dealer for the association at a position.
func (w *World) DealerOf(association int) *client.Author {
	w.TB.Helper()
	author, admission := w.applicantOf(association)
	w.Record(admission)
	return author
}

// Applicant signs an admission and gives the author its party will have.
func (w *World) Applicant() (*client.Author, ledger.SignedEvent) {
	w.TB.Helper()
	return w.applicantOf(0)
}

func (w *World) applicantOf(association int) (*client.Author, ledger.SignedEvent) {
	w.TB.Helper()
	key, recovery := w.Key(), w.Key()
	admission := (&ledgertest.Actor{Key: key, Recovery: recovery}).Admission(custodyv1.Role_ROLE_DEALER, "BE")
	signed := w.governed(association, admission, key, recovery)
	party := ledger.NewPartyID(key.Public().ID())
	w.mu.Lock()
	w.backups[party] = recovery
	w.mu.Unlock()
	return w.Author(party, key), signed
}

// Stone is a registration that the rules accept.
func Stone(outside ...*custodyv1.OutsideId) *custodyv1.ItemRegister {
	stone := ledgertest.Stone()
	stone.OutsideIds = outside
	return stone
}

// Register signs a stone's registration.
func (w *World) Register(author *client.Author, outside ...*custodyv1.OutsideId) ledger.SignedEvent {
	w.TB.Helper()
	return w.Signed(author.Register(Stone(outside...)))
}

// Signed fails the test on an error of an author.
func (w *World) Signed(signed ledger.SignedEvent, err error) ledger.SignedEvent {
	w.TB.Helper()
	if err != nil {
		w.TB.Fatal(err)
	}
	return signed
}

// Offer signs a sale of an item to a party.
func (w *World) Offer(from *client.Author, item ledger.ItemID, prev ledger.EventID, to ledger.PartyID) ledger.SignedEvent {
	w.TB.Helper()
	return w.Signed(from.Offer(ledger.ItemRef{Item: item, Prev: prev}, client.OfferTerms{To: to, Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: w.Now().Add(24 * time.Hour)}))
}

// Record puts an event into the ledger without any server.
func (w *World) Record(events ...ledger.SignedEvent) []ledger.Receipt {
	w.TB.Helper()
	outcome, err := w.Backend.Submit(w.TB.Context(), w.Submission(events...), contract.UntilCommitted)
	if err != nil {
		w.TB.Fatal(err)
	}
	if outcome.Rejection != nil {
		w.TB.Fatal(outcome.Rejection)
	}
	return outcome.Receipts
}

// Submission decodes and verifies events.
func (w *World) Submission(events ...ledger.SignedEvent) ledger.Submission {
	w.TB.Helper()
	submission, rejection := play.Decode(events...)
	if rejection != nil {
		w.TB.Fatal(rejection)
	}
	return submission
}

// Certificate gives the TLS key of the node at a position of the genesis.
func (w *World) Certificate(node int) tls.Certificate { return w.certificate[node] }
