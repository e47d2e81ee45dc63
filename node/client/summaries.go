package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrNoSummaries means that the node does not sign the version of summaries that the client needs. It says nothing about
// the goods. An error that matches it is also a [*Refused].
var ErrNoSummaries = errors.New("the ledger's nodes do not sign summaries yet")

// Summaries returns the signed summary of each item: its origin, documents and concerns, without the names of
// dealers. A summary includes all that was reported about the goods up to the call. The client verifies that a
// quorum of the associations signed it.
//
// The node chooses each summary's cut-off, which is the entry as of which it describes the item. That should be the
// last entry that the caller may see or, if the caller is offered a part, that offer. Compare it with
// the last entry that you know to be on the item, such as your own purchase.
//
// Any number of items may be named. The result lacks items that the caller may not see, and items whose history is
// too large to summarize. A missing summary says nothing about the goods.
//
// The client accepts only the newest version of summaries. The error matches [ErrNoSummaries] if the node lacks it.
func (c *Client) Summaries(ctx context.Context, items ...ledger.ItemID) (map[ledger.ItemID]*signed.Summary, error) {
	return c.summaries(ctx, namedEntries{}, items)
}

// PartSummaries is like [Client.Summaries], for offered parts of parcels. The map gives each item the index of the
// entry with its offer. While an offer by or to the caller is open, name the parcel. After the sale, the seller
// names the item that the part became. Check the subject of each summary, because an offer may have ended.
func (c *Client) PartSummaries(ctx context.Context, offers map[ledger.ItemID]uint64) (map[ledger.ItemID]*signed.Summary, error) {
	return c.summaries(ctx, namedEntries{offers: offers}, slices.Collect(maps.Keys(offers)))
}

// SummariesAsOf is like [Client.Summaries], but describes each item as it was after the entry whose index the map
// gives. Later recalls, thefts and findings still appear. The result lacks an item unless the caller owned or held it
// after that entry, or gave up its title by that entry.
func (c *Client) SummariesAsOf(ctx context.Context, cutOffs map[ledger.ItemID]uint64) (map[ledger.ItemID]*signed.Summary, error) {
	return c.summaries(ctx, namedEntries{cutOffs: cutOffs}, slices.Collect(maps.Keys(cutOffs)))
}

// namedEntries has the entries that a request for summaries names, by item. At most one of the maps is set.
type namedEntries struct {
	offers, cutOffs map[ledger.ItemID]uint64
}

func (c *Client) summaries(ctx context.Context, named namedEntries, items []ledger.ItemID) (map[ledger.ItemID]*signed.Summary, error) {
	all := make(map[ledger.ItemID]*signed.Summary, len(items))
	for batches := slices.Collect(slices.Chunk(items, contract.SummarySubjectsMax)); len(batches) > 0; batches = batches[1:] {
		batch := batches[0]
		answer, err := c.askSummaries(ctx, "", named, batch...)
		switch {
		case err == nil:
			maps.Copy(all, answer.found)
		case !errors.Is(err, &Refused{Reason: ledger.TooLarge}):
			return nil, err
		case len(batch) > 1:
			batches = append(batches, batch[:len(batch)/2], batch[len(batch)/2:])
		}
	}
	return all, nil
}

// SummaryFile returns the signed summaries of items as one file to give to a buyer or to customs, and its verified
// contents. Anybody can check the file without a node, with 'custody verify' or [signed.Verify]. It works under
// confidential trade too. An [Issuance] tells whether the file passes a policy that demands a witness.
//
// Items may be left out, as in [Client.Summaries]. If all are, the error is a [*Refused] with [ReasonNotFound].
func (c *Client) SummaryFile(ctx context.Context, items ...ledger.ItemID) ([]byte, *signed.Report, error) {
	return c.summaryFile(ctx, func(ctx context.Context) (map[ledger.ItemID]*signed.Summary, error) {
		return c.Summaries(ctx, items...)
	})
}

// LinkedSummary is like [Client.SummaryFile], for the item behind the token of a share link. The report has exactly
// one summary.
func (c *Client) LinkedSummary(ctx context.Context, token string) ([]byte, *signed.Report, error) {
	link, err := ledger.ParseShareLink(token)
	if err != nil {
		return nil, nil, err
	}
	return c.summaryFile(ctx, func(ctx context.Context) (map[ledger.ItemID]*signed.Summary, error) {
		answer, err := c.askSummaries(ctx, token, namedEntries{}, link.Item)
		return answer.found, err
	})
}

// ErrOldCutOff means that a node supplied a summary that ends before an entry which the caller knows to be on the
// item. Try again, or ask another node.
var ErrOldCutOff = errors.New("the summary is older than the goods' last known entry; try again, or ask another node")

func (c *Client) summaryFile(
	ctx context.Context, fetch func(context.Context) (map[ledger.ItemID]*signed.Summary, error),
) ([]byte, *signed.Report, error) {
	ctx, issuance, err := c.BeginIssuance(ctx)
	if err != nil {
		return nil, nil, err
	}
	found, err := fetch(ctx)
	if err != nil {
		return nil, nil, err
	}
	if len(found) == 0 {
		return nil, nil, &Refused{Reason: contract.ReasonNotFound, Message: "the ledger has no summary of these goods that you may see"}
	}
	return issuance.EncodeFile(ctx, slices.Collect(maps.Values(found)))
}

// summarized is one node's verified answer.
type summarized struct {
	found  map[ledger.ItemID]*signed.Summary
	stated Stated // its note, policy and signers
}

// SummaryVersion returns 0 until the client has verified a summary, and then 2, the first version that has information
// reported after a sale. [Client.RequireSummaryVersion] can raise the result.
func (c *Client) SummaryVersion() uint8 { return uint8(c.summaryVersion.Load()) }

