package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/index/summaries"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/replica/peer"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// startCosigner makes what answers the other nodes before raft runs.
func (n *Node) startCosigner(identity *identity.Identity, file []byte, folder datadir.Server) error {
	var witnesses []cosign.Witness
	for _, w := range n.config.Witnesses {
		witness, err := cosign.ParseWitness(w.Name, w.VKey, w.URL)
		if err != nil {
			return fmt.Errorf("witness %s: %w", w.Name, err)
		}
		witnesses = append(witnesses, witness)
	}
	kept, err := datadir.OpenEvidence(filepath.Join(n.config.DataDir, datadir.EvidenceFolder))
	if err != nil {
		return err
	}
	n.evidence = kept
	n.registry.MustRegister(kept.Metric())
	cosigner, err := cosign.New(cosign.Config{
		Node: n.server.Node, Server: n.server.String(), LedgerID: n.id, Genesis: n.genesis, GenesisFile: file,
		Keys: identity.Keys(), Ledger: ownLedger{n}, Peers: cosignCalls{n.peers.calls, ownLedger{n}}, Snapshot: n.store.Snapshot, Members: n.roster,
		IsSetAside: func(node string) bool { return n.roster.AsideUntil(node, n.options.Clock()) > 0 },
		Lists:      n.advisories.Payloads, SignLists: n.peers.calls.SignAdvisories,
		Summarize: summaries.New(n.genesis, n.advisories).Payloads, SignSummaries: n.peers.calls.SignSummaries,
		Endorse: new(access.Cache).Endorse, SignEndorsement: n.peers.calls.SignEndorsement,
		Rejoining: folder.Origin == datadir.OriginRejoined && !folder.Joined,
		Witnesses: witnesses, WitnessWait: n.config.WitnessWait, Keep: kept.Keep, Stop: n.stopProcess, NoteFork: n.rememberStop,
		Clock: n.options.Clock, Logger: n.logger, Metrics: n.registry,
	})
	n.cosigner.Store(cosigner)
	return err
}

// saveEvidence keeps what replica found: a final note that contradicts this
// ledger.
func (n *Node) saveEvidence(kind string, own, note []byte) {
	if head, err := checkpoint.Parse(own); err == nil && n.cosigner.Load().Contradicted(head, note) {
		return
	}
	// Not signed by this node, so that it proves nothing to others; people see it.
	if err := n.evidence.KeepPair(kind, own, note); err != nil {
		n.logger.Error("failed to save evidence", "kind", kind, "error", err)
	}
}

// ownLedger is this node's ledger as cosigning sees it: the store from the start
// on, and raft once it runs.
type ownLedger struct{ node *Node }

var _ cosign.Ledger = ownLedger{}

// errNotUnderRaft: raft does not run yet.
var errNotUnderRaft = errors.New("node: raft does not run yet")

func (l ownLedger) Head() (uint64, merkle.Hash) { return l.node.store.Head() }

func (l ownLedger) Policy() (ledger.Policy, error) { return l.node.store.Policy(), nil }

func (l ownLedger) PolicyFor(size uint64) ledger.Policy { return l.node.store.Governance().For(size) }

func (l ownLedger) replica() (*replica.Replica, error) {
	if r := l.node.Replica(); r != nil {
		return r, nil
	}
	return nil, errNotUnderRaft
}

func (l ownLedger) RootAt(size uint64) (merkle.Hash, error) {
	if head, root := l.node.store.Head(); head == size {
		return root, nil
	}
	snapshot := l.node.store.Snapshot()
	defer snapshot.Close()
	return merkle.RootAt(snapshot, size)
}

func (l ownLedger) Consistency(from, to uint64) ([]merkle.Hash, error) {
	snapshot := l.node.store.Snapshot()
	defer snapshot.Close()
	return merkle.ConsistencyProof(snapshot, from, to)
}

func (l ownLedger) Final() ([]byte, error) {
	final, ok := l.node.store.Final()
	if !ok {
		return nil, nil
	}
	return final.Note, nil
}

func (l ownLedger) SignedHead() (store.SignedHead, bool) { return l.node.store.SignedHead() }

func (l ownLedger) SignHead(size uint64, root merkle.Hash, now uint64) (at uint64, err error) {
	if at, err = l.node.store.SignHead(size, root, now); err != nil {
		return 0, err
	}
	return at, l.node.folder.Check() // a node must not sign a head that a restart would not remember
}

func (l ownLedger) SignerState() ([]byte, error) { return l.node.store.SignerState() }

func (l ownLedger) SaveSignerState(state []byte) error {
	if err := l.node.store.SaveSignerState(state); err != nil {
		return err
	}
	return l.node.folder.Check()
}

func (l ownLedger) WaitSize(ctx context.Context, size uint64) error {
	r, err := l.replica()
	if err != nil {
		return err
	}
	return r.WaitSize(ctx, size)
}

func (l ownLedger) WaitFinal(ctx context.Context, size uint64) error {
	r, err := l.replica()
	if err == nil {
		_, err = r.WaitFinal(ctx, size)
	}
	return err
}

func (l ownLedger) Committed(ctx context.Context, node string, entry consensus.EntryID) {
	if r := l.node.Replica(); r != nil {
		r.Committed(ctx, node, entry)
	}
}

