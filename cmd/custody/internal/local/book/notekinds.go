package book

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// This file declares every kind of note. The text of a constant is the name under which books store the kind, so it
// never changes. A NoteKind names the types of its key and its value. The value of a FeatureNote is JSON of the type
// in the comment behind it, which belongs to a package above this one. The text keys are explained in notekeys.go.

// The business, its partners and its computers.
const (
	// PartyName is the name of the business or of a contact, and is empty for a partner that has no name yet.
	PartyName NoteKind[ledger.PartyID, string] = "party name"
	// Address is the postal address on the business's letterhead.
	Address NoteKind[ledger.PartyID, string] = "address"
	// Telephone is the telephone number of the business or of a contact.
	Telephone NoteKind[ledger.PartyID, string] = "telephone"
	// Country is the business's country, as an ISO 3166-1 code.
	Country NoteKind[ledger.PartyID, string] = "country"
	// Association is the name of the association that the business has joined.
	Association NoteKind[ledger.PartyID, string] = "association"
	// ComputerName is the name of the computer that has a key.
	ComputerName NoteKind[KeyIDText, string] = "computer name"
	// TextsChecked is "true" if release 350d5ede cannot have reworded any text of the book, or if the owner has checked
	// the texts.
	TextsChecked NoteKind[NoKey, string] = "texts checked"
)

// What the business says on its own papers.
const (
	// InvoiceText is the text at the foot of invoices and memos from a day on.
	InvoiceText NoteKind[Day, FootText] = "invoice text"
	// FormWording is the business's own wording of a form.
	FormWording NoteKind[FormName, string] = "form wording"
	// StatedRole is the role that a business on its own states on its papers.
	StatedRole NoteKind[NoKey, string] = "stated role"
	// CheckSite is the address of the check page that the last request for a link named.
	CheckSite NoteKind[NoKey, string] = "check site"
	// ExportedOrigin marks a text about origin that the business has exported to its web shop.
	ExportedOrigin NoteKind[Digest, bool] = "exported origin"
)

// Changes of an item's private values. A merge keeps the newest change of each value; see also DetailNote.
const (
	// itemStock is the stock number that the item was last given.
	itemStock NoteKind[ledger.ItemID, string] = "stock"
	// itemPrice is the asking price that the item was last given.
	itemPrice NoteKind[ledger.ItemID, string] = "price"
	// itemName is the name that the item was last given.
	itemName NoteKind[ledger.ItemID, string] = "name"
	// itemCustomer is the customer that the item was last given.
	itemCustomer NoteKind[ledger.ItemID, string] = "customer"
)

// Descriptions of items.
const (
	// Sealed is an item's description, of which the ledger has only a salted hash.
	Sealed NoteKind[ledger.ItemID, string] = "sealed"
	// SealedOpening proves a sealed description that came with a manifest.
	SealedOpening FeatureNote[ledger.ItemID] = "sealed opening" // shipping.manifestOpening
	// Grades is the description of the parcel out of which the item was received, since a node shows none for such a
	// part.
	Grades NoteKind[ledger.ItemID, string] = "grades"
	// FormerStolenNumbers has the numbers of stolen goods that a fix or an undo has taken off the item's record.
	FormerStolenNumbers NoteKind[ledger.ItemID, []string] = "former stolen numbers"
	// itemFile is "linked" while a file belongs to an item.
	itemFile NoteKind[ItemAndFile, string] = "item file"
	// DocumentKind is the kind of document under which the ledger has a file.
	DocumentKind NoteKind[FileHash, string] = "document kind"
	// RecalledFile is the name of a file that an association has chosen for a recall.
	RecalledFile NoteKind[FileHash, string] = "recalled file"
	// lateFiling is the filing that an event made or withdrew on goods that were already gone.
	lateFiling NoteKind[ledger.EventID, ledger.EventID] = "late filing"
	// ListedRow is what an import keeps of a row of a stock list.
	ListedRow FeatureNote[ItemAndRow] = "listed" // stockimport.listing
	// SoldByList says that the import of a stock list has recorded the sale of goods that the list lacks.
	SoldByList NoteKind[ListAndGoods, ListSale] = "sold by list"
)

