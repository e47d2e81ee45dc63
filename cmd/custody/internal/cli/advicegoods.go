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

	dealer.OthersMustSign:      ": say --draft FILE, where it waits for them",
	dealer.NoCountersigner:     "; name one with --with",
	dealer.DraftForOtherLedger: "Name the genesis file of that ledger with --genesis.",
}
