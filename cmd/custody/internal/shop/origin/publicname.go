package origin

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// checkPublicName refuses a producer's or refiner's name that no event can have, so that one
// such name does not make the ledger refuse a whole group.
func checkPublicName(field, name string) error {
	if name == "" {
		return nil
	}
	key, err := formKey()
	if err != nil {
		return err
	}
	body := &custodyv1.Attest{
		Item: make([]byte, len(ledger.ItemID{})), Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION,
		DocumentSha256: make([]byte, 32), Producer: name,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
	draft, err := ledger.NewDraft(&custodyv1.Event{
		LedgerId: make([]byte, 32), Party: make([]byte, 20), Nonce: make([]byte, 16), OccurredAtMs: 1, NotAfterMs: 1,
		Body: &custodyv1.Event_Attest{Attest: body},
	}, key.Public())
	if err == nil {
		signed := ledger.SignedEvent{Event: draft.Event, Signatures: [][]byte{make([]byte, sign.SignatureSize)}}
		if _, rejection := ledger.DecodeEvent(ledger.RulesVersion3, signed); rejection == nil {
			return nil
		}
	}
	return fault.New(fault.Invalid, field, "the %s %.70q cannot be recorded: expected at most %d Latin letters, digits and plain signs",
		field, name, ledger.StringBytesMax)
}

// formKey stands in for the signer where only an event's form is checked.
var formKey = sync.OnceValues(func() (sign.PrivateKey, error) { return sign.NewPrivateKey(make([]byte, sign.SeedSize)) })
