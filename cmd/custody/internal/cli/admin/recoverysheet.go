package admin

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
)

const ownSheet = `RECOVERY SHEET

Print this, or copy it by hand, and keep it where you keep your stones. It replaces
a forgotten passphrase, and nothing else opens your backup. Show it to nobody.

  business       %s
  recovery key   %s
  party id       %s
  ledger         %s
  fingerprint    %s
%s
For a new passphrase, type 'custody recover', and answer from this sheet.
On a new computer you need your backup too: type 'custody recover --backup FOLDER'.
`

// replacementLines go on a sheet that is not the shop's first. No line may begin like one that a release parses.
const replacementLines = `  made on        %s

This sheet replaces all earlier sheets of this shop. Backups from before that date
still need the sheet of their time.
`

// businessSheetText returns a recovery sheet as it is printed and saved.
func businessSheetText(s enroll.RecoverySheet) string {
	if s.SelfKept() {
		replacement := ""
		if made := s.MadeText(); made != "" {
			replacement = fmt.Sprintf(replacementLines, made)
		}
		return fmt.Sprintf(ownSheet, s.Business, s.Key, s.Party, s.Ledger, s.Fingerprint, replacement)
	}
	return fmt.Sprintf(`RECOVERY SHEET

Print this, or copy it by hand, and keep it where you keep your stones. It gives
your business back to you when the computer or the passphrase is lost. Whoever has
it can act as you: show it to nobody, your association included.

  business       %s
  recovery key   %s
  party id       %s
%s
To use it, type 'custody recover' on any computer, and answer from this sheet.
`, s.Business, s.Key, s.Party, ledgerLines(s))
}

// ledgerLines returns the lines by which a new computer finds the ledger.
func ledgerLines(s enroll.RecoverySheet) string {
	return fmt.Sprintf("  ledger         %s\n  fingerprint    %s\n  association    %s\n  nodes          %s\n",
		s.Ledger, s.Fingerprint, s.Association, strings.Join(s.Nodes, " "))
}
