package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/sigqueue"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrNoSummaries means that the node, or too many of its peers, run a release that does not sign summaries.
// It says nothing about the goods. Such an error is also a *Refused.
var ErrNoSummaries = errors.New("the ledger's nodes do not sign summaries yet")

// Summaries returns the signed summary of each item, with all news up to the call. It verifies the quorum, so no node
// is trusted for the content. The node chooses each cut-off: the last entry that the caller may see or, of goods that
// it is offered in part, that offer.
//
// Any number of items may be named. The result lacks those that the caller may not see, and those whose history is too
// large to summarize; that says nothing about the goods.
func (c *Client) Summaries(ctx context.Context, items ...ledger.ItemID) (map[ledger.ItemID]*signed.Summary, error) {
	all := make(map[ledger.ItemID]*signed.Summary, len(items))
	for batches := slices.Collect(slices.Chunk(items, contract.SummarySubjectsMax)); len(batches) > 0; batches = batches[1:] {
		batch, seen := batches[0], c.FinalSeen()
		var found map[ledger.ItemID]*signed.Summary
		_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
			return n.checked.recent(ctx, func(ctx context.Context) (size uint64, err error) {
				found, size, err = c.summariesFrom(ctx, n, batch, seen)
				return size, err
			})
		})
		switch {
		case err == nil:
			maps.Copy(all, found)
		case errors.Is(err, &Refused{Reason: ReasonMethodClosed}):
			return nil, fmt.Errorf("%w: %w", ErrNoSummaries, err)
		case !errors.Is(err, &Refused{Reason: ledger.TooLarge}):
			return nil, err
		case len(batch) > 1:
			batches = append(batches, batch[:len(batch)/2], batch[len(batch)/2:])
		}
	}
	return all, nil
}

// SummaryFile is like Summaries, and returns a file that passes signed.Verify. It fails if no item has a summary.
func (c *Client) SummaryFile(ctx context.Context, items ...ledger.ItemID) ([]byte, *signed.Report, error) {
	members, report, err := c.PolicyBundle(ctx)
	if err != nil {
		return nil, nil, err
	}
	found, err := c.Summaries(ctx, items...)
	if err != nil {
		return nil, nil, err
	}
	if len(found) == 0 {
		return nil, nil, &Refused{Reason: contract.ReasonNotFound, Message: "the ledger has no summary of these goods that you may see"}
	}
	list := slices.SortedFunc(maps.Values(found), func(a, b *signed.Summary) int { return slices.Compare(a.Item[:], b.Item[:]) })
	newest := slices.MaxFunc(list, func(a, b *signed.Summary) int { return cmp.Compare(a.Size, b.Size) })
	if err := report.CheckQuorum(signed.PayloadType, newest.Payload, newest.Signatures); err != nil {
		return nil, nil, fmt.Errorf("the nodes' keys changed meanwhile; try again: %w", err)
	}
	file, err := signed.EncodeFile(members, list)
	if err != nil {
		return nil, nil, err
	}
	return file, &signed.Report{Members: report, Summaries: list}, nil
}

// summariesFrom returns one node's verified answer and its size.
func (c *Client) summariesFrom(ctx context.Context, n *node, items []ledger.ItemID, seen uint64) (map[ledger.ItemID]*signed.Summary, uint64, error) {
	stated, err := requestSummaries(ctx, n, items)
	if err != nil || len(stated) == 0 {
		return nil, seen, err
	}
	note, policy, _, err := c.checkFinal(ctx, n, signed.PayloadType, stated[0], seen)
	if err != nil {
		return nil, 0, err
	}
	found := make(map[ledger.ItemID]*signed.Summary, len(stated))
	var claims []sigqueue.Claim
	for _, statement := range stated {
		s, err := contract.SignedSummary(policy, statement)
		if err != nil {
			return nil, 0, n.tampered("a summary").because(err)
		}
		at := slices.Index(items, s.Item)
		if at < 0 || s.Ledger != c.id || s.Size != note.Size || s.Root != note.Root {
			return nil, 0, n.tampered("a summary of something else")
		}
		items = items[at+1:]
		message := sign.PAE(signed.PayloadType, s.Payload)
		for _, signature := range s.Signatures {
			claims = append(claims, sigqueue.Claim{Key: policy.Nodes[signature.Node].Statement, Message: message, Signature: signature.Bytes[:]})
		}
		found[s.Item] = s
	}
	for _, err := range statementSignatures.Verify(claims...) {
		if err != nil {
			return nil, 0, n.tampered("a signature of a summary").because(err)
		}
	}
	return found, note.Size, nil
}

// requestSummaries returns a node's unverified answer. The first statement has the note.
func requestSummaries(ctx context.Context, n *node, items []ledger.ItemID) (stated []*custodyv1.FinalStatement, err error) {
	request := &custodyv1.GetSummariesRequest{Version: signed.Version}
	for _, id := range items {
		request.Items = append(request.Items, id[:])
	}
	stream, err := custodyv1.NewSummaryServiceClient(n.checked).GetSummaries(ctx, request)
	if err != nil {
		return nil, err
	}
	err = receiveAll(stream.Recv, func(response *custodyv1.GetSummariesResponse) error {
		if stated = append(stated, response.Summaries...); len(stated) > len(items) || len(response.Summaries) == 0 {
			return n.tampered("%d summaries for %d items", len(stated), len(items))
		}
		stated[0].Note = response.Note
		return nil
	})
	return stated, err
}
