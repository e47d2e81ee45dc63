package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Advisories returns the signed list of advisories, such as recalls, for each item. Each list is as of the item's
// last entry that the caller may see. The client verifies that a quorum of the associations signed it.
//
// Any number of items may be named. If the caller may not see one of them, the whole call fails.
func (c *Client) Advisories(ctx context.Context, items ...ledger.ItemID) (advisory.Lists, error) {
	subjects := make([]*custodyv1.AdvisorySubject, len(items))
	for i := range items {
		subjects[i] = &custodyv1.AdvisorySubject{Item: items[i][:]}
	}
	return c.advisories(ctx, subjects, 0)
}

// BundleAdvisories returns the signed advisories for the items of a verified bundle, both as a file to keep beside
// the bundle and as lists. The file passes [advisory.Verify] with that bundle. Errors are as for
// [Client.Advisories].
func (c *Client) BundleAdvisories(ctx context.Context, report *bundle.Report) ([]byte, advisory.Lists, error) {
	subjects := make([]*custodyv1.AdvisorySubject, len(report.Items))
	for i := range report.Items {
		subjects[i] = &custodyv1.AdvisorySubject{Item: report.Items[i].ID[:], CutOff: report.Items[i].LastIndex}
	}
	lists, err := c.advisories(ctx, subjects, report.Checkpoint.Size)
	if err != nil {
		return nil, nil, err
	}
	file, err := lists.Encode()
	if err == nil {
		_, err = advisory.Verify(file, report) // fails if the nodes' keys have changed since the bundle
	}
	if err != nil {
		return nil, nil, fmt.Errorf("the advisories do not fit the bundle; get the bundle again: %w", err)
	}
	return file, lists, nil
}

func (c *Client) advisories(ctx context.Context, subjects []*custodyv1.AdvisorySubject, least uint64) (advisory.Lists, error) {
	lists := advisory.Lists{}
	for batch := range slices.Chunk(subjects, contract.AdvisorySubjectsMax) {
		seen := c.FinalSeen()
		request := &custodyv1.GetAdvisoriesRequest{Subjects: batch, AtLeastSize: least}
		_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
			return n.checked.recent(ctx, func(ctx context.Context) (uint64, error) {
				return c.advisoriesFrom(ctx, n, request, seen, lists)
			})
		})
		if err != nil {
			return nil, err
		}
	}
	return lists, nil
}

