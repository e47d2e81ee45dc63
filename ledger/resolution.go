package ledger

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// resolutionBytesMax leaves room in an entry for its header and links.
const resolutionBytesMax = 65_000

// Resolution is a motion with the votes that associations signed for it beside the ledger:
// the activation of new rules, a recovery record, or an order that sets a leader aside.
type Resolution struct {
	Motion []byte        // a custodyv1.Motion, as it was voted on
	Votes  []SignedEvent // each with a custodyv1.Vote
}

// NewResolution begins one without votes.
func NewResolution(motion *custodyv1.Motion) (Resolution, error) {
	b, err := proto.MarshalOptions{Deterministic: true}.Marshal(motion)
	if err != nil {
		return Resolution{}, err
	}
	if rejection := motionV2.check(b); rejection != nil {
		return Resolution{}, rejection
	}
	return Resolution{Motion: b}, nil
}

// MotionID is what a vote names.
func (r Resolution) MotionID() [32]byte { return sign.TagMotion.Sum(r.Motion) }

// Encode gives the bytes that stand in an entry:
//
//	length u32, motion | votes u8, (signatures u8, (length u16, bytes)... | length u32, event)...
func (r Resolution) Encode() []byte {
	b := append(appendPayload(nil, r.Motion), byte(len(r.Votes)))
	for _, vote := range r.Votes {
		b = appendSigned(b, vote)
	}
	return b
}

// DecodeResolution reads what Encode writes and decodes the motion. The votes are for the
// rules to judge. The result shares memory with b.
func DecodeResolution(b []byte) (Resolution, *custodyv1.Motion, *Rejection) {
	in := reader{b: b}
	r := Resolution{Motion: in.take(int(in.uint32()))}
	for range in.uint8() {
		r.Votes = append(r.Votes, in.signed(nil))
	}
	if in.short || len(in.b) > 0 || len(b) > resolutionBytesMax || len(r.Votes) > NodesMax {
		return Resolution{}, nil, Reject(Malformed, "%d bytes that are not a motion with its votes", len(b))
	}
	if rejection := motionV2.check(r.Motion); rejection != nil {
		return Resolution{}, nil, rejection
	}
	motion := &custodyv1.Motion{}
	if err := unmarshalShared(r.Motion, motion); err != nil {
		return Resolution{}, nil, Reject(Malformed, "the motion is not a protobuf message: %v", err)
	}
	return r, motion, nil
}

// A resolution goes from hand to hand as a PEM block, which survives being pasted into a mail.
const (
	resolutionBlock        = "CUSTODY RESOLUTION"
	ResolutionFileBytesMax = 4 * resolutionBytesMax
)

// File gives the text of the file.
func (r Resolution) File() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: resolutionBlock, Bytes: r.Encode()})
}

// ParseResolutionFile reads what File gives, with any text around it and any line ends.
func ParseResolutionFile(file []byte) (Resolution, *custodyv1.Motion, error) {
	text := strings.ReplaceAll(string(file), "\x00", "") // as of UTF-16
	_, text, _ = strings.Cut(text, "-----BEGIN "+resolutionBlock+"-----")
	text, _, whole := strings.Cut(text, "-----END "+resolutionBlock+"-----")
	b, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	if !whole || err != nil {
		return Resolution{}, nil, errors.New("expected a file from BEGIN to END " + resolutionBlock + "; ask for it again")
	}
	r, motion, rejection := DecodeResolution(b)
	if rejection != nil {
		return r, nil, fmt.Errorf("%w; ask for the file again", rejection)
	}
	return r, motion, nil
}
