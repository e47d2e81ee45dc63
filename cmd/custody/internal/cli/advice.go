package cli

import (
	"cmp"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// advice maps the code of an error or warning to the next step on the command line.
// $name stands for one of its values, quoted as an argument; ${name:text} is not quoted.
// A step that begins with a colon or a semicolon continues the message; any other stands below it.
// The key code/variant is for an error that has the value "variant".
type advice map[fault.Code]string

var allAdvice = []advice{
	standingAdvice,
	goodsAdvice,
	accountAdvice,
	sshAgentAdvice,
	bookAdvice,
	aloneAdvice,
	backupAdvice,
	enrollAdvice,
	printAdvice,
	dealerAdvice,
	supplierAdvice,
	screeningAdvice,
}

// nextStep returns the advice for a code, or "".
func nextStep(code fault.Code, values map[string]string) string {
	for _, table := range allAdvice {
		if step := cmp.Or(table[code+"/"+fault.Code(values["variant"])], table[code]); step != "" {
			return os.Expand(step, func(name string) string {
				if name, plain := strings.CutSuffix(name, ":text"); plain {
					return values[name]
				}
				return words.Quote(values[name])
			})
		}
	}
	return ""
}

var sshAgentAdvice = advice{
	sshagent.Absent:       "Start the agent, and set " + sshagent.SocketVariable + " to its socket. 'ssh-add -L' must list your key.",
	sshagent.Locked:       "Unlock it with 'ssh-add -X', add your key with 'ssh-add FILE', or plug in your card. Then try again.",
	sshagent.LacksKey:     "Add the key with 'ssh-add FILE', or plug in your card. 'ssh-add -l' lists what the agent has.",
	sshagent.Silent:       "Look for a window or a card that waits for you. If there is none, restart the agent. Then try again.",
	sshagent.Refused:      "Try again, and confirm each signature or enter the PIN when the agent asks.",
	sshagent.BadSignature: "The signature was not used. Check that the right card is plugged in, and restart the agent.",
	account.NeedsKeyFile:  "The agent never gives its key away. Commands that sign with a governance key use the agent by themselves.",
	account.NotGovernanceKey: "A dealer's or reader's key stays in its key file. An association adds this key with 'custody gov keys --add'. " +
		"If it has done so, wait until that is final and a node answers, or run 'custody gov import'.",
}

var accountAdvice = advice{
	account.NoLedger: ": say --genesis FILE or set " + GenesisVariable +
		"; an association of the ledger gives it to you, and 'custody join' fetches it by itself." +
		" Without an invitation, see 'custody start'",
	account.NoLedger + "/profile": "Keep that folder. Copy the file back if you have a copy of it. " +
		"If not, 'custody recover' sets the business up again, with your recovery sheet.",
	account.NoKey: ": say --key FILE or set " + keyVariable + "; 'custody join' makes a key with your invitation." +
		" If you have joined, leave out --genesis and unset " + GenesisVariable,
	account.BadKeyFile: "A key file holds the key that signs for your business. Name yours with --key FILE or " + keyVariable +
		". If it is lost or damaged, 'custody recover' restores your access from the recovery sheet.",
	account.KeyWithoutParty: ": say --party ID, or have the key added with 'custody key add'",
	book.BadBook: "If the file is damaged, move it away and keep it. 'custody book sync' then fetches its backup, " +
		"and 'custody book restore FILE' adds a copy of your own. " +
		account.BookVariable + " names another place for it.",
	book.Inaccessible: "Nothing shows that the book is damaged, so leave it where it is. " +
		"Check that its disk can be written to, and that your user may change the file and its folder.",
	account.SeveralProfiles: "; say --profile NAME, or choose one with 'custody profile use NAME'",
	account.ForeignLogin:    "; 'custody login' makes a new one",
	business.MoveUpFirst:    "'custody gov activate' moves them up, after you confirm.",
	account.OldRules:        "Until then, you can still return goods, decline offers and report a theft. Ask your association: it votes for version 2 with 'custody gov activate', and for a later one with 'custody gov rules'.",
}
