package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// bundleItemsMax is the number of items that one request may name.
	bundleItemsMax = 100
	// bundleChunkBytes is the size of one answer of GetBundle.
	bundleChunkBytes = 64 << 10
)

// GetBundle streams one file that proves items.
func (s *ledgerService) GetBundle(request *custodyv1.GetBundleRequest, stream custodyv1.LedgerService_GetBundleServer) error {
	if s.config.StatementSigner == nil {
		return noStatements()
	}
	ctx, cancel := context.WithTimeout(stream.Context(), s.config.CallTimeMax)
	defer cancel()
	wanted, err := s.bundleItems(ctx, request)
	if err != nil {
		return err
	}
	file, err := s.makeBundle(ctx, wanted)
	if err != nil {
		return err
	}
	return inChunks(file, func(chunk []byte) error { return stream.Send(&custodyv1.GetBundleResponse{Chunk: chunk}) })
}

func inChunks(file []byte, send func([]byte) error) error {
	for chunk := range slices.Chunk(file, bundleChunkBytes) {
		if err := send(chunk); err != nil {
			return err
		}
	}
	return nil
}

// source is a snapshot that a bundle is built of until the call ends.
type source struct {
	ctx context.Context
	*store.Snapshot
}

// Entry implements bundle.Source.
func (s source) Entry(index uint64) ([]byte, error) {
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	return s.Snapshot.Entry(index)
}

// Hashes implements bundle.Source.
func (s source) Hashes(level uint8, from, to uint64) ([]merkle.Hash, error) {
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	return s.Snapshot.Hashes(level, from, to)
}

// Row implements merkle.RowReader.
func (s source) Row(level uint8, from, to uint64) (*merkle.Row, error) {
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	return s.Snapshot.Row(level, from, to)
}

// sealed encodes a bundle and verifies it before anybody gets it.
func sealed(b *bundle.Bundle, trust bundle.Trust) ([]byte, error) {
	file, err := b.Encode()
	if err != nil {
		return nil, tooLarge(err)
	}
	if _, err := bundle.Verify(file, trust); err != nil {
		return nil, fmt.Errorf("api: a bundle that this node made does not verify: %w", err)
	}
	return file, nil
}

// wanted is what a bundle is to be about.
type wanted struct {
	items []ledger.ItemID
	least uint64 // size of a checkpoint that covers everything on them
	// lost has the last entry on each item that the caller sees, if there is one that it
	// has no longer. Associations state only how things are now, so that such a bundle has
	// no statements.
	lost     map[ledger.ItemID]uint64
	subjects []bundle.Subject // as of the request
	reader   clearance
}

// bundleItems gives what a request is about, as far as the caller may have it proven.
func (s *ledgerService) bundleItems(ctx context.Context, request *custodyv1.GetBundleRequest) (*wanted, error) {
	w := &wanted{reader: clearance{caller: callerOf(ctx)}}
	switch {
	case request.Link != "":
		return nil, &fault{
			code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "link",
			message: "a share link shows no entries; ask GetSummaries for its signed summary",
		}
	case len(request.Items) > 0 && len(request.Offer) > 0:
		return nil, invalid(contract.ReasonInvalidArgument, "offer", "name items or an offer, not both")
	case len(request.Items) == 0 && len(request.Offer) == 0:
		return nil, invalid(ledger.MissingField, "items", "name 1 to 100 items, or an offer")
	case len(request.Items) > bundleItemsMax:
		return nil, invalid(ledger.TooLarge, "items", fmt.Sprintf("%d items, at most %d", len(request.Items), bundleItemsMax))
	}
	for _, id := range request.Items {
		if f := fixed(id, len(ledger.ItemID{}), "items", "an item id"); f != nil {
			return nil, f
		}
		w.items = append(w.items, ledger.ItemID(id))
	}
	if len(request.Offer) > 0 {
		if f := fixed(request.Offer, len(ledger.EventID{}), "offer", "an event id"); f != nil {
			return nil, f
		}
	}
	err := s.with(ctx, nil, func(snapshot *store.Snapshot) error {
		if len(request.Offer) > 0 {
			var err error
			if index, ok := snapshot.EventIndex(ledger.EventID(request.Offer)); ok {
				switch err := s.mayHaveReceipt(ctx, snapshot, index, nil); {
				case errors.Is(err, errConfidential):
					return notFound("offer", "offer", snapshot) // as for one that does not exist
				case err != nil:
					return err
				}
			}
			if w.items, err = s.offered(snapshot, ledger.EventID(request.Offer)); err != nil {
				return err
			}
		}
		ctx, err := withAncestors(ctx, snapshot, w.items)
		if err != nil {
			return err
		}
		w.least = snapshot.Policy().Since + 1
		for _, id := range w.items {
			err := w.add(ctx, snapshot, id)
			if f := (*fault)(nil); len(request.Offer) > 0 && errors.As(err, &f) && f.reason == contract.ReasonNotFound {
				return notFound("offer", "offer", snapshot) // as for one that does not exist
			}
			if err != nil {
				return err
			}
		}
		return w.reader.check(ctx, snapshot, w.subjects)
	})
	return answer(w, err)
}

