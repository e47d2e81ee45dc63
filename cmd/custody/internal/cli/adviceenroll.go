package cli

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
)

var enrollAdvice = advice{
	enroll.NotAnInvitation: "Copy the whole link again, or ask your association for a new invitation.",
	enroll.RoleNotInvited:  "; leave out --role, or ask the association for one that is",
	enroll.NotJoined:       "; join without it first, then ask for a second invitation",
	enroll.JoinInProgress:  "; run 'custody join' to see how it stands",
	enroll.JoinRefused:     "Call your association. If it sends a new invitation, 'custody join LINK' takes the same keys.",

	enroll.WrongCode:                 "; type the eight words that 'custody computer invite' showed",
	enroll.ComputerInvitationExpired: "; make a new one with 'custody computer invite' on the first computer",
	enroll.ComputerNotInvited:        "; 'custody computer list' shows who is in, and 'custody computer invite' makes a new one",
	enroll.UnknownComputer:           "; give a name or key of 'custody computer list'",

	enroll.SheetIncomplete: "; name a file with all of the sheet, or run this on a terminal. " +
		"With an old sheet, add --party and --genesis from your association",
	enroll.SheetIncomplete + "/" + enroll.FieldRecoveryKey: "; name a file with the sheet's text, or run this on a terminal to type it",

	enroll.PaperKeyMistyped: "Compare it with the sheet, group by group, and type it again.",
	enroll.LedgerNotFound:   "If the sheet is copied right, ask your association for its node's address, and add it with --node.",
	enroll.RecoveryRefused:  "Check that recovery key and party id are from the same sheet. If they are, call your association: a restored ledger may have lost your admission, which it can record again.",
	enroll.UnknownKeptKey: "; check --keep with 'custody computer list' on the other computer. " +
		"The recovery is not finished, and no key was revoked",
	enroll.KeyNotSaved: "The new key could not be saved, so nothing has changed. Make room or allow writing there. " +
		"Run the same 'custody recover' again; that is always safe.",
	enroll.KeyNotInstalled: "The recovery is not finished, and no key was revoked. " +
		"Run the same 'custody recover' again; that is always safe.",
	enroll.KeysNotRevoked: "The new key is saved, but old keys may still work. " +
		"Run the same 'custody recover' again; that is always safe.",

	enroll.NotAssociation:     "; say --key FILE",
	enroll.UnsureEncoding:     "; if it is right, say --encoding $encoding",
	enroll.NoNameColumn:       "; say --name-column \"HEADER\"",
	enroll.UnknownRequest:     "; nor is there a file of that name; 'custody party requests' lists them",
	enroll.InvitationUnused:   "Ask the dealer to run 'custody join' with it.",
	enroll.WordsUnavailable:   "Admit the dealer by a file instead: 'custody party request'. Tell your node's operator.",
	enroll.WrongGovernanceKey: "Name that key with --key FILE.",
	enroll.RoleNotAdmitted:    "'custody party invite --role $role' makes such an invitation.",
	enroll.WordsDiffer: "Nothing was signed. If the dealer read its words again and they still differ, somebody else sent this request: " +
		"'custody party refuse', and invite the dealer again.",
	enroll.FileWordsDiffer: "Nothing was signed. Ask the dealer for the file again.",
}
