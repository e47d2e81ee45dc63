package format

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Steps that several concerns share.
const (
	askForDocument = "Ask your supplier for a valid document, and do not rely on this one when you sell."
	haveTested     = "Have the goods tested. If the document is right, correct your record before you sell."
	getLegalAdvice = "Ask your customs broker or a lawyer before you pay for the goods, sell them or ship them."
)

// concernSteps says what a business does about each stop and warning. The steps name no command or button.
var concernSteps = map[summary.Code]string{
	summary.Stolen:         "Do not buy or sell the goods. If they turn up, tell the police, and have their owner report them found.",
	summary.Lost:           "If the goods have turned up, have their owner report them found before they are sold.",
	summary.Held:           "Keep the goods where they are until the associations release them.",
	summary.Recalled:       "Set the goods aside, call your supplier, and tell any customer who has bought them.",
	summary.StolenNumber:   "Set the goods aside, check their number, and call your supplier.",
	summary.DocumentForged: "Set the goods aside, call your supplier, and have the goods examined again.",
	summary.DocumentDenied: "Set the goods aside, and ask the document's issuer and your supplier what is wrong.",
	summary.DisputeUpheld:  "Set the goods aside, and ask your association or your supplier what the ruling requires.",
	summary.OtherStop:      "Set the goods aside, and ask your supplier for the details.",

	summary.SupplierListed:       "Check whether your supplier is the listed business. If it is, get legal advice before you pay or sell.",
	summary.ScreeningFlagged:     getLegalAdvice,
	summary.CountryListed:        getLegalAdvice,
	summary.AnswerUnrecorded:     "Ask the supplier which is right. If the supplier is, correct your record, and tell any buyer.",
	summary.RepairPartUnrecorded: "Tell the customer, and offer to replace the part.",
	summary.OriginMisread:        "Compare the origin with your list, and confirm or correct it.",
	summary.CorrectedInBook:      "Put the correction on the record. Until then, your papers give both values, and the goods get no link or QR code.",

	summary.DisputeOpen:       "Keep the goods, and wait for the associations' ruling.",
	summary.NatureFound:       haveTested,
	summary.TreatmentFound:    haveTested,
	summary.OriginFound:       "Ask your supplier to confirm the origin, and promise no origin to a buyer meanwhile.",
	summary.DocumentsDiffer:   "Ask your supplier which document is right, and tell a buyer about both.",
	summary.FindingWithdrawn:  "Tell a buyer about the finding, or have an accredited laboratory examine the goods.",
	summary.DocumentWithdrawn: askForDocument,
	summary.DeniedByOther:     askForDocument,
	summary.IssuerRevoked:     askForDocument,
	summary.DocumentReused:    "Compare the goods with the document, and ask its issuer before you sell.",
	summary.NumberContested:   "Compare the stone with its report, and ask the laboratory before you sell.",
	summary.OriginCorrected:   "Tell a buyer about the correction. Screening still counts the earlier origin.",
	summary.Downgraded:        "Describe and price the goods by the corrected record, and tell any earlier buyer.",
	summary.Upgraded:          "Check the new value against the goods before you buy or sell them.",
	summary.LotAmended:        "Check these goods, and correct their record if it has the same mistake.",
	summary.Damaged:           "Examine the goods, and tell a buyer about the damage.",
	summary.OtherWarning:      "Ask your supplier for the details before you sell.",
}

// EarlierSupplier is the Detail of a summary.SupplierListed that came with an offer. It stands in place of the name.
const EarlierSupplier = "at an earlier stage"

// NextStep says what to do about a stop or warning. It returns "" for a note, and for what is only not checked.
func NextStep(c summary.Concern) string {
	if c.Rank < summary.Warning {
		return ""
	}
	if c.Code == summary.SupplierListed && c.Detail == EarlierSupplier {
		return "Ask the sender whether that supplier is the listed business. If it is, get legal advice before you pay or sell."
	}
	if IsMention(c) {
		return "Ask the supplier what it means, and tell any buyer. The warning ends when a new answer gives that name as the origin, " +
			"or when the business that took the answer undoes it before the goods are sold with that warning."
	}
	return concernSteps[c.Code]
}

// mentionSubject matches a material with a book.Mentioned. Offers and declarations carry a mention only as this text.
var mentionSubject = lazyregexp.New(`^[^:]+? \(.+ is named (in|among) [a-z ]+\)`)

// MentionIn returns the start of a text that has the form "diamond (Russia is named in a remark)", or "".
func MentionIn(text string) string { return mentionSubject.FindString(text) }

// IsMention reports whether a concern says that a supplier has named a listed country or firm, but not as an origin.
func IsMention(c summary.Concern) bool { return c.IsContraryAnswer() && MentionIn(c.Material) != "" }
