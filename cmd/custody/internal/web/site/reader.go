package site

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// whomToTell is the step after a problem that the reader cannot solve. A shop on its own has nobody to tell.
var whomToTell = map[words.Reader]string{words.Member: "Call your association.", words.Clerk: "Tell whoever runs your node."}

var unreachable = map[words.Reader]Problem{
	words.Member: {
		Text: "Your association cannot be reached.",
		Next: "Check your internet connection and try again. If it stays so, call your association.",
	},
	words.Alone: {Text: "Your records on this computer did not open in time.", Next: "Try again. If it stays so, restart the computer."},
}

// clerkSteps and clerkReasons take the place of advice that names a screen of the shop's page.
var (
	clerkSteps = map[fault.Code]string{
		account.OldRules:        "Leave that out, or propose the next rules under Votes.",
		business.UnknownItem:    "Check its id or report number.",
		business.MistypedItem:   "Copy the id again, or give the report number.",
		business.UnknownPartner: "Members lists their names and ids.",
	}
	clerkReasons = map[ledger.Reason]string{
		client.ReasonOutcomeUnknown: "It is not confirmed yet. Look whether it is there before you go on. Do not enter it a second time.",
		client.ReasonReadsClosed:    "Your key is locked. Unlock it in the inbox.",
	}
)

func nextStep(reader words.Reader, code fault.Code) string {
	if step, ok := clerkSteps[code]; ok && reader == words.Clerk {
		return step
	}
	if code == planning.NoSecret || code == papers.NoSite {
		return whomToTell[reader]
	}
	return NextSteps[code]
}

// ReasonText words a refusal of the ledger.
func ReasonText(reader words.Reader, reason ledger.Reason) string {
	if text, ok := clerkReasons[reason]; ok && reader == words.Clerk {
		return text
	}
	text := cmp.Or(reasonTexts[reason], reader.Sentence(reason))
	needHelp := []ledger.Reason{ledger.BadKey, ledger.MissingLegalName, ledger.TwoBodiesRequired, ledger.ChangeInvalid}
	if text == "" || slices.Contains(needHelp, reason) {
		return words.Join(" ", cmp.Or(text, "The ledger refused this."), whomToTell[reader])
	}
	return text
}
