// Package cosign makes heads of the ledger final. The leader asks every node to sign its head, each node signs only what
// it has itself applied and computed, and the signatures of a quorum go through Raft as a note. The nodes also compare
// their clocks and signed heads, and keep evidence against a node that contradicts itself.
//
//	size grows → SignHead (synced) → ask the others → each compares heads, and cosigns → quorum → ProposeFinal
//
// Nothing that another node sends stops this one. DESIGN.md has the reasons.
//
// Goroutines, all ended by Close:
//
//	lead         one round at a time while this node leads
//	relay        tells the leader what callers of this node wait for
//	watch        asks the others for clock and heads; judges how late final is
//	keepTickets  gets tickets while a peer is away, and gives them up
//	investigate  one investigation at a time
//	measure      how long heads take from commit to final
//
// One more goroutine for each peer sends the questions to that peer, while there are any.
//
// Of the other folders of node, it may import contract and store.
package cosign

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/contract/sigqueue"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// roundPeriod is the least time between the beginnings of two regular rounds.
	// Extra rounds run between them while somebody waits.
	roundPeriod = time.Second
	// idlePeriod is after how long a head that is final already is signed again.
	idlePeriod = 5 * time.Minute
	// roundTimeout bounds one round, and how long its note may take through raft.
	roundTimeout = 5 * time.Second
	// restPatience is how long a regular round that has its quorum waits for the rest.
	restPatience = 200 * time.Millisecond
	// retryPause follows a round, or a request for one, that failed.
	retryPause = 200 * time.Millisecond
	// behindPatience is how long a node that was asked waits until it has applied
	// the size.
	behindPatience = 2 * time.Second
	// leadPoll is how soon the leader notices that there is something new.
	leadPoll = 25 * time.Millisecond
	// applyTimeout is how long a signer waits until its ledger contains the heads of the other nodes.
	applyTimeout = time.Second
	// headsPeriod is how often nodes ask each other for clock and heads.
	headsPeriod = 5 * time.Second
	// investigationTimeout bounds one investigation.
	investigationTimeout = 30 * time.Second
	// lateAfter is how long something new may wait for a final checkpoint before
	// there is an alarm.
	lateAfter = time.Minute
)

// Refusals of Cosign. They are stable.
const (
	HeadDiffers = "HEAD_DIFFERS"                    // this node has another root at that size
	HeadOld     = "HEAD_OLD"                        // this node has signed, or seen final, a larger head
	NotLeader   = "NOT_LEADER"                      // the caller is not the leader that this node knows
	CatchingUp  = string(contract.ReasonCatchingUp) // this node starts, or lacks entries that raft has truncated
	Behind      = "BEHIND"                          // this node has not applied that size in time
	NotSigning  = string(contract.ReasonNotSigning) // this node holds no key in force, is not sure yet what it once signed, lacks a peer's head, or waits for a holder
	Malformed   = "MALFORMED"                       // not a checkpoint of this ledger with the caller's log signature
)

// Ledger is this node's own ledger under raft.
type Ledger interface {
	// Head gives the number of entries that are applied and the root over them.
	Head() (size uint64, root merkle.Hash)
	// RootAt gives the root over the first size entries, 1 to Head's size.
	RootAt(size uint64) (merkle.Hash, error)
	// Consistency proves that the tree of size from is a prefix of that of size to.
	Consistency(from, to uint64) ([]merkle.Hash, error)
	// Policy is the policy in force.
	Policy() (ledger.Policy, error)
	// PolicyFor gives the policy that was in force at a size.
	PolicyFor(size uint64) ledger.Policy
	// Final gives the note of the last final checkpoint, nil before there is one.
	Final() ([]byte, error)
	// SignedHead gives the last head that SignHead stored.
	SignedHead() (head store.SignedHead, ok bool)
	// SignHead stores a head as the last one signed, synced together with
	// everything before it, and the time of its cosignature, unix seconds: now, or
	// that of the one before if that is later. It refuses a smaller size than the
	// one before or than the last final one, and another root for the same size.
	SignHead(size uint64, root merkle.Hash, now uint64) (at uint64, err error)
	// SignerState returns what SaveSignerState saved last, or nil.
	SignerState() ([]byte, error)
	// SaveSignerState saves the bytes, synced together with everything before them.
	SaveSignerState(state []byte) error
	// WaitSize returns when the ledger has at least size entries.
	WaitSize(ctx context.Context, size uint64) error
	// WaitFinal returns when this node has a final checkpoint of at least size.
	WaitFinal(ctx context.Context, size uint64) error
	// Live is nil unless the node starts, catches up or stops.
	Live() error
	// Leader is the node id of the leader that this node knows, or "".
	Leader() string
	// Leading tells whether this node is the leader and ready to propose.
	Leading() bool
	// ProposeFinal has raft replicate a final note; it returns when this node has
	// applied it, or with why it does not stand.
	ProposeFinal(ctx context.Context, note []byte) error
	// ProposalTerms gives the last terms in which a leader's commands reached this
	// node, newest first, at most limit of them.
	ProposalTerms(node string, limit int) []uint64
	// Proposals gives the signed commands of a leader as they reached this node,
	// ascending by counter. See custodyv1.ProposalsRequest.
	Proposals(node string, term, from uint64) []*custodyv1.SignedProposal
}

