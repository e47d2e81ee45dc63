package planning

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// RequestIDBytesMax is the length limit of a request id.
const RequestIDBytesMax = 200

// RequestKey lets a caller repeat a request without repeating its effect.
type RequestKey struct {
	ID     string `json:"id,omitzero"`
	Digest string `json:"digest,omitzero"`
}

// NewRequestKey returns the key of a request, given as the caller wrote it: what "5d" or a stock
// number stands for may differ by the time of the repeat. A key with an empty id matches only
// while its request is pending.
func NewRequestKey(id string, request ...string) (RequestKey, error) {
	if len(id) > RequestIDBytesMax || !utf8.ValidString(id) {
		return RequestKey{}, fault.New(fault.Invalid, "request-id", "%.40q: expected text of at most %d bytes", id,
			RequestIDBytesMax)
	}
	digest := sha256.New()
	for _, part := range request {
		fmt.Fprintf(digest, "%d:%s", len(part), part)
	}
	return RequestKey{ID: id, Digest: hex.EncodeToString(digest.Sum(nil))}, nil
}
