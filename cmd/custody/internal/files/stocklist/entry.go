package stocklist

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Entry is a row for review. Loose stones that are sure have one only if the table listsAllRows. Rows with the same ID share one.
type Entry struct {
	Place
	ID, Stock string
	Alike     int // further rows with the ID
	Materials Materials
	Answer    string // the shop's; KeyConfirm is none
	Proposed  bool
	Bill      string // as it would be recorded
	ShortBill string // Bill for a person
	Pieces    uint32 // that Bill covers
	// ListedQuantity is that in the row's cell, or 0 if the row has none that can be read.
	ListedQuantity uint32
	Problem        string
	Kind           RowKind // as it would be recorded; empty if the row has a Problem

	start func() reading
}

// With reads the entry's row alone with another answer. It uses the entry's List, and leaves its rows as they are.
func (e Entry) With(answer string) Entry {
	start := e.start()
	start.trial = &answer
	e.fill(start.read())
	return e
}

func (e *Entry) fill(r *reading) {
	e.Materials = r.Materials
	e.Answer = r.answer
	_, e.ListedQuantity = r.listedQuantity()
	e.Proposed = r.proposal != nil
	e.Bill, e.ShortBill = "", ""
	e.Problem, e.Kind = "", ""
	isUncheckedTrial := r.trial != nil && r.goods && len(r.problems) == 0 && r.blocking == nil
	if isUncheckedTrial {
		r.checkGoodsRules()
	}
	switch {
	case r.answer == Skip:
	case len(r.problems) > 0:
		p := r.problems[0]
		e.Problem = words.Join(": ", p.Header, words.Join(", ", words.After("found ", p.Got), "expected "+p.Expected))
	default:
		named := r.GemNames.Goods(r.Register)
		e.Bill, e.Kind = format.Bill(named), kindOfGoods(r.Register)
		e.ShortBill = format.ShortBill(named, "")
		e.Pieces = r.Register.GetCount()
		if !format.IsJewelryOrMetal(r.Register) {
			e.ShortBill, e.Pieces = r.looseText(), 0
		}
	}
}

// noteAnswer keeps a checked row's answer and, if the list is reviewed, its entry.
func (l *List) noteAnswer(r *reading) {
	if r.id == "" {
		return
	}
	isAcceptedWithDoubts := func() bool { return r.proposal == nil && r.isConfirmed && l.Reviewed && !r.Materials.Sure() }
	switch {
	case len(r.problems) > 0 && r.answer != Skip:
	case r.answer != "":
		l.RowAnswers[r.id] = r.answer
	case r.proposal != nil && r.proposal.Answer != "", isAcceptedWithDoubts():
		l.Accepted = append(l.Accepted, r.id)
	}
	if !l.Reviewed {
		return
	}
	if at, ok := l.entryIndex[r.id]; ok {
		l.Entries[at].Alike++
		return
	}
	e := Entry{Place: r.Place, ID: r.id, Stock: r.Stock}
	e.start = r.table.restart(r.cells, r.more, r.heading, r.captions)
	e.fill(r)
	l.entryIndex[e.ID] = len(l.Entries)
	l.Entries = append(l.Entries, e)
}

// restart keeps only what is needed to read a row again.
func (t *table) restart(row sheet.Row, more []sheet.Row, heading parse.Kind, captions []caption) func() reading {
	row.Cells = slices.Clone(row.Cells)
	return func() reading {
		return reading{rowCells: rowCells{table: t, cells: row, more: more}, heading: heading, captions: slices.Clone(captions),
			Row: Row{Place: Place{t.sheet.Name, row.Line}}}
	}
}