// Stock numbers and deliveries.
const (
	// SupplierStock is the supplier's own number for an item.
	SupplierStock NoteKind[ledger.ItemID, string] = "supplier stock"
	// firstSupplierStock is the supplier's number that the goods had before they came back from a member.
	firstSupplierStock NoteKind[ledger.ItemID, string] = "first supplier stock"
	// renumbered is the stock number that the item had to give up in a merge.
	renumbered NoteKind[ledger.ItemID, string] = "renumbered"
	// voidedNumber is the concern that the goods under a number had when they were voided.
	voidedNumber NoteKind[LowerStockNumber, string] = "voided number"
	// sentPart is the number of the lot from which a part was split off to be sent, since the ids of both change with
	// every sale.
	sentPart NoteKind[StockNumber, string] = "sent part"
	// delivered ties an item to its product, unless the item is the product's first delivery.
	delivered NoteKind[ledger.ItemID, Delivery] = "delivery"
	// soldByNumber lists the deliveries that a piece sold without its tag may be from.
	soldByNumber NoteKind[ItemAndSale, []ledger.ItemID] = "sold by number"
	// soldAs is the stock number that the goods of a sale had before they were renumbered.
	soldAs NoteKind[ledger.EventID, string] = "sold as"
)

// Splits and work at the bench.
const (
	// splitFrom has the item that this one was a part of, the entry that parted them and Split.Sent, separated by spaces.
	splitFrom NoteKind[ledger.ItemID, string] = "split from"
	// madeFrom has the piece that the item came out of or was melted from, a space and the entry of that work.
	madeFrom NoteKind[ledger.ItemID, string] = "made from"
	// Rest marks what stayed in the packet when a part was taken out.
	Rest NoteKind[ledger.ItemID, bool] = "rest"
	// linesRemoved has the stable numbers of the lines that a piece has lost, in ascending order.
	linesRemoved NoteKind[ledger.ItemID, RemovedLines] = "lines removed"
	// linesAdded has the stable numbers of the lines that the business has added to a piece.
	linesAdded NoteKind[ledger.ItemID, []uint32] = "lines added"
	// madeOfLine is the stable number of the line that the item was in its piece.
	madeOfLine NoteKind[ledger.ItemID, uint32] = "made of line"
	// partsChanged is the index of the last entry for which OutdateGemNames has checked the item's names.
	partsChanged NoteKind[ledger.ItemID, string] = "parts changed"
	// repairedPiece is the piece that a repair added parts to.
	repairedPiece NoteKind[WorkName, ledger.ItemID] = "repaired piece"
	// repairPart is the part that a repair added as some lines of the piece.
	repairPart NoteKind[WorkAndLines, ledger.ItemID] = "repair part"
	// Outwork says which business outside the ledger has the item, and until when.
	Outwork FeatureNote[ledger.ItemID] = "outwork" // business.Outwork
)

// Corrections of the record.
const (
	// corrected is a correction that only the book has.
	corrected NoteKind[ItemAndField, Correction] = "corrected"
	// CorrectionsRecorded is the size of the ledger just before a fix recorded the book's corrections, which then no
	// longer apply to the item.
	CorrectionsRecorded NoteKind[ledger.ItemID, uint64] = "corrections recorded"
	// fixed has the item's encoded goods before each fix.
	fixed NoteKind[ledger.ItemID, [][]byte] = "fixed"
	// BeforeAdoption is a fingerprint of goods that stored books may have. Nothing reads it, but its name stays taken.
	BeforeAdoption NoteKind[ledger.ItemID, string] = "before adoption"
	// ReceivedProposal is a correction that a supplier has proposed.
	ReceivedProposal FeatureNote[ProposalID] = "proposal received" // unrecorded.Received
	// DeclinedProposal is the serial of the proposal that the business has declined.
	DeclinedProposal NoteKind[ProposalID, int64] = "proposal decided"
	// OutgoingProposal is a correction that the business proposes to a buyer.
	OutgoingProposal FeatureNote[SaleAndSource] = "proposal outgoing" // unrecorded.Outgoing
	// PostedProposal is the last letter with proposals for a sale, and says whether it has arrived.
	PostedProposal FeatureNote[ledger.EventID] = "proposal posted" // proposals.posted
	// ToldProposals is a hash of the changes that the last reply gave to a sale's buyer outside the ledger.
	ToldProposals NoteKind[ledger.EventID, string] = "proposal told"
)

