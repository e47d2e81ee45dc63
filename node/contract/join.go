package contract

import (
	"crypto/sha256"
)

// Limits of an invitation to join and of the request that comes by it.
const (
	InvitationCodeBytes = 16
	JoinRandomBytes     = 32
	JoinRequestBytesMax = 64 << 10
)

// InvitationCodeHash is what a node keeps of an invitation's code, under a tag of its own.
func InvitationCodeHash(code []byte) [sha256.Size]byte {
	return hashOf("custody/invitation-code/v1\n", code)
}

// JoinCommitment is the hash by which a dealer is bound to a request for admission before
// it learns the node's random bytes. The random bytes have a fixed length, so that nothing
// else gives the same input.
func JoinCommitment(request []byte, dealerRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return hashOf("custody/join-commitment/v1\n", request, dealerRandom[:])
}

// JoinHash is what the words are made of that a dealer and its association compare: it
// covers the request and the random bytes of both sides.
func JoinHash(request []byte, dealerRandom, nodeRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return hashOf("custody/join-words/v1\n", request, dealerRandom[:], nodeRandom[:])
}

func hashOf(tag string, parts ...[]byte) (sum [sha256.Size]byte) {
	h := sha256.New()
	h.Write([]byte(tag))
	for _, part := range parts {
		h.Write(part)
	}
	return [sha256.Size]byte(h.Sum(nil))
}
