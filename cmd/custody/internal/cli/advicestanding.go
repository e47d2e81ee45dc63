package cli

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/feed"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

var standingAdvice = advice{
	core.KeysToBeReplaced:     "If that is wrong, run 'custody party object' now.",
	registry.CorrectionsKept:  "'custody correct --kept' does that; with --dry-run it only lists them.",
	unrecorded.OriginsMisread: "'custody correct --misread' corrects them; with --dry-run it only lists them.",
	business.EntriesLost:      "'custody book lost --record' records them again.",
	business.ComputerRemoved: "To work here again, run 'custody computer invite' on a computer that the business still uses, or 'custody recover' here with the recovery sheet. " +
		"If you know of no removal, tell your association at once.",
	business.ComputerNotAdmitted: "Take the file that ends in .answer to the computer that made the invitation, and run 'custody computer admit FILE' there. " +
		"If that computer has admitted it already, or the invitation has ended, begin again with 'custody computer invite'.",
	syncing.KeyRevived: "Run 'custody book lost --record' now.",
	syncing.KeyLost:    "Run 'custody book lost --record' now.",
	syncing.AdmissionLost: "Ask your association to record it again, or for a new invitation; 'custody join' then keeps your party id and your book. " +
		"If you joined by a request file, hand that in again.",
	business.LostInRecovery: "'custody book lost' lists your lost entries, and records them again with --record.",
	business.SoldBefore:     "'custody book lost' shows what is missing.",
	business.EntriesLost + "/other-step": "'custody book lost' says what to do about each. " +
		"'custody book lost --dismiss ID' takes a settled one off the list.",
	feed.LedgerWentBack: "Run 'custody inbox' to see whether entries of yours are lost, and tell your association. Then start 'custody watch' again.",
	business.SoldBefore + "/lost": "Nothing was signed. 'custody book lost --record' records the sale again. " +
		"To give the sale up with its payments, find its ID with 'custody book lost', and run 'custody book lost --dismiss ID'.",
	core.BookIncomplete:     "To go on with the book as it is, run 'custody book status --dismiss'.",
	business.BackupOverdue:  "Run 'custody book sync', or keep a copy with 'custody book merge FILE'.",
	business.TextReworded:   "Correct it with 'custody label', 'custody sales --edit' or 'custody business', or keep all such words with 'custody inbox --keep-words'.",
	business.NeverArrived:   "'custody advisories done ITEM' marks them.",
	business.MoveUnfinished: "'custody join --carry' does that.",
	core.SponsorshipEnds:    "; 'custody gov show' lists them.",
}

// Advised returns each warning with its next step.
func Advised(warnings []business.Warning) (sentences []string) {
	for _, w := range warnings {
		if step := nextStep(w.Code, w.Values); strings.IndexAny(step, ":;") == 0 {
			sentences = append(sentences, strings.TrimSuffix(w.Message, ".")+step)
		} else {
			sentences = append(sentences, words.Join(" ", w.Message, step))
		}
	}
	return sentences
}
