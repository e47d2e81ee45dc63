package identity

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
	"github.com/custodyledger/custodyledger/node/host/nodefile"
)

// AddTLSKey makes the next TLS key in an identity folder, in tls-2/, tls-3/ and so on,
// and gives its hash. The node shows it once the ledger names it.
func AddTLSKey(dir string, random io.Reader) (consensus.KeyHash, error) {
	identity, err := Load(dir)
	if err != nil {
		return consensus.KeyHash{}, err
	}
	next := laterTLSFolder(dir, len(identity.LaterTLS))
	if err := errors.Join(os.RemoveAll(next), nodefile.MakeEmptyFolder(next, 0o700)); err != nil { // an attempt may have broken off
		return consensus.KeyHash{}, err
	}
	return createTLSKey(next, Request{ID: identity.Part.Node.ID, Random: random})
}

func laterTLSFolder(dir string, position int) string {
	return filepath.Join(dir, fmt.Sprint("tls-", position+2))
}

// ReadLaterTLS reads the keys that AddTLSKey has made, oldest first.
func ReadLaterTLS(dir string) (later []tls.Certificate, _ error) {
	for {
		certificate, err := ReadTLS(laterTLSFolder(dir, len(later)))
		if errors.Is(err, fs.ErrNotExist) {
			return later, nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", laterTLSFolder(dir, len(later)), err)
		}
		later = append(later, certificate)
	}
}

// Certificates lists all TLS keys of the node, oldest first.
func (i *Identity) Certificates() []tls.Certificate {
	return append([]tls.Certificate{i.TLS}, i.LaterTLS...)
}

// Certificate gives the TLS key with a hash, or else the newest.
func (i *Identity) Certificate(key consensus.KeyHash) *tls.Certificate {
	all := i.Certificates()
	for at := range all {
		if consensus.HashKey(all[at].Leaf) == key {
			return &all[at]
		}
	}
	return &all[len(all)-1]
}

// Holds tells whether a row of the table of members is this node, with a TLS key that it has.
func (i *Identity) Holds(n ledger.PolicyNode) bool {
	return n.ID == i.Part.Node.ID && consensus.HashKey(i.Certificate(n.TLSKey).Leaf) == n.TLSKey
}
