package business

import (
	"strings"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
)

// Codes of the conditions that the inbox shows until they end; see book.Condition. stock.Service.Conditions words them.
const (
	// PurchaseNotFinal and SaleNotFinal are about an acceptance and a queued sale that no node has proved final.
	PurchaseNotFinal fault.Code = "purchase-not-final"
	SaleNotFinal     fault.Code = "sale-not-final"
	// NeverArrived is about goods that their receiver has declined for that reason.
	NeverArrived fault.Code = "never-arrived"
	// MessageWaits is about a shipment whose receiver's node does not answer. Its detail is the shipment's number.
	MessageWaits fault.Code = "message-waits"
	// RecallLifted and RecallLeft are stored only once they have ended, since a recall in force is a concern of the
	// goods. RecallLeft is for goods that have changed meanwhile, so that the recall may still be in force for others.
	// The detail of both is the recall's ground.
	RecallLifted fault.Code = "recall-lifted"
	RecallLeft   fault.Code = "recall-left"
	// Suspended has as its detail who suspended the business, when and why.
	Suspended fault.Code = "suspended"
	// KeysAwaited has the association's name as its detail, and the notice as its event. It has a time once the
	// association has signed the notice.
	KeysAwaited fault.Code = "keys-awaited"
	// KeyNotice is an association's notice to replace a party's keys. Its subject is the new key's id. Once it has
	// ended without new keys, its detail says why. Only the association's inbox shows it.
	KeyNotice fault.Code = "key-notice"
	// BackupOverdue is shown only once it has ended. Until then, the warnings about the backup say what is wrong.
	BackupOverdue fault.Code = "backup-overdue"
	// MoveUnfinished is in both books of a move of stock. In the old book, its detail is the name of the new profile.
	MoveUnfinished fault.Code = "move-unfinished"
)

// KeysAwaitedText says how far the replacement of lost keys has come.
func KeysAwaitedText(c book.Condition, now time.Time) string {
	const wait = "This computer's new key is not in force yet, so your goods do not appear here. "
	if c.Since.IsZero() {
		return wait + "This computer has not seen yet that " + c.Detail + " has signed your first file. Call them if you have sent it."
	}
	due := c.Since.Add(rules.NoticePeriod)
	if last := due.Add(rules.CompletionPeriod); now.After(last) {
		return wait + "The time for " + c.Detail + " to sign your second file ended on " + dayOf(last) + ". Call them, and ask for new keys again."
	}
	if c.IsInVain {
		return "The notice that " + c.Detail + " gave on " + dayOf(c.Since) + " was ended by an objection or by a later request for new keys, " +
			"so this computer's key will not come into force. Call them. If you still need new keys, make new files, " +
			"and recover here with the new sheet once both are signed."
	}
	return wait + "Your association " + c.Detail + " gave notice on " + dayOf(c.Since) + ". From " + dayOf(due) +
		" it can sign your second file, unless somebody has objected."
}

// NewKeyNotice returns the condition KeyNotice for a notice that was recorded at a ledger time.
func NewKeyNotice(party ledger.PartyID, key sign.KeyID, givenMs uint64) book.Condition {
	return book.Condition{Code: KeyNotice, Subject: ledger.KeyIDText(key), Party: party, Since: time.UnixMilli(int64(givenMs)).UTC()}
}

func dayOf(t time.Time) string { return telling.Day(uint64(t.UnixMilli())) }

// LostWithTheKeys says what a replacement of all keys does not bring back.
const LostWithTheKeys = "Stock numbers, prices and sales were in the private book, and new keys do not bring that back. " +
	"Importing the stock list again restores numbers and prices, and doubles nothing."

// MoveUnfinishedText says what is left to do about a move of stock. profile is empty in the new business.
func MoveUnfinishedText(profile string) string {
	const what = "The move of your stock is not finished, so names, prices, suppliers and goods may be missing in "
	if profile == "" {
		return what + "this business. Carry your stock over again; that continues the move, and doubles nothing."
	}
	return what + "the business " + profile + " on this computer. Change to that business, and carry your stock over again."
}

// TrackSuspension opens or ends the condition Suspended by the business's own record.
func (s *Business) TrackSuspension(own *custodyv1.PartyView, members client.Members) error {
	c := book.Condition{Code: Suspended, Detail: strings.Join(suspensions(own, members), " ")}
	return s.Book.TrackCondition(c, own.GetSuspended(), s.Now())
}

// SuspendedText words the condition Suspended.
func SuspendedText(c book.Condition) string {
	return words.Join(" ", "This business is suspended: it can only return goods, decline and withdraw.", c.Detail, "Call your association.")
}

// suspensions returns a sentence for each association that has suspended a party.
func suspensions(v *custodyv1.PartyView, members client.Members) (sentences []string) {
	for _, m := range v.GetMemberships() {
		if m.Suspended {
			sentences = append(sentences, words.Join(" ", "Suspended by", members.Name(wire.PartyID(m.Association)), SuspensionCause(m))+".")
		}
	}
	return sentences
}

// SuspensionCause says when and why a membership was suspended: "on 9 January 2027 (under review)". It returns ""
// if the node has not said so.
func SuspensionCause(m *custodyv1.MembershipView) string {
	if m.SuspendedAtMs == 0 {
		return ""
	}
	return "on " + telling.Day(m.SuspendedAtMs) + " (" + vocabulary.Word(m.SuspendReason) + ")"
}

// MessageWaitsText words the condition MessageWaits, or its end.
func (s *Business) MessageWaitsText(c book.Condition) string {
	subject := words.Join(" ", "The prices and warnings of your shipment", c.Detail, "to", s.PartyName(c.Party))
	if !c.IsOpen() {
		return subject + " no longer wait for the receiver's node."
	}
	return subject + " have not gone out, because the node of the receiver's association does not answer. They go by themselves " +
		"once it does. Until then the goods can be accepted without them, so call the receiver."
}
