package cosign

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// errNoQuorum: too few nodes cosigned in a round.
var errNoQuorum = errors.New("cosign: no quorum")

// errNotNeeded ends the questions that an extra round does not wait for. Nobody was late.
var errNotNeeded = errors.New("cosign: the quorum is complete")

func roundResult(err error) string {
	switch {
	case err == nil:
		return "final"
	case errors.Is(err, errNoQuorum):
		return "no_quorum"
	case errors.Is(err, errNotSigning):
		return "not_signing"
	}
	return "error"
}

// answered is what one node or witness gave in a round.
type answered struct {
	from    string
	cosig   *checkpoint.Signature // nil if it gave none that holds
	log     *checkpoint.Signature
	adopted bool // by keys that are not in force yet
}

// roundKind says how a round treats the nodes that its quorum does not need.
type roundKind struct {
	// isExtra marks a round for which a caller waits. Such a round asks the nodes of the last quorum first.
	isExtra bool
	// patience is how long the round waits for the remaining nodes once a quorum has signed.
	patience time.Duration
}

// round asks the other nodes and the outside witnesses to sign this node's tree head.
//
// The returned function replicates the signed note through Raft, and may run during the next round.
func (s *Cosigner) round(size uint64, root merkle.Hash, kind roundKind) (replicate func() error, _ error) {
	ctx, cancel := context.WithTimeout(s.ctx, roundTimeout+s.config.WitnessWait)
	defer cancel()
	keys, err := s.signer()
	if err != nil {
		return nil, err
	}
	if kind.isExtra {
		s.prepare(s.quickest, treeHead{size, root})
	}

	// Store the head first: the request carries this node's log signature, without which the other nodes refuse.
	stored, err := s.show(ctx, size, root)
	if err != nil {
		return nil, err
	}
	head := checkpoint.Checkpoint{Origin: keys.policy.Origin, Size: size, Root: root}
	ask := &checkpoint.Note{Checkpoint: head, Signatures: stored.logs[:1]}

	// Ask everybody in parallel. An extra round gives the nodes of the last quorum a head start; see sparePause.
	others, newcomers := s.others(keys.policy), s.newcomers(keys.policy)
	expected := len(others) + len(newcomers)
	answers := make(chan answered, expected)
	asking, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	for _, n := range others {
		spare := kind.isExtra && len(s.quickest) > 0 && !slices.Contains(s.quickest, n.ID)
		s.running.Go(func() {
			if spare && !outlasts(asking, sparePause) {
				return
			}
			answers <- s.ask(asking, keys.policy, n, ask)
		})
	}
	for _, n := range newcomers {
		s.running.Go(func() {
			a := s.ask(asking, keys.policy, n, ask)
			a.adopted = true
			answers <- a
		})
	}
	witnessed := make(chan answered, len(s.outside))
	for _, w := range s.outside {
		s.running.Go(func() { witnessed <- s.askWitness(asking, w, ask) })
	}

	// Compare heads while the others do, which saves a round trip. A node with tickets then waits for a holder's answer.
	g := gathered{quorum: int(keys.policy.Quorum), open: expected}
	own, err := s.cosign(ctx, stored, "", g.signers(ctx, answers))
	if err != nil {
		g.quorum = 0
		g.collect(ctx, answers, restPatience) // a refusal may still bring evidence
		return nil, err
	}
	if kind.isExtra {
		s.running.Go(func() { s.warmUp(keys.policy, &checkpoint.Note{Checkpoint: head, Signatures: own}) })
	}

	// Collect the signatures. own holds the log signature, the cosignature, and then any lines by adopted keys.
	g.logs, g.cosigs, g.adopted = slices.Concat(own[:1], g.logs), slices.Concat(own[1:2], g.cosigs), slices.Concat(own[2:], g.adopted)
	g.collect(ctx, answers, kind.patience)
	g.collectWitnesses(ctx, witnessed, len(s.outside), s.config.WitnessWait)
	if kind.isExtra {
		stop(errNotNeeded)
	}
	stop(nil)
	s.quickest = g.from[:min(len(g.from), g.quorum-1)]
	if len(g.cosigs) < g.quorum {
		return nil, fmt.Errorf("%w: %d of %d signed size %d", errNoQuorum, len(g.cosigs), g.quorum, size)
	}
	var toPrepare []string
	if kind.isExtra {
		toPrepare = s.quickest
	}
	return func() error { return s.replicate(g.note(head), toPrepare) }, nil
}

