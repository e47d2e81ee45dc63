package shipping

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	openingNote      = book.Bind[manifestOpening](book.SealedOpening)
	sentGoodsNote    = book.Bind[sentGoods](book.OfferedGoods)
	manifestNote     = book.Bind[manifest](book.Manifest)
	revisionNote     = book.Bind[revision](book.ShipmentRevision)
	keptByHolderNote = book.Bind[keepNotice](book.KeptByHolder)
	unpostedNote     = book.Bind[posting](book.Unposted)
	refusedMailNote  = book.Bind[refusal](book.RefusedMail)
)
