package web

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/report/paper"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// form is a command as the page offers it. Nothing but these commands and fields can be reached.
type form struct {
	Name, Title, Note, Button string
	Fields                    []field

	command string
	scope   scope
	effect  effect
	paper   bool // the command writes a page with --html
}

// scope says what a command is given before the fields.
type scope int

const (
	noItem   scope = iota
	anItem         // an item
	itemSeen       // an item, and with --prev the last event on it that the person saw
)

// effect decides whether a phone may run a command by itself.
type effect int

const (
	changes effect = iota // it signs, or writes to the book
	reads
)

// field is a flag of a command, or an argument.
type field struct {
	Name, Label, Example string
	Type                 string // of the input; or "party", which suggests the address book
	Choices              []string
	Required, Wide       bool

	argument bool
	joins    bool // its value is added to that of the field before, after a space
}

var (
	price    = field{Name: "price", Label: "Price", Example: "4500 EUR"}
	receiver = field{Name: "to", Label: "Dealer", Type: "party", Required: true, Wide: true}
	number   = field{Name: "stock", Label: "Your stock number"}
	photo    = field{Name: "photo", Label: "Photo", Type: "file", Wide: true}
	note     = field{Name: "note", Label: "Note", Wide: true}
	buyer    = field{Name: "to", Label: "Buyer, if the name is to be on it", Wide: true}

	stoneFields = []field{
		{Name: "carat", Label: "Carat", Example: "0.72", Required: true},
		{Name: "nature", Label: "Kind", Choices: []string{"", "natural", "laboratory-grown", "cultured", "imitation", "composite"}, Required: true},
		{Name: "material", Label: "Stone", Choices: []string{"diamond", "gem", "pearl"}},
		{Name: "species", Label: "If a gem, which", Example: "sapphire"},
		{Name: "shape", Label: "Shape", Example: "oval"},
		{Name: "pieces", Label: "Stones, if a parcel", Type: "number"},
		{Name: "colour", Label: "Colour", Example: "F"},
		{Name: "clarity", Label: "Clarity", Example: "VS2"},
		{Name: "lab", Label: "Laboratory", Example: "GIA"},
		{Name: "report", Label: "Report number"},
		{Name: "origin", Label: "Mined in, if known", Example: "Botswana", Wide: true},
		number, price, photo,
	}
	acquired = field{
		Name: "acquired", Label: "How it came to you", Required: true, Wide: true,
		Choices: append([]string{""}, words.All[custodyv1.Acquisition]()...),
	}
)

const (
	keptForGood = "The ledger keeps the description for good. Number, price and photo stay in your own book."
	ownBook     = "This stays in your own book. Nothing is signed."
)

