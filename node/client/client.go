package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// PatienceDefault is the default of [Config.Patience].
	PatienceDefault = 30 * time.Second
	// attemptTimeoutDefault is the default of [Config.AttemptTimeout].
	attemptTimeoutDefault = 10 * time.Second
	// sequenceBytesMax is what a sequence number adds to a request.
	sequenceBytesMax = 16

	// roundsUnreached is how often every node is tried before a call gives up,
	// while none of them could even be connected to and nothing was sent.
	roundsUnreached = 3

	retryDelayMin = 50 * time.Millisecond
	retryDelayMax = 500 * time.Millisecond
)

// Config says which ledger a [Client] talks to, and how. Only Genesis is required.
type Config struct {
	// Genesis is the genesis file, byte for byte. Required.
	Genesis []byte
	// Addresses are tried in this order. If there are none, the client uses the addresses that the ledger has for
	// its present nodes. At "host:port", any node of the ledger or a read-only follower may answer. At
	// "id=host:port", only the node with that id may answer. "unix:/path" is a node's socket on this machine.
	Addresses []string
	// Members is a saved [Members.Proof]. Without it, the client starts from the founding nodes, and finds the
	// present ones as long as one of its first addresses still answers.
	Members []byte
	// MembersAsked is a saved result of [Client.MembersAsked].
	MembersAsked time.Time
	// Prefer is the address to try first, such as a saved result of [Client.Answered]. It is ignored if it is not
	// one of the client's addresses.
	Prefer string
	// Association is the name of the caller's own association. Its node is tried right after Prefer, so that other
	// associations need not learn who is calling. Ten minutes after reads have moved to another node, they try that
	// association's node first again. An unknown name is ignored.
	Association string
	// ReadOnlyAt, if set, is called before each read that shows the login, from any goroutine. If it returns an
	// association that has a node, only that node is asked, so that no other association learns what the caller looks
	// at. Its error ends the read. It is ignored if there are Addresses.
	ReadOnlyAt func(context.Context) (association string, err error)
	// Known has the nodes' current addresses by node id, as saved from [Client.Learned]. If Addresses is empty,
	// they are tried before the addresses that the ledger has. A wrong address only costs time, because the client
	// checks each node's TLS key.
	Known map[string]string
	// Patience is for how long a call keeps retrying, unless its context ends sooner. That includes resending a
	// write whose outcome is unknown. Zero means [PatienceDefault].
	Patience time.Duration
	// GiveUpWithoutMajority ends a read before Patience has passed, once the nodes that answer say that too few are
	// running to elect a leader. It is for a program that a person waits for.
	GiveUpWithoutMajority bool
	// AttemptTimeout is how long one node may take before the next is asked; 0
	// means ten seconds.
	AttemptTimeout time.Duration
	// ToLeader sends writes straight to the Raft leader, which speeds up bulk loads; any other node has to forward
	// them. Until an entry is final, the client then relies on the leader, which may be a competitor's node. The
	// leader also sees where the writes come from.
	ToLeader bool
	// Login returns the TLS certificate that identifies the caller. Package node/contract/login makes it, and [NewDealer]
	// sets this field. The client shows the certificate to the node from which it reads, and to another node only
	// if the first cannot serve the call. Calls that anybody may make, such as writes, show no certificate.
	//
	// Login is called before the first read that needs it. It is called again when a node refuses a certificate
	// that worked before, so that a program can run for days. Its error ends the call. If Login is nil or returns
	// nil, the client does not log in.
	Login func(context.Context) (*tls.Certificate, error)
	// HeadStart is for how long the client waits for one address before it also tries the next. It uses the first
	// address that answers, for later calls too. Zero means 250 ms.
	HeadStart time.Duration
	// FinalSeen is a saved result of [Client.FinalSeen]. The client rejects signed statements about a smaller
	// ledger, so that a node cannot pass off an old state as current.
	FinalSeen uint64
	// TrustFollowers makes the client trust a read-only follower like a node, so that reads put no load on the
	// nodes. [Linearizable] then means at most 5 seconds old. It is meant for programs of the association that runs
	// the follower. Without it, the client checks a follower's unproven answers with a node, which then sees the
	// login.
	TrustFollowers bool
	// Witnesses are outside witnesses that must have cosigned a receipt, beside the associations. Each is the
	// result of checkpoint.ParseKey for the key that the witness publishes. While too few have signed, an event counts
	// as recorded and not final yet, and no node is accused. Reads and summaries do not demand them.
	Witnesses []checkpoint.Key
	// WitnessQuorum is how many of the Witnesses must have signed. Zero means all. It must be more than half of them,
	// because two histories could otherwise each find enough witnesses. Equal keys count once, whatever their names.
	WitnessQuorum int
	// Warn, if set, is called with problems that do not fail a call: a follower that lags or contradicts a node, a
	// conflicting history that the client rejected, or a recovery of the ledger. It may be called from any
	// goroutine.
	Warn func(error)
	// OnRecorded, if set, is called with the last event of each write that a node reports as recorded, and with the
	// context of that write. A program can thus wait once for all that a task has written, with [Client.ReceiptState].
	// It may be called from any goroutine, and should return quickly.
	OnRecorded func(context.Context, ledger.SignedEvent, ledger.Receipt)
	// UserAgent is sent to the nodes, such as "custody/1.0".
	UserAgent string
	// Dial, if set, makes every connection, for a ledger that has only one node. If it fails, the call is not
	// retried, and returns an [*Unreachable] that wraps the error.
	Dial func(context.Context) (net.Conn, error)
}

