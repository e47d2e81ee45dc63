package dealer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// RequestIDReused is the code of an id that was used for another request.
const RequestIDReused fault.Code = "request-id-reused"

// RequestIDBytesMax is the length limit of a request id.
const RequestIDBytesMax = 200

// RequestKey lets a caller repeat a request without repeating its effect.
type RequestKey struct {
	ID     string `json:"id,omitzero"`
	Digest string `json:"digest,omitzero"`
}

// NewRequestKey returns the key of a request, given as the caller wrote it: what "5d" or a stock
// number stands for may differ by the time of the repeat. A key with an empty id matches only
// while its request is pending.
func NewRequestKey(id string, request ...string) (RequestKey, error) {
	if len(id) > RequestIDBytesMax || !utf8.ValidString(id) {
		return RequestKey{}, fault.New(fault.Invalid, "request-id", "%.40q: expected text of at most %d bytes", id, RequestIDBytesMax)
	}
	digest := sha256.New()
	for _, part := range request {
		fmt.Fprintf(digest, "%d:%s", len(part), part)
	}
	return RequestKey{ID: id, Digest: hex.EncodeToString(digest.Sum(nil))}, nil
}

// StoreResults keeps results for a repeat, if the key has an id.
func StoreResults(tx *book.Tx, k RequestKey, event ledger.EventID, results []*Result) error {
	if k.ID == "" {
		return nil
	}
	encoded, err := json.Marshal(results)
	tx.SetResults(k.ID, k.Digest, event, encoded)
	return err
}

// repeat returns the outcome of the earlier request with the operation's key, after finishing it if it is pending.
// It has no results if there is none, or if that request failed.
func (s *Service) repeat(ctx context.Context, op Operation) (Outcome, error) {
	if op.Key == (RequestKey{}) {
		return Outcome{}, nil
	}
	if pending, err := s.Book.Outbox(); len(pending) == 0 && op.Key.ID == "" {
		return Outcome{}, err
	}
	unlock, err := s.Book.LockOutbox(ctx, true)
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()
	results, err := s.replay(ctx, op)
	if len(results) > 0 {
		_ = unlock() // trade never waits for mail
		isAction := results[0].Whole != nil || results[0].BookOnly
		s.hooks.AfterCommit(ctx, isAction)
	}
	return outcomeOf(results), err
}

func (s *Service) replay(ctx context.Context, op Operation) ([]*Result, error) {
	key := op.Key
	if key == (RequestKey{}) {
		return nil, nil
	}
	reused := fault.New(RequestIDReused, "request-id", "%q was used for another request", key.ID)
	requests, err := s.pending()
	if err != nil {
		return nil, err
	}
	for _, r := range requests {
		if r.Key == key {
			results, err := s.resend(ctx, r, op.WaitFinal)
			if isFailure(err) {
				return nil, nil
			}
			return results, err
		}
		if key.ID != "" && r.Key.ID == key.ID {
			return nil, reused
		}
	}
	digest, encoded, err := s.Book.Results(key.ID)
	if encoded == nil || err != nil {
		return nil, err
	}
	if digest != key.Digest {
		return nil, reused
	}
	return s.storedResults(ctx, encoded, op.WaitFinal)
}

func (s *Service) storedResults(ctx context.Context, encoded []byte, waitFinal bool) (results []*Result, err error) {
	if err := json.Unmarshal(encoded, &results); err != nil {
		return nil, err
	}
	for _, r := range results {
		r.Receipt.Duplicate = true
		r.Text = cmp.Or(r.Text, r.Title+": done.") // the customer was deleted
		if !waitFinal || r.BookOnly {
			continue
		}
		state, err := s.Client.ReceiptState(ctx, client.ReceiptQuery{Event: r.Receipt.Event, WaitFinal: true})
		if errors.Is(err, client.ErrTampered) {
			return nil, err
		}
		if err == nil {
			r.Proof = state.Proof
		}
		waitFinal = r.Proof != nil // one timeout is enough
	}
	return results, nil
}

// Once runs a request that changes only the book, or returns the result of an earlier one with the same key.
// No request is sent meanwhile. change saves its result with StoreResults.
func (s *Service) Once(ctx context.Context, key RequestKey, change func() (*Result, error)) (*Result, error) {
	unlock, err := s.Book.LockOutbox(ctx, true)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if results, err := s.replay(ctx, Operation{Key: key}); err != nil {
		return nil, err
	} else if results != nil {
		return results[0], nil
	}
	return change()
}

// KeepResult stores the result of work that signs by itself, such as an import, for a repeat of its request.
// The result must name nobody, since erasing a name does not reach it.
func (s *Service) KeepResult(key RequestKey, result json.RawMessage) error {
	return s.Book.Update(func(tx *book.Tx) error {
		return StoreResults(tx, key, ledger.EventID{}, []*Result{{BookOnly: true, Kept: result}})
	})
}

// KeptResult returns what KeepResult has stored, or nil.
func (s *Service) KeptResult(ctx context.Context, key RequestKey) (json.RawMessage, error) {
	first, err := s.Once(ctx, key, func() (*Result, error) { return &Result{}, nil })
	if err != nil {
		return nil, err
	}
	return first.Kept, nil
}
