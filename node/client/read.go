package client

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Consistency says how fresh an answer must be.
type Consistency struct {
	atLeast uint64
	stale   bool
}

var (
	// Linearizable sees every write that was answered before the read began.
	Linearizable = Consistency{}
	// Stale takes whatever the answering node has applied.
	Stale = Consistency{stale: true}
)

// AtLeastSize sees the first size entries; with a receipt's Index+1 it reads
// one's own write at any node. Size 0 is Linearizable.
func AtLeastSize(size uint64) Consistency { return Consistency{atLeast: size} }

func (c Consistency) message() *custodyv1.Consistency {
	switch {
	case c.stale:
		return &custodyv1.Consistency{Level: &custodyv1.Consistency_Stale{Stale: true}}
	case c.atLeast > 0:
		return &custodyv1.Consistency{Level: &custodyv1.Consistency_AtLeastSize{AtLeastSize: c.atLeast}}
	}
	return nil
}

// ReadAt says at which ledger size an answer was read.
type ReadAt struct {
	Size       uint64
	LedgerTime uint64 // recorded time of the last entry, unix milliseconds
	// FinalSize is the size of the last final checkpoint that the node says it
	// has. What is above it rests on the node's word alone.
	FinalSize uint64
}

func readAt(message *custodyv1.ReadAt) ReadAt {
	return ReadAt{Size: message.GetSize(), LedgerTime: message.GetLedgerTimeMs(), FinalSize: message.GetFinalSize()}
}

// GetItem gives an item's state. *Refused with ReasonNotFound: no such item, or none that
// the caller may see. Where AsOfIndex is set the caller lost the item by that entry, and the
// state is the one of then.
func (c *Client) GetItem(ctx context.Context, item ledger.ItemID, consistency Consistency) (*custodyv1.GetItemResponse, error) {
	var response *custodyv1.GetItemResponse
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		response, err = n.ledger.GetItem(ctx, &custodyv1.GetItemRequest{Item: item[:], Consistency: consistency.message()})
		if err != nil {
			return err
		}
		return checkItem(n, item, response)
	})
	return keep(response, err)
}

// checkItem demands that a view is of the item that was asked for, and no later than it is
// said to be.
func checkItem(n *node, item ledger.ItemID, response *custodyv1.GetItemResponse) error {
	view := response.Item
	if string(view.GetItem()) != string(item[:]) {
		return n.tampered("item %.40x, asked was %x", view.GetItem(), item)
	}
	if asOf := response.AsOfIndex; asOf != 0 && view.LastIndex > asOf {
		return n.tamperedAt(view.LastIndex, "the entry changed the item after entry %d, as of which it is shown", asOf)
	}
	return checkItemView(n, view)
}

// ProveItem is GetItem with a proof of the entry that last names the item, which it
// verifies. The proof is nil while that entry is not final, and from a node that gives
// none. That nothing followed the entry is the node's word; FinalItem needs none.
func (c *Client) ProveItem(ctx context.Context, item ledger.ItemID, consistency Consistency) (response *custodyv1.GetItemResponse, last *Proof, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		request := &custodyv1.GetItemRequest{Item: item[:], Consistency: consistency.message(), Proof: true}
		response, err = n.ledger.GetItem(ctx, request)
		if err != nil && classify(err).reason == ledger.UnknownField { // the node is of a version before proofs
			request.Proof = false
			response, err = n.ledger.GetItem(ctx, request)
		}
		if err == nil {
			err = checkItem(n, item, response)
		}
		if last = nil; err == nil && response.Proof != "" {
			last, err = c.checkLast(ctx, n, response)
		}
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return response, last, nil
}

