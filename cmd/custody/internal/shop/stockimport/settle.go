package stockimport

import (
	"cmp"
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// settle counts what became of a batch, and notes it in the book. Once the run has failed,
// no update is sent.
func (r *run) settle(ctx context.Context, b *batch, healthy bool) (err error) {
	if err = b.proving.Wait(); err == nil && healthy {
		err = r.update(ctx, b.known)
	}
	var settled []book.Item // in the order of the book, so that few pages are touched at a time
	for _, out := range b.outgoing {
		refused, isRefused := errors.AsType[*client.Refused](out.answer.Err)
		switch {
		case out.proven:
			r.result.Registered++
			if out.restocks != nil {
				r.result.Delivered++
			}
			settled = append(settled, book.Item{ID: out.item, Recorded: book.Recorded{State: book.InStock, Entry: out.receipt().Index}})
			r.done(out.Row, out.item, true)
		case errors.Is(out.answer.Err, client.ErrTampered):
			err = out.answer.Err
		case out.answer.Receipts != nil || errors.Is(out.answer.Err, client.ErrOutcomeUnknown):
			r.result.Unconfirmed++
			err = cmp.Or(err, out.answer.Err)
		case isRefused && refused.Reason == ledger.ReferenceTaken:
			r.result.Already++
		case isRefused:
			fatal := r.refuse(out.Row, refused)
			err = cmp.Or(err, fatal)
		default: // never sent
			settled = append(settled, book.Item{ID: out.item, Recorded: book.Recorded{State: book.Void}})
			err = cmp.Or(err, out.answer.Err)
		}
	}
	// The rows that are settled are noted even if others failed.
	noteErr := r.Book.Update(func(t *book.Tx) error {
		for _, item := range settled {
			t.SetRecorded(item.ID, item.Recorded)
		}
		for _, out := range b.outgoing {
			if out.proven {
				notePurchase(t, out.item, out.Purchase)
			}
		}
		return nil
	})
	return cmp.Or(err, noteErr)
}

func notePurchase(t *book.Tx, item ledger.ItemID, p readout.Purchase) {
	if p.Supplier+p.Invoice+p.Cost != "" || !p.Day.IsZero() {
		t.AddPurchase(book.Trade{Item: item, Name: p.Supplier, Invoice: p.Invoice, Price: money.Stored(p.Cost), At: p.Day})
	}
	if p.SupplierStock != "" {
		book.SupplierStock.Put(t, item, p.SupplierStock)
	}
}

func (r *run) done(row *readout.Row, item ledger.ItemID, isNew bool) {
	if r.Done != nil {
		r.Done(row, item, isNew)
	}
}

// refuse notes a refusal. It gives it back if it is about the key, the party, the ledger or
// the clock, so that every other row would be refused too.
func (r *run) refuse(row *readout.Row, refused *client.Refused) error {
	sentence := cmp.Or(words.Sentence(refused.Reason), "The ledger refused the event.")
	r.result.Refused = append(r.result.Refused, Refusal{row.Place, row.Stock, refused.Reason, sentence, refused.Message})
	switch refused.Reason {
	case ledger.UnknownKey, ledger.ForeignKey, ledger.KeyRevoked, ledger.MissingScope, ledger.UnknownParty, ledger.PartySuspended,
		ledger.AssociationExcluded, ledger.WrongLedger, ledger.WrongSigners, ledger.BadSignature, ledger.OccurredAhead, ledger.EventExpired:
		return refused
	}
	return nil
}
