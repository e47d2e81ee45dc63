package api

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Mail is a node's mailbox.
type Mail struct {
	Store *mailbox.Store
	// Association returns the party whose members may be written to here, or zero once the node has left.
	Association func() ledger.PartyID
	// Notices may be nil.
	Notices Notices
}

type mailService struct {
	custodyv1.UnimplementedMailServiceServer
	Mail
	node *ledgerService
}

// mailError hides the paths in a disk's errors. The store has logged them.
func mailError(ctx context.Context, err error) error {
	switch {
	case err == nil || errors.Is(err, ctx.Err()):
		return err
	case errors.Is(err, mailbox.ErrFull):
		return &fault{code: codes.ResourceExhausted, reason: contract.ReasonMailboxFull, message: err.Error()}
	case errors.Is(err, mailbox.ErrTooLarge):
		return invalid(ledger.TooLarge, "size", err.Error())
	case errors.Is(err, mailbox.ErrInvalid):
		return invalid(contract.ReasonInvalidArgument, "offset", err.Error())
	case errors.Is(err, mailbox.ErrNotFound):
		return &fault{code: codes.NotFound, reason: contract.ReasonNotFound, field: "handle", message: err.Error()}
	}
	return &fault{code: codes.Unavailable, reason: contract.ReasonDataFault, retry: retryCatchUp, message: "the node's mailbox has a disk problem; try later"}
}

// firstFault returns the first fault that is not nil.
func firstFault(faults ...*fault) error {
	for _, f := range faults {
		if f != nil {
			return f
		}
	}
	return nil
}

func lengthBetween(length, least, most int, field string) *fault {
	if length < least || length > most {
		return invalid(contract.ReasonInvalidArgument, field, fmt.Sprintf("its length is %d, expected %d to %d", length, least, most))
	}
	return nil
}

func partyField(b []byte, field string) *fault {
	return fixed(b, len(ledger.PartyID{}), field, "a party id")
}
func mailIDField(b []byte, field string) *fault {
	return fixed(b, contract.MailIDBytes, field, "this id")
}

func objectName(name, field string) *fault {
	if !contract.IsBookObjectName(name) {
		return invalid(contract.ReasonInvalidArgument, field, "a name is 1 to 128 letters, digits and ._/-")
	}
	return nil
}

// check judges by the node's own state, so that mail costs the leader nothing. Only a refusal is checked against
// the latest state, since this node may be behind.
func (s mailService) check(ctx context.Context, judge func(*store.Snapshot) *fault) error {
	var f *fault
	for _, consistency := range []*custodyv1.Consistency{stale, nil} {
		if err := s.node.with(ctx, consistency, func(snapshot *store.Snapshot) error {
			f = judge(snapshot)
			return snapshot.Err()
		}); err != nil || f == nil {
			return err
		}
	}
	return f
}

// trading refuses a caller unless trade is an offer or acceptance between it and the party. The answer is the same
// for an unknown party, an unknown event and an event of others.
func trading(snapshot *store.Snapshot, caller, party ledger.PartyID, trade []byte) *fault {
	if caller == party {
		return nil
	}
	refusal := &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "trade",
		message: "mail goes only between businesses that trade, and the ledger has no such offer between the two"}
	if len(trade) != len(ledger.EventID{}) {
		return refusal
	}
	index, ok := snapshot.EventIndex(ledger.EventID(trade))
	if !ok {
		return refusal
	}
	_, _, event, err := snapshot.Event(index)
	if err != nil {
		return refusal
	}
	var other ledger.PartyID
	switch body := event.Body.(type) {
	case *custodyv1.Offer:
		copy(other[:], body.To)
	case *custodyv1.Accept:
		copy(other[:], body.From)
	default:
		return refusal
	}
	if event.Party == caller && other == party || event.Party == party && other == caller {
		return nil
	}
	return refusal
}

// mayStore admits a write to a party's box. Reading needs no membership, so a party that has left keeps its data.
func (s mailService) mayStore(ctx context.Context, id ledger.PartyID, trade []byte) error {
	association := s.Association()
	return s.check(ctx, func(snapshot *store.Snapshot) *fault {
		if f := trading(snapshot, callerOf(ctx).party, id, trade); f != nil {
			return f
		}
		party, _ := snapshot.Party(id)
		member := slices.ContainsFunc(party.Memberships, func(m rules.Membership) bool { return m.Association == association })
		if id == association || member || lacksNode(snapshot, party) {
			return nil
		}
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonMethodClosed, message: "this node keeps mail only for the members of its own association"}
	})
}

func (s mailService) PublishMailKey(ctx context.Context, request *custodyv1.PublishMailKeyRequest) (*custodyv1.PublishMailKeyResponse, error) {
	me := callerOf(ctx).party
	err := firstFault(mailIDField(request.Computer, "computer"), lengthBetween(len(request.Certificate), 1, contract.MailNoteBytesMax, "certificate"))
	if err == nil {
		err = s.mayStore(ctx, me, nil)
	}
	if err == nil {
		err = mailError(ctx, s.Store.Publish(ctx, me, connectionOf(ctx).claim.Key, request.Computer, request.Certificate))
	}
	return answer(&custodyv1.PublishMailKeyResponse{}, err)
}