// checkLast verifies the proof of an item's last entry. Its event is the one that the next
// one is to follow, unless it is of a kind that none has to: a document, a dispute, a ruling.
func (c *Client) checkLast(ctx context.Context, n *node, response *custodyv1.GetItemResponse) (*Proof, error) {
	view, signed := response.Item, ledger.SignedEvent{Event: response.Last.GetEvent(), Signatures: response.Last.GetSignatures()}
	const what = "what is said to have happened last to the item"
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return nil, n.report(view.LastIndex, what, rejection)
	}
	item := ledger.ItemID(view.Item)
	moves := slices.Contains(event.Outputs(), item) || slices.ContainsFunc(event.Items, func(r ledger.ItemRef) bool { return r.Item == item })
	proof, err := c.proveEvent(ctx, n, []byte(response.Proof), signed)
	switch {
	case err != nil:
	case proof.Index != view.LastIndex:
		err = fmt.Errorf("the proof is of entry %d", proof.Index)
	case !slices.Contains(event.Touches(), item):
		err = fmt.Errorf("event %s does not name it", event.ID)
	case moves && event.ID != ledger.EventID(view.Prev):
		err = fmt.Errorf("event %s moves it, and the next one is to follow %x", event.ID, view.Prev)
	}
	if err != nil {
		return nil, n.report(view.LastIndex, what, err)
	}
	return proof, nil
}

// GetParty gives a party's state. *Refused with ReasonNotFound: no such party.
func (c *Client) GetParty(ctx context.Context, party ledger.PartyID, consistency Consistency) (*custodyv1.GetPartyResponse, error) {
	var response *custodyv1.GetPartyResponse
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		response, err = n.ledger.GetParty(ctx, &custodyv1.GetPartyRequest{Party: party[:], Consistency: consistency.message()})
		if err == nil && string(response.Party.GetParty()) != string(party[:]) {
			return n.tampered("party %.40x, asked was %x", response.Party.GetParty(), party)
		}
		return err
	})
	return keep(response, err)
}

// Status asks the first node that answers to describe itself.
func (c *Client) Status(ctx context.Context) (*custodyv1.GetStatusResponse, error) {
	var response *custodyv1.GetStatusResponse
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) (err error) {
		response, err = n.ledger.GetStatus(ctx, &custodyv1.GetStatusRequest{})
		c.hearLeader(response.GetLeaderNodeId())
		if err == nil && string(response.LedgerId) != string(c.id[:]) {
			return n.tampered("it serves ledger %.64x, the genesis is of ledger %s", response.LedgerId, c.id)
		}
		c.hearMembers(response.GetMembers())
		return err
	})
	return keep(response, err)
}

// ServerCertificate gives the TLS certificate of the node that answers, and its node id,
// which is the name in it: for programs that cannot pin a key, and take a certificate to
// trust instead.
func (c *Client) ServerCertificate(ctx context.Context) (id string, der []byte, err error) {
	_, err = c.with(ctx, asking, func(ctx context.Context, n *node) error {
		var server peer.Peer
		status, err := n.ledger.GetStatus(ctx, &custodyv1.GetStatusRequest{}, grpc.Peer(&server))
		if err != nil {
			return err
		}
		shown, ok := server.AuthInfo.(credentials.TLSInfo)
		if !ok || len(shown.State.PeerCertificates) == 0 {
			return n.tampered("it showed no certificate")
		}
		id, der = status.NodeId, shown.State.PeerCertificates[0].Raw
		return nil
	})
	return id, der, err
}

func keep[T any](response *T, err error) (*T, error) {
	if err != nil {
		return nil, err
	}
	return response, nil
}

// checkItemView demands what a reader of the view relies on.
func checkItemView(n *node, view *custodyv1.ItemView) error {
	switch {
	case len(view.GetItem()) != len(ledger.ItemID{}):
		return n.tampered("an item id of %d bytes", len(view.GetItem()))
	case len(view.Prev) != len(ledger.EventID{}):
		return n.tampered("a last event's id of %d bytes", len(view.Prev))
	}
	for _, offer := range view.OpenOffers {
		if len(offer.EventId) != len(ledger.EventID{}) {
			return n.tampered("an offer's id of %d bytes", len(offer.EventId))
		}
	}
	return nil
}

