package client

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Endorse gets the associations' endorsement of a declaration of origin, as a file and in verified form. A quorum
// signs the hash of the declaration's manifest, the caller's party and key, and the caller's relation to each of
// the goods. The file passes [signed.VerifyEndorsement]. An [Issuance] tells whether it also does under a policy that
// demands a witness.
//
// The goods are the subjects of 1 to [signed.GoodsMax] summaries. Check the relations in the result, because one
// may be [signed.Unrelated] or [signed.Outdated]. The error matches [ErrNoSummaries] if the node signs none.
func (c *Client) Endorse(ctx context.Context, d signed.Declarant, goods []signed.Subject) ([]byte, *signed.Endorsement, error) {
	if len(goods) == 0 || len(goods) > signed.GoodsMax {
		return nil, nil, fmt.Errorf("a declaration has 1 to %d items, not %d", signed.GoodsMax, len(goods))
	}
	ctx, issuance, err := c.BeginIssuance(ctx)
	if err != nil {
		return nil, nil, err
	}

	// The first run chooses the size, and the other runs ask for the same size.
	runs := d.Runs(goods)
	first, err := untilWitnessed(ctx, issuance, func() (endorsedRun, *checkpoint.Note, error) {
		endorsed, err := c.endorseRun(ctx, runs[0], nil)
		return endorsed, endorsed.note, err
	})
	if err != nil {
		return nil, nil, orNoSummaries(err)
	}
	statements, last := []bundle.Statement{first.Statement}, first
	for _, run := range runs[1:] {
		// After one run has come at a later size, the rest follow that run, so that sizes never fall.
		if last, err = c.endorseRun(ctx, run, last.note); err != nil {
			return nil, nil, orNoSummaries(err)
		}
		statements = append(statements, last.Statement)
	}

	members, err := issuance.membersFor(ctx, first.note.Size, last.note.Size)
	if err != nil {
		return nil, nil, err
	}
	file, err := signed.EncodeEndorsement(members.file, statements)
	if err != nil {
		return nil, nil, err
	}
	endorsement, err := signed.VerifyEndorsement(file, c.trust, d, goods)
	if err != nil {
		return nil, nil, fmt.Errorf("the nodes' keys may have changed meanwhile; try again: %w", err)
	}
	return file, endorsement, nil
}

// endorsedRun is one verified run of an endorsement, and the checkpoint of its size.
type endorsedRun struct {
	bundle.Statement
	note *checkpoint.Note
}

// endorseRun asks for a run at the size of a verified checkpoint or, if that is nil or too old, at the last final size.
func (c *Client) endorseRun(ctx context.Context, run signed.Run, preferred *checkpoint.Note) (endorsed endorsedRun, err error) {
	request, seen := &custodyv1.GetEndorsementRequest{Declaration: contract.DeclarationOf(run)}, c.FinalSeen()
	if preferred != nil {
		request.Size, seen = preferred.Size, preferred.Size
	}
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		ask := func(ctx context.Context) (uint64, error) {
			response, err := custodyv1.NewSummaryServiceClient(n.checked).GetEndorsement(ctx, request)
			if err != nil {
				return 0, err
			}
			if stated := response.Endorsement; preferred != nil && stated != nil && len(stated.Note) == 0 {
				stated.Note = preferred.Encode()
			}
			note, policy, _, err := c.checkFinal(ctx, n, signed.EndorsementType, response.Endorsement, seen)
			if err != nil {
				return 0, err
			}
			endorsed.Payload, endorsed.note = response.Endorsement.Payload, note
			if at, _, err := run.Parse(endorsed.Payload); err != nil || at.Size != note.Size || at.Root != note.Root {
				return 0, n.tampered("an endorsement of something else").because(err)
			}
			endorsed.Signatures, err = contract.QuorumSignatures(policy, response.Endorsement)
			return note.Size, err
		}
		if preferred != nil { // the first run was checked for being recent
			_, err := ask(ctx)
			return err
		}
		return n.checked.recent(ctx, ask)
	})
	return endorsed, err
}
