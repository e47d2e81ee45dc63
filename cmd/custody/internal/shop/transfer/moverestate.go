package transfer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// restatement returns the id that stands for the nth event of a restated item, as if the old ledger had it.
func restatement(item ledger.ItemID, n int) ledger.EventID {
	return sha256.Sum256(fmt.Appendf(nil, "restated\n%s\n%d", item, n))
}

// restate plans a new registration of an item whose family cannot be replayed, or leaves the item behind.
func (m *Move) restate(ctx context.Context, f *family, row *book.Row, reason string) (*unit, error) {
	u := &unit{family: &family{items: m.withParts(row.ID), stock: []*book.Row{row}}, restated: true, reason: reason}
	var release client.Entry
	for _, entry := range f.entries {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Transform:
			u.reshaped = true
		case *custodyv1.Release:
			if wire.ItemID(body.Item.Item) == row.ID {
				release = entry
			}
		}
	}
	first := restatement(row.ID, 0)
	item := ledger.NewItemID(first, 0)
	var err error
	switch {
	case m.isReplayed(first):
		u.steps = []*planning.Plan{newStep(&custodyv1.ItemRegister{}, first, item)}
	case row.View.Lost || row.View.Stolen:
		err = fault.New(CannotRestate, "", "it is reported missing")
	default:
		u.steps, err = m.registerAnew(ctx, row)
	}
	if fault.CodeOf(err) == CannotRestate {
		u.left = true
		u.reason += "; " + err.Error()
		return u, nil
	}
	if !m.from.Holds(row.View) && release.Event != nil {
		out := m.repeat(release.Event)
		out.Item = item
		out.Body().(*custodyv1.Release).Item = &custodyv1.ItemRef{Item: item[:], Prev: first[:]}
		u.steps = append(u.steps, out)
		u.entries = []client.Entry{release}
	}
	return u, err
}

func (m *Move) withParts(item ledger.ItemID) []ledger.ItemID {
	all := []ledger.ItemID{item}
	if row := m.rows[item]; row != nil {
		for _, child := range row.View.GetMatter().GetChildren() {
			all = append(all, m.withParts(wire.ItemID(child))...)
		}
	}
	return all
}

// registerAnew returns a registration and the declarations of its past. Their file is the old summary.
func (m *Move) registerAnew(ctx context.Context, row *book.Row) ([]*planning.Plan, error) {
	old, err := m.from.Records.FreshSummary(ctx, nil, row.ID)
	if err != nil {
		return nil, err
	}
	goods, err := Restate(old.Summary, Filer{
		Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING, Country: m.is.Country, IsLastOwner: true,
		Now: uint64(m.to.Now().UnixMilli()),
	})
	if err != nil {
		return nil, err
	}
	if len(goods.Omitted) > 0 {
		m.remarks = append(m.remarks, m.remark(row, "Only your old records keep "+telling.List(goods.Omitted, "and")+"."))
	}
	figures, err := m.from.Unrecorded.Figures(row.ID)
	if err != nil {
		return nil, err
	}
	if corrected := unrecorded.FigureConcern(figures); corrected.Changes != nil { // the new record numbers its lines anew
		m.remarks = append(m.remarks, m.remark(row, "It moves as recorded, and your correction may not follow: "+telling.Correction(corrected)+
			". Look at it after the move, and fix it again if needed."))
	}
	first := restatement(row.ID, 0)
	item := ledger.NewItemID(first, 0)
	goods.Registration.Reference = reference(first)
	p := newStep(goods.Registration, first, item)
	file := book.File{Name: "record-before-joining.txt", Data: []byte(book.JSONText(old.Summary))}
	sum := sha256.Sum256(file.Data)
	p.Change().File = &file
	kept, filesErr := m.from.Book.FilesOf(row.ID)
	for _, f := range kept {
		p.Change().Kept = append(p.Change().Kept, f.SHA256)
	}
	p.Change().Trade, err = m.purchaseOf(row.ID)
	steps := []*planning.Plan{p}
	for i, d := range goods.Documents {
		d.Item = item[:]
		d.DocumentSha256 = sum[:]
		step := newStep(d, restatement(row.ID, i+1), item)
		step.SetPrivate(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, book.OwnRecordsIssuer)
		steps = append(steps, step)
	}
	return steps, cmp.Or(filesErr, err)
}

// purchaseOf returns the purchase of an item, or without its price that of the item's lot, or nil.
func (m *Move) purchaseOf(item ledger.ItemID) (*book.Trade, error) {
	own, err := m.from.Book.TradesOf(item, book.Purchases)
	if err != nil {
		return nil, err
	}
	if len(own) > 0 {
		own[0].Event = ledger.EventID{}
		own[0].At = cmp.Or(own[0].At, time.UnixMilli(0))
		return &own[0], nil
	}
	lot, err := m.from.Lineage.InheritedPurchase(item)
	if lot == nil {
		return nil, err
	}
	return &book.Trade{Purchase: true, Name: lot.Name, Invoice: lot.Invoice, At: cmp.Or(lot.At, time.UnixMilli(0))}, err
}
