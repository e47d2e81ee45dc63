package client

import (
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/node/contract/delegation"
)

// pin is the SHA-256 of a TLS key's SubjectPublicKeyInfo.
type pin [sha256.Size]byte

// wrongKey is matched as text, which is all that gRPC keeps of a failed handshake.
const wrongKey = "is not a key that the genesis gives for this address: another ledger's node, or an impostor"

// pinned accepts a server that proves possession of one of the keys, by TLS
// 1.3. Names, dates and issuers in its certificate mean nothing. Sessions are
// never resumed, so the key is compared at every connection.
func pinned(pins []pin) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		ServerName:             "custody",
		InsecureSkipVerify:     true, // no certificate authority: VerifyConnection compares the key
		SessionTicketsDisabled: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return errors.New("the server showed no certificate")
			}
			got := pin(sha256.Sum256(state.PeerCertificates[0].RawSubjectPublicKeyInfo))
			if !slices.Contains(pins, got) {
				return fmt.Errorf("the server's TLS key %x %s", got[:8], wrongKey)
			}
			return nil
		},
	}
}

// unpinned accepts any server, for public answers that prove themselves.
func unpinned() *tls.Config {
	anybody := pinned(nil)
	anybody.VerifyConnection = nil
	return anybody
}

// acceptFollowers also accepts a server whose key one of the pinned keys has signed, and
// then stores that pin in source.
func acceptFollowers(config *tls.Config, pins []pin, source *atomic.Pointer[pin]) {
	verifyNode := config.VerifyConnection
	config.VerifyConnection = func(state tls.ConnectionState) error {
		notNode := verifyNode(state)
		if notNode == nil || len(state.PeerCertificates) == 0 {
			return notNode
		}
		signer, err := delegation.Verify(state.PeerCertificates[0], time.Now())
		if err != nil && !errors.Is(err, delegation.ErrNone) {
			return err
		}
		if err != nil || !slices.Contains(pins, signer) {
			return notNode
		}
		source.Store((*pin)(&signer))
		return nil
	}
}