// Sales, purchases and payments, by the event of the trade. The later of two computers' corrections wins; see also
// earlierNote.
const (
	// tradeName is the corrected name of the supplier or customer.
	tradeName NoteKind[ledger.EventID, string] = "trade name"
	// tradeAddress is the corrected address of the customer.
	tradeAddress NoteKind[ledger.EventID, string] = "trade address"
	// tradeDay is the corrected time of the trade, in Unix milliseconds.
	tradeDay NoteKind[ledger.EventID, string] = "trade day"
	// tradePrice is the corrected price, as money.Price writes it.
	tradePrice NoteKind[ledger.EventID, string] = "trade price"
	// tradeInvoice is the corrected invoice number.
	tradeInvoice NoteKind[ledger.EventID, string] = "trade invoice"
	// tradeVoided hides a trade that never took place.
	tradeVoided NoteKind[ledger.EventID, bool] = "trade voided"
	// tradeReturnedPieces keeps Trade.ReturnedPieces.
	tradeReturnedPieces NoteKind[ledger.EventID, uint32] = "trade returned pieces"
	// tradePartOf keeps Trade.PartOf.
	tradePartOf NoteKind[ledger.EventID, string] = "trade part of"
	// tradeSoldAs keeps Trade.SoldAs.
	tradeSoldAs NoteKind[ledger.EventID, string] = "trade sold as"
	// paidUnder is the id of the waiting sale under which the trade's payments were taken.
	paidUnder NoteKind[ledger.EventID, ledger.EventID] = "paid under"
	// paymentRemoved hides a payment by its presence alone, and has no value.
	paymentRemoved NoteKind[PaymentID, string] = "payment removed"
	// creditFor marks an offer as the return of goods for credit.
	creditFor NoteKind[ledger.EventID, storedReversal] = "credit for"
	// WaitingSale is a sale of memo goods that waits for the title, under a random id.
	WaitingSale FeatureNote[ledger.EventID] = "waiting sale" // retail.WaitingSale
	// QueuedSale is a sale that waits for a node. Unlike a WaitingSale, it may be of a part of a lot.
	QueuedSale FeatureNote[ledger.EventID] = "queued sale" // retail.WaitingSale
	// saleCanceled marks a waiting sale as canceled, in case another computer has recorded it.
	saleCanceled NoteKind[ledger.EventID, bool] = "sale canceled"
	// ImportedOrder is a line of an order file, written together with its sale or return.
	ImportedOrder FeatureNote[OrderLineID] = "imported order" // till.orderRecord
	// OrderInstallment is a payment of an order file, which a later export may leave out.
	OrderInstallment FeatureNote[OrderLineID] = "order installment" // till.installment
	// OrderAnswer is what the business has answered about a means of payment, a column or a time zone of its order files.
	OrderAnswer NoteKind[Digest, string] = "order answer"
)

// Goods that went to a business outside the ledger, by the event of their release.
const (
	// outgoing describes a release.
	outgoing NoteKind[ledger.EventID, Outgoing] = "outgoing"
	// lastOutgoing is the item's latest release.
	lastOutgoing NoteKind[ledger.ItemID, ledger.EventID] = "last outgoing"
	// vendorCredit is the purchase that the release of a return reverses.
	vendorCredit NoteKind[ledger.EventID, ledger.EventID] = "vendor credit"
	// releaseEnded is the ReleaseEnd of a release that is over.
	releaseEnded NoteKind[ledger.EventID, string] = "release ended"
)

// Offers between members. A node stops showing an offer that was declined or withdrawn, or that was of a part of a
// parcel. The first two kinds therefore keep each row of the table of offers, and a merge makes the row again.
const (
	// offerCopy is a row of the table of offers, with the number of recoveries that the ledger had had.
	offerCopy NoteKind[ledger.EventID, json.RawMessage] = "offer"
	// offerAnswer has an offer's outcome, the time of the answer and the item received.
	offerAnswer NoteKind[ledger.EventID, json.RawMessage] = "offer answer"
	// offerMissed keeps Offer.Missed, in Unix milliseconds.
	offerMissed NoteKind[ledger.EventID, int64] = "offer missed"
	// offerNeverArrived marks an offer that was declined because its goods never arrived.
	offerNeverArrived NoteKind[ledger.EventID, bool] = "offer never arrived"
	// partNamed marks an offer whose part needs nothing more from its parcel.
	partNamed NoteKind[ledger.EventID, bool] = "part named"
	// OfferedGoods describes the goods of an offer as they were when they were sent.
	OfferedGoods FeatureNote[ledger.EventID] = "offered goods" // shipping.sentGoods
	// Keeping marks the offer of a memo whose goods this business, their holder, buys.
	Keeping NoteKind[ledger.EventID, bool] = "keeping"
)