// advisoriesFrom adds one node's verified answer to lists, and returns its size.
func (c *Client) advisoriesFrom(ctx context.Context, n *node, request *custodyv1.GetAdvisoriesRequest, seen uint64, lists advisory.Lists) (uint64, error) {
	stream, err := custodyv1.NewAdvisoryServiceClient(n.checked).GetAdvisories(ctx, request)
	if err != nil {
		return 0, err
	}
	var stated []*custodyv1.FinalStatement
	var rawNote []byte
	err = receiveAll(stream.Recv, func(response *custodyv1.GetAdvisoriesResponse) error {
		if rawNote, stated = response.Note, append(stated, response.Lists...); len(stated) > len(request.Subjects) {
			return n.tampered("more advisory lists than were asked for")
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	if len(stated) != len(request.Subjects) {
		return 0, n.tampered("%d advisory lists for %d items", len(stated), len(request.Subjects))
	}
	stated[0].Note = rawNote
	note, policy, _, err := c.checkFinal(ctx, n, sign.AdvisoriesPayloadType, stated[0], seen)
	if err != nil {
		return 0, err
	}
	var signatures statementBatch
	for i, s := range stated {
		signed, err := contract.SignedAdvisories(policy, s)
		if err != nil {
			return 0, n.tampered("an advisory list").because(err)
		}
		asked := request.Subjects[i]
		if signed.Ledger != c.id || signed.Item != ledger.ItemID(asked.Item) || asked.CutOff != 0 && signed.CutOff != asked.CutOff ||
			signed.Size != note.Size || signed.Root != note.Root || signed.Size < request.AtLeastSize {
			return 0, n.tampered("an advisory list about something else")
		}
		signatures.add(policy, sign.AdvisoriesPayloadType, s.Payload, signed.Signatures)
		lists[signed.Item] = signed
	}
	if err := signatures.verify(); err != nil {
		return 0, n.tampered("a signature of an advisory list").because(err)
	}
	return note.Size, nil
}

// Notice has the advisories of one item, as supplied by one node without proof.
type Notice struct {
	Item       ledger.ItemID
	Advisories []advisory.Advisory
	// Unconfirmed has advisories from documents that an unrelated party filed. They do not count until an
	// accredited issuer confirms the document. Only owners, associations and auditors get them.
	Unconfirmed []advisory.Advisory
	Causes      []Cause // for associations and auditors only
	// HasPredecessor means that the caller's own registration names an earlier record, or shares a number with one.
	HasPredecessor bool
	// News has the codes of a [custodyv1.ItemNews], such as "recalled", for goods that the caller sold to a
	// non-member.
	News []string
	// Late has the documents and corrections that were filed on the item's lots after goods had been sold from
	// them. Only associations and auditors get it, from [Client.ItemNotice].
	Late []*custodyv1.LateStatement
	// Silenced means that the associations dismissed such a late document of the caller on the item's lot. The
	// caller's further documents on that lot then do not reach sold goods. Only [Client.ItemNotice] sets it.
	Silenced bool
}

// Cause is the event that led to an advisory. To dismiss the advisory, associations name Event and Item in a
// [custodyv1.Dismiss].
type Cause struct {
	Handle advisory.Handle
	Event  ledger.EventID
	Item   ledger.ItemID // zero if the event is about none
	Index  uint64
}

// ListAdvisories returns a notice for each item with advisories that a party owns, holds, is offered or has sold to
// a non-member, alone or in a piece. A dealer names itself. An association or auditor may name any party, or the
// zero id for the whole ledger.
//
// The read is [Linearizable], and one node supplies it without proof. Its cost depends on the number of goods with
// advisories, and not on the size of the stock.
func (c *Client) ListAdvisories(ctx context.Context, party ledger.PartyID) ([]Notice, error) {
	request := &custodyv1.ListAdvisoriesRequest{}
	if party != (ledger.PartyID{}) {
		request.Party = party[:]
	}
	return c.notices(ctx, request)
}

// ItemNotice is like [Client.ListAdvisories], for one item. If nothing is on record against the item, the notice
// has only the item's id.
func (c *Client) ItemNotice(ctx context.Context, item ledger.ItemID) (Notice, error) {
	notices, err := c.notices(ctx, &custodyv1.ListAdvisoriesRequest{Item: item[:]})
	if len(notices) == 0 {
		return Notice{Item: item}, err
	}
	return notices[0], nil
}

func (c *Client) notices(ctx context.Context, request *custodyv1.ListAdvisoriesRequest) (notices []Notice, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		notices = nil
		stream, err := custodyv1.NewAdvisoryServiceClient(n.checked).ListAdvisories(ctx, request)
		if err != nil {
			return err
		}
		return receiveAll(stream.Recv, func(response *custodyv1.ListAdvisoriesResponse) error {
			for _, item := range response.Items {
				notice, err := noticeOf(item)
				if err != nil {
					return n.tampered("a list of advisories").because(err)
				}
				notices = append(notices, notice)
			}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return notices, nil
}

func noticeOf(m *custodyv1.ItemAdvisories) (notice Notice, err error) {
	if len(m.Item) != len(notice.Item) {
		return notice, fmt.Errorf("an item id of %d bytes", len(m.Item))
	}
	notice.Item = ledger.ItemID(m.Item)
	notice.News = m.News.GetCodes()
	notice.HasPredecessor = m.HasPredecessor
	notice.Late, notice.Silenced = m.Late, m.Silenced
	for i, raw := range slices.Concat(m.Advisories, m.Unconfirmed) {
		a, err := advisory.Parse(raw)
		switch {
		case err != nil:
			return notice, err
		case i < len(m.Advisories):
			notice.Advisories = append(notice.Advisories, a)
		default:
			notice.Unconfirmed = append(notice.Unconfirmed, a)
		}
	}
	for _, c := range m.Causes {
		cause := Cause{Index: c.Index}
		copy(cause.Handle[:], c.Handle)
		copy(cause.Event[:], c.Event)
		copy(cause.Item[:], c.Item)
		notice.Causes = append(notice.Causes, cause)
	}
	return notice, nil
}

// receiveAll hands every response of a stream to use.
func receiveAll[R any](receive func() (R, error), use func(R) error) error {
	for {
		response, err := receive()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = use(response)
		}
		if err != nil {
			return err
		}
	}
}
