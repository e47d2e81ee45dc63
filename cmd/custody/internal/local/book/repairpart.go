package book

import (
	"crypto/rand"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
)

// Goods from stock that go into a customer's piece are released to the customer, so the ledger does not tie them to
// the piece. The notes repairedPiece and repairPart do. Their subjects begin with a random name of the work, because
// the id of a part or a piece may be known only once the events are signed.

// RepairWork names one addition of goods from stock to a customer's piece.
type RepairWork string

// NewRepairWork returns an unused name.
func NewRepairWork() RepairWork { return RepairWork(rand.Text()) }

// PieceSlot is the note that is to hold the id of the piece.
func (w RepairWork) PieceSlot() Slot { return repairedPiece.Slot(string(w)) }

// PartSlot is the note that is to hold the id of a part, which becomes some lines of the piece's bill.
// The first line has its stable number.
func (w RepairWork) PartSlot(firstLine uint32, lines int) Slot {
	return repairPart.Slot(fmt.Sprintf("%s %d %d", w, firstLine, lines))
}

// RepairPart is goods from stock that went into a customer's piece.
type RepairPart struct {
	Part, Piece ledger.ItemID
	// Removed says that the part was taken off the piece again.
	Removed bool
}

// RepairParts returns all goods that went into customers' pieces, in no order.
func (b *Book) RepairParts() ([]RepairPart, error) {
	parts, err := repairPart.Texts(b)
	if err != nil || len(parts) == 0 {
		return nil, err
	}
	pieces, err := repairedPiece.Texts(b)
	if err != nil {
		return nil, err
	}
	numbers, err := b.LineNumbers()
	if err != nil {
		return nil, err
	}
	var all []RepairPart
	for subject, value := range parts {
		var work string
		var firstLine, lines uint32
		_, subjectErr := fmt.Sscan(subject, &work, &firstLine, &lines)
		part, partErr := ledger.ParseItemID(value)
		piece, pieceErr := ledger.ParseItemID(pieces[work])
		if subjectErr != nil || partErr != nil || pieceErr != nil {
			continue // another computer's notes may arrive one by one
		}
		linesLeft := lines
		for _, removed := range numbers.Removed(piece) {
			if firstLine <= removed && removed < firstLine+lines {
				linesLeft--
			}
		}
		all = append(all, RepairPart{Part: part, Piece: piece, Removed: linesLeft == 0})
	}
	return all, nil
}
