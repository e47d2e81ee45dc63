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
	// PatienceDefault is how long a call goes on trying when its context ends later.
	PatienceDefault = 30 * time.Second
	// AttemptTimeoutDefault is how long one node may take before the next is asked.
	AttemptTimeoutDefault = 10 * time.Second
	// sequenceBytesMax is what a sequence number adds to a request.
	sequenceBytesMax = 16

	// roundsUnreached is how often every node is tried before a call gives up,
	// while none of them could even be connected to and nothing was sent.
	roundsUnreached = 3

	retryDelayMin = 50 * time.Millisecond
	retryDelayMax = 500 * time.Millisecond
)

// Config says which ledger to talk to and how.
type Config struct {
	// Genesis is the genesis file, byte for byte. Required.
	Genesis []byte
	// Addresses are the nodes' client addresses, tried in this order: host:port,
	// where any member's node or a read-only follower may answer, or id=host:port, where only the
	// node of that id may. unix:/path is a node's socket on this machine. Empty means
	// those of today's members.
	Addresses []string
	// Members is Members.Proof of an earlier client. Without it, the client starts from the
	// founders, and finds today's members as long as one of the first addresses answers.
	Members []byte
	// MembersAsked is Client.MembersAsked of an earlier client.
	MembersAsked time.Time
	// Prefer is an address to begin at, such as the one that Client.Answered gave last
	// time. One that is not among the addresses is passed over.
	Prefer string
	// Association is the caller's own, by its name in the genesis: after Prefer its nodes
	// are tried before others, which then need not learn who asks. A name that the genesis
	// does not have prefers none: associations join later, too.
	Association string
	// Known are addresses at which nodes are reached now, by node id, as Client.Learned gave
	// them. Without Addresses they are tried before those of the genesis. The node's TLS key
	// is the proof, so that a wrong one costs time and nothing else.
	Known map[string]string
	// Patience is how long a call goes on trying when its context has no earlier
	// deadline; 0 means PatienceDefault. A write whose outcome is unknown is
	// settled until then.
	Patience time.Duration
	// AttemptTimeout is how long one node may take before the next is asked; 0
	// means AttemptTimeoutDefault.
	AttemptTimeout time.Duration
	// ToLeader sends writes to the node that leads, as far as answers name it, for loads
	// of hundreds at a time: any other node forwards them. What is not final yet is then
	// the word of whoever leads, perhaps a competitor's node, which also sees where the
	// writes come from. Without it, the node that is asked answers for its own ledger.
	ToLeader bool
	// Login gives the certificate that says who is calling; package node/login makes it.
	// Only the node that is asked for contents gets to see it, and another one only if that
	// node gives no answer. Calls that everybody may make, writes among them, show none.
	//
	// It is called when the first contents are asked for, and again when a node refuses a
	// login that it took before: a program that runs for days gives a new one then. An error
	// ends the call. Without a function, or with a certificate that is nil, none is shown.
	Login func(context.Context) (*tls.Certificate, error)
	// HeadStart is how long an address has to answer before the next one is tried beside
	// it; 0 means HeadStartDefault. The first that answers is asked, and later calls begin
	// there.
	HeadStart time.Duration
	// FinalSeen is the largest size that was seen to be final before, as Client.FinalSeen gave
	// it: states of smaller sizes are not believed, whoever signed them.
	FinalSeen uint64
	// TrustFollowers takes a read-only follower's answers as those of a node, so that reads
	// cost the nodes nothing; Linearizable then means at most 5 s old. It is for the programs
	// of the association that runs the follower. Without it, what a follower cannot prove
	// is compared with a node that does not lead, which gets to see Login.
	TrustFollowers bool
	// Witnesses are outside witnesses that must all have cosigned a receipt, beside the associations. Each is the
	// result of checkpoint.ParseKey for the key that the witness publishes. While one of their signatures is missing,
	// an event counts as recorded and not final yet, and no node is accused. Reads and summaries do not demand them.
	Witnesses []checkpoint.Key
	// Warn, if set, is told what ends no call: a follower that is behind or contradicts a node,
	// a second history that was refused, a recovery of the ledger. It may be called from any goroutine.
	Warn func(error)
	// UserAgent is sent to the nodes, such as "custody/1.0".
	UserAgent string
	// Dial, if set, makes all connections to the only node of a ledger. A call is not retried after its error, which
	// the call's *Unreachable wraps.
	Dial func(context.Context) (net.Conn, error)
}

// Client is a set of connections to the nodes of one ledger. Safe for
// concurrent use. Connections are made when they are needed.
type Client struct {
	summaryVersion atomic.Uint32 // see SummaryVersion

	genesis  *ledger.Genesis
	id       ledger.LedgerID
	trust    bundle.Trust // in the genesis
	patience time.Duration
	attempt  time.Duration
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

	learnedMu sync.Mutex
	learned   map[string]string // guarded by learnedMu: node id to address
}

// New checks the configuration and makes a client. It asks no node anything.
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
		genesis:   genesis,
		id:        ledger.GenesisID(config.Genesis),
		trust:     trust,
		patience:  positive(config.Patience, PatienceDefault),
		attempt:   positive(config.AttemptTimeout, AttemptTimeoutDefault),
		headStart: positive(config.HeadStart, HeadStartDefault),
		toLeader:  config.ToLeader,
		leader:    newLeader(),
		userAgent: config.UserAgent,
		warn:      config.Warn,
		learned:   map[string]string{},
	}
	if c.witnesses, err = newWitnesses(config.Witnesses); err != nil {
		return nil, err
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

// Dial is New, and then asks until one node has answered that it serves the
// ledger of the genesis. It gives *Unreachable when none does.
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

// Close ends every connection. Calls that run end with an error.
func (c *Client) Close() error {
	c.members.stop()
	errs := []error{c.referees.close(), c.mail.close()}
	for _, p := range c.places.all() {
		errs = append(errs, p.close())
	}
	return errors.Join(errs...)
}

var _ io.Closer = (*Client)(nil)

// Genesis gives the genesis that the client started from. It must not be changed.
func (c *Client) Genesis() *ledger.Genesis { return c.genesis }

// LedgerID gives the ledger's id.
func (c *Client) LedgerID() ledger.LedgerID { return c.id }

// Addresses lists the nodes' addresses in the order of the configuration, or one for each
// of today's nodes.
func (c *Client) Addresses() (listed []string) {
	nodes, m := c.Members().InForce.Nodes, &c.members
	for _, a := range addressesOf(nodes, m.given, m.known)[:cmp.Or(len(m.given), len(nodes))] {
		listed = append(listed, a.text())
	}
	return listed
}

// Answered gives the address at which calls begin, because it answered last; "" before any
// did. Config.Prefer takes it.
func (c *Client) Answered() string {
	if !c.anyAnswer.Load() {
		return ""
	}
	first := c.first.Load()
	return c.places.all()[first].text()
}

// Learned gives the addresses at which nodes are reached now, by node id, as far as answers
// of Status named them. Config.Known takes them.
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
