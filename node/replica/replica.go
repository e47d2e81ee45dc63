// Package replica is one node's copy of the ledger under consensus: it takes
// submissions on any node, has the leader propose them, applies what is
// committed, and says when a read may begin.
//
//	Submit → here, or forwarded once → group commit → raft → machine → store
//
// Goroutines, all ended by Close:
//
//	consensus.Node     raft and its loops
//	consensus.Batcher  one that proposes, one for each command on its way
//	ReadRounds         one that asks the leader from where on a read is fresh
//	followMembers      one that greets the other nodes, one that changes raft's servers
//
// Below it is the rest of replication: the calls between nodes (peer), the members of today (roster), and the read-only
// follower. Of the other folders of node, the group may import contract, store and office.
package replica

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	"github.com/custodyledger/custodyledger/node/store"
)

// CommandAheadMax is how far ahead of this node's clock the time in a command
// may be before this node refuses to store it for its leader: a leader that
// stamps a time far away would expire every offer for good.
const CommandAheadMax = 30 * time.Second

// Peers is how a replica calls other nodes. Errors are those of consensus;
// whatever reached the other node without an answer is ErrOutcomeUnknown.
type Peers interface {
	// Propose has a node propose a submission, if it is the leader, and returns
	// with the raft index at which it was applied there.
	Propose(ctx context.Context, node string, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, consensus.EntryID, error)
	// ReadIndex asks a node, if it is the leader, for the raft entry from which on
	// a read is linearizable.
	ReadIndex(ctx context.Context, node string) (consensus.EntryID, error)
	// Entries gives the entries [from, to) in order, in runs of bounded size.
	Entries(ctx context.Context, node string, from, to uint64, each func([]audit.Raw) error) error
	// Consistency gives the proof that the tree of size from is a prefix of that
	// of size to.
	Consistency(ctx context.Context, node string, from, to uint64) ([]merkle.Hash, error)
}

// Config is what a Replica is made of. Fields without a stated default are
// required.
type Config struct {
	Server consensus.ServerID // of this data folder
	Mode   consensus.Mode
	Store  *store.Store
	// RaftDir holds the raft log and this server's votes. It must exist.
	RaftDir string
	// Port is the peer port that raft runs over.
	Port *consensus.Peers
	// Peers calls the other nodes.
	Peers Peers
	// Governing does so about members and rules. Without it the node stays with rules version 1.
	Governing Governing
	// Roster says who the members are, and which cluster this is. Default: that of Store alone.
	Roster *roster.Roster
	// Statement are the statement keys that this node holds, at least one. The one
	// that the policy in force has for the node signs what it proposes; while it is
	// not among them the node does not lead.
	Statement []sign.PrivateKey

	// MayLead is nil while this node may lead, as far as the caller knows; see
	// consensus.Config.MayLead. Default: always.
	MayLead func() error
	// CheckSpace returns an error that wraps consensus.ErrDiskFull while this node must
	// store nothing new. It must not block. Default: there is always space.
	CheckSpace func() error
	// CheckFiles may be nil; see consensus.Config.CheckFiles.
	CheckFiles func() error
	// SaveEvidence keeps the two sides of a contradiction: the text of this
	// ledger's own head, and the signed note that contradicts it. It is called
	// before the process is asked to end, must not block for long, and may be
	// called for one contradiction more than once. Default: nobody does.
	SaveEvidence func(kind string, own, final []byte)

	// Recorded is told of each submission that is recorded, after it is stored. It must not
	// block. May be nil.
	Recorded func(party ledger.PartyID, first ledger.EventID, events int)

	// ConfirmedTime returns the time that this node stamps a command with when it leads, or false if the node
	// cannot trust its clock. Default: the time of Clock.
	ConfirmedTime func() (time.Time, bool)
	// Clock is what this node holds other leaders' commands against; default time.Now.
	Clock   func() time.Time
	Metrics *Metrics     // default: figures that nobody sees
	Logger  *slog.Logger // default: none

	// HeartbeatTimeout, WriteTimeout and ApplyTimeout are those of
	// consensus.Config.
	HeartbeatTimeout time.Duration
	WriteTimeout     time.Duration
	ApplyTimeout     time.Duration
	// LogFileBytes is that of consensus.Config.
	LogFileBytes int
	// SubmissionsMax is how many submissions are worked on at a time; default
	// SubmissionsMaxDefault.
	SubmissionsMax int

	// Fatal is called at most once, from any goroutine, when this process must
	// end now, without waiting for Close.
	Fatal func(error)

	// adapt changes what consensus is started with, in tests; may be nil.
	adapt func(consensus.Config) consensus.Config
}

