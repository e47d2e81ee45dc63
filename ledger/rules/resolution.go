package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SetAsideMax is the longest time for which one order keeps a node from leading.
const SetAsideMax = 24 * time.Hour

// Resolve appends the entry of an activation or a recovery record, or says why it may not
// stand here, with nothing changed. Root is that of the ledger up to here. A recovery has
// its own time, so that every node builds the same entry without a leader.
//
// The reason ledger.RulesUnknown means that the associations did decide on rules which this
// program does not know. The caller must stop, and show the message.
func (s *Sequencer) Resolve(genesis *ledger.Genesis, resolution []byte, root merkle.Hash, at uint64) (Sequenced, *ledger.Rejection) {
	r, motion, rejection := ledger.DecodeResolution(resolution)
	if rejection != nil {
		return Sequenced{}, rejection
	}
	entry := &ledger.Entry{Links: s.state.Policy().Links(), Resolution: resolution}
	j := s.judgeAt(cmp.Or(motion.GetRecover().GetAtMs(), at))
	switch what := motion.What.(type) {
	case *custodyv1.Motion_Activate:
		entry.Kind = ledger.KindActivation
		rejection = j.activate(genesis, s.ledger, r, Release{what.Activate.Version, what.Activate.Release})
	case *custodyv1.Motion_Recover:
		entry.Kind = ledger.KindRecovery
		rejection = j.recover(genesis, s.ledger, r, what.Recover, root)
	default:
		rejection = ledger.Reject(ledger.ResolutionInvalid, "an order that sets a leader aside is not recorded")
	}
	if rejection != nil {
		return Sequenced{}, rejection
	}
	return s.finish(j, entry, ledger.ResolutionInvalid)
}

// activate brings the next rules version into force. The votes for version 2 come with the resolution, because
// version 1 cannot record such a vote. Later versions need an enacted proposal; but see needsNoProposal.
func (j *judge) activate(genesis *ledger.Genesis, id ledger.LedgerID, r ledger.Resolution, next Release) *ledger.Rejection {
	state := j.state.Policy()
	isAdopted := state.Council != nil && (state.Council.NextRules == next || needsNoProposal(genesis, state.InForce, next))
	switch {
	case next.Version != state.RulesVersion()+1:
		return ledger.Reject(ledger.ResolutionInvalid, "it activates rules version %d, and version %d is in force", next.Version, state.RulesVersion())
	case state.Council != nil && (!isAdopted || len(r.Votes) > 0):
		return ledger.Reject(ledger.ResolutionInvalid, "rules version %d of release %s needs an adopted proposal, and no other votes", next.Version, next.Name)
	case next.Version > ledger.RulesVersionNewest:
		return ledger.Reject(ledger.RulesUnknown, "from entry %d on the ledger follows rules version %d; install release %s or later", j.index, next.Version, next.Name)
	case state.Council != nil:
		j.activateProposed(state.At(j.now), next)
		return nil
	case state.Adopted != nil:
		return ledger.Reject(ledger.PolicyPending, "the policy that entry %d adopted is not in force yet; activate after its handover", state.AdoptedAt)
	}
	if rejection := j.count(id, r, state.InForce.Quorum, true); rejection != nil {
		return rejection
	}
	state.InForce, state.Proposals = genesis.Members(state.InForce), nil
	state.Council = &Council{Rules: next, Activated: j.index, Cluster: 1}
	j.putCouncil(state)
	return nil
}

// needsNoProposal reports whether a shop on its own activates rules version 5 or a later one. Such a shop discarded
// its governance key at the founding, so it cannot vote, and nobody else depends on its rules.
func needsNoProposal(genesis *ledger.Genesis, policy ledger.Policy, next Release) bool {
	return next.Version >= ledger.RulesVersion5 && selfkept.Is(genesis.Name) && len(policy.Associations) == 1
}

// activateProposed brings the rules of an enacted proposal into force. Open proposals that
// name rules end, because they name this version.
func (j *judge) activateProposed(state PolicyState, next Release) {
	c := state.Council
	c.Rules, c.NextRules = next, Release{}
	c.Open = without(c.Open, func(p Proposal) bool { return p.Actions.Rules.Version > 0 })
	j.putCouncil(state)
}

