package checkpoint

import (
	"crypto/mldsa"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// mldsaNameBytesMax bounds the key name and the origin: each is signed behind one byte of length.
const mldsaNameBytesMax = 255

func newMLDSAKey(name string, public []byte) (Key, error) {
	switch {
	case !validKeyName(name) || len(name) > mldsaNameBytesMax:
		return Key{}, fmt.Errorf("%.60q is not a key name", name)
	case len(public) != mldsa.MLDSA44PublicKeySize:
		return Key{}, fmt.Errorf("an ML-DSA-44 key of %d bytes, expected %d", len(public), mldsa.MLDSA44PublicKeySize)
	}
	return Key{Name: name, Type: MLDSACosignerKey, mldsa: string(public)}, nil
}

func (k Key) verifyMLDSA(c Checkpoint, at uint64, signature []byte) error {
	public, err := mldsa.NewPublicKey(mldsa.MLDSA44(), k.raw())
	if err != nil {
		return err
	}
	if len(c.Origin) > mldsaNameBytesMax || mldsa.Verify(public, k.subtreeMessage(c, at), signature, nil) != nil {
		return errors.New("not its ML-DSA-44 signature of this checkpoint")
	}
	return nil
}

// subtreeMessage is tlog-cosignature's cosigned_message for the subtree that begins at entry 0.
func (k Key) subtreeMessage(c Checkpoint, at uint64) []byte {
	u64 := func(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
	short := func(text string) []byte { return append([]byte{byte(len(text))}, text...) }
	return slices.Concat([]byte("subtree/v1\n\x00"), short(k.Name), u64(at), short(c.Origin), u64(0), u64(c.Size), c.Root[:])
}
