package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A vote is proven once it is final, so commands wait a little for the latest one.
const (
	proofPatience = 3 * time.Second
	proofPause    = 50 * time.Millisecond
)

// state is what is proven of the members, and what one node says beyond that.
type state struct {
	client.Members
	policy   *custodyv1.GetPolicyResponse
	progress *custodyv1.GetProgressResponse // nil from a follower or an older node
}

// fetchState works without a leader too: that is when people need it most.
func fetchState(ctx context.Context, a *cli.App, c *client.Client) (s *state, err error) {
	s = &state{}
	if s.Members, err = c.AskMembers(ctx); err != nil {
		return nil, err
	}
	soon, cancel := context.WithTimeout(ctx, a.Timeout/3)
	defer cancel()
	if s.policy, err = c.GetPolicy(soon, client.Linearizable); err != nil {
		if s.policy, err = c.GetPolicy(ctx, client.Stale); err != nil {
			return nil, err
		}
		fmt.Fprintln(a.Err, "Attention: no leader answers, so the latest votes may be missing.")
	}
	err = s.awaitProof(ctx, c)
	s.PolicyState = s.At(max(s.policy.ReadAt.GetLedgerTimeMs(), uint64(a.Now().UnixMilli())))
	return s, err
}

func (s *state) awaitProof(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, proofPatience)
	defer cancel()
	s.progress, _ = c.Progress(ctx)
	for s.unproven() && ctx.Err() == nil {
		time.Sleep(proofPause)
		if _, _, err := c.PolicyBundle(ctx); errors.Is(err, client.ErrTampered) {
			return err
		}
		s.Members = c.Members()
	}
	return nil
}

// unproven tells whether the node has a change that is not final yet.
func (s *state) unproven() bool {
	return rules.Revision{Cluster: s.progress.GetCluster(), Index: s.progress.GetChangedIndex()}.After(s.Revision())
}
