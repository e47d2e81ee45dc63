package office

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A vote is proven once it is final, so commands wait a little for the latest one.
const (
	ProofTimeout  = 3 * time.Second
	ProofInterval = 50 * time.Millisecond
)

// VoteState is what is proven of the members, and what one node says beyond that.
type VoteState struct {
	client.Members
	NodePolicy   *custodyv1.GetPolicyResponse
	NodeProgress *custodyv1.GetProgressResponse // nil from a follower
	NoLeader     bool                           // the latest votes may be missing
	Advice       VoteAdvice
}

// VoteAdvice has a front end's next steps. Each ends a sentence, and may be empty.
type VoteAdvice struct{ NoNode, NoRecoveryKey, RulesAdopted string }

// ReadVoteState works without a leader too: that is when people need it most.
func ReadVoteState(ctx context.Context, a *account.Account, c *client.Client) (s *VoteState, err error) {
	s = &VoteState{}
	if s.Members, err = c.AskMembers(ctx); err != nil {
		return nil, err
	}
	soon, cancel := context.WithTimeout(ctx, a.Timeout/3)
	defer cancel()
	if s.NodePolicy, err = c.GetPolicy(soon, client.Linearizable); err != nil {
		if s.NodePolicy, err = c.GetPolicy(ctx, client.Stale); err != nil {
			return nil, err
		}
		s.NoLeader = true
	}
	err = s.awaitProof(ctx, c)
	s.PolicyState = s.At(max(s.NodePolicy.ReadAt.GetLedgerTimeMs(), uint64(a.Now().UnixMilli())))
	return s, err
}

func (s *VoteState) awaitProof(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, ProofTimeout)
	defer cancel()
	s.NodeProgress, _ = c.Progress(ctx)
	for s.unproven() && ctx.Err() == nil {
		time.Sleep(ProofInterval)
		if _, _, err := c.PolicyBundle(ctx); errors.Is(err, client.ErrTampered) {
			return err
		}
		s.Members = c.Members()
	}
	return nil
}

// unproven reports whether the node knows a change of members that the proof lacks.
func (s *VoteState) unproven() bool {
	return rules.Revision{Cluster: s.NodeProgress.GetCluster(), Index: s.NodeProgress.GetChangedIndex()}.After(s.Revision())
}

// NodeOf returns the node of an association.
func (s *VoteState) NodeOf(party ledger.PartyID) (ledger.PolicyNode, error) {
	node, ok := s.InForce.NodeOf(s.Name(party))
	if !ok {
		return node, fmt.Errorf("%s has no node%s", s.Name(party), s.Advice.NoNode)
	}
	return node, nil
}