// Peers calls the other nodes.
type Peers interface {
	Cosign(ctx context.Context, node string, note []byte) (*custodyv1.CosignResponse, error)
	// PrepareCosign may fail unseen.
	PrepareCosign(ctx context.Context, node string, size uint64, root merkle.Hash)
	// Finalize has the leader call Want, and returns when the size is final there.
	Finalize(ctx context.Context, leader string, size uint64) error
	// Heads must not share a connection with other calls, and must not reuse a connection on which it has failed.
	Heads(ctx context.Context, node string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error)
	Proposals(ctx context.Context, node, leader string, term, from uint64) ([]*custodyv1.SignedProposal, error)
	// AskState does not wait, and calls answered at most once.
	AskState(ctx context.Context, node string, request *custodyv1.StateRequest, answered func(*custodyv1.StateResponse, error))
}

// Config is what a Cosigner is made of. Fields without a stated default are
// required.
type Config struct {
	Node     string // own node id
	Server   string // own Raft server id; tickets that another server has saved do not count
	LedgerID ledger.LedgerID
	Genesis  *ledger.Genesis
	// GenesisFile is the file of the genesis, for evidence.
	GenesisFile []byte
	// Keys are all that the node holds; it signs with those that the policy in
	// force names.
	Keys   Keys
	Ledger Ledger
	Peers  Peers
	// Members says who the nodes are; default: those of the genesis.
	Members Members
	// IsSetAside reports whether a quorum has set a node aside; default: no node is.
	IsSetAside func(node string) bool
	// Snapshot gives the ledger at one size, for statements.
	Snapshot func() *store.Snapshot
	// Lists computes advisory lists, and SignLists asks another node to sign them. Default: none are signed.
	Lists     Lists
	SignLists func(ctx context.Context, node string, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error)
	// Summarize and SignSummaries do the same for summaries.
	Summarize     Summarize
	SignSummaries func(ctx context.Context, node string, request *custodyv1.SignSummariesRequest) ([][]byte, error)
	// Endorse and SignEndorsement do the same for declarations.
	Endorse         Endorse
	SignEndorsement func(ctx context.Context, node string, request *custodyv1.SignEndorsementRequest) ([]byte, error)
	// Rejoining says that this node lost what it had and is being taken in again:
	// heads that it signed before may be larger than its ledger.
	Rejoining bool
	// Witnesses outside the ledger are asked for a cosignature too.
	Witnesses []Witness
	// WitnessWait is how long a round waits for them once it has its quorum; default WitnessWaitDefault.
	WitnessWait time.Duration
	// Keep stores an evidence file, unless one of that name is there already:
	// fresh is false then. It bounds their number.
	Keep func(name string, b []byte) (fresh bool, err error)
	// Stop is told that this process must end, with an error that wraps ErrForked;
	// default: nothing ends.
	Stop func(error)
	// NoteFork gets the same error at once, before evidence is gathered, during which the process may end.
	// Default: nothing is noted.
	NoteFork func(error)

	Clock   func() time.Time      // default time.Now
	Logger  *slog.Logger          // default: none
	Metrics prometheus.Registerer // default: figures that nobody sees
}

// Cosigner is a node's part in making heads final. Its methods may be called
// from any goroutine.
type Cosigner struct {
	config    Config
	node      string
	ledger    Ledger
	peers     Peers
	clock     func() time.Time
	logger    *slog.Logger
	metrics   *metrics
	alarms    *alarms
	clocks    clocks
	recall    recall
	notes     notes
	heads     heads
	questions questions
	tickets   tickets
	pulse     pulse
	saved     savedState
	ahead     ahead
	status    received
	outside   []*witnessClient
	demand    demand
	quickest  []string // who filled the quorum in the last round; belongs to lead
	kept      keptStatements
	fork      atomic.Pointer[error]               // why the node signs nothing any more; see StopSigning
	forkProof atomic.Pointer[custodyv1.ForkProof] // see proveFork

	// signing is held over SignHead, so that what is signed is what was stored.
	signing  sync.Mutex
	signedAt uint64 // under signing: unix seconds, no cosignature is dated before

	gatheringLarge chan struct{} // fewer places than listing has, so that share links get one
	computing      chan struct{} // places for computing large batches
	listing        chan struct{} // places for gathering advisory lists
	lastStated     atomic.Pointer[statedHead]
	signatures     *sigqueue.Queue
	slow           atomic.Uint32 // how often a node that was asked for a statement was slow

	cases   chan differing // investigations to come
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
	closing sync.RWMutex // held to start a goroutine from outside running; see spawn
}

