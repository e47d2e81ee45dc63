package cli

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
)

var goodsAdvice = advice{
	dealer.MassGained:        "; if that is a difference between scales, say --scales",
	dealer.LabelNeedsOneItem: "; use 'custody label' afterwards",
	dealer.NotCorrectable:    "See the other flags, and 'custody reweigh' for a mass.",
	dealer.HolderOutside:     "; leave out --draft",
	dealer.ItemOutside:       "; 'custody reenter' brings it back",
	dealer.NotADisclosure:    "; ask the sender for the file that 'custody disclose ITEM FILE --field description' writes",
	dealer.WrongDisclosure:   "Nothing was signed. Ask the sender for the right file.",

	dealer.OthersMustSign:      ": say --draft FILE, where it waits for them",
	dealer.NoCountersigner:     "; name one with --with",
	dealer.DraftForOtherLedger: "Name the genesis file of that ledger with --genesis.",
}
