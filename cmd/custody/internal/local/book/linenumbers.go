package book

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// RemovedLines has the stable numbers of the lines that were removed from a piece, ascending. The ledger renumbers
// later lines at a removal. A stable number counts removed lines too, so notes and requests to suppliers use it.
type RemovedLines []uint32

// Stable returns the stable number of a present line, or 0 for 0.
func (r RemovedLines) Stable(line uint32) uint32 {
	for _, removed := range r {
		if removed <= line {
			line++
		}
	}
	return line
}

// CopyLineNumbers notes what a piece's history did to its lines. With reset, it also clears removals that the ledger lost.
func (t *Tx) CopyLineNumbers(piece ledger.ItemID, history []client.Entry, reset bool) (removed RemovedLines) {
	// An undo may have brought a dropped line back.
	reset = reset || slices.ContainsFunc(history, func(entry client.Entry) bool { return wire.IsUndo(entry.Event.Body) })
	for _, entry := range StandingEntries(piece, history) {
		if amend, ok := entry.Event.Body.(*custodyv1.Amend); ok {
			for _, dropped := range slices.Backward(amend.Revision.GetDropped()) {
				removed = append(removed, removed.Stable(dropped.Line))
				slices.Sort(removed)
			}
		}
		body, ok := entry.Event.Body.(*custodyv1.Transform)
		if !ok || len(body.Inputs) == 0 || !bytes.Equal(body.Inputs[0].Item, piece[:]) {
			continue
		}
		for i, o := range body.Outputs {
			if o.BillLine != 0 {
				madeOfLine.Put(t, ledger.NewItemID(entry.Event.ID, uint32(i)), removed.Stable(o.BillLine))
			}
		}
		if r := body.LineRemoval; r != nil && r.Count == 0 && r.Micrograms == 0 {
			removed = append(removed, removed.Stable(r.BillLine))
			slices.Sort(removed)
		}
	}
	if removed != nil {
		linesRemoved.Put(t, piece, removed)
	} else if reset {
		t.exec(`UPDATE notes SET value = '[]', changed_at = changed_at + 1 WHERE kind = ? AND subject = ? AND value != '[]'`,
			string(linesRemoved), piece.String())
	}
	return removed
}

// HasLostLine reports whether a line was removed from a piece. It is true if the book cannot tell.
func (b *Book) HasLostLine(piece ledger.ItemID) bool {
	var removed RemovedLines
	_, err := linesRemoved.Read(b, piece, &removed)
	return len(removed) > 0 || err != nil
}

// LineNumbers has what CopyLineNumbers and CopyAddedLines noted.
type LineNumbers struct {
	removed map[string]RemovedLines
	madeOf  map[string]uint32
	added   map[string][]uint32
}

// LineNumbers returns those of all items.
func (b *Book) LineNumbers() (LineNumbers, error) {
	removed, removedErr := linesRemoved.All(b)
	added, addedErr := linesAdded.All(b)
	madeOf, err := madeOfLine.All(b)
	return LineNumbers{removed, madeOf, added}, cmp.Or(removedErr, addedErr, err)
}

// WasAdded reports whether the business has added a line, given by its stable number, to a piece.
func (n LineNumbers) WasAdded(piece ledger.ItemID, line uint32) bool {
	return len(n.added) > 0 && slices.Contains(n.added[piece.String()], line)
}

// Removed returns the lines that a piece has lost.
func (n LineNumbers) Removed(piece ledger.ItemID) RemovedLines {
	if len(n.removed) == 0 {
		return nil
	}
	return n.removed[piece.String()]
}

// MadeOf returns the stable number of the line that an item was, or 0.
func (n LineNumbers) MadeOf(item ledger.ItemID) uint32 { return n.madeOf[item.String()] }