// RequireSummaryVersion raises [Client.SummaryVersion], for example to the value that an earlier run has saved. The
// client refuses every version but the newest, with or without this call.
func (c *Client) RequireSummaryVersion(version uint8) {
	for known := c.summaryVersion.Load(); known < uint32(version); known = c.summaryVersion.Load() {
		c.summaryVersion.CompareAndSwap(known, uint32(version))
	}
}

// ChangedSummaries names the items whose summaries may be out of date, as supplied by one node without proof.
type ChangedSummaries struct {
	Items []ledger.ItemID
	// All means that there were too many changes to list in Items, so any summary may be out of date.
	All bool
	// Size is the value to pass as since in the next call.
	Size uint64
}

// ListChangedSummaries returns the goods whose summaries may have changed through an entry on other goods, such as
// a late report on the lot that they came from. It examines the entries from the index since on. It covers the
// goods that the party owns or holds, those that it is offered, and those that it sold to non-members.
// [Client.ListChanged] lists the changes by an item's own entries.
func (c *Client) ListChangedSummaries(ctx context.Context, party ledger.PartyID, since uint64) (changed ChangedSummaries, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		request := &custodyv1.ListChangedSummariesRequest{Party: party[:], Since: since}
		response, err := custodyv1.NewSummaryServiceClient(n.checked).ListChangedSummaries(ctx, request)
		changed = ChangedSummaries{All: response.GetAll(), Size: response.GetSize()}
		for _, id := range response.GetItems() {
			if len(id) != len(ledger.ItemID{}) {
				return n.tampered("an item id of %d bytes", len(id))
			}
			changed.Items = append(changed.Items, ledger.ItemID(id))
		}
		return err
	})
	return changed, orNoSummaries(err)
}

// askSummaries is askSummariesOnce, which an Issuance may repeat.
func (c *Client) askSummaries(ctx context.Context, token string, named namedEntries, items ...ledger.ItemID) (summarized, error) {
	return untilWitnessed(ctx, c.issuanceOf(ctx), func() (summarized, *checkpoint.Note, error) {
		answer, err := c.askSummariesOnce(ctx, token, named, items...)
		return answer, answer.stated.Note, err
	})
}

// askSummariesOnce makes one request: for items or, if there is a token, for the one item of that link.
func (c *Client) askSummariesOnce(
	ctx context.Context, token string, named namedEntries, items ...ledger.ItemID,
) (answer summarized, err error) {
	seen := c.FinalSeen()
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		answer, err = c.askNodeForSummaries(ctx, n, seen, token, named, items)
		if err == nil && len(answer.found) > 0 {
			c.RequireSummaryVersion(signed.Version2)
		}
		return err
	})
	return answer, orNoSummaries(err)
}

// askNodeForSummaries returns one node's verified answer, which must not be older than the final size that was seen.
func (c *Client) askNodeForSummaries(
	ctx context.Context, n *node, seen uint64, token string, named namedEntries, items []ledger.ItemID,
) (answer summarized, err error) {
	err = n.checked.recent(ctx, func(ctx context.Context) (uint64, error) {
		answer = summarized{}
		stated, err := requestSummaries(ctx, n, token, named, items)
		if err != nil || len(stated) == 0 {
			return seen, err
		}
		note, policy, by, err := c.checkFinal(ctx, n, signed.PayloadType, stated[0], seen)
		if err != nil {
			return 0, err
		}
		answer.stated = Stated{Note: note, Policy: policy, By: by}
		answer.found, err = c.checkSummaries(n, named, items, stated, note, policy)
		return note.Size, err
	})
	return answer, err
}

func orNoSummaries(err error) error {
	if errors.Is(err, &Refused{Reason: ReasonMethodClosed}) {
		return fmt.Errorf("%w: %w", ErrNoSummaries, err)
	}
	return err
}

func (c *Client) checkSummaries(
	n *node, named namedEntries, items []ledger.ItemID,
	stated []*custodyv1.FinalStatement, note *checkpoint.Note, policy ledger.Policy,
) (map[ledger.ItemID]*signed.Summary, error) {
	found := make(map[ledger.ItemID]*signed.Summary, len(stated))
	var signatures statementBatch
	for _, statement := range stated {
		s, err := contract.SignedSummary(policy, statement)
		if err != nil {
			return nil, n.tampered("a summary").because(err)
		}
		at := slices.Index(items, s.Item)
		if at < 0 || s.Version != signed.VersionNewest || s.Ledger != c.id || s.Size != note.Size || s.Root != note.Root {
			return nil, n.tampered("a summary of something else")
		}
		if cutOff := named.cutOffs[s.Item]; cutOff != 0 && (s.CutOff != cutOff || s.Portion) {
			return nil, n.tampered("a summary as of entry %d instead of entry %d", s.CutOff, cutOff)
		}
		items = items[at+1:]
		signatures.add(policy, signed.PayloadType, s.Payload, s.Signatures)
		found[s.Item] = s
	}
	if err := signatures.verify(); err != nil {
		return nil, n.tampered("a signature of a summary").because(err)
	}
	return found, nil
}

// requestSummaries returns a node's unverified answer. The first statement has the note.
func requestSummaries(
	ctx context.Context, n *node, token string, named namedEntries, items []ledger.ItemID,
) (stated []*custodyv1.FinalStatement, err error) {
	request := &custodyv1.GetSummariesRequest{Version: signed.VersionNewest, Link: token}
	if token == "" {
		for _, id := range items {
			request.Items = append(request.Items, id[:])
			if named.offers != nil {
				request.Offers = append(request.Offers, named.offers[id])
			}
			if named.cutOffs != nil {
				request.CutOffs = append(request.CutOffs, named.cutOffs[id])
			}
		}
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
