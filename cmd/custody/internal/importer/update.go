package importer

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// update brings known items in line with their rows, as far as the plan says.
func (r *run) update(ctx context.Context, rows []knownRow) error {
	notes := map[ledger.ItemID]book.Private{}
	var bought []knownRow
	var edited []ledger.ItemID
	for _, row := range rows {
		isItem := row.change == nil || row.change.IsItem()
		if !isItem && row.by == byLikeness {
			continue
		}
		r.result.Already++
		r.done(row.Row, row.item.ID, false)
		if !isItem || row.by == byTakenReport {
			continue
		}
		if err := r.updateLedger(ctx, row); err != nil {
			return err
		}
		if row.Purchase != (stocklist.Purchase{}) {
			bought = append(bought, row)
			edited = append(edited, row.item.ID)
		}
		p := r.private(row.Row)
		p.Price = money.Stored(r.newValue(row, Reprice, row.item.Price, p.Price.String()))
		p.Stock = r.newValue(row, Renumber, row.item.Stock, p.Stock)
		if !p.Price.IsZero() || p.Stock != "" || hashNotes(p) != row.item.notes {
			notes[row.item.ID] = p
			edited = append(edited, row.item.ID)
		}
	}
	return r.Book.Update(func(t *book.Tx) error {
		t.LogEdits(r.Action, edited, func() {
			for item, p := range notes {
				t.SetPrivate(item, p)
			}
			for _, row := range bought {
				notePurchase(t, row.item.ID, row.Purchase)
			}
		})
		return nil
	})
}

// newValue gives what the book is to have, or "" to keep what it has. A gap is filled unasked.
func (r *run) newValue(row knownRow, update Update, was, now string) string {
	if r.applies(row.change, update) {
		r.result.Updated[update]++
	} else if was != "" {
		return ""
	}
	return now
}

func (r *run) updateLedger(ctx context.Context, row knownRow) error {
	for _, update := range []Update{Correct, Reweigh} {
		if !r.applies(row.change, update) {
			continue
		}
		err := r.record(ctx, row, update)
		if refused, ok := errors.AsType[*client.Refused](err); ok {
			return r.refuse(row.Row, refused)
		}
		if err != nil {
			return err
		}
		r.result.Updated[update]++
	}
	return nil
}

func (r *run) record(ctx context.Context, row knownRow, update Update) error {
	response, err := r.Client.GetItem(ctx, row.item.ID, client.Linearizable)
	if err != nil {
		return err
	}
	ref := &custodyv1.ItemRef{Item: row.item.ID[:], Prev: response.Item.Prev}
	event := &custodyv1.Event{Body: &custodyv1.Event_Reweigh{Reweigh: &custodyv1.Reweigh{Item: ref, Mass: row.Register.Mass}}}
	if update == Correct {
		event.Body = &custodyv1.Event_Correct{Correct: correction(ref, row.item.goods(), row.Register)}
	}
	draft, err := r.Author.Draft(event, nil)
	if err != nil {
		return err
	}
	signed, err := draft.Signed()
	if err == nil {
		_, err = r.Client.Append(ctx, signed)
	}
	if err != nil {
		return err
	}
	return r.Book.Update(func(t *book.Tx) error {
		t.Log(r.Action, book.Step{Verb: book.Corrected, Item: row.item.ID})
		return nil
	})
}

// correction replaces a whole description and all numbers, so it repeats what the row leaves out.
func correction(ref *custodyv1.ItemRef, was, now *custodyv1.ItemRegister) *custodyv1.Correct {
	c := &custodyv1.Correct{Item: ref, Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, OutsideIds: was.OutsideIds}
	if now.Description != nil {
		c.Description = cmp.Or(was.Description, &custodyv1.Description{})
		proto.Merge(c.Description, now.Description)
	}
	for _, id := range now.OutsideIds {
		if at := slices.IndexFunc(c.OutsideIds, func(old *custodyv1.OutsideId) bool { return old.Kind == id.Kind }); at >= 0 {
			c.OutsideIds[at] = id
		} else {
			c.OutsideIds = append(c.OutsideIds, id)
		}
	}
	return c
}
