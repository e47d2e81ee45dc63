package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ListParties returns one page of the parties other than associations. To get the next page, put nextPage into the
// request's PageToken; it is empty after the last page. The caller must be an association, or a reader in the
// node's configuration. One node supplies the answer, without proof.
func (c *Client) ListParties(ctx context.Context, request *custodyv1.ListPartiesRequest) (parties []*custodyv1.PartyView, nextPage []byte, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		response, err := custodyv1.NewOfficeServiceClient(n.checked).ListParties(ctx, request)
		parties, nextPage = response.GetParties(), response.GetNextPageToken()
		for _, party := range parties {
			if len(party.Party) != len(ledger.PartyID{}) {
				return n.tampered("a party without an id")
			}
		}
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return parties, nextPage, nil
}

// Case is an open dispute, hold, theft, finding or recall. The signatures in its Entry are verified. One node
// supplies the rest, without proof.
type Case struct {
	Entry        Entry
	Item         *custodyv1.ItemView // nil for the recall of a document or producer
	Associations [][]byte            // of the parties concerned
	Findings     []advisory.Advisory // unconfirmed ones or, of a lot finding, those that count
	Lot          ledger.ItemID       // of a lot finding: the item to recall
}

// ListCases returns one page of the open cases of one kind, oldest first. Paging and permissions are as for
// [Client.ListParties].
func (c *Client) ListCases(ctx context.Context, request *custodyv1.ListCasesRequest) (cases []Case, nextPage []byte, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		response, err := custodyv1.NewOfficeServiceClient(n.checked).ListCases(ctx, request)
		cases, nextPage = nil, response.GetNextPageToken()
		for _, m := range response.GetCases() {
			one, err := c.caseOf(n, m)
			if err != nil {
				return err
			}
			cases = append(cases, one)
		}
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return cases, nextPage, nil
}

func (c *Client) caseOf(n *node, m *custodyv1.Case) (Case, error) {
	if m.Entry == nil || m.Item != nil && len(m.Item.Item) != len(ledger.ItemID{}) {
		return Case{}, n.tampered("a case without an entry, or an item without an id")
	}
	entry, err := c.decodeEntry(n, m.Entry)
	if err != nil {
		return Case{}, err
	}
	if entry.Event == nil {
		return Case{}, n.tampered("a case without an event")
	}
	var notice Notice
	if m.Findings != nil {
		if notice, err = noticeOf(m.Findings); err != nil {
			return Case{}, n.tampered("the findings of a case").because(err)
		}
	}
	found := Case{Entry: entry, Item: m.Item, Associations: m.Associations, Findings: append(notice.Unconfirmed, notice.Advisories...)}
	copy(found.Lot[:], m.Lot)
	return found, nil
}
