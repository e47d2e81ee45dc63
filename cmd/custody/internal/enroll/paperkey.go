package enroll

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// This file writes a secret key so that a person can keep it on paper and
// type it in again.
//
// The text form is 56 digits of Crockford's base 32 in 14 groups of four: the
// 32 bytes of the key's seed and the first three bytes of
// SHA-256("custody/paper-key/v1\n" || seed), which tell a mistyped key.

const (
	paperDigits     = 56
	paperGroupSize  = 4
	paperCheckBytes = 3
)

var paperAlphabet = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ").WithPadding(base32.NoPadding)

// ErrMistyped means that the check digits of a paper key do not match.
var ErrMistyped error = fault.New(PaperKeyMistyped, "", "the key is mistyped: its check digits do not fit")

// EncodePaperKey writes a key for paper.
func EncodePaperKey(key sign.PrivateKey) string {
	seed := key.Seed()
	text := paperAlphabet.EncodeToString(append(seed, paperCheck(seed)...))
	var groups []string
	for i := 0; i < len(text); i += paperGroupSize {
		groups = append(groups, text[i:i+paperGroupSize])
	}
	return strings.Join(groups, "-")
}

// DecodePaperKey reads what EncodePaperKey wrote: lower case, spaces, line breaks and missing
// hyphens are forgiven, and so are i, l and o for 1, 1 and 0. The error never
// quotes the text.
func DecodePaperKey(text string) (sign.PrivateKey, error) {
	clean := strings.NewReplacer("-", "", " ", "", "\n", "", "\r", "", "\t", "", "O", "0", "I", "1", "L", "1").Replace(strings.ToUpper(text))
	if len(clean) != paperDigits {
		return sign.PrivateKey{}, fault.New(PaperKeyMistyped, "",
			"a printed key has %d digits in %d groups, got %d digits", paperDigits, paperDigits/paperGroupSize, len(clean))
	}
	b, err := paperAlphabet.DecodeString(clean)
	if err != nil {
		return sign.PrivateKey{}, fault.New(PaperKeyMistyped, "", "a printed key has digits 0 to 9 and letters A to Z without U only")
	}
	seed, sum := b[:sign.SeedSize], b[sign.SeedSize:]
	if !bytes.Equal(sum, paperCheck(seed)) {
		return sign.PrivateKey{}, ErrMistyped
	}
	return sign.NewPrivateKey(seed)
}

func paperCheck(seed []byte) []byte {
	sum := sha256.Sum256(append([]byte("custody/paper-key/v1\n"), seed...))
	return sum[:paperCheckBytes]
}
