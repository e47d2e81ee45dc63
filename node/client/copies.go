package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Copy is a document that somebody filed in an accredited issuer's name.
type Copy struct {
	Event    ledger.EventID
	Document *custodyv1.Attest
	Outcome  custodyv1.ReviewOutcome // of the issuer's last review; unspecified while it has given none
}

// Copies returns the documents that others filed in the name of the caller, an accredited issuer, oldest first. The
// node searches the whole log for them, and supplies the answer without proof.
func (c *Client) Copies(ctx context.Context) (copies []Copy, err error) {
	outcomes := map[string]custodyv1.ReviewOutcome{}
	for request := (&custodyv1.ListCopiesRequest{}); ; {
		var response *custodyv1.ListCopiesResponse
		_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
			if response, err = custodyv1.NewIssuerServiceClient(n.checked).ListCopies(ctx, request); err != nil {
				return err
			}
			if response.NextIndex != 0 && response.NextIndex <= request.FromIndex {
				return n.tampered("a list of copies that does not advance")
			}
			for _, filed := range response.Copies {
				if len(filed.Event) != len(ledger.EventID{}) || len(filed.Document.GetItem()) != len(ledger.ItemID{}) {
					return n.tampered("a copy without its event or item")
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		for _, filed := range response.Copies {
			copies = append(copies, Copy{Event: ledger.EventID(filed.Event), Document: filed.Document})
		}
		for _, review := range response.Reviews {
			outcomes[string(review.Attestation)] = review.Outcome
		}
		if request.FromIndex = response.NextIndex; request.FromIndex == 0 {
			break
		}
	}
	for i := range copies {
		copies[i].Outcome = outcomes[string(copies[i].Event[:])]
	}
	return copies, nil
}
