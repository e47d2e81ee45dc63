package shop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// form is an operation as the page offers it.
type form struct {
	Name, Title, Note, Button string
	Fields                    []site.Field

	hasLink bool // the note goes on to say what a link reveals

	read reader            // of a form that signs one event
	run  func(*task) error // of any other
	// fit sets the fields and first values of a form that depends on its item. It may be nil.
	fit func(*visit, *filled) error
	// complete adds what the form shows beside its fields. It also runs on a form that was sent, whose values it must keep.
	// That form has been read by then, so a field that complete adds would be ignored; use fit. It may be nil.
	complete func(*visit, *filled) error
	// fromShipment marks a form that is part of a shipment's page, and has no page of its own.
	fromShipment bool
	scope        scope
	effect       effect
	paper        bool // it makes a printout
}

// scope says what a form is about.
type scope int

const (
	noItem   scope = iota
	anItem         // an item
	itemSeen       // an item, pinned to the last event on it that the person saw
)

// effect decides whether a phone may submit a form by itself.
type effect int

const (
	changes effect = iota // it signs, or writes to the book
	reads
)

var (
	price         = site.Field{Name: "price", Label: "Price", Example: "4500", Money: true}
	receiver      = site.Field{Name: "to", Label: "Dealer", Type: "party", Required: true, Wide: true}
	number        = site.Field{Name: "stock", Label: "Your stock number"}
	photo         = site.Field{Name: "photo", Label: "Photo", Type: "file", Wide: true}
	note          = site.Field{Name: "note", Label: "Note", Wide: true}
	invoice       = site.Field{Name: "invoice", Label: "Invoice"}
	invoiceFile   = site.Field{Name: "invoice-file", Label: "Copy of the invoice", Type: "file", Wide: true}
	cost          = site.Field{Name: "cost", Label: "Cost, if you bought it", Example: "3000", Money: true}
	supplierField = site.Field{Name: "supplier", Label: "Bought from", Wide: true}
	ownName       = site.Field{Name: "name", Label: "What you call it", Example: "solitaire ring", Wide: true}
	buyer         = site.Field{Name: "to", Label: "Buyer, if the name is to be on it", Wide: true}

	saleFields = []site.Field{
		price, invoice,
		{Name: "pieces", Label: "How many, if not all of several equal pieces", Example: "1", Wide: true},
		{Name: "spool", Label: spoolLabel, Example: "50ft", Wide: true, OnRequest: true},
		{Name: "to", Label: "Customer", Wide: true}, {Name: "address", Label: "Address", Wide: true},
		{Name: "paid", Label: "Paid by", Choices: append([]string{""}, retail.Means...)},
		{Name: "part", Label: "Amount paid, if not all", Example: "500", Money: true},
		{Name: "date", Label: "Day, if not today", Type: "date"}, {Name: "country", Label: "Country, if it goes abroad"}, note,
	}
)

const (
	keptForGood = "The ledger keeps the description for good. Number, prices, supplier and photo stay in your own book."
	ownBook     = "This stays in your own book. Nothing is signed."
)

