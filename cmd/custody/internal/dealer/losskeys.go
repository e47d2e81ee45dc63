package dealer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/keylog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about changes of keys that the ledger has lost.
const (
	KeyRevived    fault.Code = "key-revived"    // a warning: a removed computer can sign again
	KeyMisused    fault.Code = "key-misused"    // a warning: what a removed computer signed while it could
	KeyLost       fault.Code = "key-lost"       // an error: the ledger has lost this computer's key
	AdmissionLost fault.Code = "admission-lost" // an error: the ledger has lost the business
)

// IsKeyLost reports whether err says that the ledger has lost this computer's key, or the whole business.
func IsKeyLost(err error) bool {
	return fault.CodeOf(err) == KeyLost || fault.CodeOf(err) == AdmissionLost
}

// findLostKeys compares the key log with the ledger. It leaves other refusals than that of IsKeyLost to later calls.
func (s *Service) findLostKeys(ctx context.Context, restored, wasMember bool) error {
	keys := s.Mail.KeyLog()
	if keys.Dir == "" {
		return nil
	}
	_, err := keys.Compare(ctx, keylog.Comparison{Client: s.Client, Party: s.Book.Party, Restored: restored, WasMember: wasMember})
	refused, isRefused := errors.AsType[*client.Refused](err)
	switch {
	case err == nil:
		return s.shareMisuses()
	case isRefused && !keys.LockedOut():
		return nil
	case !isRefused:
		return err
	case s.isFirstKey(keys.Own):
		return newRefusal(refused, AdmissionLost,
			"The ledger was restored after a breakdown, and has lost your admission. Your book is safe.")
	}
	return newRefusal(refused, KeyLost, words.Join(" ",
		"The ledger was restored after a breakdown, and has lost this computer's key.", s.RevivedKeys()))
}

func (s *Service) isFirstKey(key sign.KeyID) bool { return ledger.NewPartyID(key) == s.Book.Party }

// RevivedKeys names the removed computers that the ledger accepts again, and those that they let in, or returns "".
// It asks no node.
func (s *Service) RevivedKeys() string {
	var removed, intruders, sentences []string
	for _, c := range s.Mail.KeyLog().Lost() {
		if c.Intruder {
			intruders = append(intruders, s.computerName(c.Key))
		} else if c.Revoked {
			removed = append(removed, s.computerName(c.Key))
		}
	}
	if removed != nil {
		sentences = append(sentences, "The ledger has lost the removal of "+telling.List(removed, "and")+", which can sign in your name again.")
	}
	if intruders != nil {
		sentences = append(sentences, "A removed computer has let in "+telling.List(intruders, "and")+", which can sign in your name.")
	}
	return words.Join(" ", sentences...)
}

// actVerbs is by keylog.Act.Kind.
var actVerbs = map[string]string{
	"ItemRegister": "registered", "Release": "sold or gave out", "Reenter": "took back", "Transform": "split or reworked",
	"Accept": "received", "Decline": "declined", "Withdraw": "withdrew the offer of", "Attest": "filed a document on",
	"KeyAdd": "let in", "KeyRevoke": "removed",
}

// SignedAfterRemoval returns a notice for each computer that signed entries while the ledger lacked its removal.
// It names up to namesMax goods for each day and kind of entry. It asks no node.
func (s *Service) SignedAfterRemoval(namesMax int) (notices []string) {
	for _, m := range s.recentMisuses() {
		var deeds []string
		names := map[string][]string{}
		for _, act := range m.Acts {
			verb := cmp.Or(actVerbs[act.Kind], "signed an entry ("+words.OneLine(act.Kind)+") on")
			if act.Mode != 0 {
				verb = "sent to " + s.PartyName(act.To) + " (" + words.Of(act.Mode) + ")"
			}
			name := "your business"
			if act.Item != (ledger.ItemID{}) {
				name = s.ItemName(act.Item)
			} else if act.Key != (sign.KeyID{}) {
				name = s.computerName(act.Key)
			}
			deed := "On " + format.ISODay(act.At) + " it " + verb
			deeds = words.AppendOnce(deeds, deed)
			names[deed] = append(names[deed], name)
		}
		text := telling.Capital(s.computerName(m.Key)) + " could sign in your name while the ledger lacked a removal."
		for _, deed := range deeds {
			text += " " + deed + " " + words.Some(names[deed], namesMax, "and") + "."
		}
		if m.Incomplete {
			text += " Not all of its entries could be read, so check your stock."
		}
		notices = append(notices, text+" Tell your association of any entry that you did not want.")
	}
	return notices
}

