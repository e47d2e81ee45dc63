package association

import (
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var proposalID = site.Field{Name: "proposal", Type: "hidden", Required: true}

var voteForms = []*form{
	{Name: "approve", Title: "Approve a proposal", Button: site.LookAgain, run: approveProposal, Fields: []site.Field{proposalID}},
	{Name: "withdraw-vote", Title: "Withdraw a vote", Button: site.LookAgain, run: withdrawVote, Fields: []site.Field{proposalID}},
	{Name: "quorum", Title: "Propose a quorum", Button: "Continue", run: proposeQuorum,
		Note:   "The quorum is the number of associations that make an entry final and carry a vote.",
		Fields: []site.Field{{Name: "quorum", Label: "Number of associations", Type: "number", Required: true, Wide: true}}},
	{Name: "rules", Title: "Propose the next rules", Button: "Continue", run: proposeRules,
		Note: "Once the proposal is adopted, every association updates its node. Then one operator activates the rules by a command."},
	{Name: "confidential", Title: "Propose confidential trade", Button: "Continue", run: proposeConfidential,
		Note: "Buyers then no longer see a seller's suppliers or other customers. The next page says what dealers lose."},
	{Name: "expel", Title: "Propose to expel an association", Button: "Continue", run: proposeExpulsion, complete: offerAssociations,
		Note: "This takes the whole quorum.",
		Fields: []site.Field{
			{Name: "association", Label: "Association", Verbatim: true, Required: true, Wide: true},
			{Name: "node-only", Label: "Remove only its node, so that it stays a member without a vote", Choices: []string{"false", "true"}, Wide: true},
		}},
}

// votesPage has the proposals and the members.
type votesPage struct {
	*office.Governance
	Own          string
	NoLeader     bool
	RulesAdopted bool // they wait for their activation
	NewerRules   bool // can be proposed
}

func (v *visit) showVotes() error {
	state, err := v.desk.service.Votes(v.R.Context())
	if err != nil {
		return err
	}
	p := votesPage{Governance: state.Report(), Own: v.desk.association.Name, NoLeader: state.NoLeader}
	if state.Council != nil {
		p.RulesAdopted = state.Council.NextRules.Version > p.Rules
		p.NewerRules = !p.RulesAdopted && p.Rules < ledger.RulesVersionNewest
	}
	return v.Render("office-votes", "Votes", p)
}

func approveProposal(t *task) error {
	return t.vote("Your approval is recorded.", func(s *office.VoteState) (*office.VotePlan, error) {
		return s.PlanApproval(site.Parsed(t, "proposal", ledger.ParseEventID)), t.Invalid
	})
}

func withdrawVote(t *task) error {
	return t.vote("It is withdrawn.", func(s *office.VoteState) (*office.VotePlan, error) {
		return s.PlanVoteWithdrawal(site.Parsed(t, "proposal", ledger.ParseEventID)), t.Invalid
	})
}

const proposalRecorded = "Your proposal is recorded, with your own approval. The other associations find it in their inboxes."

func proposeQuorum(t *task) error {
	quorum, err := strconv.ParseUint(t.Values["quorum"], 10, 32)
	if err != nil || quorum == 0 {
		return fault.New(fault.Invalid, "quorum", "expected a number such as 3")
	}
	return t.vote(proposalRecorded, func(s *office.VoteState) (*office.VotePlan, error) {
		if uint32(quorum) == s.InForce.Quorum {
			return nil, fault.New(fault.Invalid, "quorum", "the quorum is %d already", quorum)
		}
		return s.PlanPolicy(t.desk.association.Name, uint32(quorum), nil)
	})
}

func proposeRules(t *task) error {
	if err := t.Account.NeedVersion2(t.Ctx, "a vote on rules"); err != nil {
		return err
	}
	return t.vote(proposalRecorded, func(s *office.VoteState) (*office.VotePlan, error) {
		if s.RulesVersion() >= ledger.RulesVersionNewest {
			return nil, fault.New(fault.Invalid, "", "the ledger has the newest rules that this program knows")
		}
		next := &custodyv1.RulesRelease{Version: s.RulesVersion() + 1, Release: version.Release()}
		return s.PlanProposal(t.desk.association.Name, &custodyv1.MembersPropose{Rules: next})
	})
}

func proposeConfidential(t *task) error {
	return t.vote(proposalRecorded, func(s *office.VoteState) (*office.VotePlan, error) {
		return s.PlanConfidential(t.desk.association.Name)
	})
}

func proposeExpulsion(t *task) error {
	if err := t.Account.NeedVersion2(t.Ctx, "an expulsion"); err != nil {
		return err
	}
	target, err := t.Account.Association(t.Ctx, t.Values["association"])
	if err != nil {
		return fault.At("association", err)
	}
	return t.vote(proposalRecorded, func(s *office.VoteState) (*office.VotePlan, error) {
		return s.PlanExpulsion(t.desk.association.Name, target, t.Values["node-only"] == "true")
	})
}

// vote shows a plan, and signs it once that is confirmed.
func (t *task) vote(done string, planOf func(*office.VoteState) (*office.VotePlan, error)) error {
	t.Back = site.BackLink{Address: "votes", Text: "Back to the votes"}
	if !t.desk.signs {
		return errReadOnly
	}
	state, err := t.Office().Votes(t.Ctx)
	if err != nil {
		return err
	}
	plan, err := planOf(state)
	if err != nil {
		return err
	}
	if plan.Obstacle != nil {
		return plan.Obstacle
	}
	r := site.Review{Lead: plan.Lead, Lines: slices.Clone(plan.Lines)}
	if plan.Rules > 0 {
		r.Lines = append(r.Lines, t.Office().LockedOut(t.Ctx, plan.Rules)...)
	}
	if p := plan.Proposal; p != nil {
		r.Facts.Add("Proposed by", p.Proposer)
		r.Facts.Add("Approved by", listOf(p.Approvals))
	}
	if err := t.AgreeToSign(r); err != nil {
		return err
	}
	if err := t.Office().CommitVote(t.Ctx, plan); err != nil {
		return err
	}
	t.Text = done
	if plan.Proposal == nil && state.HasOneVoter() {
		t.Text = "Your proposal is recorded and adopted, since no other association votes."
	}
	return nil
}

func listOf(names []string) string { return telling.List(names, "and") }
