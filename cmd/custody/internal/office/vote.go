package office

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// UnknownProposal is the code of the error that a vote is about no proposal that can be shown.
const UnknownProposal fault.Code = "unknown-proposal"

// VotePlan is a proposal, an approval or a withdrawal that is not signed yet.
type VotePlan struct {
	Lead     string    // This approves:
	Lines    Sentences // what follows from it
	Proposal *Proposal // that it is about; nil for a new one
	// Obstacle, if set, is why CommitVote will refuse.
	Obstacle error
	Body     proto.Message
	// Rules is the rules version that the plan votes for, or 0. Front ends then show Service.LockedOut.
	Rules uint32
}

// Votes reads the members and their proposals.
func (s *Service) Votes(ctx context.Context) (*VoteState, error) {
	return ReadVoteState(ctx, s.Account, s.Client)
}

// AwaitedVotes returns the open proposals that the association has a vote on, and has not approved.
func (s *Service) AwaitedVotes(ctx context.Context) ([]*Proposal, error) {
	own, err := s.Account.OwnAssociation(ctx, s.Client)
	if err != nil {
		return nil, err
	}
	state, err := s.Votes(ctx)
	if err != nil {
		return nil, err
	}
	if _, votes := state.InForce.NodeOf(own.Name); !votes {
		return nil, nil
	}
	return slices.DeleteFunc(state.Report().Proposals, func(p *Proposal) bool { return p.ApprovedBy(own.Name) }), nil
}

// ApprovedBy reports whether the association of that name has approved.
func (p *Proposal) ApprovedBy(name string) bool { return slices.Contains(p.Approvals, name) }

// Meaning says what the proposal changes, under any rules version.
func (p *Proposal) Meaning() Sentences { return p.meaning().full }

func (p *Proposal) meaning() (m meaning) {
	if p.Changes != nil {
		return meaning{full: p.Changes, brief: p.briefChanges}
	}
	if k := p.NewKeys; k != nil {
		m.say("Node %s gets new keys.", k.Node)
		m.full.Add("  log key        %s", k.LogKey)
		m.full.Add("  cosigner key   %s", k.CosignerKey)
		m.full.Add("  statement key  %s", k.Statement)
	}
	m.say("The quorum is %d.", p.Quorum)
	return m
}

// Headline says who proposes what, without keys and addresses.
func (p *Proposal) Headline() string {
	return cmp.Or(p.Proposer, "An association") + " proposes: " + strings.Join(p.meaning().brief, " ")
}

// PlanPolicy plans to propose a quorum, or new keys of the proposer's node, under any rules version.
// A quorum of 0 stays as it is, and node may be nil.
func (s *VoteState) PlanPolicy(proposer string, quorum uint32, node *ledger.PolicyNode) (*VotePlan, error) {
	body := &custodyv1.PolicyPropose{Base: s.NodePolicy.Id, Quorum: cmp.Or(quorum, s.NodePolicy.Quorum)}
	if node != nil {
		body.Node = keysOf(*node)
	}
	return s.planActions(proposer, rules.Actions{Quorum: body.Quorum, NodeKeys: node}, body)
}

// PlanProposal plans to propose a change of members or rules. It needs rules version 2.
func (s *VoteState) PlanProposal(proposer string, body *custodyv1.MembersPropose) (*VotePlan, error) {
	actions, rejection := rules.ActionsOf(body)
	if rejection != nil {
		return nil, RefusalOf(rejection)
	}
	return s.planActions(proposer, actions, body)
}

// PlanConfidential plans to propose confidential trade.
func (s *VoteState) PlanConfidential(proposer string) (*VotePlan, error) {
	switch {
	case s.RulesVersion() < ledger.RulesVersion4:
		return nil, fault.New(fault.Invalid, "",
			"confidential trade needs rules version 4, and the ledger has version %d; vote for the next rules first", s.RulesVersion())
	case s.ConfidentialFrom() != 0:
		return nil, fault.New(fault.Invalid, "", "trade is confidential already")
	}
	return s.PlanProposal(proposer, &custodyv1.MembersPropose{Confidential: true})
}

// PlanExpulsion plans to propose that an association, or only its node, is removed.
func (s *VoteState) PlanExpulsion(proposer string, target client.Association, nodeOnly bool) (*VotePlan, error) {
	if !nodeOnly {
		return s.PlanProposal(proposer, &custodyv1.MembersPropose{RemoveAssociation: target.Name})
	}
	node, err := s.NodeOf(target.ID)
	if err != nil {
		return nil, err
	}
	return s.PlanProposal(proposer, &custodyv1.MembersPropose{RemoveNode: node.ID})
}

func (s *VoteState) planActions(proposer string, actions rules.Actions, body proto.Message) (*VotePlan, error) {
	next, rejection := actions.Policy(s.InForce)
	if rejection != nil {
		return nil, RefusalOf(rejection)
	}
	lines := append(changes(actions, proposer).full, consequences(next)...)
	if s.HasOneVoter() {
		lines.Add("No other association votes, so your signature adopts this at once.")
	}
	return &VotePlan{Lead: "This proposes, in the name of your association:", Lines: lines, Body: body, Rules: actions.Rules.Version}, nil
}

// HasOneVoter reports whether a single association decides every vote.
func (s *VoteState) HasOneVoter() bool { return len(s.InForce.Nodes) == 1 }

// PlanApproval plans to approve a proposal.
func (s *VoteState) PlanApproval(id ledger.EventID) *VotePlan {
	plan := s.planAbout(id, "This approves:", &custodyv1.PolicyApprove{Proposal: id[:]})
	if plan.Proposal != nil {
		plan.Rules = plan.Proposal.Rules
	}
	return plan
}

// PlanVoteWithdrawal plans to withdraw a proposal, or the approval of another's.
func (s *VoteState) PlanVoteWithdrawal(id ledger.EventID) *VotePlan {
	const lead = "This ends the proposal if it is yours, and otherwise takes back your approval:"
	return s.planAbout(id, lead, &custodyv1.ProposalWithdraw{Proposal: id[:]})
}

func (s *VoteState) planAbout(id ledger.EventID, lead string, body proto.Message) *VotePlan {
	plan, g := &VotePlan{Lead: lead, Body: body}, s.Report()
	for _, p := range append(g.Proposals, g.Adopted) {
		if p != nil && p.Event == id.String() {
			plan.Proposal = p
			plan.Lines = slices.Concat(p.Meaning(), p.Consequences)
			return plan
		}
	}
	plan.Lines = Sentences{"  Attention: this event is no open proposal, or is not final yet. What it changes cannot be shown."}
	plan.Obstacle = fault.New(UnknownProposal, "", "this proposal is not open any more, or is not final yet; look at the votes again")
	return plan
}

// CommitVote signs and records a plan, and waits a while until it is final.
func (s *Service) CommitVote(ctx context.Context, p *VotePlan) error {
	if p.Obstacle != nil {
		return p.Obstacle
	}
	session, err := s.Account.SessionWith(s.Client)
	if err != nil {
		return err
	}
	event, err := session.Sign(p.Body)
	if err != nil {
		return err
	}
	receipt, err := session.Append(ctx, event)
	if err == nil {
		s.Account.Journal(s.Client, event, receipt)
		_, _ = s.Votes(ctx) // it is recorded, whether or not the proof comes in time
	}
	return err
}

// RefusalOf returns the error that the ledger would answer with, before anything is signed.
func RefusalOf(r *ledger.Rejection) error {
	return &client.Refused{Reason: r.Reason, Field: r.Field, Message: r.Message}
}