func (s mailService) GetMailKeys(ctx context.Context, request *custodyv1.GetMailKeysRequest) (*custodyv1.GetMailKeysResponse, error) {
	if f := partyField(request.Party, "party"); f != nil {
		return nil, f
	}
	id, response := ledger.PartyID(request.Party), &custodyv1.GetMailKeysResponse{}
	var keys []sign.KeyID
	err := s.check(ctx, func(snapshot *store.Snapshot) *fault {
		if f := trading(snapshot, callerOf(ctx).party, id, request.Trade); f != nil {
			return f
		}
		party, _ := snapshot.Party(id)
		view := partyView(snapshot, party)
		keys = slices.Clone(party.Keys)
		response.Party = &custodyv1.PartyView{Party: view.Party, Association: view.Association, Memberships: view.Memberships, Keys: view.Keys}
		return nil
	})
	if err != nil {
		return nil, err
	}
	response.Certificates, err = s.Store.Certificates(ctx, id, keys)
	return answer(response, mailError(ctx, err))
}

func (s mailService) GetMailSigner(ctx context.Context, request *custodyv1.GetMailSignerRequest) (*custodyv1.GetMailSignerResponse, error) {
	if err := firstFault(partyField(request.Party, "party"), fixed(request.KeyId, sign.KeyIDSize, "key_id", "a key id")); err != nil {
		return nil, err
	}
	response := &custodyv1.GetMailSignerResponse{}
	return answer(response, s.check(ctx, func(snapshot *store.Snapshot) *fault {
		key, ok := snapshot.Key(sign.KeyID(request.KeyId))
		if !ok || key.Party != ledger.PartyID(request.Party) || key.Recovery || key.Scopes == 0 {
			return &fault{code: codes.NotFound, reason: contract.ReasonNotFound, field: "key_id", message: "the party has never had this everyday key"}
		}
		if !key.Scopes.Writes() {
			return &fault{code: codes.NotFound, reason: contract.ReasonNotFound, field: "scopes", message: "this key may only read"}
		}
		response.Revoked = !key.Live()
		return nil
	}))
}

func (s mailService) PutMail(ctx context.Context, request *custodyv1.PutMailRequest) (*custodyv1.PutMailResponse, error) {
	me := callerOf(ctx).party
	to := me
	err := firstFault(fixed(request.Digest, sha256.Size, "digest", "a digest"), mailIDField(request.Audience, "audience"),
		lengthBetween(len(request.Data), 0, contract.MailChunkBytesMax, "data"))
	switch {
	case err != nil:
	case request.Name == "":
		err = firstFault(partyField(request.To, "to"), mailIDField(request.Id, "id"))
		copy(to[:], request.To)
	case len(request.To)+len(request.Id)+len(request.Trade) > 0:
		err = invalid(contract.ReasonInvalidArgument, "name", "a book object has no receiver, id or trade")
	default:
		err = firstFault(objectName(request.Name, "name"))
	}
	if err == nil {
		err = s.mayStore(ctx, to, request.Trade)
	}
	if err != nil {
		return nil, err
	}
	response, err := s.Store.Put(ctx, me, to, request)
	return answer(response, mailError(ctx, err))
}

func (s mailService) ListMail(ctx context.Context, request *custodyv1.ListMailRequest) (*custodyv1.ListMailResponse, error) {
	response, err := s.Store.List(ctx, callerOf(ctx).party, request)
	return answer(response, mailError(ctx, err))
}

func (s mailService) ReadMail(ctx context.Context, request *custodyv1.ReadMailRequest) (*custodyv1.ReadMailResponse, error) {
	if request.Length == 0 || request.Length > contract.MailChunkBytesMax {
		return nil, invalid(contract.ReasonInvalidArgument, "length", fmt.Sprintf("expected 1 to %d", contract.MailChunkBytesMax))
	}
	data, err := s.Store.Read(ctx, callerOf(ctx).party, request)
	return answer(&custodyv1.ReadMailResponse{Data: data}, mailError(ctx, err))
}

func (s mailService) ConfirmMail(ctx context.Context, request *custodyv1.ConfirmMailRequest) (*custodyv1.ConfirmMailResponse, error) {
	me := callerOf(ctx).party
	err := firstFault(partyField(request.From, "from"), mailIDField(request.Id, "id"),
		lengthBetween(len(request.Receipt), 0, contract.MailNoteBytesMax, "receipt"))
	if err == nil && len(request.Receipt) > 0 {
		err = s.mayStore(ctx, me, nil)
	}
	if err == nil {
		err = mailError(ctx, s.Store.Confirm(ctx, ledger.PartyID(request.From), me, request.Id, request.Receipt))
	}
	return answer(&custodyv1.ConfirmMailResponse{}, err)
}

// GetMailStatus needs no trade: it shows only what became of the caller's own message.
func (s mailService) GetMailStatus(ctx context.Context, request *custodyv1.GetMailStatusRequest) (*custodyv1.GetMailStatusResponse, error) {
	if err := firstFault(partyField(request.To, "to"), mailIDField(request.Id, "id")); err != nil {
		return nil, err
	}
	response, err := s.Store.Status(ctx, callerOf(ctx).party, ledger.PartyID(request.To), request.Id)
	return answer(response, mailError(ctx, err))
}

func (s mailService) DeleteBookObjects(ctx context.Context, request *custodyv1.DeleteBookObjectsRequest) (*custodyv1.DeleteBookObjectsResponse, error) {
	if f := lengthBetween(len(request.Names), 0, contract.MailPageMax, "names"); f != nil {
		return nil, f
	}
	return answer(&custodyv1.DeleteBookObjectsResponse{}, mailError(ctx, s.Store.Delete(ctx, callerOf(ctx).party, request.Names)))
}
