package enroll

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
)

// ErrMistyped means that the check digits of a paper key do not match.
var ErrMistyped error = fault.New(PaperKeyMistyped, "", "%v", paperkey.ErrMistyped)

// EncodePaperKey writes a key for paper.
func EncodePaperKey(key sign.PrivateKey) string { return paperkey.Encode(key) }

// DecodePaperKey is paperkey.Decode with errors of the code PaperKeyMistyped.
func DecodePaperKey(text string) (sign.PrivateKey, error) {
	key, err := paperkey.Decode(text)
	switch {
	case errors.Is(err, paperkey.ErrMistyped):
		return key, ErrMistyped
	case err != nil:
		return key, fault.New(PaperKeyMistyped, "", "%v", err)
	}
	return key, nil
}