// SubmissionsMaxDefault is how many submissions a replica works on at a time.
const SubmissionsMaxDefault = 8_192

// Replica is one node's copy of the ledger. Its methods may be called from any
// goroutine.
type Replica struct {
	store     *store.Store
	genesis   *ledger.Genesis
	self      consensus.ServerID
	node      *consensus.Node
	batcher   *consensus.Batcher
	machine   *machine
	peers     Peers
	sizes     *consensus.Progress
	leader    *consensus.ReadRounds
	metrics   *Metrics
	clock     func() time.Time
	logger    *slog.Logger
	slots     chan struct{}
	verifier  *sign.Verifier
	proposer  *proposer
	proposals *proposals
	keys      *statementKeys
	finals    *consensus.Progress
	// policySince is Since of the policy whose keys were learned last.
	policySince   atomic.Uint64
	mayLead       func() error
	checkSpace    func() error
	confirmedTime func() (time.Time, bool)

	roster      *roster.Roster
	governing   Governing
	greetings   greetings
	process     uint64 // tells this process from a clone
	fatal       func(error)
	replaced    atomic.Bool                    // the result of CheckPlace
	unknownKeys atomic.Bool                    // the note of the last pointer was signed by keys that this node does not know
	activating  atomic.Uint32                  // the highest rules version whose activation is in raft's log, or about to be
	started     atomic.Pointer[consensus.Node] // node again, for what consensus calls while it starts
	loops       sync.WaitGroup
	stopLoops   context.CancelFunc
}

