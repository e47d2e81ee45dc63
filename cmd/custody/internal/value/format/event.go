package format

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Line is one entry of an item's history.
type Line struct {
	Index      uint64   `json:"index"`
	RecordedAt uint64   `json:"recorded_at_ms"`
	OccurredAt uint64   `json:"occurred_at_ms"`
	Event      string   `json:"event"`
	Party      string   `json:"party"`
	Keys       []string `json:"keys"`
	What       string   `json:"what"`
	Text       string   `json:"-"` // What, for people
	LeafHash   string   `json:"leaf_hash"`
	Entry      string   `json:"entry"`                     // as it was hashed, hexadecimal
	Changes    string   `json:"changes,omitempty"`         // of a correction or amendment: old and new values
	Document   string   `json:"document_sha256,omitempty"` // of the file that it attests
}

// NewLine describes an entry that was verified.
func NewLine(entry client.Entry) Line {
	e := entry.Event
	l := Line{
		Index: entry.Index, RecordedAt: entry.RecordedAt, OccurredAt: e.OccurredAt, Event: e.ID.String(), Party: e.Party.String(),
		What: wording{choice: words.Of}.event(e.Body), Text: EventText(e.Body), LeafHash: entry.Leaf.String(), Entry: hex.EncodeToString(entry.Bytes),
	}
	if body, ok := e.Body.(*custodyv1.Attest); ok {
		l.Document = hex.EncodeToString(body.DocumentSha256)
	}
	for _, key := range e.Signers {
		l.Keys = append(l.Keys, ledger.KeyIDText(key.ID()))
	}
	return l
}

// EventText says what an event did, fit to stand after the party.
func EventText(body any) string { return EventTextOf(body, nil) }

// EventTextOf is EventText with a part that was sent or received in the unit of its goods.
func EventTextOf(body any, of *custodyv1.MatterView) string {
	return wording{choice: vocabulary.Word, goods: of}.event(body)
}

// EventTextFor is EventText that calls the reader's party "your party".
func EventTextFor(body any, reader ledger.PartyID) string {
	return wording{choice: vocabulary.Word, reader: reader[:]}.event(body)
}

// wording describes events for one reader.
type wording struct {
	choice func(protoreflect.Enum) string // people read the vocabulary's words, and JSON has those that flags take
	goods  *custodyv1.MatterView          // may be nil
	reader []byte                         // a party id; may be nil
}

func (word wording) party(id []byte) string {
	if word.reader != nil && slices.Equal(id, word.reader) {
		return "your party"
	}
	return Party(id)
}

func (word wording) event(body any) string {
	switch b := body.(type) {
	case *custodyv1.PartyAdmit:
		return "admitted " + vocabulary.WithArticle(word.choice(b.Role)) + " in " + b.Country + " to the ledger"
	case *custodyv1.PartySponsor:
		return "stands for " + word.party(b.Party) + " as a sponsor"
	case *custodyv1.PartySuspend:
		return "suspended " + word.party(b.Party) + " (" + word.choice(b.Reason) + ")"
	case *custodyv1.KeyAdd:
		return "added a key"
	case *custodyv1.KeyRevoke:
		if len(b.KeyId) == 20 {
			return "revoked the key " + ledger.KeyIDText([20]byte(b.KeyId)) + " (" + word.choice(b.Reason) + ")"
		}
		return "revoked a key (" + word.choice(b.Reason) + ")"
	case *custodyv1.PolicyPropose:
		return "proposed whose signatures make entries final"
	case *custodyv1.PolicyApprove:
		return "approved whose signatures make entries final"
	case *custodyv1.ItemRegister:
		origin := cmp.Or(origins(b.Material, b.Origin).exact, "of its parts")
		return "registered " + Goods(b) + "; " + telling.Declared(b.Acquisition) + "; origin " + origin +
			words.After("; said to have been item ", idText("item", b.EarlierItem))
	case *custodyv1.ItemVoid:
		return "took the registration back (" + word.choice(b.Reason) + ")"
	case *custodyv1.Transform:
		if loss := b.LineLoss; loss != nil {
			return fmt.Sprintf("recorded a loss of %s of the metal of line %d", vocabulary.Format(loss.Micrograms, custodyv1.Unit_UNIT_GRAM), loss.BillLine)
		}
		if b.LineRemoval != nil {
			return removal(b)
		}
		return word.transform(b)
	case *custodyv1.Reweigh:
		return "weighed it anew: " + vocabulary.Format(b.Mass.GetMicrograms(), custodyv1.Unit_UNIT_GRAM)
	case *custodyv1.Correct:
		return "corrected what was registered (" + word.choice(b.Reason) + ")"
	case *custodyv1.Offer:
		return word.offer(b)
	case *custodyv1.Accept:
		if b.Received != nil {
			return "received " + PortionOf(b.Received, word.goods) + " of it"
		}
		return "received it"
	case *custodyv1.Decline:
		return "declined it (" + word.choice(b.Reason) + ")"
	case *custodyv1.Withdraw:
		return "withdrew it"
	case *custodyv1.Release:
		return "released it (" + word.choice(b.Reason) + ") to somebody outside the ledger, in " + b.Country
	case *custodyv1.Reenter:
		if b.NeverLeft {
			return "voided the release: the goods never left"
		}
		return "has it back from outside, recognised by: " + word.choice(b.Identity)
	case *custodyv1.Reclaim:
		return "took custody back from " + word.party(b.From) + " after the term, with the countersignature of " + word.party(b.Association)
	case *custodyv1.Share:
		var owners []string
		for _, o := range b.Owners {
			owners = append(owners, fmt.Sprintf("%s %d", word.party(o.Party), o.Parts))
		}
		return "agreed on shares: " + strings.Join(owners, ", ")
	case *custodyv1.BorderCross:
		return "took it from " + b.From + " to " + b.To
	case *custodyv1.Attest:
		return word.attest(b)
	case *custodyv1.AttestWithdraw:
		return "took the attestation " + ledger.EventID(b.Attestation).String() + " back (" + word.choice(b.Reason) + ")"
	case *custodyv1.Dispute:
		return "disputes its " + word.choice(b.Ground)
	case *custodyv1.Ruling:
		return "ruled on it: " + word.choice(b.Outcome)
	case *custodyv1.Hold:
		return "holds it for an authority (" + word.choice(b.Authority) + ")"
	case *custodyv1.HoldRelease:
		return "released the hold " + ledger.EventID(b.Hold).String()
	case *custodyv1.Incident:
		return "reported it " + word.choice(b.Kind)
	}
	return word.later(body)
}

