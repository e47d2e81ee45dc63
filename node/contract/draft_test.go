package contract

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FuzzOpenDraft checks that an accepted draft has only valid signatures, and survives a merge with itself.
func FuzzOpenDraft(f *testing.F) {
	key, err := sign.GenerateKey(bytes.NewReader(bytes.Repeat([]byte{1}, 64)))
	if err != nil {
		f.Fatal(err)
	}
	event := ledger.EventOf(&custodyv1.Dismiss{Event: bytes.Repeat([]byte{1}, 32)})
	event.LedgerId, event.Party, event.Nonce = bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{1}, 20), bytes.Repeat([]byte{1}, len(ledger.Nonce{}))
	event.OccurredAtMs, event.NotAfterMs = 1, 2
	draft, err := ledger.NewDraft(event, key.Public())
	if err != nil || draft.Sign(key) != nil {
		f.Fatal("the seed cannot be signed:", err)
	}
	seed := PostedDraft(draft)
	seed.Closing = &custodyv1.DraftClosing{ClosedMs: 1, Signature: key.Sign(DraftClosingBytes(ledger.SignedEvent{Event: draft.Event}.ID(), 1))}
	if _, _, err := OpenDraft(seed); err != nil {
		f.Fatal(err)
	}
	encoded, _ := proto.Marshal(seed)
	f.Add(encoded)
	f.Fuzz(func(t *testing.T, data []byte) {
		posted := &custodyv1.PostedDraft{}
		if proto.Unmarshal(data, posted) != nil {
			return
		}
		d, _, err := OpenDraft(posted)
		if err != nil {
			return
		}
		for i, signature := range d.Signatures {
			if signature != nil && sign.Verify(d.Signers[i], ledger.SigningBytes(d.Event), signature) != nil {
				t.Fatal("an invalid signature was accepted")
			}
		}
		merged, _, err := OpenDraft(MergeDrafts(posted, posted))
		if err != nil || len(merged.Missing()) != len(d.Missing()) {
			t.Fatalf("after a merge: %v, %v", merged, err)
		}
	})
}