var forms = []*form{
	{Name: "receive", Title: "I have it", Button: "Sign", command: "receive", scope: itemSeen, Fields: []field{number}},
	{Name: "decline", Title: "Not wanted", Button: "Sign", command: "decline", scope: itemSeen,
		Fields: []field{{Name: "reason", Label: "Why", Choices: words.All[custodyv1.DeclineReason](), Wide: true}}},
	{Name: "sell", Title: "Sell", Button: "Continue", command: "sell", scope: itemSeen,
		Note: "You sign that it is sold to a private customer. Name, price and invoice stay in your own book.",
		Fields: []field{
			price, {Name: "invoice", Label: "Invoice"},
			{Name: "to", Label: "Customer", Wide: true}, {Name: "address", Label: "Address", Wide: true},
			{Name: "paid", Label: "Paid by", Choices: append([]string{""}, dealer.Means...)},
			{Name: "part", Label: "Amount, if a part", Example: "500 EUR", joins: true},
			{Name: "country", Label: "Country, if it goes abroad", Wide: true}, note,
		}},
	{Name: "memo", Title: "Send on memo", Button: "Sign and send", command: "memo", scope: itemSeen, Note: "It stays yours.",
		Fields: []field{receiver, {Name: "until", Label: "Due back", Type: "date", Required: true}, price}},
	{Name: "send", Title: "Sell to a dealer", Button: "Sign and send", command: "send --mode=sale", scope: itemSeen,
		Note: "It is sold once the dealer has signed too. Until then you can undo this.", Fields: []field{receiver, price}},
	{Name: "memo-sold", Title: "Sold to them", Button: "Sign and send", command: "send --mode=memo-to-sale", scope: itemSeen, Fields: []field{price}},
	{Name: "return", Title: "Return", Button: "Sign and send", command: "return", scope: itemSeen, Note: "It goes back to its owner."},
	{Name: "withdraw", Title: "Undo sending", Button: "Sign", command: "withdraw", scope: itemSeen, Note: "You sign that the goods are with you."},
	{Name: "void", Title: "Undo registering", Button: "Continue", command: "void", scope: itemSeen},
	{Name: "take-back", Title: "Take back", Button: "Sign", command: "take-in", scope: anItem,
		Note:   "It comes back into your stock, with its history. The sale stays on record.",
		Fields: []field{{Name: "identity", Label: "How you know that it is the same", Choices: words.All[custodyv1.Identity](), Wide: true}}},
	{Name: "missing", Title: "Report lost or stolen", Button: "Sign", command: "incident", scope: anItem,
		Note: "Whoever scans its QR code is warned, until you report it found.", Fields: incidentFields("", "lost", "stolen")},
	{Name: "found", Title: "Report found", Button: "Sign", command: "incident", scope: anItem,
		Note: "You sign that it is no longer lost or stolen. It can then be taken back or sold.", Fields: incidentFields("recovered")},

	{Name: "register", Title: "Add a stone", Button: "Sign and add", command: "register", Note: keptForGood,
		Fields: append(slices.Clone(stoneFields), acquired)},
	{Name: "take-in", Title: "Take in a stone", Button: "Sign and add", command: "take-in", Fields: stoneFields,
		Note: "If you sold it yourself, find it and choose Take back instead: it then keeps its history."},
	{Name: "take-in-metal", Title: "Take in metal", Button: "Sign and add", command: "take-in", Note: keptForGood,
		Fields: []field{{Name: "is", Label: "Metal and weight", Example: "gold 18k 4.2g", Required: true, Wide: true}, number, price, photo, note}},
	{Name: "import", Title: "Import a list", Button: "Look at it", command: "import",
		Note: "For loose stones and parcels that you own. You see what was understood and assumed before anything is signed. No stone is registered twice.",
		Fields: []field{
			{Name: "list", Label: "Stock list, as CSV or Excel file", Type: "file", Required: true, Wide: true, argument: true},
			{Name: "acquired", Label: "How the new goods came to you", Choices: acquired.Choices, Wide: true},
			{Name: "ask-again", Label: "Ask again what you answered for the last such list", Choices: []string{"false", "true"}, Wide: true},
			{Name: "on-bad-line", Label: "With bad lines: refuse the list, or skip them", Choices: []string{"refuse", "skip"}, Wide: true},
		}},

	{Name: "certificate", Title: "Certificate", Button: "Make it", command: "paper certificate", scope: anItem, paper: true,
		Note: "Once the piece is sold to a customer, its QR code works for ten years. " + format.LinkReveals, Fields: []field{buyer}},
	{Name: "label", Title: "Label", Button: "Make it", command: "paper labels", scope: anItem, paper: true, Note: format.LinkReveals},
	{Name: "labels", Title: "Print labels", Button: "Make them", command: "paper labels", paper: true, Note: format.LinkReveals,
		Fields: []field{{Name: "search", Label: "For all stock, or only what has these words", Example: "oval", Wide: true}}},
	{Name: "share", Title: "Link to share", Button: "Make it", command: "share-link", scope: anItem,
		Note:   format.LinkReveals + " A link cannot be taken back.",
		Fields: []field{{Name: "until", Label: "Last day", Type: "date", Required: true}}},
	{Name: "report", Title: "Report", Button: "Make it", command: "report", scope: anItem, paper: true, effect: reads},
	tradeForm(paper.Transfer, "Transfer document"),
	tradeForm(paper.Warranty, "Warranty"),
	tradeForm(paper.EUOrigin, "EU statement on origin"),
	tradeForm(paper.USLoose, "US statement, loose"),
	tradeForm(paper.USJewelry, "US statement, jewelry"),

	{Name: "edit", Title: "Name, price and photo", Button: "Save", command: "label", scope: anItem, Note: ownBook,
		Fields: []field{{Name: "name", Label: "What you call it", Example: "solitaire ring", Wide: true}, number, price, photo, note}},
	{Name: "pay", Title: "Note a payment", Button: "Save", command: "pay", scope: anItem, Note: ownBook,
		Fields: []field{
			{Name: "means", Label: "Paid by", Choices: append([]string{""}, dealer.Means...), Required: true, argument: true},
			{Name: "amount", Label: "Amount, if a part", Example: "500 EUR", argument: true},
			{Name: "on", Label: "Day, if not today", Type: "date"}, note,
		}},
	{Name: "business", Title: "Letterhead", Button: "Save", command: "business", Note: ownBook,
		Fields: []field{
			{Name: "name", Label: "Name of your business", Wide: true}, {Name: "address", Label: "Address", Wide: true},
			{Name: "telephone", Label: "Telephone"},
		}},
	{Name: "contact", Title: "Add a dealer", Button: "Save", command: "contact add",
		Note:   "Ask the dealer for the line under My card on their page.",
		Fields: []field{{Name: "card", Label: "The dealer's card", Required: true, Wide: true, argument: true}}},
	{Name: "unlock", Title: "Unlock the key", Button: "Continue", command: "unlock"},
	{Name: "lock", Title: "Lock the key", Button: "Lock it", command: "lock", Note: "The next signature will need your passphrase."},
}

func tradeForm(kind paper.Kind, title string) *form {
	return &form{Name: string(kind), Title: title, Button: "Make it", command: "paper " + string(kind), scope: anItem, paper: true, effect: reads}
}

// formNamed gives nil for an unknown name.
func formNamed(name string) *form {
	if at := slices.IndexFunc(forms, func(f *form) bool { return f.Name == name }); at >= 0 {
		return forms[at]
	}
	return nil
}

// Papers lists the forms that print or share an item.
func (*itemPage) Papers() []*form {
	return slices.DeleteFunc(slices.Clone(forms), func(f *form) bool { return f.scope != anItem || !f.paper && f.Name != "share" })
}

// Shown is how a choice reads.
func (field) Shown(choice string) string {
	return strings.NewReplacer("false", "no", "true", "yes", "laboratory-", "laboratory-", "non-", "non-", "trade-", "trade-", "-", " ").Replace(choice)
}

func incidentFields(choices ...string) []field {
	return []field{{Name: "what", Label: "What happened", Choices: choices, Required: true, Wide: true, argument: true}}
}