// New makes a Cosigner that answers Heads and refuses to sign. Recall and Run
// follow; Close must be called also if they never are.
func New(c Config) (*Cosigner, error) {
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.WitnessWait == 0 {
		c.WitnessWait = WitnessWaitDefault
	}
	if c.Stop == nil {
		c.Stop = func(error) {}
	}
	if c.IsSetAside == nil {
		c.IsSetAside = func(string) bool { return false }
	}
	if c.NoteFork == nil {
		c.NoteFork = func(error) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	m, err := newMetrics(c.Metrics)
	if err != nil {
		return nil, err
	}
	s := &Cosigner{
		config: c, node: c.Node, ledger: c.Ledger, peers: c.Peers, clock: c.Clock, logger: c.Logger,
		metrics: m, cases: make(chan differing, 1), demand: demand{lead: make(chan struct{}, 1), relay: make(chan struct{}, 1)},
		gatheringLarge: make(chan struct{}, listsAtOnce/2),
		computing:      make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)),
		listing:        make(chan struct{}, listsAtOnce), signatures: sigqueue.New(sign.NewVerifier(sign.PreparedKeysDefault)),
	}
	s.alarms = newAlarms(m.alarms, c.Logger)
	if err := s.saved.load(c.Ledger, c.Server); err != nil {
		return nil, err
	}
	s.recall.init(s.otherIDs)
	s.heads.init(s.members().Revision().Cluster, s.headForRestart())
	s.questions.lines = map[string]*line{}
	s.tickets.init(s.saved.get().Own)
	if c.Metrics != nil {
		if err := c.Metrics.Register(stateMetrics{s}); err != nil {
			return nil, err
		}
	}
	for _, w := range c.Witnesses {
		client, err := newWitnessClient(w)
		if err != nil {
			return nil, err
		}
		s.outside = append(s.outside, client)
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, s.remakeOwn()
}

// Run begins to cosign, once the ledger is under raft. It does not block.
func (s *Cosigner) Run() {
	s.running.Go(s.lead)
	s.running.Go(s.relay)
	s.running.Go(s.watch)
	s.running.Go(s.keepTickets)
	s.running.Go(s.investigate)
	s.running.Go(s.measure)
}

// Close ends what Run began. Calls that are being answered end with their own
// contexts.
func (s *Cosigner) Close() error {
	s.closing.Lock()
	s.cancel()
	s.closing.Unlock()
	s.running.Wait()
	for _, w := range s.outside {
		w.close()
	}
	return nil
}

// spawn starts a goroutine that Close waits for. It starts nothing once Close has begun.
func (s *Cosigner) spawn(run func()) {
	s.closing.RLock()
	defer s.closing.RUnlock()
	if s.ctx.Err() == nil {
		s.running.Go(run)
	}
}

// Alarms are what this node holds against others or the cluster; a sentence each.
func (s *Cosigner) Alarms() []string { return s.alarms.sentences() }

// pause waits for d. It returns false if the Cosigner is closed meanwhile.
func (s *Cosigner) pause(d time.Duration) bool { return s.pauseOr(d, nil) }

// pauseOr is a pause that can be cut short.
func (s *Cosigner) pauseOr(d time.Duration, wake <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-wake:
		return true
	case <-timer.C:
		return true
	case <-s.ctx.Done():
		return false
	}
}

// others returns the nodes of a policy, except this node.
func (s *Cosigner) others(p ledger.Policy) []ledger.PolicyNode {
	var others []ledger.PolicyNode
	for _, n := range p.Nodes {
		if n.ID != s.node {
			others = append(others, n)
		}
	}
	return others
}

// final gives the last final note; nil before there is one.
func (s *Cosigner) final() (*checkpoint.Note, []byte, error) {
	raw, err := s.ledger.Final()
	if err != nil || raw == nil {
		return nil, nil, err
	}
	note, err := s.notes.parse(raw)
	if err != nil {
		return nil, nil, fmt.Errorf("the last final note: %w", err)
	}
	return note, raw, nil
}

// errNotSigning is why this node does not sign at all.
var errNotSigning = errors.New("cosign: this node does not sign")