// add finds out up to which entry the caller may have an item proven.
func (w *wanted) add(ctx context.Context, snapshot *store.Snapshot, id ledger.ItemID) error {
	item, sight, err := itemFor(ctx, snapshot, id[:], "items")
	if err != nil {
		return err
	}
	if sight.History == 0 && w.reader.restricted(snapshot) {
		return errConfidential
	}
	if f := mayProve(sight); f != nil {
		return f
	}
	last := item.LastIndex
	if sight.History < last {
		if last, err = lastUpTo(snapshot, item, sight.History); err != nil {
			return err
		}
	}
	if sight.History != access.Now {
		if w.lost == nil {
			w.lost = map[ledger.ItemID]uint64{}
		}
		w.lost[item.ID] = last
	}
	if w.reader.sights == nil {
		w.reader.sights = map[ledger.ItemID]access.Sight{}
	}
	w.reader.sights[item.ID] = sight
	w.subjects = append(w.subjects, bundle.Subject{Item: item.ID, Last: last})
	w.least = max(w.least, last+1)
	return nil
}

// offered gives the items of an offer, or of all offers of its group. The entries
// of a group stand together in the order of their positions.
func (s *ledgerService) offered(snapshot *store.Snapshot, id ledger.EventID) ([]ledger.ItemID, error) {
	index, ok := snapshot.EventIndex(id)
	if !ok {
		return nil, notFound("offer", "offer", snapshot)
	}
	event, err := s.eventAt(snapshot, index)
	if err != nil {
		return nil, err
	}
	if _, ok := event.Body.(*custodyv1.Offer); !ok {
		return nil, invalid(contract.ReasonInvalidArgument, "offer", "the event is not an offer")
	}
	if event.Group == nil {
		return event.Names(), nil
	}
	var items []ledger.ItemID
	first := index - uint64(event.Group.Position)
	for index := first; index < first+uint64(event.Group.Count); index++ {
		event, err := s.eventAt(snapshot, index)
		if err != nil {
			return nil, err
		}
		if _, ok := event.Body.(*custodyv1.Offer); ok {
			items = append(items, event.Names()...)
		}
	}
	return items, nil
}

func (s *ledgerService) eventAt(snapshot *store.Snapshot, index uint64) (*ledger.Event, error) {
	b, err := snapshot.Entry(index)
	if err != nil {
		return nil, err
	}
	entry, err := ledger.DecodeEntry(b)
	if err != nil {
		return nil, damaged(index, err)
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return nil, damaged(index, rejection)
	}
	return event, nil
}

// makeBundle gathers statements of one final size, proves everything under it,
// and verifies the file before anybody gets it.
func (s *ledgerService) makeBundle(ctx context.Context, w *wanted) ([]byte, error) {
	defer tracing.Step(ctx, "make the bundle")()
	items := w.items
	slices.SortFunc(items, func(a, b ledger.ItemID) int { return slices.Compare(a[:], b[:]) })
	items = slices.Compact(items)
	if w.lost != nil {
		return s.proveLost(ctx, items, w)
	}
	stated, err := s.config.StatementSigner.Statements(ctx, w.least, items...)
	if err != nil {
		return nil, err
	}
	return s.prove(ctx, w, items, stated)
}

