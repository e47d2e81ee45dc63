package client

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Endorse gets the associations' endorsement of a declaration of origin, as a file and in verified form. A quorum
// signs the hash of the declaration's manifest, the caller's party and key, and the caller's relation to each of
// the goods. The file passes [signed.VerifyEndorsement].
//
// The goods are the subjects of 1 to [signed.GoodsMax] summaries. Check the relations in the result, because one
// may be [signed.Unrelated] or [signed.Outdated]. The error matches [ErrNoSummaries] if too few nodes can sign.
func (c *Client) Endorse(ctx context.Context, d signed.Declarant, goods []signed.Subject) ([]byte, *signed.Endorsement, error) {
	if len(goods) == 0 || len(goods) > signed.GoodsMax {
		return nil, nil, fmt.Errorf("a declaration has 1 to %d items, not %d", signed.GoodsMax, len(goods))
	}
	members, _, err := c.PolicyBundle(ctx)
	if err != nil {
		return nil, nil, err
	}
	runs := d.Runs(goods)
	statements := make([]bundle.Statement, len(runs))
	for i, run := range runs {
		if statements[i], err = c.endorseRun(ctx, run); err != nil {
			return nil, nil, orNoSummaries(err)
		}
	}
	file, err := signed.EncodeEndorsement(members, statements)
	if err != nil {
		return nil, nil, err
	}
	endorsement, err := signed.VerifyEndorsement(file, c.trust, d, goods)
	if err != nil {
		return nil, nil, fmt.Errorf("the nodes' keys may have changed meanwhile; try again: %w", err)
	}
	return file, endorsement, nil
}

func (c *Client) endorseRun(ctx context.Context, run signed.Run) (statement bundle.Statement, err error) {
	request, seen := &custodyv1.GetEndorsementRequest{Declaration: contract.DeclarationOf(run)}, c.FinalSeen()
	_, err = c.withAnyRelease(ctx, func(ctx context.Context, n *node) error {
		return n.checked.recent(ctx, func(ctx context.Context) (uint64, error) {
			response, err := custodyv1.NewSummaryServiceClient(n.checked).GetEndorsement(ctx, request)
			if err != nil {
				return 0, err
			}
			note, policy, _, err := c.checkFinal(ctx, n, signed.EndorsementType, response.Endorsement, seen)
			if err != nil {
				return 0, err
			}
			statement.Payload = response.Endorsement.Payload
			if at, _, err := run.Parse(statement.Payload); err != nil || at.Size != note.Size || at.Root != note.Root {
				return 0, n.tampered("an endorsement of something else").because(err)
			}
			statement.Signatures, err = contract.QuorumSignatures(policy, response.Endorsement)
			return note.Size, err
		})
	})
	return statement, err
}
