package shipping

import (
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/strict"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of a disclosure that cannot be used.
const (
	NotADisclosure  fault.Code = "not-a-disclosure"
	WrongDisclosure fault.Code = "wrong-disclosure"
)

// DisclosureBytesMax is the size limit of a disclosure.
const DisclosureBytesMax = 1 << 20

// DisclosureFormat is the value of "format" in a file that discloses a private value.
const DisclosureFormat = "custody-disclosure/v1"

// Disclosure shows one private value of one event to whoever has the file. The
// event is with it, so that a bundle or receipt is all that is needed beside it.
type Disclosure struct {
	Format     string   `json:"format"`
	Ledger     string   `json:"ledger"`
	Event      string   `json:"event"`
	Field      string   `json:"field"`
	Salt       string   `json:"salt"`
	Value      string   `json:"value"`
	Signed     []byte   `json:"signed_event"` // base64
	Signatures [][]byte `json:"signatures"`
	Proof      string   `json:"proof"` // a receipt's tlog-proof of the event
}

// ParseDisclosure reads a disclosure; ok is false if the file is something else.
func ParseDisclosure(b []byte) (d *Disclosure, ok bool, err error) {
	var head struct{ Format string }
	if json.Unmarshal(b, &head) != nil || head.Format != DisclosureFormat {
		return nil, false, nil
	}
	d = &Disclosure{}
	if err := strict.JSON(b, d); err != nil {
		return nil, true, fmt.Errorf("not a valid disclosure: %w", err)
	}
	return d, true, nil
}

// Check verifies that the value is the one that the event commits to. That the event
// is on the ledger is for its proof to show.
func (d *Disclosure) Check() (ledger.SignedEvent, *ledger.Event, error) {
	signed := ledger.SignedEvent{Event: d.Signed, Signatures: d.Signatures}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return signed, nil, fmt.Errorf("the event in it: %w", rejection)
	}
	field, err := words.Parse[custodyv1.PrivateField](d.Field)
	if err != nil {
		return signed, nil, err
	}
	salt, err := hex.DecodeString(d.Salt)
	if err != nil {
		return signed, nil, fmt.Errorf("salt: %w", err)
	}
	if event.ID.String() != d.Event || event.Ledger.String() != d.Ledger {
		return signed, nil, fmt.Errorf("it is about event %.64q of ledger %.64q, and holds event %s of ledger %s",
			d.Event, d.Ledger, event.ID, event.Ledger)
	}
	if _, rejection := ledger.DecodeOpening(event, &custodyv1.Opening{Field: field, Salt: salt, Value: d.Value}); rejection != nil {
		return signed, nil, rejection
	}
	return signed, event, nil
}

// keepDescription stores a disclosed description. It needs no proof: the item's id derives from the event.
func (s *Receiving) keepDescription(item ledger.ItemID, content []byte) error {
	d, ok, err := ParseDisclosure(content)
	if !ok || err != nil {
		return fault.New(NotADisclosure, "disclosure", "the file is not a disclosure; ask the sender for the file that its program wrote")
	}
	_, event, err := d.Check()
	if err != nil || ledger.NewItemID(event.ID, 0) != item || d.Field != words.Of(custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION) {
		return fault.New(WrongDisclosure, "disclosure", "the file is not the description that was registered for this item; ask the sender for the right file")
	}
	return book.Sealed.Set(s.book, item, d.Value)
}