// ItemQuery says which items to list: those of exactly one of its fields.
type ItemQuery struct {
	Holder     *ledger.PartyID
	Owner      *ledger.PartyID
	Registrant *ledger.PartyID
	OutsideID  *custodyv1.OutsideId
	// OfferedTo lists items with an open offer to a party.
	OfferedTo *ledger.PartyID
	// Had lists items that a party had and has no longer, each as of when it lost it.
	Had *ledger.PartyID
	// OmitOwned, with Holder, lets the node leave out the items that Owner lists too. An earlier release still sends them.
	OmitOwned bool
}

func (q ItemQuery) request() *custodyv1.ListItemsRequest {
	request := &custodyv1.ListItemsRequest{}
	switch {
	case q.Holder != nil:
		request.By = &custodyv1.ListItemsRequest_Holder{Holder: q.Holder[:]}
	case q.Owner != nil:
		request.By = &custodyv1.ListItemsRequest_Owner{Owner: q.Owner[:]}
	case q.Registrant != nil:
		request.By = &custodyv1.ListItemsRequest_Registrant{Registrant: q.Registrant[:]}
	case q.OfferedTo != nil:
		request.By = &custodyv1.ListItemsRequest_OfferedTo{OfferedTo: q.OfferedTo[:]}
	case q.Had != nil:
		request.By = &custodyv1.ListItemsRequest_Had{Had: q.Had[:]}
	case q.OutsideID != nil:
		request.By = &custodyv1.ListItemsRequest_OutsideId{OutsideId: q.OutsideID}
	}
	return request
}

// ListItems gives the live items of a query in ascending order of their ids,
// page by page. An item that stands in the answer throughout the listing is
// given exactly once; one that comes or goes meanwhile may or may not be. The
// last pair has an error if the listing could not be finished.
func (c *Client) ListItems(ctx context.Context, query ItemQuery, consistency Consistency) iter.Seq2[*custodyv1.ItemView, error] {
	if query.OmitOwned {
		ctx = metadata.AppendToOutgoingContext(ctx, contract.OmitOwnedHeader, "true")
	}
	return func(yield func(*custodyv1.ItemView, error) bool) {
		request := query.request()
		request.PageSize = pageSize
		request.Consistency = consistency.message()
		for {
			var response *custodyv1.ListItemsResponse
			_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
				if response, err = n.ledger.ListItems(ctx, request); err != nil {
					return err
				}
				for _, view := range response.Items {
					if err := checkItemView(n, view); err != nil {
						return err
					}
				}
				return nil
			})
			if err != nil {
				yield(nil, err)
				return
			}
			for _, view := range response.Items {
				if !yield(view, nil) {
					return
				}
			}
			if len(response.NextPageToken) == 0 {
				return
			}
			request.PageToken = response.NextPageToken
			request.Consistency = AtLeastSize(response.ReadAt.GetSize()).message()
		}
	}
}

// FindClaim tells how many live items claim an outside id, such as a laboratory report, and
// which associations to ask about them. It is the node's word. *Refused with
// ReasonTooManyQuestions: the caller's party has asked all that it may in a day.
func (c *Client) FindClaim(ctx context.Context, id *custodyv1.OutsideId, consistency Consistency) (*custodyv1.FindClaimResponse, error) {
	var response *custodyv1.FindClaimResponse
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		if response, err = n.ledger.FindClaim(ctx, &custodyv1.FindClaimRequest{OutsideId: id, Consistency: consistency.message()}); err != nil {
			return err
		}
		for _, association := range response.Associations {
			if len(association) != len(ledger.PartyID{}) {
				return n.tampered("an association's id of %d bytes", len(association))
			}
		}
		return nil
	})
	return keep(response, err)
}

// FindLinked tells whether the goods behind the token of a share link are reported stolen or lost. It is
// the node's word. Claims is 0 if the link shows nothing. An older node refuses the question.
func (c *Client) FindLinked(ctx context.Context, token string, consistency Consistency) (*custodyv1.FindClaimResponse, error) {
	var response *custodyv1.FindClaimResponse
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		response, err = n.ledger.FindClaim(ctx, &custodyv1.FindClaimRequest{Link: token, Consistency: consistency.message()})
		return err
	})
	return keep(response, err)
}

// pageSize is what a listing asks for at once.
const pageSize = 500
