package checkpoint

import (
	"crypto/sha256"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

// verifier keeps the few keys that sign checkpoints prepared. No verdict depends on what it has.
var verifier = sign.NewVerifier(2 * SignaturesMax)

// verified has the last signatures that held, each as a hash of key, signature and message, at
// the place that its first byte names. A node meets the same line in a round, in the final note
// and in what its peers report. No verdict depends on what is here either.
var verified [256]atomic.Pointer[[sha256.Size]byte]

// verifySignature is sign.Verify.
func verifySignature(key sign.PublicKey, message []byte, signature sign.Signature) error {
	// Only with fixed lengths does the hash say where one part ends and the next begins.
	if key.Kind() != sign.Ed25519 || len(signature) != sign.SignatureSize {
		return verifier.Verify(key, message, signature)
	}
	id := sha256.Sum256(append(append(key.Bytes(), signature...), message...))
	place := &verified[id[0]]
	if last := place.Load(); last != nil && *last == id {
		return nil
	}
	err := verifier.Verify(key, message, signature)
	if err == nil {
		place.Store(new(id))
	}
	return err
}