// Shipments and their mail.
const (
	// Manifest has the prices, names and papers that travel with a shipment.
	Manifest FeatureNote[ShipmentKey] = "manifest" // shipping.manifest
	// ShipmentRevision has the corrections of a shipment's goods since it was sent.
	ShipmentRevision FeatureNote[ShipmentKey] = "revision" // shipping.revision
	// OfferedWarnings has the warnings of the sender's book that came with an offer to the business.
	OfferedWarnings FeatureNote[ledger.EventID] = "offered warnings" // []unrecorded.OfferWarning
	// LateWarnings has the contrary answers that a seller has learned of since it sold a shipment, in both books.
	LateWarnings FeatureNote[ShipmentKey] = "late warnings" // unrecorded.LateWarnings
	// KeptByHolder is what the holder of a memo last said that it keeps.
	KeptByHolder FeatureNote[ShipmentKey] = "kept" // shipping.keepNotice
	// KeepSerial is the serial of the last notice that told a memo's owner what this business keeps.
	KeepSerial NoteKind[ShipmentKey, int64] = "keep serial"
	// NumberSeries is the first number of the series that a shipment's number belongs to.
	NumberSeries NoteKind[PaperNumber, string] = "number series"
	// Unposted is the state of a message until its receiver has confirmed it, and begins as a Queued.
	Unposted FeatureNote[MessageName] = "unposted" // shipping.posting
	// RefusedMail says when and why a sender's mail was last refused.
	RefusedMail FeatureNote[ledger.PartyID] = "refused mail" // shipping.refusal
	// ReadsRequests marks a member whose program takes requests for origins by mail.
	ReadsRequests NoteKind[ledger.PartyID, bool] = "reads requests"
)

// Questions to suppliers, and their answers. The JSON values have the field "supplier", by which Mentions finds them.
const (
	// SupplierEmail is a supplier's email address.
	SupplierEmail FeatureNote[SupplierKey] = "supplier email" // origin.supplierEmail
	// SupplierRequest is a request for origins that the business has made.
	SupplierRequest FeatureNote[RequestID] = "supplier request" // origin.storedRequest
	// SupplierReplied is the time of a supplier's last answer, in Unix milliseconds.
	SupplierReplied NoteKind[SupplierKey, string] = "supplier replied"
	// FormerSuppliers has the keys of the suppliers that were renamed to this one, or merged into it.
	FormerSuppliers NoteKind[SupplierKey, []string] = "former suppliers"
	// FormerName is the name behind such a key.
	FormerName NoteKind[SupplierKey, NamedSupplier] = "former name"
	// SupplierState is the inquiry.State that the supplier's program has reported for a material.
	SupplierState NoteKind[ItemAndLine, string] = "supplier state"
	// SupplierSaid is the reason why an answer left a material's origin open.
	SupplierSaid NoteKind[ItemAndLine, string] = "supplier said"
	// ContraryAnswers has the answers that contradict the record, and counts only while SupplierSaid is SaidContrary or
	// SaidGrown.
	ContraryAnswers NoteKind[ItemAndLine, []ContraryAnswer] = "contrary answers"
	// SupplierStatements has what suppliers have said, and what neither the record nor ContraryAnswers has.
	SupplierStatements NoteKind[ItemAndDigest, SupplierStatement] = "supplier statement"
	// AddedNames has the answers with a producer or refiner that release 0.9.0 could not file. Each counts like a
	// SupplierStatement.
	AddedNames NoteKind[ItemAndLine, []ContraryAnswer] = "added names"
	// StandingAnswer is an answer that holds for all of a supplier's goods of one material.
	StandingAnswer FeatureNote[SupplierAndMaterial] = "standing answer" // origin.StandingAnswer
	// AnswerRefused is the origin whose filing on sold goods the ledger has refused.
	AnswerRefused NoteKind[ItemAndLine, string] = "answer refused"
)

