package client_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A receipt without a demanded witness is not final yet, and accuses nobody. That includes a line that only claims to be the witness's.
func TestDemandedWitness(t *testing.T) {
	w := apitest.New(t)
	private, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	witness, err := checkpoint.NewKey("audit.example.org", checkpoint.CosignerKey, private.Public())
	if err != nil {
		t.Fatal(err)
	}
	server := speaking(w, 0, w.Finalizing())
	plain := w.Client(nil, server)
	demanding := w.Client(func(c *client.Config) { c.Witnesses = []checkpoint.Key{witness} }, server)
	stone := w.Register(w.Dealer())
	_, proof, err := plain.AppendFinal(t.Context(), stone)
	if proof == nil {
		t.Fatal(err)
	}

	state, err := demanding.ReceiptState(t.Context(), client.ReceiptQuery{Event: stone.ID(), Signed: &stone})
	if err != nil || state.Status != custodyv1.ReceiptStatus_RECEIPT_STATUS_COMMITTED || state.Proof != nil || !state.AwaitsWitness {
		t.Errorf("without the witness: %+v, %v", state, err)
	}
	if final, _, err := demanding.Final(t.Context()); final == nil {
		t.Errorf("a read demands the witness: %v", err)
	}

	line := witness.Sign(private, proof.Final.Checkpoint, 1)
	forged := witness.Sign(private, checkpoint.Checkpoint{Origin: proof.Final.Origin, Size: proof.Final.Size}, 1)
	for range 2 { // the second time, the client remembers the witnessed note
		for _, text := range [][]byte{proof.Text, forged.AppendLine(slices.Clone(proof.Text))} {
			if got, err := demanding.VerifyProof(text, stone); got != nil || !errors.Is(err, bundle.ErrNotWitnessed) {
				t.Errorf("got %v, %v for\n%s", got, err, text)
			}
		}
		if _, err := demanding.VerifyProof(line.AppendLine(slices.Clone(proof.Text)), stone); err != nil {
			t.Errorf("with the witness: %v", err)
		}
	}
}
