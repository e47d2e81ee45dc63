package checkpoint

import (
	"bytes"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

// TestWhatHeldVouchesForNothingElse asks about everything that is close to a signature which has
// just held, and twice, so that a refusal that was remembered would show too.
func TestWhatHeldVouchesForNothingElse(t *testing.T) {
	var keys [2]sign.PrivateKey
	for i := range keys {
		var err error
		if keys[i], err = sign.NewPrivateKey(bytes.Repeat([]byte{byte(i)}, sign.SeedSize)); err != nil {
			t.Fatal(err)
		}
	}
	key, message := keys[0].Public(), Checkpoint{Origin: "example.org/ledger", Size: 7}.Text()
	signature := keys[0].Sign(message)
	refused := func(what string, other sign.PublicKey, otherMessage, otherSignature []byte) {
		t.Helper()
		if err := verifySignature(key, message, signature); err != nil {
			t.Fatal(err)
		}
		want := sign.Verify(other, otherMessage, otherSignature)
		for range 2 {
			if got := verifySignature(other, otherMessage, otherSignature); got == nil || got != want {
				t.Fatalf("%s: %v, expected %v", what, got, want)
			}
		}
	}
	refused("another key", keys[1].Public(), message, signature)
	refused("no key", sign.PublicKey{}, message, signature)
	both := slices.Concat(signature, message)
	for i := range both {
		if i != len(signature) {
			refused("the same bytes, cut elsewhere", key, both[i:], both[:i])
		}
		changed := bytes.Clone(both)
		changed[i] ^= 1
		refused("one bit changed", key, changed[len(signature):], changed[:len(signature)])
	}
}