// Suppliers' declarations that the business has imported.
const (
	// ReceivedItem is the item that was imported for a declared item or for an invoice line.
	ReceivedItem NoteKind[DeclaredIdentity, ledger.ItemID] = "received item"
	// Declarant has the ledger and the party that signed a supplier's declarations, separated by a space.
	Declarant NoteKind[SupplierKey, string] = "declarant"
	// KeepsLabels marks a supplier whose goods keep its numbers and names.
	KeepsLabels NoteKind[SupplierKey, bool] = "keeps labels"
	// NewestDeclaration dates the newest declaration that was imported for an item.
	NewestDeclaration FeatureNote[ledger.ItemID] = "newest declaration" // transfer.newest
	// DeclaredItemSeen dates the newest declaration of a supplier's item, and outlasts an undo or a void.
	DeclaredItemSeen FeatureNote[Digest] = "declared item seen" // transfer.lineSeen
	// LinesChosen has the declared lines that a person has matched an item with.
	LinesChosen FeatureNote[ledger.ItemID] = "lines chosen" // transfer.handMatch
	// NumberConfirmed is the supplier's number that a person confirmed for an item, which only earlier releases write.
	NumberConfirmed NoteKind[ledger.ItemID, string] = "number confirmed"
	// UnplacedNews is bad news on declared lines that an item may be, by item or, from earlier releases, by item and
	// invoice.
	UnplacedNews FeatureNote[ItemOrInvoice] = "unplaced news" // unrecorded.Unmatched
	// SupplierWord is what a supplier's declarations say about an item's warnings beyond the record.
	SupplierWord FeatureNote[ledger.ItemID] = "supplier word" // stock.SupplierWord
)

// Customers' questions about origins. The key of a customer begins the keys of its requests and matches.
const (
	// AskingCustomer is a customer whose requests count, with the field "customer" by which Mentions finds it.
	AskingCustomer FeatureNote[CustomerKey] = "asking customer" // relay.customer
	// CustomerRequest is a request for origins that a customer has made.
	CustomerRequest FeatureNote[CustomerAndDigest] = "customer request" // relay.request
	// CustomerMatch is the sale that a person chose for some goods of a request.
	CustomerMatch FeatureNote[CustomerAndDigest] = "customer match" // relay.handMatch
	// CustomerToldUnknown marks a member's question to which a person has answered that the origin is not known.
	CustomerToldUnknown NoteKind[CustomerAndDigest, bool] = "customer told unknown"
	// CustomerReplied is the time of the last reply to a customer.
	CustomerReplied NoteKind[CustomerKey, time.Time] = "customer replied"
	// AskedSources has the purchases behind the goods that a customer has asked about.
	AskedSources FeatureNote[CustomerKey] = "asked sources" // []origin.source
	// PassOn is "no" if only a person may pass customers' questions on to members.
	PassOn NoteKind[NoKey, string] = "pass on"
	// UnpostedRequest is a letter with questions or states until its receiver has confirmed it.
	UnpostedRequest FeatureNote[MessageName] = "unposted request" // relay.unposted
	// StatesSent is a hash of the states that were last sent to a customer.
	StatesSent NoteKind[CustomerKey, string] = "states sent"
	// StatesTaken is the serial of the states that a supplier sent last.
	StatesTaken NoteKind[CustomerKey, int64] = "states taken"
)

// What buyers outside the ledger know. They learn of news about their goods only from the seller.
const (
	// CustomerKnows is the gist of the goods at the sale, or at the last reply to the buyer.
	CustomerKnows NoteKind[ItemAndEntry, string] = "customer knows"
	// CustomerNews is today's gist of the goods, if it differs from what the buyer knows.
	CustomerNews NoteKind[ItemAndEntry, string] = "customer news"
	// CustomerKnowsAnswers is a hash of the suppliers' contrary answers that the last reply reported.
	CustomerKnowsAnswers NoteKind[ItemAndEntry, string] = "customer knows answers"
)

// Concerns and screening.
const (
	// ConcernHandled marks an advisory or a concern that the business has dealt with.
	ConcernHandled NoteKind[ConcernKey, bool] = "advisory handled"
	// Dispute is a dispute about one of the business's items, with its ruling.
	Dispute FeatureNote[ledger.EventID] = "dispute" // syncing.disputeNote
	// ScreeningRules has the rules that the business screens its goods with.
	ScreeningRules FeatureNote[NoKey] = "screening rules" // watchlist.Rules
	// SanctionsList is a sanctions list that the business has loaded.
	SanctionsList FeatureNote[ListName] = "sanctions list" // *sanctions.List
	// MatchDecision is a person's decision on a name that matches a list, under a hash so that no name outlasts Forget.
	MatchDecision NoteKind[Digest, screen.Decision] = "match decision"
)

