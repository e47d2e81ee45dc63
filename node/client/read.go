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

// Consistency says how fresh the answer to a read must be: [Linearizable], [Stale] or [AtLeastSize]. The zero value
// is Linearizable.
type Consistency struct {
	atLeast uint64
	stale   bool
}

var (
	// Linearizable sees every write that was answered before the read began.
	Linearizable = Consistency{}
	// Stale accepts whatever the answering node has applied, which may lack recent writes.
	Stale = Consistency{stale: true}
)

// AtLeastSize demands an answer that includes the first size entries. Pass a receipt's Index+1 to see your own
// write at any node. A size of 0 means [Linearizable].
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
	// FinalSize is the size of the node's last final checkpoint, as the node reports it. Later entries are not
	// final yet.
	FinalSize uint64
}

func readAt(message *custodyv1.ReadAt) ReadAt {
	return ReadAt{Size: message.GetSize(), LedgerTime: message.GetLedgerTimeMs(), FinalSize: message.GetFinalSize()}
}

// GetItem returns an item's current state: what it is, who holds and owns it, and its open offers. Pass the
// response's Item to [RefOf] to build the next event. One node supplies the answer, without proof; see
// [Client.FinalItem].
//
// If the caller no longer has the item, the response's AsOfIndex is the entry by which the item left, and the state
// is as of that entry. The error is a [*Refused] with [ReasonNotFound] if the item does not exist, or if the caller
// may not see it.
//
// The view's Recalled and Stolen know only of entries that name the item. [Dealer.GetItem] also checks its summary.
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

// ProveItem is like [Client.GetItem], and also returns a verified proof of the item's last entry. The proof is nil
// if that entry is not final yet, or if the node supplies none. It does not show that no later entry exists; for
// that, use [Client.FinalItem].
func (c *Client) ProveItem(ctx context.Context, item ledger.ItemID, consistency Consistency) (response *custodyv1.GetItemResponse, last *Proof, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		request := &custodyv1.GetItemRequest{Item: item[:], Consistency: consistency.message(), Proof: true}
		response, err = n.ledger.GetItem(ctx, request)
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

// GetParty returns a party's country, role, memberships and live keys, as supplied by one node without proof. The
// error is a [*Refused] with [ReasonNotFound] if the party does not exist.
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

// Status returns the status of the first node that answers, such as its ledger size, the leader and its alarms. It
// needs no login.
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

// ServerCertificate returns the id and the TLS certificate of the node that answers, after checking the
// certificate's key. It serves other programs that cannot pin a key: they trust this certificate, and use the id as
// the server name.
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

// ItemQuery selects the items for [Client.ListItems]. Set exactly one of the pointer fields.
type ItemQuery struct {
	// Holder selects the items that a party has in its custody.
	Holder *ledger.PartyID
	// Owner selects the items that a party owns.
	Owner *ledger.PartyID
	// Registrant selects the items that a party registered.
	Registrant *ledger.PartyID
	// OutsideID selects the items that have a number from elsewhere, such as that of a laboratory report.
	OutsideID *custodyv1.OutsideId
	// OfferedTo selects the items with an open offer to a party.
	OfferedTo *ledger.PartyID
	// Had selects the items that a party no longer has, each in the state in which it left the party.
	Had *ledger.PartyID
	// OmitOwned, with Holder, lets the node leave out the items that Owner lists too.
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

// ListItems iterates over the live items that match a query, in ascending order of their ids, and fetches pages as
// needed. One node supplies the items, without proof. An error ends the iteration.
//
// An item that matches throughout the iteration occurs exactly once. An item that begins or ceases to match
// meanwhile may be left out.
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

// FindClaim returns how many live items have an outside id, such as the number of a laboratory report, and which
// associations to ask about them. One node supplies the answer, without proof. The error is a [*Refused] with
// [ReasonTooManyQuestions] if the caller's party has used up its daily limit.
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

// FindLinked returns whether the goods behind the token of a share link are reported stolen or lost. Claims is 0 if
// the link shows nothing. One node supplies the answer, without proof.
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
