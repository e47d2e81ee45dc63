package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// tracedPage is the number of traced items that are described with one snapshot.
const tracedPage = 256

// traced is an item that a trace shows to its caller.
type traced struct {
	item       ledger.ItemID
	made       uint64
	behindMelt bool
}

// Trace streams what was made of an item, or rests on a document, a producer or a party.
func (s advisoryService) Trace(request *custodyv1.TraceRequest, stream grpc.ServerStreamingServer[custodyv1.TraceResponse]) error {
	start, f := traceStart(request)
	if f != nil {
		return f
	}
	ctx, cancel := context.WithTimeout(withOversight(stream.Context()), s.node.config.CallTimeMax)
	defer cancel()
	var found []traced
	var readAt *custodyv1.ReadAt
	err := s.node.with(ctx, request.Consistency, func(snapshot *store.Snapshot) error {
		readAt = s.node.readAt(snapshot)
		if err := mayTrace(ctx, snapshot, request); err != nil {
			return err
		}
		return s.node.config.Advisories.Read(ctx, snapshot, snapshot.Size(), func(view *advisories.View) (err error) {
			found, err = trace(callerOf(ctx), snapshot, view, request, start)
			return err
		})
	})
	if errors.Is(err, advisories.ErrTooWide) {
		return invalid(ledger.TooLarge, "from", fmt.Sprintf("the trace reaches more than %d items; begin at an item or a document", advisories.TracedMax))
	}
	if err != nil {
		return err
	}
	send := func(items []*custodyv1.TracedItem) error {
		return stream.Send(&custodyv1.TraceResponse{Items: items, ReadAt: readAt})
	}
	if len(found) == 0 {
		return send(nil)
	}
	for page := range slices.Chunk(found, tracedPage) {
		items, err := s.describe(withOversight(stream.Context()), page)
		if err == nil {
			err = inResponses(items, send)
		}
		if err == nil && len(page) == tracedPage {
			err = readTurn(stream.Context(), s.node.config.Shares, true, tracedPage*share.EntryCost)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func traceStart(request *custodyv1.TraceRequest) (start advisories.Start, f *fault) {
	switch from := request.From.(type) {
	case *custodyv1.TraceRequest_Item:
		if f = fixed(from.Item, len(ledger.ItemID{}), "item", "an item id"); f == nil {
			start = advisories.FromItem(ledger.ItemID(from.Item))
		}
	case *custodyv1.TraceRequest_Party:
		if f = fixed(from.Party, len(ledger.PartyID{}), "party", "a party id"); f == nil {
			start = advisories.FromParty(ledger.PartyID(from.Party))
		}
	case *custodyv1.TraceRequest_DocumentSha256:
		return advisories.FromDocument(from.DocumentSha256), fixed(from.DocumentSha256, sha256.Size, "document_sha256", "a SHA-256 hash")
	case *custodyv1.TraceRequest_Producer:
		if start = advisories.FromProducer(from.Producer); from.Producer == "" {
			f = invalid(contract.ReasonInvalidArgument, "producer", "the name is empty")
		}
	default:
		f = invalid(ledger.MissingField, "from", "name an item, a document, a producer or a party")
	}
	return start, f
}

// mayTrace refuses a dealer's trace from another party, or from goods that it does not see, under confidential trade.
// The answer would confirm a guess about earlier owners, and a part of it would look like an all-clear.
func mayTrace(ctx context.Context, snapshot *store.Snapshot, request *custodyv1.TraceRequest) error {
	switch c := callerOf(ctx); {
	case !c.restricted(snapshot):
	case request.GetParty() != nil && ledger.PartyID(request.GetParty()) != c.party:
		return errConfidential
	case request.GetItem() != nil:
		if sight, err := sightOf(ctx, snapshot, ledger.ItemID(request.GetItem())); err != nil || sight.Any() {
			return err
		}
		return errConfidential
	}
	return nil
}

// ownSight returns what a caller sees of an item that it has, had or is offered itself.
func ownSight(c caller, snapshot *store.Snapshot, item rules.Item) (access.Sight, error) {
	if c.kind == access.Reader {
		return access.Decide(c.kind, access.Items), nil
	}
	standings, err := access.Direct(c.cache.Past(snapshot), c.party, item)
	return access.Decide(c.kind, access.Items, standings...), err
}

// trace returns the caller's part of a trace, oldest first. A dealer gets an item only if a bundle that it may
// have, or a document that it sees, shows the connection, so the answer tells it nothing that it could not read already.
func trace(c caller, snapshot *store.Snapshot, view *advisories.View, request *custodyv1.TraceRequest, start advisories.Start) (found []traced, failed error) {
	look := func(id ledger.ItemID) (item rules.Item, sight access.Sight) {
		item, ok := snapshot.Item(id)
		if ok && failed == nil {
			sight, failed = ownSight(c, snapshot, item)
		}
		if slices.Equal(request.GetParty(), c.party[:]) && sight.History == 0 {
			sight.History = sight.State // a holder without title knows what it held
		}
		return item, sight
	}
	reached, err := view.Trace(start, func(piece ledger.ItemID) uint64 {
		_, sight := look(piece)
		return sight.History
	})
	// A holder without title sees no history, but it does see some documents on the goods that it holds.
	held := map[ledger.ItemID]bool{}
	if file := request.GetDocumentSha256(); file != nil {
		view.Filings(file, func(id ledger.ItemID, index uint64) {
			item, sight := look(id)
			if sight.State != access.Now || index <= sight.History || failed != nil {
				return
			}
			var shown bool
			if shown, failed = (viewer{c, snapshot, id, sight}).shows(index); !shown {
				return
			}
			for held[id] = true; item.Set(); item, _ = snapshot.Item(item.Within) {
				held[item.Within] = true
			}
		})
	}
	for id := range held {
		if item, sight := look(id); sight.Any() {
			found = append(found, traced{item: id, made: item.Registered})
		}
	}
	for id, r := range reached {
		switch item, sight := look(id); {
		case !sight.Any(), held[id]:
		case c.kind == access.Reader:
			found = append(found, traced{id, item.Registered, r.BehindMelt})
		case r.MeltSince != ledger.NoLink && r.MeltSince <= sight.History:
			found = append(found, traced{id, item.Registered, r.Since == ledger.NoLink || r.Since > sight.History})
		}
	}
	slices.SortFunc(found, func(a, b traced) int {
		return cmp.Or(cmp.Compare(a.made, b.made), slices.Compare(a.item[:], b.item[:]))
	})
	return found, cmp.Or(err, failed)
}

// describe says where traced goods are, as far as the caller sees that now.
func (s advisoryService) describe(ctx context.Context, page []traced) (items []*custodyv1.TracedItem, err error) {
	c := callerOf(ctx)
	err = s.node.with(ctx, stale, func(snapshot *store.Snapshot) error {
		for _, t := range page {
			item, _ := snapshot.Item(t.item)
			sight, err := ownSight(c, snapshot, item)
			if err != nil {
				return err
			}
			if !sight.Any() {
				continue
			}
			described, err := s.describeOne(viewer{c, snapshot, t.item, sight}, item)
			if err != nil {
				return err
			}
			described.BehindMelt = t.behindMelt
			items = append(items, described)
		}
		return nil
	})
	return items, err
}

func (s advisoryService) describeOne(v viewer, item rules.Item) (*custodyv1.TracedItem, error) {
	goods, err := s.node.seenItem(v.snapshot, item, v.sight)
	if err != nil {
		return nil, err
	}
	piece, err := s.node.seenPiece(v, goods)
	if err != nil {
		return nil, err
	}
	t := &custodyv1.TracedItem{State: traceState(piece)}
	if goods.Set() {
		t.Piece = piece.ID[:]
	}
	if t.Item, err = s.node.viewFor(v, goods); err != nil {
		return nil, err
	}
	owner, custody := holder(piece.Owner()), holder(piece.Custody)
	if v.confidential() {
		owner = t.Item.Title.ManagingOwner
		custody = t.Item.Custody
	}
	t.Owner = owner.GetParty()
	t.Holder = custody.GetParty()
	t.SoldBy = owner.GetOutside().GetReleasedBy()
	t.SoldIndex = owner.GetOutside().GetSinceIndex()
	return t, nil
}

func traceState(piece seen) custodyv1.TraceState {
	switch buyer := piece.Owner().Outside; {
	case piece.Status == rules.Consumed:
		return custodyv1.TraceState_TRACE_STATE_USED_UP
	case piece.Status == rules.Voided:
		return custodyv1.TraceState_TRACE_STATE_VOID
	case piece.Status == rules.Destroyed:
		return custodyv1.TraceState_TRACE_STATE_DESTROYED
	case buyer != nil && buyer.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER:
		return custodyv1.TraceState_TRACE_STATE_SOLD_TO_CONSUMER
	case buyer != nil:
		return custodyv1.TraceState_TRACE_STATE_SOLD_OUTSIDE
	case piece.until != 0:
		return custodyv1.TraceState_TRACE_STATE_PASSED_ON
	}
	return custodyv1.TraceState_TRACE_STATE_IN_TRADE
}
