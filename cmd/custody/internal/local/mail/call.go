package mail

import (
	"context"
	"errors"
	"io"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// call calls a method at the node that keeps the mail of a party.
func call[Q, R any](ctx context.Context, b *Box, party ledger.PartyID, trade []byte,
	method func(custodyv1.MailServiceClient, context.Context, Q, ...grpc.CallOption) (R, error), request Q) (response R, err error) {
	node, err := b.homeOf(ctx, party, trade)
	if err != nil {
		return response, err
	}
	return callAt(ctx, b, Place{Node: node}, method, request)
}

func callAt[Q, R any](ctx context.Context, b *Box, at Place,
	method func(custodyv1.MailServiceClient, context.Context, Q, ...grpc.CallOption) (R, error), request Q) (response R, err error) {
	node := at.Node
	through := b.config.Client
	if at.Left && b.sheet != nil {
		through = b.sheet
	}
	err = through.CallMail(ctx, node, func(ctx context.Context, c custodyv1.MailServiceClient) (err error) {
		response, err = method(c, ctx, request)
		return err
	})
	refusal, ok := errors.AsType[*client.Refused](err)
	if !ok {
		return response, err
	}
	switch refusal.Reason {
	case contract.ReasonMethodClosed:
		err = fault.New(NoMailbox, "", "node %s keeps no mailbox for this business", node)
	case ledger.MissingScope:
		err = errReadOnly()
	case contract.ReasonEmailNotSent:
		err = fault.New(EmailNotSent, "", "%s", refusal.Message)
	case contract.ReasonInvalidArgument:
		if refusal.Field == "address" {
			err = fault.New(fault.Invalid, "address", "%s", refusal.Message)
		}
	case contract.ReasonMailboxFull:
		err = fault.New(Full, "", "node %s: %s", node, refusal.Message)
	case ledger.TooLarge:
		err = fault.New(TooLarge, "", "node %s: %s", node, refusal.Message)
	case contract.ReasonNotPermitted:
		err = fault.New(Stranger, "", "node %s: %s", node, refusal.Message)
	case contract.ReasonNotFound:
		err = fault.New(Gone, "", "node %s: %s", node, refusal.Message)
		if refusal.Field == "scopes" {
			err = errReadOnlySigner()
		}
	}
	return response, err
}

// restartsMax bounds how often an upload starts again, as it does when the node restarts.
const restartsMax = 3

// upload sends the bytes that request describes. Unless they fit one chunk, it first reserves the space.
func (b *Box) upload(ctx context.Context, to Place, request *custodyv1.PutMailRequest, sealed io.ReaderAt) error {
	buffer := make([]byte, min(request.Size, contract.MailChunkBytesMax))
	reserved := request.Size <= contract.MailChunkBytesMax
	for restarts := 0; restarts <= restartsMax; reserved = true {
		if reserved {
			request.Data = buffer[:min(uint64(len(buffer)), request.Size-request.Offset)]
			if _, err := sealed.ReadAt(request.Data, int64(request.Offset)); err != nil {
				return err
			}
		}
		response, err := callAt(ctx, b, to, custodyv1.MailServiceClient.PutMail, request)
		if err != nil || response.Complete {
			return err
		}
		if response.Offset >= request.Size {
			break
		}
		if reserved && response.Offset <= request.Offset {
			restarts++
		}
		request.Offset = response.Offset
	}
	return errors.New("the node keeps dropping the upload; another computer may be sending the same")
}

// listedMax bounds what a node can make a client hold.
const listedMax = 200_000

// ownHome returns the node that keeps the party's mail.
func (b *Box) ownHome(ctx context.Context) (Place, error) {
	if b == nil {
		return Place{}, errNoBox()
	}
	node, err := b.homeOf(ctx, b.config.Party, nil)
	return Place{Node: node}, err
}

// listHome lists the party's own mailbox, and publishes this computer's certificate there.
func (b *Box) listHome(ctx context.Context, book bool) (Place, *custodyv1.ListMailResponse, error) {
	at, err := b.ownHome(ctx)
	if err != nil {
		return at, nil, err
	}
	response, err := b.list(ctx, at, book)
	if err == nil {
		_ = b.Publish(ctx) // whoever cannot publish can still read what is there
	}
	return at, response, err
}

func (b *Box) list(ctx context.Context, at Place, book bool) (*custodyv1.ListMailResponse, error) {
	all := &custodyv1.ListMailResponse{}
	for request := (&custodyv1.ListMailRequest{Book: book}); len(all.Objects) <= listedMax; {
		page, err := callAt(ctx, b, at, custodyv1.MailServiceClient.ListMail, request)
		if err != nil {
			return nil, err
		}
		all.Objects = append(all.Objects, page.Objects...)
		all.UsedBytes, all.QuotaBytes = page.UsedBytes, page.QuotaBytes
		if !page.More || len(page.Objects) == 0 {
			all.Damaged = page.Damaged
			return all, nil
		}
		request.After = page.Objects[len(page.Objects)-1].Handle
	}
	return nil, errors.New("the node lists more than a mailbox can hold")
}

// remote reads an object at the node. It caches a few chunks, so that neighboring files share a round trip.
type remote struct {
	ctx    context.Context
	box    *Box
	at     Place
	object *custodyv1.MailObject
	chunks map[int64][]byte
}

const chunksCached = 4

func (r *remote) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		if offset >= int64(r.object.Size) {
			return n, io.EOF
		}
		start := offset - offset%contract.MailChunkBytesMax
		chunk, err := r.chunk(start)
		if err != nil {
			return n, err
		}
		copied := copy(p[n:], chunk[offset-start:])
		n, offset = n+copied, offset+int64(copied)
	}
	return n, nil
}

func (r *remote) chunk(start int64) ([]byte, error) {
	if chunk, ok := r.chunks[start]; ok {
		return chunk, nil
	}
	length := min(int64(r.object.Size)-start, contract.MailChunkBytesMax)
	response, err := callAt(r.ctx, r.box, r.at, custodyv1.MailServiceClient.ReadMail,
		&custodyv1.ReadMailRequest{Handle: r.object.Handle, Digest: r.object.Digest, Offset: uint64(start), Length: uint32(length)})
	if err != nil {
		return nil, err
	}
	if int64(len(response.Data)) != length {
		return nil, altered("the node has only a part of it")
	}
	if r.chunks == nil || len(r.chunks) >= chunksCached {
		r.chunks = map[int64][]byte{}
	}
	r.chunks[start] = response.Data
	return response.Data, nil
}
