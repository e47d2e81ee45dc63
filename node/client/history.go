package client

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// History iterates over the entries of an item, oldest first. It verifies each entry's signatures and its link to
// the entry before, so that none between the first and the last can be missing.
//
// An error ends the iteration. A [*PartialHistory] is not a failure: it follows the entries that the caller may
// see, and says where others may be missing.
func (c *Client) History(ctx context.Context, item ledger.ItemID, consistency Consistency) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		request := &custodyv1.ItemHistoryRequest{Item: item[:], PageSize: pageSize, Consistency: consistency.message()}
		var last Entry
		var part PartialHistory
		for {
			var page []Entry
			var response *custodyv1.ItemHistoryResponse
			_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
				if response, err = n.ledger.ItemHistory(ctx, request); err != nil {
					return err
				}
				page, err = c.historyPage(n, item, last, response.Entries, part.Gaps || response.Partial)
				if err == nil && response.AsOfIndex != 0 && len(page) > 0 && page[len(page)-1].Index > response.AsOfIndex {
					err = n.tamperedAt(page[len(page)-1].Index, "the history is said to end at entry %d", response.AsOfIndex)
				}
				return err
			})
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, entry := range page {
				if last = entry; !yield(entry, nil) {
					return
				}
			}
			part.Gaps, part.AsOf = part.Gaps || response.Partial, response.AsOfIndex
			if len(response.NextPageToken) == 0 {
				if part != (PartialHistory{}) {
					yield(Entry{}, &part)
				}
				return
			}
			request.PageToken = response.NextPageToken
			request.Consistency = AtLeastSize(response.ReadAt.GetSize()).message()
		}
	}
}

// PartialHistory ends a [Client.History] of which the caller may see only a part. It is not a failure.
type PartialHistory struct {
	// Gaps means that the caller got only its own entries and the item's documents. Other parties' entries may lie
	// before, between and after them.
	Gaps bool
	// AsOf is the index of the entry by which the item left the caller; later entries are not shown. It is 0 if the
	// history reaches the present.
	AsOf uint64
}

func (p *PartialHistory) Error() string {
	var why []string
	if p.Gaps {
		why = append(why, "entries of others may lie between these")
	}
	if p.AsOf != 0 {
		why = append(why, fmt.Sprintf("it ends at entry %d, by which the item left you", p.AsOf))
	}
	return "this is the part of the history that you may see: " + strings.Join(why, ", and ")
}

// Is matches [ErrPartial].
func (p *PartialHistory) Is(target error) bool { return target == ErrPartial }

// historyPage decodes one page that follows last, which is zero on the first. Only with gaps
// may something lie before or between its entries.
func (c *Client) historyPage(n *node, item ledger.ItemID, last Entry, raw []*custodyv1.RawEntry, gaps bool) ([]Entry, error) {
	page := make([]Entry, 0, len(raw))
	for _, r := range raw {
		entry, err := c.decodeEntry(n, r)
		if err != nil {
			return nil, err
		}
		if gaps {
			err = follows(n, item, last, entry)
		} else if last.Entry != nil {
			err = linked(n, item, last, entry)
		} else if entry.Event == nil || !slices.Contains(entry.Event.Outputs(), item) {
			err = n.tamperedAt(entry.Index, "the history of item %s does not begin with what made it", item)
		}
		if err != nil {
			return nil, err
		}
		page, last = append(page, entry), entry
	}
	return page, nil
}
