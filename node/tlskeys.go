package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
)

// AddTLSKey makes the next TLS key in an identity folder, in tls-2/, tls-3/ and so on,
// and gives its hash. The node shows it once the ledger names it.
func AddTLSKey(dir string, random io.Reader) (consensus.KeyHash, error) {
	identity, err := LoadIdentity(dir)
	if err != nil {
		return consensus.KeyHash{}, err
	}
	next := laterTLSFolder(dir, len(identity.LaterTLS))
	if err := errors.Join(os.RemoveAll(next), emptyFolder(next, 0o700)); err != nil { // an attempt may have broken off
		return consensus.KeyHash{}, err
	}
	return createTLSKey(next, IdentityRequest{ID: identity.Part.Node.ID, Random: random})
}

func laterTLSFolder(dir string, position int) string {
	return filepath.Join(dir, fmt.Sprint("tls-", position+2))
}

func readLaterTLS(dir string) (later []tls.Certificate, _ error) {
	for {
		certificate, err := readTLS(laterTLSFolder(dir, len(later)))
		if errors.Is(err, fs.ErrNotExist) {
			return later, nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", laterTLSFolder(dir, len(later)), err)
		}
		later = append(later, certificate)
	}
}

// certificates lists all TLS keys of the node, oldest first.
func (i *Identity) certificates() []tls.Certificate {
	return append([]tls.Certificate{i.TLS}, i.LaterTLS...)
}

// certificate gives the TLS key with a hash, or else the newest.
func (i *Identity) certificate(key consensus.KeyHash) *tls.Certificate {
	all := i.certificates()
	for at := range all {
		if consensus.HashKey(all[at].Leaf) == key {
			return &all[at]
		}
	}
	return &all[len(all)-1]
}

// holds tells whether a row of the table of members is this node, with a TLS key that it has.
func (i *Identity) holds(n ledger.PolicyNode) bool {
	return n.ID == i.Part.Node.ID && consensus.HashKey(i.certificate(n.TLSKey).Leaf) == n.TLSKey
}
