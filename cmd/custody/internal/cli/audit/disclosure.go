package audit

import (
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/strict"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// disclosureFormat is the value of "format" in a file that discloses a private value.
const disclosureFormat = "custody-disclosure/v1"

// disclosure shows one private value of one event to whoever has the file. The
// event is with it, so that a bundle or receipt is all that is needed beside it.
type disclosure struct {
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

// parseDisclosure reads a disclosure; ok is false if the file is something else.
func parseDisclosure(b []byte) (d *disclosure, ok bool, err error) {
	var head struct{ Format string }
	if json.Unmarshal(b, &head) != nil || head.Format != disclosureFormat {
		return nil, false, nil
	}
	d = &disclosure{}
	if err := strict.JSON(b, d); err != nil {
		return nil, true, fmt.Errorf("not a valid disclosure: %w", err)
	}
	return d, true, nil
}

// check demands that the value is the one that the event commits to. That the event
// is on the ledger is for its proof to show.
func (d *disclosure) check() (ledger.SignedEvent, *ledger.Event, error) {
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
		return signed, nil, fmt.Errorf("it is about event %.64q of ledger %.64q, and holds event %s of ledger %s", d.Event, d.Ledger, event.ID, event.Ledger)
	}
	if _, rejection := ledger.DecodeOpenings(event, []*custodyv1.Opening{{Field: field, Salt: salt, Value: d.Value}}); rejection != nil {
		return signed, nil, rejection
	}
	return signed, event, nil
}

func verifyDisclosure(d *disclosure, trust proof.Trust) (cli.Result, error) {
	signed, event, err := d.check()
	if err != nil {
		return nil, err
	}
	proof, err := verifyProof([]byte(d.Proof), signed, nil, trust)
	if err != nil {
		return nil, err
	}
	return &disclosed{Kind: "disclosure", Event: d.Event, Party: event.Subject().String(), Field: d.Field, Value: d.Value, Proof: proof}, nil
}