// CheckSetAside gives the order in a resolution if a quorum of today's members signed it
// and it has not ended at a time. It may not have begun yet.
func CheckSetAside(view View, id ledger.LedgerID, resolution []byte, now uint64) (*custodyv1.SetAside, *ledger.Rejection) {
	r, motion, rejection := ledger.DecodeResolution(resolution)
	order, policy := motion.GetSetAside(), view.Policy().InForce
	// The head of a node that is only adopted can block finality too.
	_, known := ledger.Policy{Nodes: view.Policy().Nodes()}.Node(order.GetNodeId())
	switch {
	case rejection != nil:
		return nil, rejection
	case order == nil:
		return nil, ledger.Reject(ledger.ResolutionInvalid, "it is not an order that sets a leader aside")
	case !known:
		return nil, ledger.Reject(ledger.UnknownNode, "the policy has no node %s", order.NodeId)
	case order.UntilMs <= order.FromMs || order.UntilMs > later(order.FromMs, SetAsideMax):
		return nil, ledger.Reject(ledger.ResolutionInvalid, "an order holds for at most %d hours", SetAsideMax/time.Hour)
	case now > order.UntilMs:
		return nil, ledger.Reject(ledger.EventExpired, "the order ended at %s", date(order.UntilMs))
	}
	j := &judge{state: newOverlay(view), now: now}
	if rejection := j.count(id, r, policy.Quorum, false); rejection != nil {
		return nil, rejection
	}
	return order, nil
}

// count checks that a resolution has the needed votes, each from a different member with a node. One invalid vote
// refuses the whole resolution. With namesKeys, each vote also registers its association's recovery key.
func (j *judge) count(id ledger.LedgerID, r ledger.Resolution, needed uint32, namesKeys bool) *ledger.Rejection {
	var voters []ledger.PartyID
	for i, signed := range r.Votes {
		event, rejection := ReadVote(id, r, signed)
		if rejection == nil && slices.Contains(voters, event.Party) {
			rejection = ledger.Reject(ledger.AlreadyApproved, "its association has voted already")
		}
		if rejection == nil {
			voter := judge{state: j.state, event: event, index: j.index, now: j.now}
			rejection = voter.vote(namesKeys)
		}
		if rejection != nil {
			return ledger.Reject(rejection.Reason, "vote %d: %s", i+1, rejection.Message)
		}
		voters = append(voters, event.Party)
	}
	if len(voters) < int(needed) {
		return ledger.Reject(ledger.VotesMissing, "%d associations have voted, and %d must", len(voters), needed)
	}
	return nil
}

// ReadVote verifies that an event is a signed vote for a resolution's motion on a ledger.
// Whose keys signed it is for the caller to judge.
func ReadVote(id ledger.LedgerID, r ledger.Resolution, signed ledger.SignedEvent) (*ledger.Event, *ledger.Rejection) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersion2, signed)
	if rejection != nil {
		return nil, rejection
	}
	if _, rejections := ledger.Verify(sign.NewVerifier(0), []*ledger.Event{event}); rejections[0] != nil {
		return nil, rejections[0]
	}
	if event.Ledger != id {
		return nil, ledger.Reject(ledger.WrongLedger, "it is signed for ledger %s, this is ledger %s", event.Ledger, id)
	}
	if vote, ok := event.Body.(*custodyv1.Vote); !ok || [32]byte(vote.Motion) != r.MotionID() || event.Group != nil {
		return nil, ledger.Reject(ledger.ResolutionInvalid, "it is not a vote for this motion")
	}
	return event, nil
}

// vote checks the expiry and the signers of one vote, and with namesKey registers the recovery key in it.
func (j *judge) vote(namesKey bool) *ledger.Rejection {
	body := j.event.Body.(*custodyv1.Vote)
	switch {
	case j.now > j.event.NotAfter:
		return ledger.Reject(ledger.EventExpired, "it held until %s; sign it again", date(j.event.NotAfter))
	case namesKey != (len(body.RecoveryKey) > 0):
		return ledger.Reject(ledger.ResolutionInvalid, "a vote for rules version 2 names a recovery key, and no other vote does")
	}
	row := j.rule()
	for _, gate := range []func(rule) *ledger.Rejection{j.acting, j.newKeys, j.signers} {
		if rejection := gate(row); rejection != nil {
			return rejection
		}
	}
	if rejection := j.hasNode(j.state.Policy()); rejection != nil {
		return rejection
	}
	if namesKey {
		j.replaceKeys(j.party, isRecovery, associationRecoveryKey(j.introduced[0], j.party.ID, j.index))
	}
	return nil
}

func voteAlone() *ledger.Rejection {
	return ledger.RejectField(ledger.ResolutionInvalid, "vote", "a vote is not recorded by itself; add it to the file of its motion")
}
