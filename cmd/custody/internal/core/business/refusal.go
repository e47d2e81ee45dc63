package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
)

// Refusal is a refusal by the ledger, with a message that explains what happened to the item.
type Refusal struct {
	*client.Refused
	Fault *fault.Error // AL-101 (round diamond 1.01 ct): you sold it to North Gems today at 04:17.
}

// NewRefusal returns a refusal with a code and a sentence of its own.
func NewRefusal(refused *client.Refused, code fault.Code, what string) *Refusal {
	return &Refusal{Refused: refused, Fault: fault.New(code, "", "%s", what)}
}

// Error returns the explanation.
func (r *Refusal) Error() string { return r.Fault.Error() }

// Unwrap returns both the ledger's refusal and the explanation.
func (r *Refusal) Unwrap() []error { return []error{r.Refused, r.Fault} }

// Codes of refusals. A refusal because of an item's state has the item's label as the value "item".
const (
	OfferEnded     fault.Code = "offer-ended"
	NamedTwice     fault.Code = "named-twice"
	NotAMemo       fault.Code = "not-a-memo"
	NotOnMemo      fault.Code = "not-on-memo"
	DueTooEarly    fault.Code = "due-too-early"
	DueTooLate     fault.Code = "due-too-late"
	DueDatesDiffer fault.Code = "due-dates-differ" // value "until"
	AnswerTooLate  fault.Code = "answer-too-late"

	ItemMissing       fault.Code = "item-missing"
	OthersItemMissing fault.Code = "others-item-missing"
	ItemWaiting       fault.Code = "item-waiting"
	ItemSent          fault.Code = "item-sent"
	ItemReleased      fault.Code = "item-released"
	ItemOut           fault.Code = "item-out"
	ItemBorrowed      fault.Code = "item-borrowed"
	ItemSet           fault.Code = "item-set"
	ItemInStock       fault.Code = "item-in-stock"
	ItemBlocked       fault.Code = "item-blocked"
	ItemGone          fault.Code = "item-gone"
)