func (s *Service) computerName(key sign.KeyID) string {
	if key == s.Mail.KeyLog().Own {
		return "this computer"
	}
	if name, _ := s.Book.Note(book.ComputerName, ledger.KeyIDText(key)); name != "" {
		return fmt.Sprintf("the computer %s (key %.8s)", words.OneLine(name), ledger.KeyIDText(key))
	}
	return fmt.Sprintf("the computer with key %.8s", ledger.KeyIDText(key))
}

// keyLossID stands for the event, which only the computer that recorded it knows.
func keyLossID(c keylog.Change) ledger.EventID {
	return sha256.Sum256(fmt.Append(nil, "key\n", c.Key, c.Revoked))
}

func (s *Service) describeKeyLoss(c keylog.Change) Loss {
	l := Loss{Event: keyLossID(c), Text: "Add " + s.computerName(c.Key), Revocation: c.Revoked}
	if c.Revoked {
		l.Text = "Remove " + s.computerName(c.Key)
	}
	switch {
	case s.MayPost():
		l.Needs = "Change the keys again with the association's recovery sheet."
	case c.Revoked && (c.Key == s.Mail.KeyLog().Own || CheckScopes(s.Mail.SavedScopes(), ledger.ScopeAdminister) != nil):
		l.Needs = "Tell the owner at once: this computer cannot record that."
	case c.Revoked || s.resendable(c.Event) != nil:
	case s.isFirstKey(c.Key):
		l.Text = "Your admission"
		l.Needs = "Ask your association to record it again, or for a new invitation. You keep your party id and your book."
	default:
		l.Needs = "Record it again on the computer that let it in. Otherwise invite it again, or recover with the sheet."
	}
	return l
}

// planKeyChange signs a revocation anew. An addition needs the new key's signature too, so it is sent as it was.
func (s *Service) planKeyChange(c keylog.Change) (*Plan, error) {
	told := s.describeKeyLoss(c)
	if told.Needs != "" {
		return nil, fault.New(LossWaits, "", "%s", told.Needs)
	}
	p := newPlanAgain(told.Text, told)
	if !c.Revoked {
		p.received = s.resendable(c.Event)
		return p, nil
	}
	body := &custodyv1.KeyRevoke{KeyId: c.Key[:], Reason: custodyv1.RevokeReason_REVOKE_REASON_LOST}
	if c.Event != nil {
		body.Reason = cmp.Or(book.LostEvent(book.Loss{Signed: c.Event.Event}).GetKeyRevoke().GetReason(), body.Reason)
	} else if c.Intruder {
		body.Reason = custodyv1.RevokeReason_REVOKE_REASON_COMPROMISED
	} else {
		p.warn(Warning{Code: ChangedSince, Message: "This computer does not know why it was removed, " +
			"so the ledger will call its key lost. " + format.LinksOfSalesRemain})
	}
	p.body = body
	p.Text += " If it signed anything meanwhile, your inbox names that."
	return p, nil
}

// resendable returns an event that the ledger can still record as it was signed, or nil.
func (s *Service) resendable(signed *ledger.SignedEvent) *ReceivedDraft {
	if signed == nil || len(signed.Signatures) == 0 {
		return nil
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, *signed)
	if rejection != nil || uint64(s.Now().UnixMilli()) > event.NotAfter {
		return nil
	}
	return &ReceivedDraft{Event: event, Draft: &ledger.Draft{Event: signed.Event, Signers: event.Signers, Signatures: signed.Signatures}}
}