// The log of actions, which undo reads.
const (
	// actionHead describes an action.
	actionHead NoteKind[ActionID, Action] = "action"
	// actionSteps has some of an action's steps.
	actionSteps NoteKind[ActionAndDigest, []Step] = "action steps"
	// Undone marks an action, one of its steps or a request id as undone.
	Undone NoteKind[UndoMark, bool] = "undone"
)

// Names that were erased.
const (
	// issuerForgotten marks, by its presence alone, an event whose private issuer was deleted.
	issuerForgotten NoteKind[ledger.EventID, string] = "issuer forgotten"
	// counterpartyForgotten marks, by its presence alone, an event whose private counterparty was deleted.
	counterpartyForgotten NoteKind[ledger.EventID, string] = "counterparty forgotten"
)

// Entries that the ledger has lost.
const (
	// lostEvent is an event that the ledger lacks.
	lostEvent NoteKind[ledger.EventID, Loss] = "lost event"
	// lossSettled is the id of the event or imported item that replaced a lost event, or says that the loss was
	// dismissed.
	lossSettled NoteKind[ledger.EventID, string] = "loss settled"
	// tradeMoved is the event that a lost trade was copied to, and hides the lost trade.
	tradeMoved NoteKind[ledger.EventID, ledger.EventID] = "trade moved"
	// ReceivedAs is the id under which the business received an item again.
	ReceivedAs NoteKind[ledger.ItemID, ledger.ItemID] = "received as"
)

// Keys and backups.
const (
	// KeyMisuse is a finding that somebody else has used a key.
	KeyMisuse FeatureNote[KeyAndTime] = "key misuse" // keylog.Misuse
	// RemovedKey passes a computer's knowledge of a revocation on to a recovery, which has no key log.
	RemovedKey NoteKind[KeyAndTime, bool] = "removed key"
	// RefusedObject marks an object of the store that was left out because of its signer, and affects only the status of
	// the backup.
	RefusedObject NoteKind[ObjectHandle, bool] = "refused object"
	// MissingObject marks an object that a recovery could not merge, so that every computer warns until one supplies its
	// rows.
	MissingObject NoteKind[ObjectHandle, bool] = "missing object"
)

// Stock that was carried from a self-kept ledger to an association's.
const (
	// CarriedTo is, in the old book, the name of the profile that an item was carried to.
	CarriedTo NoteKind[ledger.ItemID, string] = "carried to"
	// BusinessCarriedTo is, in the old book, the name of the profile that the whole business was carried to.
	BusinessCarriedTo NoteKind[NoKey, string] = "carried to"
	// CarriedBy is, in the old book, the Owner.FileName of the new book.
	CarriedBy NoteKind[NoKey, string] = "carried by"
	// CarriedFrom says whether all or only some of the stock of an old ledger was carried over.
	CarriedFrom NoteKind[ledger.LedgerID, string] = "carried from"
	// OldTag is the item that the tag of an old item is on.
	OldTag NoteKind[ledger.ItemID, ledger.ItemID] = "old tag"
	// replayed has the new event that stands for an old one, a space and its entry.
	replayed NoteKind[ledger.EventID, string] = "replayed"
	// ArchivedItem is an old item that stayed in the archive, without its customer and details.
	ArchivedItem NoteKind[ledger.ItemID, Item] = "archived item"
	// archivedNumbers has the numbers of an old ledger's invoices and shipments.
	archivedNumbers NoteKind[ledger.LedgerID, ArchivedNumbers] = "archived numbers"
	// PartialShipment marks a shipment of which some lines stayed in the archive.
	PartialShipment NoteKind[ShipmentKey, bool] = "partial shipment"
	// PartialInvoice marks an invoice of which some sales stayed in the archive.
	PartialInvoice NoteKind[LowerInvoiceNumber, bool] = "partial invoice"
	// CopiedSale marks a sale that both books have.
	CopiedSale NoteKind[ledger.EventID, bool] = "copied sale"
)

// detailPrefix begins the name of each DetailNote.
const detailPrefix = "detail "

// DetailNote returns the kind that has the value last given to one of an item's details, such as "Size".
func DetailNote(detail string) NoteKind[ledger.ItemID, string] {
	return NoteKind[ledger.ItemID, string](detailPrefix + detail)
}

// earlierNote returns a new kind for a value that a field of a sale had before an edit. The random end of the name
// keeps a merge from replacing one earlier value by another.
func earlierNote(field SaleField) NoteKind[ledger.EventID, string] {
	return NoteKind[ledger.EventID, string](fmt.Sprintf("earlier %s %.10s", field, rand.Text()))
}