// Client reads from and writes to the nodes of one ledger. It connects when a call needs a connection, and is safe
// for concurrent use. The package overview groups its methods by task.
type Client struct {
	summaryVersion atomic.Uint32 // see SummaryVersion

	genesis  *ledger.Genesis
	id       ledger.LedgerID
	trust    bundle.Trust // in the genesis
	patience time.Duration
	attempt  time.Duration
	givesUp  bool // see Config.GiveUpWithoutMajority
	policies policies
	// witnesses are those that receipts need; see Config.Witnesses.
	witnesses *witnesses
	// lastJudged is nil before the first.
	lastJudged atomic.Pointer[judged]
	judging    sync.Mutex // the answers of one round come together, all under the same note
	headStart  time.Duration
	logins     *logins
	dialer     *dialer
	userAgent  string
	warn       func(error)
	members    members
	places     places
	mail       mailPlaces
	referees   *referees
	first      atomic.Int32 // index of the place that answered last
	anyAnswer  atomic.Bool  // some place did
	finalSeen  atomic.Uint64
	toLeader   bool
	leader     leader // nobody, unless toLeader

	association string                                // see Config.Association
	readOnlyAt  func(context.Context) (string, error) // may be nil
	firstSince  atomic.Int64                          // when first was last set, in Unix nanoseconds

	dealer    *Author  // of the Dealer that the client belongs to, or nil
	countries sync.Map // of dealers by their ledger.PartyID, once a node has told them

	checkpoints checkpoints
	onRecorded  func(context.Context, ledger.SignedEvent, ledger.Receipt) // may be nil

	learnedMu sync.Mutex
	learned   map[string]string // guarded by learnedMu: node id to address
}