// prove builds the file under the checkpoint of the statements. What happened
// above its size is not looked at.
func (s *ledgerService) prove(ctx context.Context, w *wanted, items []ledger.ItemID, stated []*custodyv1.FinalStatement) ([]byte, error) {
	subjects := make([]bundle.Subject, len(items))
	for i, id := range items {
		statement, err := ledger.ParseStatement(stated[i].Payload)
		if err != nil {
			return nil, err
		}
		subjects[i] = bundle.Subject{Item: id, Last: statement.LastIndex}
	}
	var b *bundle.Bundle
	err := s.with(ctx, stale, func(snapshot *store.Snapshot) (err error) {
		if b, err = s.build(ctx, snapshot, w, stated[0].Note, subjects); err != nil {
			return err
		}
		for _, final := range stated {
			statement, err := statementOf(snapshot.Policy().InForce, final)
			if err != nil {
				return err
			}
			b.Statements = append(b.Statements, statement)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return sealed(b, s.trust)
}

// proveLost builds a file without statements, of items that the caller has no longer: it
// shows what they were when it lost them.
func (s *ledgerService) proveLost(ctx context.Context, items []ledger.ItemID, w *wanted) ([]byte, error) {
	if s.config.Finality != nil {
		s.config.WantFinal(w.least)
		if _, err := s.config.Finality.WaitFinal(ctx, w.least); err != nil {
			return nil, err
		}
	}
	var b *bundle.Bundle
	err := s.with(ctx, stale, func(snapshot *store.Snapshot) error {
		final, ok := snapshot.Final()
		if !ok || final.Size < w.least {
			return &fault{code: codes.Unavailable, reason: contract.ReasonNotFinal, retry: retrySoon, message: "the last entry on an item is not final yet; try again"}
		}
		subjects := make([]bundle.Subject, len(items))
		for i, id := range items {
			item, _ := snapshot.Item(id)
			subjects[i] = bundle.Subject{Item: id, Last: item.LastIndex}
			if last, ok := w.lost[id]; ok {
				subjects[i].Last = last
			} else if item.LastIndex >= final.Size {
				return &fault{code: codes.Unavailable, reason: contract.ReasonItemMoved, retry: retrySoon, message: "an item was moved and the entry is not final yet; try again"}
			}
		}
		var err error
		b, err = s.build(ctx, snapshot, w, final.Note, subjects)
		return err
	})
	if err != nil {
		return nil, err
	}
	return sealed(b, s.trust)
}

// build makes a bundle without statements under a final checkpoint of the policy in force.
func (s *ledgerService) build(ctx context.Context, snapshot *store.Snapshot, w *wanted, raw []byte, subjects []bundle.Subject) (*bundle.Bundle, error) {
	if err := w.reader.check(ctx, snapshot, subjects); err != nil { // the goods may have moved since the request
		return nil, err
	}
	note, err := checkpoint.ParseNote(raw)
	if err != nil {
		return nil, err
	}
	governance, err := snapshot.GovernanceEntries(note.Size)
	if err != nil {
		return nil, err
	}
	policy := snapshot.Policy()
	if policy.Since >= note.Size {
		return nil, &fault{code: codes.Unavailable, reason: contract.ReasonMovedOn, retry: retrySoon, message: "the policy is changing; try again"}
	}
	b, err := bundle.Build(source{ctx, snapshot}, bundle.Final{
		Note: note, Policy: policy.InForce, Governance: governance,
	}, subjects)
	return b, tooLarge(err)
}

// statementOf orders the signatures of a statement by the nodes of the policy.
func statementOf(policy ledger.Policy, final *custodyv1.FinalStatement) (bundle.Statement, error) {
	statement := bundle.Statement{Payload: final.Payload}
	for _, s := range final.Signatures {
		at := slices.IndexFunc(policy.Nodes, func(n ledger.PolicyNode) bool { return n.ID == s.NodeId })
		if at < 0 || len(s.Signature) != len(bundle.Signature{}.Bytes) {
			return bundle.Statement{}, fmt.Errorf("api: a statement with a signature of node %q", s.NodeId)
		}
		statement.Signatures = append(statement.Signatures, bundle.Signature{Node: uint8(at), Bytes: [64]byte(s.Signature)})
	}
	slices.SortFunc(statement.Signatures, func(a, b bundle.Signature) int { return int(a.Node) - int(b.Node) })
	return statement, nil
}

// tooLarge tells the caller when what it asked for does not fit.
func tooLarge(err error) error {
	if errors.Is(err, bundle.ErrTooLarge) || errors.Is(err, signed.ErrTooLarge) {
		return &fault{code: codes.InvalidArgument, reason: ledger.TooLarge, field: "items", message: printable(err.Error(), messageBytesMax)}
	}
	return err
}
