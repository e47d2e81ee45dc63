package client

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PolicyBundle fetches and verifies a bundle without items, which proves every change of policy from the genesis to
// a final checkpoint. From then on, the client trusts that policy. A node could hide newer changes, so the report
// says which checkpoint the proof reaches.
func (c *Client) PolicyBundle(ctx context.Context) (file []byte, report *bundle.Report, err error) {
	_, err = c.with(ctx, asking, func(ctx context.Context, n *node) (err error) {
		if file, report, err = c.policyBundle(ctx, n); err != nil {
			return err
		}
		return c.checkFork(ctx, n, report.Note)
	})
	if err != nil {
		return nil, nil, err
	}
	return file, report, nil
}

// policyBundle fetches and adopts a node's proof of members. It compares no checkpoints, because the proof may show
// the recovery that explains a contradiction.
func (c *Client) policyBundle(ctx context.Context, n *node) ([]byte, *bundle.Report, error) {
	stream, err := n.audit.GetPolicyProof(ctx, &custodyv1.GetPolicyProofRequest{})
	if err != nil {
		return nil, nil, err
	}
	file, err := wholeBundle(n, stream.Recv)
	if err != nil {
		return nil, nil, err
	}
	report, err := c.readBundle(ctx, n, file)
	if err != nil {
		return nil, nil, err
	}
	if err := c.adopt(membersOf(file, report), report); err != nil {
		return nil, nil, n.report(ledger.NoLink, "the proof of members", err)
	}
	return file, report, nil
}

// errNoKey: something is signed with none of the keys that the client knows for its signer.
var errNoKey = errors.New("not signed with a key of a policy that is known")

// learning verifies what a node gave. Where it has no quorum or no known key, the policy that
// the client knows may have been handed over from: it asks the node to prove the one in force, and
// verifies once more if that is new to it. While the node cannot answer that, the error
// is an *answerError.
func (c *Client) learning(ctx context.Context, n *node, verify func() error) error {
	if err := c.checkMember(ctx, n); err != nil {
		return err
	}
	known := len(c.policies.all())
	err := verify()
	if !errors.Is(err, checkpoint.ErrNoQuorum) && !errors.Is(err, errNoKey) {
		return err
	}
	if _, _, failed := c.policyBundle(ctx, n); failed != nil && !isTampered(failed) {
		if a := classify(failed); a.retry {
			return &answerError{a}
		}
	}
	if len(c.policies.all()) == known {
		return err
	}
	return verify()
}

// report is the error of an answer that does not hold, and err says why. Where a node
// only could not answer what it takes to judge another answer, it is no accusation.
func (n *node) report(index uint64, what string, err error) error {
	if open := (*answerError)(nil); errors.As(err, &open) || isTampered(err) {
		return err
	}
	return &Tampered{Node: n.address, Index: index, What: what, Err: err}
}

// GetPolicy returns whose signatures make a checkpoint final, and which changes are proposed. One node supplies the
// answer, without proof; [Client.PolicyBundle] proves the policy in force.
func (c *Client) GetPolicy(ctx context.Context, consistency Consistency) (*custodyv1.GetPolicyResponse, error) {
	var response *custodyv1.GetPolicyResponse
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) (err error) {
		response, err = n.audit.GetPolicy(ctx, &custodyv1.GetPolicyRequest{Consistency: consistency.message()})
		if err == nil && len(response.GetId()) != len(ledger.PolicyID{}) {
			return n.tampered("a policy without an id")
		}
		return err
	})
	return keep(response, err)
}

// Progress returns one node's report on pending changes of associations, nodes and rules, and on what each change
// waits for.
func (c *Client) Progress(ctx context.Context) (progress *custodyv1.GetProgressResponse, err error) {
	_, err = c.with(ctx, asking, func(ctx context.Context, n *node) (err error) {
		progress, err = custodyv1.NewGovernanceServiceClient(n.checked).GetProgress(ctx, &custodyv1.GetProgressRequest{})
		return err
	})
	return keep(progress, err)
}

// SubmitResolution sends a node a resolution, which is a motion with the associations' signed votes. It either
// activates a new rules version, or bars a node from leading for a time. It is safe to repeat. With leaveBehind,
// the version is activated even if some nodes are not ready; those nodes stand still until they are upgraded.
func (c *Client) SubmitResolution(ctx context.Context, resolution []byte, leaveBehind bool) error {
	request := &custodyv1.SubmitResolutionRequest{Resolution: resolution, LeaveBehind: leaveBehind}
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) error {
		_, err := custodyv1.NewGovernanceServiceClient(n.checked).SubmitResolution(ctx, request)
		return err
	})
	return err
}
