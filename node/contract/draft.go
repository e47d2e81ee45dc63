package contract

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// DraftBytesMax is the size of the largest event that is posted as a draft.
	DraftBytesMax = 16 << 10

	draftClosingType = "application/vnd.custody.draft-closing.v1"
)

// PostedDraft returns a draft with the signatures that it has.
func PostedDraft(d *ledger.Draft) *custodyv1.PostedDraft {
	posted := &custodyv1.PostedDraft{Event: d.Event}
	for i, signature := range d.Signatures {
		if signature != nil {
			posted.Signatures = append(posted.Signatures, &custodyv1.DraftSignature{Signer: uint32(i), Signature: signature})
		}
	}
	return posted
}

// DraftClosingBytes returns what a signer signs to decline or withdraw a draft.
func DraftClosingBytes(event ledger.EventID, closedMs uint64) []byte {
	return sign.PAE(draftClosingType, binary.BigEndian.AppendUint64(event[:], closedMs))
}

// OpenDraft decodes a posted draft and verifies its signatures and closing. The event has zeros for signatures.
func OpenDraft(posted *custodyv1.PostedDraft) (*ledger.Draft, *ledger.Event, error) {
	if len(posted.GetEvent()) > DraftBytesMax {
		return nil, nil, fmt.Errorf("its event has %d bytes, at most %d are permitted", len(posted.Event), DraftBytesMax)
	}
	var message custodyv1.Event
	if err := proto.Unmarshal(posted.GetEvent(), &message); err != nil {
		return nil, nil, fmt.Errorf("its event cannot be decoded: %w", err)
	}
	blanks := slices.Repeat([][]byte{make([]byte, sign.SignatureSize)}, len(message.Signers))
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, ledger.SignedEvent{Event: posted.GetEvent(), Signatures: blanks})
	if rejection != nil {
		return nil, nil, fmt.Errorf("its event is not acceptable: %w", rejection)
	}
	d := &ledger.Draft{Event: posted.Event, Signers: event.Signers, Signatures: make([][]byte, len(event.Signers))}
	count := uint32(len(d.Signers))
	for _, s := range posted.Signatures {
		if s.Signer >= count || d.Signatures[s.Signer] != nil {
			return nil, nil, errors.New("it has a signature of no signer, or two of one")
		}
		if err := sign.Verify(d.Signers[s.Signer], ledger.SigningBytes(d.Event), s.Signature); err != nil {
			return nil, nil, fmt.Errorf("the signature by key %s is invalid: %w", ledger.KeyIDText(d.Signers[s.Signer].ID()), err)
		}
		d.Signatures[s.Signer] = s.Signature
	}
	c := posted.Closing
	if c != nil && (c.Signer >= count || sign.Verify(d.Signers[c.Signer], DraftClosingBytes(event.ID, c.ClosedMs), c.Signature) != nil) {
		return nil, nil, errors.New("its closing is not by one of its signers")
	}
	return d, event, nil
}

// MergeDrafts joins two verified copies of one draft. The result has all signatures and the earlier closing,
// whichever copy comes first.
func MergeDrafts(a, b *custodyv1.PostedDraft) *custodyv1.PostedDraft {
	signatures := slices.Concat(a.Signatures, b.Signatures)
	slices.SortFunc(signatures, func(x, y *custodyv1.DraftSignature) int {
		return cmp.Or(cmp.Compare(x.Signer, y.Signer), slices.Compare(x.Signature, y.Signature))
	})
	merged := &custodyv1.PostedDraft{Event: a.Event, Closing: cmp.Or(a.Closing, b.Closing)}
	merged.Signatures = slices.CompactFunc(signatures, func(x, y *custodyv1.DraftSignature) bool { return x.Signer == y.Signer })
	if x, y := merged.Closing, b.Closing; y != nil && cmp.Or(cmp.Compare(y.ClosedMs, x.ClosedMs), slices.Compare(y.Signature, x.Signature)) < 0 {
		merged.Closing = y
	}
	return merged
}
