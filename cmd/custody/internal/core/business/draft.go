package business

import (
	"encoding/json"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/strict"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DraftFormat is the value of "format" in every draft.
const DraftFormat = "custody-draft/v1"

// DraftBytesMax is the longest draft that is read.
const DraftBytesMax = 128 << 10

// ErrDraft is wrapped by every error about the content of a draft.
var ErrDraft = errors.New("not a valid draft of an event")

// DraftFile is the JSON file that holds an event until all its signers have signed, such as two partners who agree on
// shares, or an association that countersigns. The event's bytes are fixed, and the file holds no secret. Files of
// other formats embed it.
//
//	{
//	  "format": "custody-draft/v1",
//	  "event": "...",                          base64
//	  "signatures": {"<key id>": "...", ...}   base64, by key id
//	}
type DraftFile struct {
	Format     string            `json:"format"`
	Event      []byte            `json:"event"`
	Signatures map[string][]byte `json:"signatures"`
}

// NewDraftFile returns the file of a draft, with the signatures made so far.
func NewDraftFile(format string, draft *ledger.Draft) DraftFile {
	f := DraftFile{Format: format, Event: draft.Event, Signatures: map[string][]byte{}}
	for i, key := range draft.Signers {
		if draft.Signatures[i] != nil {
			f.Signatures[ledger.KeyIDText(key.ID())] = draft.Signatures[i]
		}
	}
	return f
}

// EncodeDraft writes a draft.
func EncodeDraft(draft *ledger.Draft) ([]byte, error) {
	b, err := json.MarshalIndent(NewDraftFile(DraftFormat, draft), "", "  ")
	return append(b, '\n'), err
}

// DecodeDraft decodes a draft. It checks that the event is well-formed under the rules version, and that every
// signature present is valid. It returns the event as it would be decoded with all its signatures.
func DecodeDraft(rulesVersion uint32, b []byte) (*ledger.Draft, *ledger.Event, error) {
	var f DraftFile
	if err := strict.JSON(b, &f); err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrDraft, err)
	}
	draft, event, err := f.Open(DraftFormat, rulesVersion)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrDraft, err)
	}
	return draft, event, nil
}

// Open is DecodeDraft for a file whose JSON is already decoded. It removes the verified signatures from f.
func (f DraftFile) Open(format string, rulesVersion uint32) (*ledger.Draft, *ledger.Event, error) {
	if f.Format != format {
		return nil, nil, fmt.Errorf("format %.40q, expected %q", f.Format, format)
	}
	var message custodyv1.Event
	if err := proto.Unmarshal(f.Event, &message); err != nil {
		return nil, nil, fmt.Errorf("its event cannot be decoded: %w", err)
	}

	// The decoder requires a signature for each signer, so pass placeholders, and verify the real signatures below.
	shaped := ledger.SignedEvent{Event: f.Event, Signatures: make([][]byte, len(message.Signers))}
	for i := range shaped.Signatures {
		shaped.Signatures[i] = make([]byte, sign.SignatureSize)
	}
	event, rejection := ledger.DecodeEvent(rulesVersion, shaped)
	if rejection != nil {
		return nil, nil, fmt.Errorf("its event is not acceptable: %w", rejection)
	}
	draft := &ledger.Draft{Event: f.Event, Signers: event.Signers, Signatures: make([][]byte, len(event.Signers))}
	for i, key := range event.Signers {
		id := ledger.KeyIDText(key.ID())
		signature, ok := f.Signatures[id]
		if !ok {
			continue
		}
		if err := sign.Verify(key, ledger.SigningBytes(f.Event), signature); err != nil {
			return nil, nil, fmt.Errorf("the signature by key %s does not hold: %w", id, err)
		}
		draft.Signatures[i] = signature
		delete(f.Signatures, id)
	}
	for id := range f.Signatures {
		return nil, nil, fmt.Errorf("key %s is no signer of the event; ask for the file again", id)
	}
	return draft, event, nil
}
