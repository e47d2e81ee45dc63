package cosign

import (
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Heads notes another node's head, and then answers with this node's head, its time, and the signed heads that it
// knows. It answers before raft runs, too. It fails only if a change of tickets cannot be saved.
func (s *Cosigner) Heads(caller string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	s.heads.noteQuestion(caller, request.GetHead())
	ticket, err := s.answerTicket(caller, request)
	if err != nil {
		return nil, err
	}
	if request.GetHeadOnly() {
		return &custodyv1.HeadsResponse{Head: s.heads.own(), Ticket: ticket}, nil
	}
	response := &custodyv1.HeadsResponse{
		Ticket: ticket,
		Head:   s.heads.own(),
		NowMs:  uint64(max(0, s.clock().UnixMilli())),
		Own:    encoded(s.notes.ownNote()),
		Fork:   s.forkProof.Load(),
	}
	yours := s.notes.of(caller)
	if final, raw, err := s.final(); err == nil && final != nil {
		response.Final = raw
		if (yours == nil || yours.Size < final.Size) && s.cosignedBy(caller, final) {
			yours = final
		}
	}
	response.Yours = encoded(yours)
	return response, nil
}

// cosignedBy tells whether a final note, which was verified when it came, has
// the line of a node.
func (s *Cosigner) cosignedBy(node string, note *checkpoint.Note) bool {
	policy := s.members().InForce
	n, ok := policy.Node(node)
	if !ok {
		return false
	}
	name := policy.CosignerKey(n).Name
	for _, line := range note.Signatures {
		if line.Name == name {
			return true
		}
	}
	return false
}

// watch regularly asks the other nodes for their clocks and signed heads, and keeps the alarms about both up to date.
func (s *Cosigner) watch() {
	period := time.Duration(0)
	for s.pause(period) {
		others := s.otherIDs()
		s.askHeads(s.ctx, others)
		// A node that has left is never asked again, so no answer would end the alarm about its clock.
		for _, former := range s.clocks.keepOnly(others) {
			s.alarms.clear(AlarmClock, former)
		}
		// Until enough have answered nothing is signed: ask again soon.
		hasHeardAll := len(s.unheardMembers()) == 0
		if period = headsPeriod; !s.recallEnough() || !hasHeardAll {
			period = recallAgain
		}
		if hasHeardAll {
			s.alarms.clear(AlarmRecall, unheardSubject)
		}
		// MayLead and mayRecall raise and clear their alarms, which must also happen while nothing is signed.
		_ = s.MayLead()
		s.checkSignedDate()
		s.reviewBlockers()
		if size, _ := s.ledger.Head(); s.ledger.Live() == nil {
			_ = s.mayRecall(size)
			s.judgePostponed(size)
		}
	}
}

// takeAnswer handles the end of a full question.
func (s *Cosigner) takeAnswer(node string, q *question) {
	if q.response == nil {
		s.clocks.noteSilent(node)
		s.metrics.offset.DeleteLabelValues(node)
		return
	}
	s.noteClock(node, q.response.NowMs, q.sent, q.answered, q.roundTrip)
	s.noteRecall(node, q.response)
	s.clocks.noteAnswered(q.sent) // after noteRecall, so that no date depends on an answer that recall has not seen
	s.judgeHeads(node, q.response)
}

// judgeHeads compares a peer's signed heads with this node's ledger.
func (s *Cosigner) judgeHeads(node string, response *custodyv1.HeadsResponse) {
	policy, err := s.ledger.Policy()
	if err != nil {
		return
	}

	// The peer's own head can only raise an alarm or yield evidence, because one node's word must not stop this
	// node.
	if own, _, err := signedBy(policy, node, response.Own); err == nil {
		s.compare(node, own)
		s.wentBack(node, own)
	}

	// A final checkpoint that contradicts this ledger, directly or through a fork proof, does stop this node.
	if response.Fork != nil {
		if final, isFork := s.provenFork(policy.Checkpoint(), response.Fork); isFork {
			s.forked(node, final)
			return
		}
	}
	if len(response.Final) == 0 {
		return
	}
	note, err := checkpoint.ParseNote(response.Final)
	if err != nil {
		return
	}
	_, err = policy.Checkpoint().Verify(note)
	if isFinal := err == nil || s.wasFinalBeforeHandover(note); isFinal && s.compare(node, note) {
		s.forked(node, note)
	}
}

// wasFinalBeforeHandover reports whether the previous members made a checkpoint final while they were in force. The
// other history of a fork lacks this history's handover, so only the previous keys sign there. A recovery does not
// count as a handover, because a recovery may drop a final history on purpose.
func (s *Cosigner) wasFinalBeforeHandover(note *checkpoint.Note) bool {
	state := s.members()
	isRecovery := state.Council != nil && state.Council.Recovered == state.Since
	if state.Since == 0 || isRecovery {
		return false
	}
	_, err := state.For(note.Size).Checkpoint().Verify(note)
	return err == nil
}

// forked ends the process, because a quorum has made a head final that contradicts this node's ledger, and neither
// history is safe to build on. It stops signing at once, and saves the evidence before the process ends.
func (s *Cosigner) forked(node string, final *checkpoint.Note) {
	err := fmt.Errorf("%w: node %s has %s as final, which this node's ledger contradicts; see the evidence folder", ErrForked, node, final.Checkpoint)
	s.StopSigning(err)
	s.config.NoteFork(err)
	s.proveFork(final.Size)
	s.keepFork(final)
	s.lookInto(differing{node, final})
	s.config.Stop(err)
}

// compare reports whether a signed head contradicts this node's ledger, and raises an alarm if so. A head that is
// larger than the ledger cannot be compared yet.
func (s *Cosigner) compare(node string, note *checkpoint.Note) (contradicts bool) {
	if size, _ := s.ledger.Head(); note.Size == 0 || note.Size > size {
		return false
	}
	root, err := s.ledger.RootAt(note.Size)
	if err != nil || root == note.Root {
		return false
	}
	s.differs(node, note)
	return true
}

// noteFinal remembers which peers cosigned a final note, so that a restarted peer can be told what it once signed.
// It also keeps this node's later cosignatures from being dated before its line in the note.
func (s *Cosigner) noteFinal(final *checkpoint.Note) {
	policy, err := s.ledger.Policy()
	if err != nil {
		return
	}
	for _, n := range policy.Nodes {
		at, err := policy.CosignerKey(n).Verify(final)
		switch {
		case err != nil:
		case n.ID == s.node:
			s.notBefore(at)
		default:
			s.notes.remember(n.ID, final)
		}
	}
}

// measure follows the ledger's growth and the final checkpoints.
func (s *Cosigner) measure() {
	m := measurement{cosigner: s, began: time.Now()}
	for s.pause(leadPoll) {
		m.look(time.Now())
	}
}

// grownMax bounds the heads whose time is measured; past it they are passed over.
const grownMax = 1024

// measurement is the state of measure's goroutine.
type measurement struct {
	cosigner *Cosigner
	began    time.Time
	size     uint64
	final    uint64
	note     *checkpoint.Note // the last final one
	grown    []grown          // not final yet
	finalAt  time.Time
}

type grown struct {
	size uint64
	at   time.Time
}

func (m *measurement) look(now time.Time) {
	s := m.cosigner
	size, _ := s.ledger.Head()
	if size > m.size {
		// What was there when this process began has no time that could be measured.
		if m.size > 0 && len(m.grown) < grownMax {
			m.grown = append(m.grown, grown{size, now})
		}
		m.size = size
	}
	final, _, err := s.final()
	if err == nil && final != nil && final != m.note {
		m.final, m.note, m.finalAt = final.Size, final, now
		s.noteFinal(final)
		s.checkWitnesses(final)
		s.status.note(final, s.clock())
		for len(m.grown) > 0 && m.grown[0].size <= final.Size {
			s.metrics.commitFinal.Observe(now.Sub(m.grown[0].at).Seconds())
			m.grown = m.grown[1:]
		}
	}
	since := m.finalAt
	if since.IsZero() {
		since = m.began
	}
	s.metrics.finalAge.Set(now.Sub(since).Seconds())
	m.judge(now, since)
}

// judge raises the alarm over a final checkpoint that does not come. Readiness
// is not touched: the ledger takes and serves entries all the same.
func (m *measurement) judge(now, since time.Time) {
	s := m.cosigner
	waits := since
	if len(m.grown) > 0 && m.grown[0].at.After(since) {
		waits = m.grown[0].at
	}
	if m.size <= m.final || now.Sub(waits) < lateAfter {
		s.alarms.clear(AlarmLate, "")
		return
	}
	alarm := fmt.Sprintf("the ledger has %d entries, the last final checkpoint covers %d; none has come for more than %v", m.size, m.final, lateAfter)
	if leader := s.ledger.Leader(); leader != "" {
		alarm += fmt.Sprintf(". Node %s leads; if enough nodes are ready to sign and it does not ask them, see `custody gov set-aside`", leader)
	}
	s.alarms.raise(AlarmLate, "", alarm)
}