func (l ownLedger) Live() error {
	r, err := l.replica()
	if err != nil {
		return err
	}
	return r.Live()
}

func (l ownLedger) Leader() string {
	if r := l.node.Replica(); r != nil {
		return r.Leader()
	}
	return ""
}

func (l ownLedger) Leading() bool {
	r := l.node.Replica()
	if r == nil {
		return false
	}
	_, leading := r.Leading()
	return leading
}

func (l ownLedger) ProposalTerms(node string, limit int) []uint64 {
	if r := l.node.Replica(); r != nil {
		return r.ProposalTerms(node, limit)
	}
	return nil
}

func (l ownLedger) ProposeFinal(ctx context.Context, note []byte) error {
	r, err := l.replica()
	if err != nil {
		return err
	}
	return r.ProposeFinal(ctx, note)
}

func (l ownLedger) Proposals(node string, term, from uint64) []*custodyv1.SignedProposal {
	r := l.node.Replica()
	if r == nil {
		return nil
	}
	var proposals []*custodyv1.SignedProposal
	for _, p := range r.Proposals(node, term, from, peer.ProposalsMax) {
		proposals = append(proposals, &custodyv1.SignedProposal{Payload: p.Payload, Signature: p.Signature})
	}
	return proposals
}

// cosignCalls are the calls of cosigning. They carry what the leader has applied: raft
// would tell followers up to 10 ms later (60 under load), twice for each final write.
type cosignCalls struct {
	*peer.Client
	own ownLedger
}

func (c cosignCalls) Cosign(ctx context.Context, node string, note []byte) (*custodyv1.CosignResponse, error) {
	r, err := c.own.replica()
	if err != nil {
		return nil, err
	}
	return c.Client.Cosign(ctx, node, note, r.Applied())
}

func (c cosignCalls) PrepareCosign(ctx context.Context, node string, size uint64, root merkle.Hash) {
	if r := c.own.node.Replica(); r != nil {
		c.Client.PrepareCosign(ctx, node, size, root, r.Applied())
	}
}

func (c cosignCalls) Finalize(ctx context.Context, leader string, size uint64) error {
	entry, err := c.Client.Finalize(ctx, leader, size)
	if err == nil {
		c.own.Committed(ctx, leader, entry)
	}
	return err
}

// forPeers is what this node does for the others. Before raft runs it answers
// what needs no raft.
type forPeers struct {
	*cosign.Cosigner
	ownLedger
	*datadir.AddressBook
}

var (
	_ peer.Backend   = forPeers{}
	_ peer.Responder = forPeers{}
)

func (f forPeers) Propose(ctx context.Context, s ledger.Submission, wait contract.Wait) (ledger.Outcome, consensus.EntryID, error) {
	r := f.node.Replica()
	if r == nil {
		return ledger.Outcome{}, consensus.EntryID{}, &consensus.NotLeaderError{}
	}
	outcome, entry, err := r.Propose(ctx, s, wait)
	if last := len(outcome.Receipts) - 1; err == nil && last >= 0 && wait == contract.UntilFinal {
		f.Want(outcome.Receipts[last].Index + 1) // the peer would ask for that a round trip later
	}
	return outcome, entry, err
}

func (f forPeers) ReadIndex(ctx context.Context) (consensus.EntryID, error) {
	r := f.node.Replica()
	if r == nil {
		return consensus.EntryID{}, &consensus.NotLeaderError{}
	}
	return r.ReadIndex(ctx)
}

func (f forPeers) Finalize(ctx context.Context, size uint64) (consensus.EntryID, error) {
	if !f.Leading() {
		return consensus.EntryID{}, &consensus.NotLeaderError{}
	}
	f.Want(size)
	err := f.WaitFinal(ctx, size)
	return f.node.Replica().Applied(), err
}

func (f forPeers) Entries(from, to uint64, each func([]byte, []ledger.Opening) error) error {
	r := f.node.Replica()
	if r == nil {
		return consensus.ErrCatchingUp
	}
	return r.Entries(from, to, each)
}

func (f forPeers) Consistency(from, to uint64) ([]merkle.Hash, error) {
	r := f.node.Replica()
	if r == nil {
		return nil, consensus.ErrCatchingUp
	}
	return r.Consistency(from, to)
}

func (f forPeers) Rejoin(ctx context.Context, server consensus.ServerID) error {
	r := f.node.Replica()
	if r == nil {
		return consensus.ErrCatchingUp
	}
	return r.Rejoin(ctx, server)
}

func (f forPeers) Greeting() (*custodyv1.GreetResponse, error) {
	r, err := f.replica()
	if err != nil {
		return nil, err
	}
	return r.Greeting(), nil
}

func (f forPeers) Activate(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	r := f.node.Replica()
	if r == nil {
		return nil, &consensus.NotLeaderError{}
	}
	return r.Activate(ctx, resolution, leaveBehind)
}

// described is the replica with what the rest of the node adds to its status.
type described struct {
	*replica.Replica
	node *Node
}

// Status implements api.Backend.
func (d described) Status() *custodyv1.GetStatusResponse {
	response := d.Replica.Status()
	d.node.cosigner.Load().Describe(response)
	d.node.describe(response)
	for _, m := range response.Members {
		m.ClientAddress = d.node.peers.book.Client(m.NodeId)
	}
	return response
}
