package lostentries

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keyLossID stands for the event, which only the computer that recorded it knows.
func keyLossID(c keylog.Change) ledger.EventID {
	return sha256.Sum256(fmt.Append(nil, "key\n", c.Key, c.Revoked))
}

func (s *Service) describeKeyLoss(c keylog.Change) Loss {
	l := Loss{Event: keyLossID(c), Text: "Add " + s.core.Syncer.LossCheck.ComputerName(c.Key), Revocation: c.Revoked}
	if c.Revoked {
		l.Text = "Remove " + s.core.Syncer.LossCheck.ComputerName(c.Key)
	}
	switch {
	case s.core.MayPost():
		l.Needs = "Change the keys again with the association's recovery sheet."
	case c.Revoked && (c.Key == s.core.Mail.KeyLog().Own || business.CheckScopes(s.core.Mail.SavedScopes(), ledger.ScopeAdminister) != nil):
		l.Needs = "Tell the owner at once: this computer cannot record that."
	case c.Revoked || s.resendable(c.Event) != nil:
	case s.core.Syncer.LossCheck.IsFirstKey(c.Key):
		l.Text = "Your admission"
		l.Needs = "Ask your association to record it again, or for a new invitation. You keep your party id and your book."
	default:
		l.Needs = "Record it again on the computer that let it in. Otherwise invite it again, or recover with the sheet."
	}
	return l
}

// planKeyChange signs a revocation anew. An addition needs the new key's signature too, so it is sent as it was.
func (s *Service) planKeyChange(c keylog.Change) (*planning.Plan, error) {
	told := s.describeKeyLoss(c)
	if told.Needs != "" {
		return nil, fault.New(LossWaits, "", "%s", told.Needs)
	}
	p := newPlanAgain(told.Text, told)
	if !c.Revoked {
		p.Resend(s.resendable(c.Event))
		return p, nil
	}
	body := &custodyv1.KeyRevoke{KeyId: c.Key[:], Reason: custodyv1.RevokeReason_REVOKE_REASON_LOST}
	if c.Event != nil {
		body.Reason = cmp.Or(book.LostEvent(book.Loss{Signed: c.Event.Event}).GetKeyRevoke().GetReason(), body.Reason)
	} else if c.Intruder {
		body.Reason = custodyv1.RevokeReason_REVOKE_REASON_COMPROMISED
	} else {
		p.Warn(business.Warning{Code: ChangedSince, Message: "This computer does not know why it was removed, " +
			"so the ledger will call its key lost. " + format.LinksOfSalesRemain})
	}
	p.SetBody(body)
	p.Text += " If it signed anything meanwhile, your inbox names that."
	return p, nil
}

// resendable returns an event that the ledger can still record as it was signed, or nil.
func (s *Service) resendable(signed *ledger.SignedEvent) *planning.ReceivedDraft {
	if signed == nil || len(signed.Signatures) == 0 {
		return nil
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, *signed)
	if rejection != nil || uint64(s.core.Now().UnixMilli()) > event.NotAfter {
		return nil
	}
	return &planning.ReceivedDraft{
		Event: event, Draft: &ledger.Draft{Event: signed.Event, Signers: event.Signers, Signatures: signed.Signatures},
	}
}