// New checks the configuration and returns a client, without contacting any node. The caller must close the client.
func New(config Config) (*Client, error) {
	genesis, err := ledger.DecodeGenesis(config.Genesis)
	if err != nil {
		return nil, err
	}
	trust, err := bundle.TrustGenesis(config.Genesis)
	if err != nil {
		return nil, err
	}
	c := &Client{
		genesis:    genesis,
		id:         ledger.GenesisID(config.Genesis),
		trust:      trust,
		patience:   positive(config.Patience, PatienceDefault),
		givesUp:    config.GiveUpWithoutMajority,
		attempt:    positive(config.AttemptTimeout, attemptTimeoutDefault),
		headStart:  positive(config.HeadStart, headStartDefault),
		toLeader:   config.ToLeader,
		leader:     newLeader(),
		userAgent:  config.UserAgent,
		warn:       config.Warn,
		onRecorded: config.OnRecorded,
		learned:    map[string]string{},
	}
	if c.witnesses, err = newWitnesses(config.Witnesses, config.WitnessQuorum); err != nil {
		return nil, err
	}
	c.association = config.Association
	c.beginAt(0)
	if len(config.Addresses) == 0 {
		c.readOnlyAt = config.ReadOnlyAt
	}
	if config.Dial != nil {
		c.dialer = &dialer{dial: config.Dial}
	}
	c.policies.add(genesis.Policy(), 0)
	c.finalSeen.Store(config.FinalSeen)
	c.logins = newLogins(config.Login)
	c.referees = &referees{
		members: c.Members, userAgent: config.UserAgent, trustFollowers: config.TrustFollowers, warn: config.Warn,
		conns: map[refereeKey]*grpc.ClientConn{},
	}
	if err := c.startMembers(config); err != nil {
		return nil, err
	}
	for _, p := range c.places.all() {
		n, err := p.enter(nil)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("address %s: %w", p.text(), err), c.Close())
		}
		p.leave(n)
	}
	return c, nil
}

func positive(d, otherwise time.Duration) time.Duration {
	if d <= 0 {
		return otherwise
	}
	return d
}

// Dial is like [New], but also waits until one node confirms that it serves this ledger. The error is an
// [*Unreachable] if no node answers.
func Dial(ctx context.Context, config Config) (*Client, error) {
	c, err := New(config)
	if err != nil {
		return nil, err
	}
	if _, err := c.Status(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close closes all connections. Calls that are still running fail.
func (c *Client) Close() error {
	c.members.stop()
	errs := []error{c.referees.close(), c.mail.close()}
	for _, p := range c.places.all() {
		errs = append(errs, p.close())
	}
	return errors.Join(errs...)
}

var _ io.Closer = (*Client)(nil)

// Genesis returns the decoded genesis file. The caller must not change it.
func (c *Client) Genesis() *ledger.Genesis { return c.genesis }

// LedgerID returns the ledger's id, which is the hash of its genesis file.
func (c *Client) LedgerID() ledger.LedgerID { return c.id }

// Addresses returns the configured addresses in their order or, if none were configured, one address for each
// present node.
func (c *Client) Addresses() (listed []string) {
	nodes, m := c.Members().InForce.Nodes, &c.members
	for _, a := range addressesOf(nodes, m.given, m.known)[:cmp.Or(len(m.given), len(nodes))] {
		listed = append(listed, a.text())
	}
	return listed
}

// Answered returns the address that answered last, and that the next call tries first. It is empty before the first
// answer. Save it for [Config.Prefer].
func (c *Client) Answered() string {
	if !c.anyAnswer.Load() {
		return ""
	}
	first := c.first.Load()
	return c.places.all()[first].text()
}

// Learned returns the nodes' current addresses by node id, as far as calls of [Client.Status] have reported them.
// Save them for [Config.Known].
func (c *Client) Learned() map[string]string {
	c.learnedMu.Lock()
	defer c.learnedMu.Unlock()
	return maps.Clone(c.learned)
}

// hearMembers keeps the addresses that a node gives of itself and of others.
func (c *Client) hearMembers(members []*custodyv1.MemberStatus) {
	c.learnedMu.Lock()
	defer c.learnedMu.Unlock()
	for _, m := range members {
		_, known := c.Members().InForce.Node(m.NodeId)
		if known && isSound(m.ClientAddress) {
			c.learned[m.NodeId] = m.ClientAddress
		}
	}
}
