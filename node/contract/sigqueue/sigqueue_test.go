package sigqueue

import (
	"bytes"
	"fmt"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

// drawClaim gives one that holds, mostly.
func drawClaim(t *rapid.T) Claim {
	key, err := sign.NewPrivateKey(bytes.Repeat([]byte{rapid.ByteRange(0, 2).Draw(t, "key")}, sign.SeedSize))
	if err != nil {
		t.Fatal(err)
	}
	message := fmt.Append(nil, rapid.Int().Draw(t, "message"))
	c := Claim{Key: key.Public(), Message: message, Signature: key.Sign(message)}
	switch rapid.IntRange(0, 19).Draw(t, "damage") {
	case 16:
		c.Message = append(c.Message, 0)
	case 17:
		c.Signature[rapid.IntRange(0, sign.SignatureSize-1).Draw(t, "byte")] ^= 0x80
	case 18:
		c.Signature = nil
	case 19:
		c.Key = sign.PublicKey{}
	}
	return c
}

// One node's bad signature must neither pass, nor be held against another that shares its batch.
func TestEachCallerGetsItsOwnVerdicts(t *testing.T) {
	queue := New(sign.NewVerifier(sign.PreparedKeysDefault))
	rapid.Check(t, func(t *rapid.T) {
		calls := make([][]Claim, rapid.IntRange(1, 2*groupMax).Draw(t, "callers"))
		for i := range calls {
			calls[i] = rapid.SliceOfN(rapid.Custom(drawClaim), 0, batchMin+1).Draw(t, "claims")
		}
		verdicts := make([][]error, len(calls))
		var callers sync.WaitGroup
		for i, claims := range calls {
			callers.Go(func() { verdicts[i] = queue.Verify(claims...) })
		}
		callers.Wait()
		for i, claims := range calls {
			if len(verdicts[i]) != len(claims) {
				t.Fatalf("caller %d: %d verdicts for %d claims", i, len(verdicts[i]), len(claims))
			}
			for j, c := range claims {
				if want := sign.Verify(c.Key, c.Message, c.Signature); verdicts[i][j] != want {
					t.Fatalf("caller %d, claim %d: %v, expected %v", i, j, verdicts[i][j], want)
				}
			}
		}
	})
}

func TestAGroupTakesCallersUntilItIsFullOrSealed(t *testing.T) {
	queue := New(nil)
	full, _, _ := queue.join(make([]Claim, groupMax-1))
	if g, at, first := queue.join(make([]Claim, 2)); g != full || at != groupMax-1 || first {
		t.Errorf("the second caller stands at %d; it began a group: %v", at, first)
	}
	next, _, first := queue.join(make([]Claim, 1))
	if !first {
		t.Error("a full group took a caller")
	}
	queue.seal(full)
	if g, _, _ := queue.join(make([]Claim, 1)); g != next {
		t.Error("sealing one group sealed the next")
	}
	queue.seal(next)
	if _, _, first := queue.join(nil); !first {
		t.Error("a sealed group took a caller")
	}
}
