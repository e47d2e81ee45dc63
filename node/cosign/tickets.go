package cosign

import (
	"crypto/rand"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Tickets let a node restart while a peer is away.
//
// A starting node cannot tell whether its disk is an old image, so it needs every peer's word on what it has signed.
// Suppose that C is away, and A and B go on. A gets a ticket from B, its holder. From then on, A cosigns only heads that
// B has shown. As long as B still holds that ticket, B therefore knows all that A has signed, and A can start on B's word.
//
// Section 10 of the specification has the rules, and the models in scripts/model check them.

const (
	// missedAfter is how long a peer must have been silent before the other nodes give each other tickets.
	missedAfter = 10 * time.Second
	// ticketsPeriod is how often a node reviews its tickets.
	ticketsPeriod = time.Second
	// ticketBytesMax bounds a ticket that a peer has issued.
	ticketBytesMax = 64
)

// tickets is what a node knows about tickets beyond its saved data. One mutex orders the hearing of peers, the storing
// and deleting of tickets, and the check before a cosignature. It is held while tickets are written to disk.
type tickets struct {
	mu sync.Mutex
	// began is when this process started, and heard is when each peer last sent a question, request or answer.
	began time.Time
	heard map[string]time.Time

	// missing lists the silent peers while this node asks for tickets, and offered has the tickets that have come so far.
	missing []string
	offered map[string]string

	// boundTo lists the holders while this node may cosign only what one of them has shown. The binding outlasts
	// this node's own copy of the tickets, because an image of its disk may still have that copy.
	boundTo []string
	// agreed has the holders that have confirmed this node's saved tickets since its start.
	agreed map[string]bool
}

func (t *tickets) init(own map[string]string) {
	t.began, t.heard = time.Now(), map[string]time.Time{}
	t.offered, t.agreed = map[string]string{}, map[string]bool{}
	t.boundTo = slices.Sorted(maps.Keys(own))
}

// misses reports whether a peer has been silent for missedAfter. The caller holds mu.
func (t *tickets) misses(node string) bool {
	last, isHeard := t.heard[node]
	if !isHeard {
		last = t.began
	}
	return time.Since(last) >= missedAfter
}

// stopAsking forgets the tickets that are not stored yet. The caller holds mu.
func (t *tickets) stopAsking() {
	t.missing = nil
	clear(t.offered)
}

// noteHeard must be called for each message of a peer, after the message's head is noted and before it is answered.
// After an error, the message must not be answered.
func (s *Cosigner) noteHeard(node string) error {
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	return s.noteHeardLocked(node)
}

// noteHeardLocked deletes this node's tickets unless the peer is a holder. Otherwise this node could restart without
// that peer, and forget the head that it has just heard.
func (s *Cosigner) noteHeardLocked(node string) error {
	s.tickets.heard[node] = time.Now()
	if slices.Contains(s.tickets.boundTo, node) {
		return nil
	}
	return s.deleteOwnTickets()
}

// deleteOwnTickets deletes this node's copy of its tickets, and asks the holders to delete theirs. The node stays bound
// until one of them has done so. The caller holds tickets.mu.
func (s *Cosigner) deleteOwnTickets() error {
	if len(s.saved.get().Own) == 0 {
		return nil
	}
	if err := s.saved.update(func(data *saved) { data.Own = nil }); err != nil {
		return err
	}
	clear(s.tickets.agreed)
	s.logger.Info("deleted own tickets; a restart needs every peer again", "holders", s.tickets.boundTo)
	for _, holder := range s.tickets.boundTo {
		s.askHeadOnly(holder)
	}
	return nil
}

// ticketFor returns what a question to a peer carries: this node's ticket from that peer, or else the missing peers if
// this node asks for a ticket.
func (s *Cosigner) ticketFor(node string) (ticket string, missing []string) {
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	if ticket, isStored := s.saved.get().Own[node]; isStored {
		return ticket, nil
	}
	if ticket, isOffered := s.tickets.offered[node]; isOffered {
		return ticket, nil
	}
	return "", s.tickets.missing
}

// answerTicket is the holder's part. It returns the ticket that this node holds for the caller once it has handled the
// question, or "". Any ticket that the question does not carry is deleted first, so an old image finds no holder.
func (s *Cosigner) answerTicket(caller string, request *custodyv1.HeadsRequest) (string, error) {
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	if err := s.noteHeardLocked(caller); err != nil {
		return "", err
	}
	held, ticket := s.saved.get().Held[caller], ""
	switch {
	case held != "" && held == request.GetTicket():
		ticket = held
	case s.missesAll(request.GetMissing()) && s.ledger.Live() == nil: // a holder that cannot cosign would only bind the caller
		ticket = rand.Text()
	}
	if ticket == held {
		return ticket, nil
	}
	return ticket, s.saved.update(func(data *saved) {
		others := data.Held
		data.Held = map[string]string{}
		maps.Copy(data.Held, others)
		if data.Held[caller] = ticket; ticket == "" {
			delete(data.Held, caller)
		}
	})
}

// missesAll reports whether nodes has only members that this node misses, and at least one. The caller holds tickets.mu.
func (s *Cosigner) missesAll(nodes []string) bool {
	if len(nodes) == 0 {
		return false
	}
	members := s.comparedNodes(s.members())
	return !slices.ContainsFunc(nodes, func(node string) bool { return !slices.Contains(members, node) || !s.tickets.misses(node) })
}

// noteTicket takes the ticket in a peer's answer, which is "" if the peer holds none for this node.
func (s *Cosigner) noteTicket(node, ticket string) error {
	t := &s.tickets
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := s.noteHeardLocked(node); err != nil {
		return err
	}
	isHolder := slices.Contains(t.boundTo, node)
	switch {
	case isHolder && ticket == "":
		// A start needs every holder, so no image of this node can use these tickets any more.
		if err := s.deleteOwnTickets(); err != nil {
			return err
		}
		t.boundTo = nil
	case isHolder:
		t.agreed[node] = ticket == s.saved.get().Own[node]
	case len(t.missing) > 0 && ticket != "" && len(ticket) <= ticketBytesMax:
		t.offered[node] = ticket
	default:
		delete(t.offered, node)
	}
	return nil
}

// keepTickets regularly gets tickets if this node needs them, and gives up those that no longer fit.
func (s *Cosigner) keepTickets() {
	for s.pause(ticketsPeriod) {
		s.pulse.beat(time.Now())
		if err := s.reviewTickets(); err != nil {
			s.logger.Debug("tickets are unchanged", "error", err)
		}
		if !s.HasJustWoken() {
			s.judgeHolders()
		}
	}
}

func (s *Cosigner) reviewTickets() error {
	members, maySign := s.members(), s.maySignNow()
	t := &s.tickets
	t.mu.Lock()
	defer t.mu.Unlock()
	var present, missing []string
	for _, node := range s.comparedNodes(members) {
		if t.misses(node) {
			missing = append(missing, node)
		} else {
			present = append(present, node)
		}
	}
	if len(t.boundTo) > 0 {
		if areOutdated(t.boundTo, present, missing, members) {
			return s.deleteOwnTickets()
		}
		return nil
	}

	needsTickets := len(missing) > 0 && quorumsMayShareOneNode(members)
	hasHolders := completeQuorum(present, members) && !slices.ContainsFunc(present, s.config.IsSetAside)
	if !maySign || !needsTickets || !hasHolders {
		t.stopAsking()
		return nil
	}
	t.missing = missing
	own := map[string]string{}
	for _, node := range present {
		if ticket, isOffered := t.offered[node]; isOffered {
			own[node] = ticket
		} else {
			s.askHeadOnly(node)
		}
	}
	if len(own) < len(present) {
		return nil
	}

	// A restart forgets the heads of the missing peers, so the ledger that is saved with the tickets must contain them.
	if err := s.requireHeads(s.headsThatCount()); err != nil {
		return err
	}
	if err := s.saved.update(func(data *saved) { data.Own = own }); err != nil {
		return err
	}
	t.stopAsking()
	t.boundTo = slices.Sorted(maps.Keys(own))
	s.logger.Info("stored tickets; a restart needs only their holders", "holders", t.boundTo, "missing", missing)
	return nil
}

// maySignNow reports whether this node runs, is in force, and knows all that it has signed before its start.
func (s *Cosigner) maySignNow() bool {
	if _, err := s.signer(); err != nil || s.ledger.Live() != nil {
		return false
	}
	size, _ := s.ledger.Head()
	hasHeardPeers := len(s.unheardMembers()) == 0
	return hasHeardPeers && s.mayRecall(size) == nil
}

// completeQuorum reports whether some peers and this node are enough for a quorum of the policy in force.
func completeQuorum(peers []string, members rules.PolicyState) bool {
	count := 1
	for _, node := range peers {
		if _, isInForce := members.InForce.Node(node); isInForce {
			count++
		}
	}
	return count >= int(members.InForce.Quorum)
}

// areOutdated reports whether a node should give up its tickets: a start needs no tickets, the missing peers have left
// the ledger, or the node can get new tickets without a holder that has gone.
func areOutdated(holders, present, missing []string, members rules.PolicyState) bool {
	isHolder := func(node string) bool { return slices.Contains(holders, node) }
	isNoHolder := func(node string) bool { return !isHolder(node) }
	remaining := slices.DeleteFunc(slices.Clone(present), isNoHolder)
	hasOnlyHolders := !slices.ContainsFunc(slices.Concat(present, missing), isNoHolder)
	canStartOver := len(remaining) < len(holders) && completeQuorum(remaining, members)
	return !quorumsMayShareOneNode(members) || hasOnlyHolders || canStartOver
}

// agreeingHolders returns the holders of this node's saved tickets if a start may rely on them: each has confirmed its
// ticket, and has a head that counts. Otherwise it returns nil.
func (s *Cosigner) agreeingHolders() []string {
	members := s.comparedNodes(s.members())
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	for _, holder := range s.tickets.boundTo {
		if !s.tickets.agreed[holder] || !slices.Contains(members, holder) || s.config.IsSetAside(holder) {
			return nil
		}
	}
	return s.tickets.boundTo
}

// holders returns the peers to which this node is bound. The caller must not change the result.
func (s *Cosigner) holders() []string {
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	return s.tickets.boundTo
}

// requireHolder returns nil if this node may cosign a stored head: it is not bound, or a holder is among the peers that
// have shown that head. It takes no more of those peers than it needs.
//
// Tickets that are saved after this call are saved beside that head, so they need no check.
func (s *Cosigner) requireHolder(shownBy iter.Seq[string]) error {
	if len(s.holders()) == 0 {
		return nil
	}
	for node := range shownBy {
		if holders := s.holders(); len(holders) == 0 || slices.Contains(holders, node) {
			return nil
		}
	}
	return fmt.Errorf("%w before a holder of its tickets has shown the head: %s", errNotSigning, strings.Join(s.holders(), ", "))
}

// silentHolders returns the holders to which this node is bound, if it misses all of them.
func (s *Cosigner) silentHolders() []string {
	s.tickets.mu.Lock()
	defer s.tickets.mu.Unlock()
	if slices.ContainsFunc(s.tickets.boundTo, func(holder string) bool { return !s.tickets.misses(holder) }) {
		return nil
	}
	return s.tickets.boundTo
}

// judgeHolders raises or clears the alarm about silent holders.
func (s *Cosigner) judgeHolders() {
	silent := s.silentHolders()
	if len(silent) == 0 {
		s.alarms.clear(AlarmHolderSilent, "")
		return
	}
	s.alarms.raise(AlarmHolderSilent, "", fmt.Sprintf("this node cosigns nothing until %s answers, which holds its ticket. If that node stays away, "+
		"read \"A node that waits for a peer\" in docs/association/runbook.md, and end the wait with `custodyd stop-waiting %s`",
		strings.Join(silent, " or "), silent[0]))
}

// leaveHolder ends the binding to one holder without that holder's answer.
func (s *Cosigner) leaveHolder(holder string) error {
	t := &s.tickets
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.boundTo, holder) {
		return nil
	}
	if err := s.deleteOwnTickets(); err != nil {
		return err
	}
	t.boundTo = slices.DeleteFunc(slices.Clone(t.boundTo), func(node string) bool { return node == holder })
	return nil
}
