package cli

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

var goodsAdvice = advice{
	workshop.MassGained:             "; if that is a difference between scales, say --scales",
	workshop.LabelNeedsOneItem:      "; give one --out, or use 'custody label' afterwards",
	registry.NotCorrectable:         "Give the right value with --set; --values lists them. See 'custody reweigh' for a new weighing.",
	registry.OriginWaits + "/offer": "'custody withdraw ${item}' takes the offer back.",
	shipping.GoodsBought:            "To return it for credit, see 'custody shipment return --help'. The invoice's id is $shipment.",
	registry.HolderOutside:          "; leave out --draft",
	registry.ItemOutside:            "; 'custody reenter' brings it back",
	shipping.NotADisclosure:         "; ask the sender for the file that 'custody disclose ITEM FILE --field description' writes",
	shipping.WrongDisclosure:        "Nothing was signed. Ask the sender for the right file.",

	shipping.MemoUnpriced:   "'custody send --mode memo-to-sale' takes a --price, and 'custody shipment settle' takes the prices that the memo has.",
	retail.AllPiecesGo:      "Say how many pieces go, as in --part 1, or --part ITEM=1 for a shipment.",
	retail.NoEqualPieces:    "'custody transform split ITEM --take PART' takes some out.",
	registry.UnlikelyWeight: "Check the weight and its unit.",
	workshop.LinesLost:      "To keep them, add --out line=${first:text}, and so on for each line.",
	workshop.PieceIsWhole: "'custody show $item' numbers its lines, 'custody fill-in' records missing weights, and " +
		"'custody transform disassemble $item --out line=1' makes an item of line 1.",

	planning.NameThePart:     "'custody show $item' numbers its lines.",
	business.BecomesStock:    "Use 'custody repair' for that.",
	retail.WeightLost:        "Check the stones.",
	retail.WeightGained:      "Take it back without --mass, then record what was added with 'custody transform rework'; for a new piece, use --setter-added.",
	retail.NotPolishing:      "Check the weight and the goods. Take them back without --mass, then record what happened with 'custody transform' or 'custody incident'. " + lossInTreatment,
	retail.WhichMetal:        "Give its number to --lost-of.",
	registry.OwnEarlierItem:  "Use 'custody take-in $item' to continue that record.",
	origin.NeedsPublicIssuer: " with --publish",
	origin.NoSuchFiling:      "Check the number. If you do not have the goods, ask their owner for the file that 'custody bundle' writes, and name that in place of the item.",
	origin.OtherIssuer:       "Check that the document is yours.",
	origin.OtherDocument:     "Ask for the copy, and check that it reads the same.",

	planning.OthersMustSign:      ": say --draft FILE, where it waits for them",
	outbox.UnknownDraft:          "'custody inbox' and 'custody countersign list' show the drafts. For a file of that name, check the folder.",
	outbox.DraftNotPosted:        "Try again later, or say --draft FILE and send the file to the other signers.",
	outbox.DraftEnded:            "If the matter is still open, the association makes a new draft.",
	planning.NoCountersigner:     "; name one with --with",
	planning.DraftForOtherLedger: "Name the genesis file of that ledger with --genesis.",
}
