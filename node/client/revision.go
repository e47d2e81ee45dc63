package client

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Restatement is the new description of an item, for [Author.Restate].
type Restatement struct {
	// Goods describes the goods in full, as for [Author.Amend]. For a piece, the bill leaves out the items that are
	// set in the piece, but the mass includes them.
	Goods *custodyv1.ItemRegister
	// Pieces are the pieces that contain the item, from the innermost to the outermost. The Within of each view
	// names the next piece. Leave it empty for an item that is not set in a piece.
	Pieces []ledger.ItemRef
	// Dropped has the lines of the present bill that never were in the piece, ascending and counted from 1.
	Dropped []uint32
}

// Restate signs an event that corrects the description of goods, such as a wrong grade or weight. The earlier
// description stays on record. It needs rules version 5.
//
// The party must be the managing owner, or have sold the goods to somebody outside the ledger. Unlike
// [Author.Amend], it also works for goods that the party bought, made or set in a piece.
func (a *Author) Restate(item ledger.ItemRef, r Restatement, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := revision(custodyv1.RevisionKind_REVISION_KIND_RESTATE, item, r.Pieces)
	body.Goods = amendedGoods(r.Goods)
	for _, line := range r.Dropped {
		body.Revision.Dropped = append(body.Revision.Dropped, &custodyv1.DroppedLine{Line: line})
	}
	return a.sign(ledger.EventOf(body), private)
}

// UndoRestatement signs an event that restores an item's description from before the party's last [Author.Restate].
// It is allowed only while the item's view is Undoable. The pieces are as in [Restatement.Pieces].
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