var forms = []*form{
	{Name: "receive", Title: "Accept the goods", Button: "Sign", read: readReceipt, scope: itemSeen,
		Note:   "You sign that they have arrived. If they were sent as a sale, you buy them.",
		Fields: []site.Field{cost, invoice, number}},
	{Name: "decline", Title: "Not wanted", Button: "Sign", read: readDecline, scope: itemSeen,
		Fields: []site.Field{{Name: "reason", Label: "Why", Choices: words.All[custodyv1.DeclineReason](), Wide: true}}},
	{Name: "sell", Title: "Sell", Button: "Continue", run: sell, scope: itemSeen, fit: fitSale,
		Note: "You sign that it is sold to a private customer. Name, price and invoice stay in your own book. Your till keeps layaways and refunds.", Fields: saleFields},
	{Name: "memo", Title: "Send on memo", Button: "Sign and send", read: readOffer(custodyv1.Mode_MODE_MEMO), scope: itemSeen,
		fit: fitReceiver, Note: "It stays yours.",
		Fields: []site.Field{receiver, {Name: "until", Label: "Due back", Type: "date", Required: true}, price, partOfLot}},
	{Name: "send", Title: "Sell to a dealer", Button: "Sign and send", read: readOffer(custodyv1.Mode_MODE_SALE), scope: itemSeen,
		fit: fitReceiver, Fields: []site.Field{receiver, price, invoice, partOfLot},
		Note: "A member has bought it once they have signed too, and until then you can undo this. A non-member has bought it at once."},
	{Name: "memo-sold", Title: "Sold to them", Button: "Sign and send", read: readOffer(custodyv1.Mode_MODE_MEMO_TO_SALE), scope: itemSeen,
		fit: fitMemoSale, Fields: []site.Field{price, invoice}},
	{Name: "return", Title: "Send back to its owner", Button: "Sign and send", read: readOffer(custodyv1.Mode_MODE_RETURN), scope: itemSeen},
	{Name: "withdraw", Title: "Undo sending", Button: "Sign", read: readWithdrawal, scope: itemSeen,
		Note: "You sign that the goods are with you."},
	{Name: "void", Title: "Undo registering", Button: "Continue", read: readVoid, scope: itemSeen},
	{Name: "take-back", Title: "Buy back or take a return", Button: "Sign", read: readTakeBack, fit: fitTakeBack, scope: anItem,
		Note: "It becomes your stock again. Its history shows the sale, and the time with the customer. " +
			"The sale leaves your totals; your till keeps the refund. " +
			"For a mistake, choose Change the sale or Void this sale instead.",
		Fields: []site.Field{recognised, weightNow, workedMetal}},
	{Name: "missing", Title: "Report lost or stolen", Button: "Sign", read: readIncident, scope: anItem,
		Note: "Whoever checks its record is warned, until you report it found.", Fields: incidentFields("", "lost", "stolen")},
	{Name: "found", Title: "Report found", Button: "Sign", read: readIncident, scope: anItem,
		Note: "You sign that it is no longer lost or stolen. The warning ends.", Fields: incidentFields("recovered")},

	{Name: "import", Title: "Import a file", Button: "Look at it", run: importList,
		Note: "A stock list or invoice as CSV or Excel file; a supplier's answer or proof.zip; or a customer's request. " +
			"You see what was understood before anything is signed. Nothing is added twice.",
		Fields: []site.Field{
			{Name: "list", Label: "Stock list, answer or request", Type: "file", Required: true, Wide: true},
			{Name: "acquired", Label: "How the new goods came to you", Choices: acquired.Choices, Names: acquired.Names, Wide: true},
			{Name: "ask-again", Label: "Ask again what you answered for the last such list", Choices: []string{"false", "true"}, Wide: true},
		}},

	{Name: "document", Title: "Add a document", Button: "Sign", read: readDocument, scope: anItem,
		Note: "The ledger keeps what you enter here for good, with a fingerprint of the file. The file stays in your own book; a laboratory report goes on to your buyer.",
		Fields: []site.Field{
			{Name: "kind", Label: "Kind of document", Choices: append([]string{""}, words.All[custodyv1.DocumentKind]()...), Required: true, Wide: true},
			{Name: "file", Label: "The document", Type: "file", Required: true, Wide: true},
			{Name: "claims", Label: "What it shows", Type: "checkboxes", Choices: words.All[custodyv1.Claim](), Wide: true},
			{Name: "issuer", Label: "Issued by"}, {Name: "own", Label: "Or by yourself", Choices: []string{"false", "true"}},
			{Name: "number", Label: "Its number"}, {Name: "country", Label: "Country of issue"},
			{Name: "issued", Label: "Issued on", Type: "date"}, {Name: "expires", Label: "Valid until", Type: "date"},
			{Name: "countries", Label: "Mining countries that it names, or where farmed or grown", Example: "Botswana/Canada, or grown in India", Wide: true},
			{Name: "producer", Label: "Producer that it names"}, {Name: "treatments", Label: "Treatment that it names", Example: "heated"},
			{Name: "quantity", Label: "Weight that it covers", Example: "10ct"}, {Name: "drawn", Label: "Of that, these goods", Example: "1.05ct"},
			{Name: "publish", Label: "Publish the issuer and number of an invoice", Choices: []string{"false", "true"}, Wide: true},
		}},

	{Name: "certificate", Title: "Certificate", Button: "Make it", run: printCertificate, scope: anItem, paper: true,
		Note: "Once the piece is sold to a customer, its QR code works for ten years.", hasLink: true,
		Fields: []site.Field{buyer, {Name: fromSale, Type: "carried"}}},
	{Name: "label", Title: "Label", Button: "Make it", run: printLabels, scope: anItem, paper: true, hasLink: true},
	{Name: "labels", Title: "Print labels", Button: "Make them", run: printLabels, paper: true, hasLink: true,
		Fields: []site.Field{{Name: "search", Label: "For all stock, or only what has these words", Example: "oval", Wide: true}}},
	{Name: "share", Title: "Link to share", Button: "Make it", run: shareLink, scope: anItem,
		Note: "A link cannot be taken back.", hasLink: true,
		Fields: []site.Field{{Name: "until", Label: "Last day", Type: "date", Required: true}}},
	{Name: "report", Title: "Report", Button: "Make it", run: printReport, scope: anItem, paper: true, effect: reads},
	tradeForm(tradeform.Transfer, "Transfer document"),
	tradeForm(tradeform.Warranty, "Warranty"),
	tradeForm(tradeform.USGrandfathered, "US statement, grandfathered"),

	{Name: "edit", Title: "Name, price and photo", Button: "Save", run: saveLabel, complete: hideAskingPrice, scope: anItem, Note: ownBook,
		Fields: []site.Field{ownName, number, {Name: "price", Label: "Price on the tag", Example: "4500", Money: true}, photo, note}},
	{Name: "handled", Title: "Dealt with", Button: "Take it off my list", run: markHandled, scope: anItem,
		Note: "The warning stays on the goods, and buyers see it. A new one is shown on your first page again."},
	{Name: "keep-words", Title: "Keep my words as they are", Button: "Keep them", run: keepWords,
		Note: "Today stops listing all names and notes that an earlier version of this program may have changed. Correct the wrong ones first."},
	{Name: "pay", Title: "Note a payment", Button: "Save", run: savePayment, scope: anItem, Note: ownBook,
		Fields: []site.Field{
			{Name: "means", Label: "Paid by", Choices: append([]string{""}, retail.Means...), Required: true},
			{Name: "amount", Label: "Amount, if a part", Example: "500", Money: true},
			{Name: "on", Label: "Day, if not today", Type: "date"}, note,
			{Name: "sale", Type: "hidden"},
		}},
	{Name: "remove-payment", Title: "Remove a payment", Button: "Remove it", run: removePayment, scope: anItem,
		Note:   "For a payment that was noted by mistake. " + ownBook,
		Fields: []site.Field{{Name: "payment", Type: "hidden", Required: true}, {Name: "shown", Label: "Payment", Type: "hidden"}}},
	{Name: "cost", Title: "Cost and invoice", Button: "Save", run: saveCost, scope: anItem,
		Note:   "An empty field keeps its value. " + ownBook,
		Fields: []site.Field{{Name: "cost", Label: "Cost", Example: cost.Example}, invoice, {Name: "purchase", Type: "hidden"}}},
	{Name: "contact", Title: "Add a dealer", Button: "Save", run: saveContacts,
		Note:   "Ask the dealer for the line under My card on their page.",
		Fields: []site.Field{{Name: "card", Label: "The dealer's card", Required: true, Wide: true}}},
	{Name: "unlock", Title: "Unlock the key", Button: "Continue", run: unlockKey},
	{Name: "lock", Title: "Lock the key", Button: "Lock it", run: (*task).LockKey, Note: "The next signature will need your passphrase."},
}

func tradeForm(kind tradeform.Kind, title string) *form {
	return &form{Name: string(kind), Title: title, Button: "Make it", run: printTradeForm, scope: anItem, paper: true, effect: reads}
}

func allForms() []*form {
	return slices.Concat(forms, supplierForms, relayForms, screeningForms, shipmentForms, backupForms, aloneForms, computerForms, orderForms,
		benchForms, benchTaskForms, stoneWorkForms, borderForms, correctionForms, proposalForms, noticeForms, draftForms, undoForms, declarationForms,
		nonMemberForms, carryForms, letterheadForms, []*form{addForm, wordsForm, witnessForm})
}

// formNamed gives nil for an unknown name.
func formNamed(name string) *form {
	all := allForms()
	if at := slices.IndexFunc(all, func(f *form) bool { return f.Name == name }); at >= 0 {
		return all[at]
	}
	return nil
}

func incidentFields(choices ...string) []site.Field {
	return []site.Field{{Name: "what", Label: "What happened", Choices: choices, Required: true, Wide: true}}
}