// replicate makes a note final through Raft, and then notifies the nodes in toPrepare.
func (s *Cosigner) replicate(note *checkpoint.Note, toPrepare []string) error {
	ctx, cancel := context.WithTimeout(s.ctx, roundTimeout)
	defer cancel()
	err := s.ledger.ProposeFinal(ctx, note.Encode())
	if err == nil {
		// Without this call, those nodes would learn of the commit only with the next write, whose round would then
		// wait while they store the note.
		s.prepare(toPrepare, treeHead{note.Size, note.Root})
	}
	if final, _, finalErr := s.final(); finalErr == nil && final != nil && final.Size >= note.Size {
		return nil // also if another round has made this size final
	}
	return err
}

// prepare tells nodes what this node has applied, and asks them to store a tree head unless
// its size is final. It does not wait for answers.
func (s *Cosigner) prepare(nodes []string, head treeHead) {
	for _, node := range nodes {
		s.running.Go(func() {
			ctx, cancel := context.WithTimeout(s.ctx, roundTimeout)
			defer cancel()
			s.peers.PrepareCosign(ctx, node, head.size, head.root)
		})
	}
}

// warmUp uses the wait for the others' signatures to fill two caches that a seller would wait
// for: ProposeFinal verifies the own lines too, and each receipt needs the tree's right edge.
func (s *Cosigner) warmUp(policy ledger.Policy, own *checkpoint.Note) {
	_, _ = policy.Checkpoint().Verify(own)
	_, _ = s.ledger.Consistency(max(own.Size-1, 1), own.Size)
}

// sparePause is how long an extra round asks only the nodes that filled the quorum last
// time. Each answer costs its node a write to disk.
const sparePause = 20 * time.Millisecond

// outlasts waits for the pause, and returns false if ctx ends first.
func outlasts(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return true
	case <-ctx.Done():
		return false
	}
}

// gathered are the signatures of a round.
type gathered struct {
	quorum    int
	open      int                    // how many nodes have yet to answer
	quorumAt  time.Time              // when collect began to wait for the rest; zero if it did not
	from      []string               // the other nodes that cosigned, in the order of their answers
	cosigs    []checkpoint.Signature // of nodes
	logs      []checkpoint.Signature
	witnesses []checkpoint.Signature
	adopted   []checkpoint.Signature // both lines of keys that are not in force yet
}

// signers receives answers one at a time, and yields each node that has cosigned. It ends when all have answered, or
// when ctx ends.
func (g *gathered) signers(ctx context.Context, answers <-chan answered) iter.Seq[string] {
	return func(yield func(string) bool) {
		for g.open > 0 {
			select {
			case a := <-answers:
				g.open--
				g.add(a)
				if a.cosig != nil && !yield(a.from) {
					return
				}
			case <-ctx.Done():
				return
			}
		}
	}
}

// collect receives answers until all have arrived, patience has passed since the quorum was reached, or ctx ends.
func (g *gathered) collect(ctx context.Context, answers <-chan answered, patience time.Duration) {
	var enough <-chan time.Time
	for ; g.open > 0; g.open-- {
		if len(g.cosigs) >= g.quorum && enough == nil {
			g.quorumAt = time.Now()
			timer := time.NewTimer(patience)
			defer timer.Stop()
			enough = timer.C
		}
		select {
		case a := <-answers:
			g.add(a)
		case <-enough:
			return
		case <-ctx.Done():
			return
		}
	}
}