// Start starts raft on what is on disk and returns; it does not wait for a
// leader. The errors are those of consensus.Start. The caller closes the store
// after Close.
func Start(c Config) (*Replica, error) {
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.ConfirmedTime == nil {
		c.ConfirmedTime = func() (time.Time, bool) { return c.Clock(), true }
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Metrics == nil {
		c.Metrics, _ = NewMetrics(nil)
	}
	if c.SubmissionsMax == 0 {
		c.SubmissionsMax = SubmissionsMaxDefault
	}
	if c.MayLead == nil {
		c.MayLead = func() error { return nil }
	}
	if c.CheckSpace == nil {
		c.CheckSpace = func() error { return nil }
	}
	if c.SaveEvidence == nil {
		c.SaveEvidence = func(string, []byte, []byte) {}
	}
	if len(c.Statement) == 0 || slices.ContainsFunc(c.Statement, sign.PrivateKey.IsZero) {
		return nil, errors.New("replica: the statement key is missing")
	}
	if c.Fatal == nil {
		return nil, errors.New("replica: Fatal is missing")
	}
	if c.Roster == nil {
		c.Roster = roster.New(c.Store)
	}
	genesis, _ := c.Store.Genesis()
	size, _ := c.Store.Head()
	final, _ := c.Store.Final()
	var ending sync.Once
	r := &Replica{
		store: c.Store, genesis: genesis, self: c.Server, peers: c.Peers, mayLead: c.MayLead,
		sizes: consensus.NewProgress(size), finals: consensus.NewProgress(final.Size),
		proposals: newProposals(), keys: newStatementKeys(genesis.Policy(), c.Store.Governance, c.Roster.State),
		roster: c.Roster, governing: c.Governing, greetings: greetings{of: map[string]greeting{}},
		process: rand.Uint64(), fatal: func(err error) { ending.Do(func() { c.Fatal(err) }) },
		metrics: c.Metrics, clock: c.Clock, confirmedTime: c.ConfirmedTime, logger: c.Logger, checkSpace: c.CheckSpace,
		slots: make(chan struct{}, c.SubmissionsMax), verifier: sign.NewVerifier(sign.PreparedKeysDefault),
	}
	r.machine = &machine{
		store: c.Store, verifier: r.verifier,
		verified: newVerifiedCache(), metrics: c.Metrics, applied: r.noteSize, recorded: c.Recorded, evidence: r.evidence(c.SaveEvidence),
	}
	founders, err := Founders(genesis)
	if err != nil {
		return nil, err
	}
	cluster := ClusterNumber(c.Store.LedgerID(), c.Roster.State().Revision().Cluster)
	r.proposer = &proposer{
		cluster: cluster, node: c.Server.Node, held: slices.Clone(c.Statement), policy: c.Store.Policy,
		term: func() uint64 { return r.node.Term() },
		keep: r.proposals.keep,
	}
	gate := &proposalGate{cluster: cluster, keys: r.keys, seen: r.proposals, verifier: r.verifier, clock: c.Clock}
	config := consensus.Config{
		Server: c.Server, Cluster: cluster, Mode: c.Mode, Founders: founders, Nodes: c.Roster.IDs, Dir: c.RaftDir,
		Ledger: c.Store, Machine: r.machine, Peers: c.Port, LogFileBytes: c.LogFileBytes, CheckFiles: c.CheckFiles,
		CatchUp:      newCatchUp(c, genesis, r.noteSize, r.machine.diverged),
		CheckCommand: gate.check,
		Admission:    admission{r},
		CheckPointer: r.checkPointer,
		FinalNote:    r.finalNote,
		MayLead:      r.fitToLead,
		Fatal:        r.fatal, Logger: c.Logger,
		HeartbeatTimeout: c.HeartbeatTimeout, WriteTimeout: c.WriteTimeout, ApplyTimeout: c.ApplyTimeout,
	}
	if c.adapt != nil {
		config = c.adapt(config)
	}
	if r.node, err = consensus.Start(requireSpace(config, c.CheckSpace)); err != nil {
		return nil, err
	}
	r.batcher = consensus.NewBatcher(consensus.BatcherConfig{Begin: r.node.Begin, Build: r.buildCommand, Overhead: commandHeaderBytes})
	r.started.Store(r.node)
	ctx, cancel := context.WithCancel(context.Background())
	r.leader = consensus.NewReadRounds(ctx)
	r.loops.Go(func() { r.leader.Run(r.readIndexFromLeader) })
	if r.stopLoops = cancel; c.Governing != nil {
		r.followMembers(ctx)
	}
	return r, nil
}

// ClusterNumber gives the id of a ledger's first, second or later raft cluster.
func ClusterNumber(id ledger.LedgerID, number uint32) [32]byte {
	return sign.TagRaftCluster.Sum(id[:], binary.BigEndian.AppendUint32(nil, number-1))
}

// Founders gives the servers that a genesis names.
func Founders(genesis *ledger.Genesis) ([]consensus.ServerID, error) {
	var founders []consensus.ServerID
	for _, n := range genesis.Nodes {
		server, err := consensus.ParseServerID(n.ServerID())
		if err != nil {
			return nil, fmt.Errorf("genesis: node %s: %w", n.ID, err)
		}
		founders = append(founders, server)
	}
	return founders, nil
}

// Close hands leadership on, answers what is open as far as the cluster still
// answers, and stops raft. Nothing is applied after it returned.
func (r *Replica) Close() error {
	r.stopLoops()
	r.loops.Wait()
	r.batcher.Close()
	return r.node.Shutdown()
}

// Withdraw ends this node's part in the cluster at once; see consensus.Node.Withdraw.
func (r *Replica) Withdraw(reason error) { r.node.Withdraw(reason) }

// fitToLead is consensus.Config.MayLead.
func (r *Replica) fitToLead() error {
	if err := cmp.Or(r.proposer.mayPropose(), r.mayLeadAsMember()); err != nil {
		return err
	}
	return r.mayLead()
}

func (r *Replica) evidence(save func(kind string, own, final []byte)) func(string, []byte, []byte) {
	return func(kind string, own, final []byte) {
		r.logger.Error("evidence: a tree head signed by a quorum contradicts this ledger", "kind", kind, "own", string(own), "note", string(final))
		save(kind, own, final)
	}
}

func (r *Replica) noteSize() {
	size, _ := r.store.Head()
	r.sizes.Advance(size)
	if final, ok := r.store.Final(); ok {
		r.finals.Advance(final.Size)
	}
	if since := r.store.Governance().Since; r.policySince.Swap(since) != since {
		r.keys.learn()
	}
}
