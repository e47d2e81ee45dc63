package api

import (
	"cmp"
	"net/http"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

const keyHeader = "Idempotency-Key"

// checkKeyGiven refuses a write without a key, with the status that the IETF's draft of the header asks for.
func checkKeyGiven(r *http.Request) error {
	if r.Method != http.MethodPost || r.Header.Get(keyHeader) != "" {
		return nil
	}
	p := newProblem(http.StatusBadRequest, fault.Invalid, "a write needs the header Idempotency-Key, such as the number of an order line")
	p.Field = keyHeader
	return p
}

// requestID returns the id under which the book keeps a write. The draft puts a key in quotes, and most clients do not.
// Both spellings are one key. Books have ids of either kind, so the spelling that came first is used.
func (c *call) requestID(key string) (string, error) {
	prefix := "api:" + c.token.Name + ":"
	other := strconv.Quote(key)
	if bare, err := strconv.Unquote(key); err == nil && strconv.Quote(bare) == key {
		other = bare
	}
	known, err := c.shop.FirstKnownRequest(prefix+key, prefix+other)
	return cmp.Or(known, prefix+key), err
}
