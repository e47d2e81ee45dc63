package follower

import (
	"context"
	"fmt"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// cachedMax bounds the cached statements, about 700 bytes each.
const cachedMax = 32_768

// Statements gives what the associations state about items, at one final size of at least
// size. The node is asked once for each item and final size. The result must not be changed.
func (f *Follower) Statements(ctx context.Context, size uint64, items ...ledger.ItemID) ([]*custodyv1.FinalStatement, error) {
	if err := f.Behind(); err != nil {
		return nil, err
	}
	final, _ := f.Final()
	if cached, ok := f.statements.get(final, items); ok && final.Size >= size {
		return cached, nil
	}
	request := &custodyv1.GetStatementsRequest{Size: size}
	for _, item := range items {
		request.Items = append(request.Items, item[:])
	}
	statements, err := f.gather(ctx, request, len(items))
	if err != nil {
		return nil, err
	}
	note, err := checkpoint.ParseNote(statements[0].Note)
	if err != nil {
		return nil, err
	}
	f.statements.put(note.Size, items, statements)
	return statements, f.WaitSize(ctx, note.Size) // proofs under that checkpoint are made here
}

// Absence gives the associations' statement that an event is not in the ledger.
func (f *Follower) Absence(ctx context.Context, event ledger.EventID, after uint64) (*custodyv1.FinalStatement, error) {
	absence := &custodyv1.GetAbsenceRequest{EventId: event[:], AfterMs: after}
	statements, err := f.gather(ctx, &custodyv1.GetStatementsRequest{Absence: absence}, 1)
	if err != nil {
		return nil, err
	}
	return statements[0], nil
}

func (f *Follower) gather(ctx context.Context, request *custodyv1.GetStatementsRequest, count int) ([]*custodyv1.FinalStatement, error) {
	response, err := f.config.Source.GetStatements(ctx, request)
	if err == nil && len(response.Statements) != count {
		err = fmt.Errorf("follower: the node gave %d statements, expected %d", len(response.Statements), count)
	}
	return response.GetStatements(), err
}

// statementCache has statements of the newest final size, without their notes.
type statementCache struct {
	mu    sync.Mutex
	size  uint64
	items map[ledger.ItemID]*custodyv1.FinalStatement
}

// get gives the statements on all items, or none.
func (c *statementCache) get(final store.Final, items []ledger.ItemID) (statements []*custodyv1.FinalStatement, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, item := range items {
		cached := c.items[item]
		if cached == nil || c.size != final.Size {
			return nil, false
		}
		statements = append(statements, &custodyv1.FinalStatement{Note: final.Note, Payload: cached.Payload, Signatures: cached.Signatures})
	}
	return statements, true
}

func (c *statementCache) put(size uint64, items []ledger.ItemID, statements []*custodyv1.FinalStatement) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if size < c.size {
		return
	}
	if c.items == nil || size > c.size || len(c.items) >= cachedMax {
		c.size, c.items = size, map[ledger.ItemID]*custodyv1.FinalStatement{}
	}
	for i, s := range statements {
		c.items[items[i]] = &custodyv1.FinalStatement{Payload: s.Payload, Signatures: s.Signatures}
	}
}