func (word wording) transform(b *custodyv1.Transform) string {
	text := fmt.Sprintf("%s: %d in, %d out", word.choice(b.Process), len(b.Inputs), len(b.Outputs))
	if len(b.Outputs) == 0 { // the items are changed in place, or set in a piece
		text = word.choice(b.Process) + ": " + telling.Count(len(b.Inputs), "item")
	}
	for _, o := range b.Outputs[:min(len(b.Outputs), 3)] {
		text += "; " + Goods(o)
	}
	if more := len(b.Outputs) - 3; more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	if b.Treatments != nil {
		text += "; " + strings.Join(b.Treatments.Codes, "+")
	}
	for _, balance := range b.Balances {
		if balance.LossMicrograms > 0 {
			text += "; lost " + SubstanceText(balance.Material, balance.Metal, balance.LossMicrograms)
		}
	}
	return text
}

func (word wording) offer(b *custodyv1.Offer) string {
	text := "sent it to " + word.party(b.To) + " (" + word.choice(b.Mode) + "), answer due by " + telling.Moment(b.ExpiresAtMs)
	if b.Part != nil {
		text += ", of it " + PortionOf(b.Part, word.goods)
	}
	if b.GoodsLeft {
		text += ", the goods have left"
	}
	if b.UntilMs != 0 {
		text += ", " + word.choice(b.Mode) + " until " + telling.Moment(b.UntilMs)
	}
	if len(b.Agent) > 0 {
		text += ", through " + word.party(b.Agent)
	}
	return text
}

func (word wording) attest(b *custodyv1.Attest) string {
	text := words.Join(" ", "attested", vocabulary.WithArticle(word.choice(b.Kind)), b.Number, words.After("of ", b.Issuer))
	if !b.Own && b.Issuer == "" {
		text += " of another business"
	}
	text += words.After(" about ", subject(b.Part, b.BillLine))
	text += ": " + ClaimsText(b.Claims) + words.After(", from ", telling.List(b.Countries, "or"))
	if provenance.Cultivated(b.OriginKind) {
		text += ", " + vocabulary.Word(b.OriginKind) + " there"
	} else if b.OriginKind != custodyv1.OriginKind_ORIGIN_KIND_MINED || len(b.Countries) == 0 { // the goods may be pearls
		text += words.After(", ", words.InFull(b.OriginKind))
	}
	text += words.After(", ", telling.StatedRefiner(rules.Source{Refiner: b.Refiner, RefinerID: b.RefinerId}))
	if b.FoundCount > 0 {
		text += fmt.Sprintf(", found %d %s", b.FoundCount, words.InFull(b.FoundNature))
	}
	return text + words.After("; before this record: ", pastText(b.Past))
}
