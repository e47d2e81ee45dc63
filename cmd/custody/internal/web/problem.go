package web

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// problem is an error as the page shows it.
type problem struct {
	Field      string
	Text, Next string
	Detail     string // the ledger's own words
	Pending    bool   // the request may still be recorded
}

func (p problem) String() string { return words.Join(" ", p.Text, p.Next) }

func (s *server) explain(err error) problem {
	p := problemOf(err)
	if s.desk != nil {
		p = forClerk(p, err)
	}
	p.Text = s.shop.Named(p.Text)
	p.Detail = s.shop.Named(p.Detail)
	return p
}

// clerkWords replace the advice that makes sense only in a shop.
var clerkWords = strings.NewReplacer(
	"Call your association", "Tell whoever runs your node", "call your association", "tell whoever runs your node",
	"ask your association for the new rules", "propose the next rules under Votes", "Unlock it under Today", "Unlock it in the inbox",
	" It is sent again by itself, and Today lists it until then.", " Look whether it is there before you go on.",
	"Look for it with Find.", "Check its id or report number.",
	"Ask them for the line under My card on their page, and paste it here.", "Members lists their names and ids.",
)

// forClerk rewords a problem for an association's page.
func forClerk(p problem, err error) problem {
	if errors.Is(err, client.ErrUnreachable) && p.Text == problemOf(client.ErrUnreachable).Text {
		return problem{Text: office.NodeSilent, Next: office.TellOperator}
	}
	p.Text, p.Next = clerkWords.Replace(p.Text), clerkWords.Replace(p.Next)
	return p
}

func problemOf(err error) problem {
	switch {
	case errors.Is(err, client.ErrTampered), errors.Is(err, client.ErrOtherHistory):
		return problem{Text: "A node's answer could not be verified.", Next: "Do not rely on it, and call your association."}
	case errors.Is(err, client.ErrOutcomeUnknown):
		return problem{Text: reasonText(client.ReasonOutcomeUnknown), Pending: true}
	case errors.Is(err, errNoAnswer), errors.Is(err, context.Canceled):
		return problem{Text: sentence(errNoAnswer.Error())}
	case errors.Is(err, keyfile.ErrPassphrase):
		return problem{Text: "That is not the passphrase.", Next: "Try again. If you have forgotten it, you need your recovery sheet."}
	case errors.Is(err, account.ErrForeignFile):
		return problem{Text: "Other users of this computer can read your saved login.", Next: "Delete the folder logins in this program's settings."}
	case errors.Is(err, client.ErrUnreachable):
		return problem{
			Text: "Your association cannot be reached.",
			Next: "Check your internet connection and try again. If it stays so, call your association.",
		}
	case book.IsFull(err):
		return problem{Text: "The disk is full or failing.", Next: "Your book is as it was; free some space and try again."}
	case book.IsBusy(err):
		return problem{Text: "Another program is using your book.", Next: "Close it and try again."}
	}
	typed, isTyped := errors.AsType[*fault.Error](err)
	refused, isRefused := errors.AsType[*client.Refused](err)
	_, isExplained := errors.AsType[*dealer.Refusal](err)
	switch {
	case isRefused && !isExplained:
		return refusalProblem(refused)
	case isTyped:
		return problem{Field: typed.Field, Text: sentence(err.Error()), Next: nextSteps[typed.Code]}
	}
	return problem{Text: sentence(err.Error())}
}

// eventFields maps fields of events to those of forms, where the names differ.
var eventFields = map[string]string{"hs_code": "hs", "reference": "stock", "additions": "add", "inputs": "parts"}

func refusalProblem(refused *client.Refused) problem {
	p := problem{Text: reasonText(refused.Reason)}
	if refused.Reason == ledger.UnknownParty {
		p.Next = format.OtherLedger
	}
	if refused.EarlierSendUnknown {
		p.Next = reasonText(client.ReasonOutcomeUnknown)
		p.Pending = true
	}
	if slices.Contains(ledger.Reasons, refused.Reason) {
		p.Detail = words.InTradeUnits(refused.Message)
	}
	if path := splitList(refused.Field, ".["); len(path) > 1 { // attest.claims[0].level
		p.Field = cmp.Or(eventFields[path[1]], strings.TrimSuffix(path[1], "_ms"))
	}
	return p
}

func reasonText(reason ledger.Reason) string {
	return cmp.Or(reasonTexts[reason], words.Sentence(reason), "The ledger refused this. Call your association.")
}

// advised returns a warning with its next step.
func advised(w dealer.Warning) string { return words.Join(" ", sentence(w.Message), nextSteps[w.Code]) }

func sentence(text string) string {
	if !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") {
		text += "."
	}
	return telling.Capital(text)
}