// collectWitnesses follows collect. It takes the answers that arrive within wait of the quorum.
func (g *gathered) collectWitnesses(ctx context.Context, answers <-chan answered, expected int, wait time.Duration) {
	if expected == 0 || len(g.cosigs) < g.quorum {
		return
	}
	if !g.quorumAt.IsZero() {
		wait -= time.Since(g.quorumAt)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for range expected {
		select {
		case a := <-answers:
			g.add(a)
		case <-ctx.Done():
			for len(answers) > 0 {
				g.add(<-answers)
			}
			return
		}
	}
}

func (g *gathered) add(a answered) {
	switch {
	case a.cosig == nil:
	case a.adopted:
		g.adopted = append(g.adopted, *a.log, *a.cosig)
	case a.log == nil:
		g.witnesses = append(g.witnesses, *a.cosig)
	default:
		g.from = append(g.from, a.from)
		g.cosigs, g.logs = append(g.cosigs, *a.cosig), append(g.logs, *a.log)
	}
}

// note builds the signed note. The lines that make it final come first, so that the limit on signatures cuts off
// the least important lines.
func (g *gathered) note(head checkpoint.Checkpoint) *checkpoint.Note {
	lines := append([]checkpoint.Signature{}, g.logs[0])
	lines = append(lines, g.cosigs...)
	lines = append(lines, g.adopted...)
	lines = append(lines, g.witnesses...)
	lines = append(lines, g.logs[1:]...)
	return &checkpoint.Note{Checkpoint: head, Signatures: lines[:min(len(lines), checkpoint.SignaturesMax)]}
}

// ask requests one node's log signature and cosignature. The answer counts only if both verify.
func (s *Cosigner) ask(ctx context.Context, policy ledger.Policy, n ledger.PolicyNode, ask *checkpoint.Note) answered {
	response, err := s.peers.Cosign(ctx, n.ID, ask.Encode())
	a := answered{from: n.ID}
	reason := ""
	switch {
	case err != nil && context.Cause(ctx) == errNotNeeded:
	case err != nil && ctx.Err() != nil:
		reason = "LATE"
	case err != nil:
		reason = "UNREACHABLE"
	case response.Refusal != "":
		reason = refusalLabel(response.Refusal)
		s.hear(policy, n, ask, response)
	default:
		if a.cosig, a.log, err = s.verifyLines(policy, n, ask.Checkpoint, response.Lines); err != nil {
			reason = "INVALID"
		}
	}
	if reason != "" {
		s.metrics.refused.WithLabelValues(reason).Inc()
		s.logger.Debug("cosign request failed", "node", n.ID, "reason", reason, "error", err)
	}
	return a
}

// refusalLabel maps a refusal to a fixed set of metric labels, so that a peer cannot create labels of its own.
func refusalLabel(refusal string) string {
	switch refusal {
	case HeadDiffers, HeadOld, NotLeader, CatchingUp, Behind, NotSigning, Malformed:
		return refusal
	}
	return "OTHER"
}

// hear examines a node's refusal. If the node has signed another root for the requested size, one of the two
// ledgers is wrong. A claim without the node's signature is only logged.
func (s *Cosigner) hear(policy ledger.Policy, n ledger.PolicyNode, ask *checkpoint.Note, response *custodyv1.CosignResponse) {
	if response.Refusal != HeadDiffers {
		return
	}
	theirs, _, err := signedBy(policy, n.ID, response.Own)
	if err != nil || theirs.Size != ask.Size || theirs.Root == ask.Root {
		s.logger.Warn("peer reported a conflict without a valid signed tree head", "node", n.ID, "error", err)
		return
	}
	s.differs(n.ID, theirs)
}

func (s *Cosigner) verifyLines(policy ledger.Policy, n ledger.PolicyNode, head checkpoint.Checkpoint, lines []byte) (cosig, log *checkpoint.Signature, err error) {
	signatures, err := checkpoint.ParseSignatures(lines)
	if err != nil {
		return nil, nil, err
	}
	note := &checkpoint.Note{Checkpoint: head, Signatures: signatures}
	c, _, err := lineOf(policy.CosignerKey(n), note)
	if err != nil {
		return nil, nil, err
	}
	l, _, err := lineOf(policy.LogKey(n), note)
	if err != nil {
		return nil, nil, err
	}
	s.notes.remember(n.ID, &checkpoint.Note{Checkpoint: head, Signatures: []checkpoint.Signature{l, c}})
	return &c, &l, nil
}
