package client

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Restatement is what Author.Restate says of an item.
type Restatement struct {
	// Goods are the goods in full, as for Author.Amend. The bill of a piece leaves out the items that are set in the
	// piece, and its mass includes them.
	Goods *custodyv1.ItemRegister
	// Pieces are the pieces that the item is set in, the innermost first; see ItemView.within.
	Pieces []ledger.ItemRef
	// Dropped has the lines of the present bill that never were in the piece, ascending and counted from 1.
	Dropped []uint32
}

// Restate states anew goods that the party owns, or sold to somebody outside the ledger, whatever they have been
// through. It needs rules version 5.
func (a *Author) Restate(item ledger.ItemRef, r Restatement, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := revision(custodyv1.RevisionKind_REVISION_KIND_RESTATE, item, r.Pieces)
	body.Goods = amendedGoods(r.Goods)
	for _, line := range r.Dropped {
		body.Revision.Dropped = append(body.Revision.Dropped, &custodyv1.DroppedLine{Line: line})
	}
	return a.sign(ledger.EventOf(body), private)
}

// UndoRestatement restores the record from before the party's last restatement of an item; see ItemView.undoable.
// The pieces are as in Restatement.
func (a *Author) UndoRestatement(item ledger.ItemRef, pieces ...ledger.ItemRef) (ledger.SignedEvent, error) {
	return a.sign(ledger.EventOf(revision(custodyv1.RevisionKind_REVISION_KIND_UNDO, item, pieces)), nil)
}

func revision(kind custodyv1.RevisionKind, item ledger.ItemRef, pieces []ledger.ItemRef) *custodyv1.Amend {
	body := &custodyv1.Amend{Item: itemRef(item), Revision: &custodyv1.Revision{Kind: kind}}
	for _, piece := range pieces {
		body.Revision.Pieces = append(body.Revision.Pieces, itemRef(piece))
	}
	return body
}
