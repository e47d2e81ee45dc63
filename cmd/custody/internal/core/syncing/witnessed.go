package syncing

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// A computer that demands witnesses stores one number: the ledger time up to which all its acceptances are witnessed.
// Each sync checks that the ledger extends the book's tree head, so one witnessed receipt covers all earlier entries.

// witnessTimeout is how long a silent node may delay a sync or a warning.
const witnessTimeout = 2 * time.Second

// CurrentDemand returns what this computer demands now, which may be newer than what its client demands.
func (s *Syncer) CurrentDemand() (account.Demand, error) {
	if s.Demand == nil || s.IsSelfKept() {
		return account.Demand{}, nil
	}
	return s.Demand()
}

// Awaited describes a recorded event for package finality. The book keeps what the event's proof shows.
func (s *Syncer) Awaited(receipt ledger.Receipt, signed *ledger.SignedEvent) finality.Write {
	return finality.Write{Client: s.Client, Receipt: receipt, Signed: signed, IsWitnessed: func(state *client.ReceiptState) bool {
		demand, err := s.CurrentDemand()
		if err != nil || !demand.IsMetBy(state.Proof) {
			return false
		}
		if len(demand.Witnesses) > 0 {
			s.keepWitnessed(demand, time.UnixMilli(int64(state.Receipt.RecordedAt)))
		}
		if state.Proof != nil {
			s.keepCheckpoint(state.Proof)
		}
		return true
	}}
}

// keepCheckpoint keeps the checkpoint of a proof. A failure only leaves the book with an older checkpoint.
func (s *Syncer) keepCheckpoint(proof *client.Proof) {
	if parts, err := checkpoint.SplitProof(proof.Text); err == nil {
		_ = s.Book.UpdateCopy(func(tx *book.Tx) error {
			tx.KeepFinal(parts.Note)
			return nil
		})
	}
}

// witnessedUntil returns the stored number, or the zero time if the number was stored under another demand.
func (s *Syncer) witnessedUntil(demand account.Demand) (time.Time, error) {
	stored, err := s.Book.Setting(book.WitnessedUntil)
	number, isOfDemand := strings.CutPrefix(stored, business.Digest(demand)+" ")
	ms, numberErr := strconv.ParseInt(number, 10, 64)
	if !isOfDemand || numberErr != nil {
		return time.Time{}, err
	}
	return time.UnixMilli(ms), err
}

// keepWitnessed ignores a failure, after which the warnings last until the next sync.
func (s *Syncer) keepWitnessed(demand account.Demand, at time.Time) {
	if until, err := s.witnessedUntil(demand); err == nil && at.After(until) {
		business.Remember(s.Book, book.WitnessedUntil, fmt.Sprint(business.Digest(demand), " ", at.UnixMilli()))
	}
}

// Unwitnessed is the business's acceptances that are not known to have the demanded witnesses.
type Unwitnessed struct {
	Demand account.Demand
	Offers []*book.Offer // in the order of their acceptance
}

// ReadUnwitnessed asks no node.
func (s *Syncer) ReadUnwitnessed() (u Unwitnessed, err error) {
	if u.Demand, err = s.CurrentDemand(); err != nil || len(u.Demand.Witnesses) == 0 || s.Book.Absent() {
		return u, err
	}
	until, err := s.witnessedUntil(u.Demand)
	if err != nil {
		return u, err
	}
	accepted, err := s.Book.AcceptedAfter(until)
	u.Offers = slices.DeleteFunc(accepted, func(o *book.Offer) bool { return !s.IsMe(o.To) })
	slices.SortStableFunc(u.Offers, func(a, b *book.Offer) int { return a.Answered.Compare(b.Answered) })
	return u, err
}

// checkWitnessed asks for a witnessed receipt that covers the newest acceptance. The book does not keep the id of an
// acceptance, so it asks for the last event on the accepted goods, which is no older. The next sync asks again.
func (s *Syncer) checkWitnessed(ctx context.Context) error {
	u, err := s.ReadUnwitnessed()
	if err != nil || len(u.Offers) == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, witnessTimeout)
	defer cancel()
	rows, err := s.Book.Rows(book.WithID(u.Offers[len(u.Offers)-1].Received))
	if len(rows) > 0 {
		last := ledger.Receipt{Event: wire.EventID(rows[0].View.GetPrev()), Index: rows[0].View.GetLastIndex()}
		s.Awaited(last, nil).Ask(ctx)
	}
	return err
}

// WitnessWarning warns if items came from unwitnessed acceptances, or were made of such goods. Without items, it
// considers all that the business has accepted. It asks no node, and returns nil if there is nothing to warn of.
func (s *Syncer) WitnessWarning(items ...ledger.ItemID) (*business.Warning, error) {
	u, err := s.ReadUnwitnessed()
	if err != nil || len(u.Offers) == 0 {
		return nil, err
	}
	var received []ledger.ItemID
	for _, o := range u.Offers {
		received = append(received, o.Received)
	}
	affected := received
	if len(items) > 0 {
		madeOf, err := s.Book.MadeOf(received)
		if err != nil {
			return nil, err
		}
		isAffected := business.SetOf(received)
		for _, products := range madeOf {
			for _, product := range products {
				isAffected[product] = true
			}
		}
		affected = slices.DeleteFunc(slices.Clone(items), func(item ledger.ItemID) bool { return !isAffected[item] })
	}
	if len(affected) == 0 {
		return nil, nil
	}
	goods := s.ItemName(affected[0])
	if len(affected) > 1 {
		goods += " and " + telling.Count(len(affected)-1, "other item")
	}
	return &business.Warning{Code: account.ReceiptNotWitnessed, Routine: true, Message: u.Demand.ReceiptText(goods)}, nil
}
