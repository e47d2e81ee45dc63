package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/cosign"
)

// Setup is what the files of a node or a read-only follower say.
type Setup struct {
	Name        string // the node's id, or the follower's name
	GenesisFile []byte
	TLS         tls.Certificate
	Keys        cosign.Keys // a follower has none
	// Nodes have the addresses at which they are reached from here. A follower has its own
	// node alone.
	Nodes []ledger.Node
}

// Inspect reads genesis and identity as Start does. It changes nothing, and works while the
// node runs. The error says what to do.
func Inspect(c Config) (Setup, error) {
	inspect := inspectMember
	if c.Follow != "" {
		inspect = inspectFollower
	}
	setup, err := inspect(c)
	return setup, c.withNextStep(err)
}

func inspectFollower(c Config) (Setup, error) {
	genesis, file, err := ReadGenesis(c.Genesis)
	if err != nil {
		return Setup{}, err
	}
	identity, err := loadFollower(c.IdentityDir, genesis, time.Now())
	identity.Node.ClientAddress = c.Follow
	return Setup{Name: identity.Name, GenesisFile: file, TLS: identity.TLS, Nodes: []ledger.Node{identity.Node}}, err
}

func inspectMember(c Config) (Setup, error) {
	identity, genesis, file, err := loadMembership(c)
	if err != nil {
		return Setup{}, err
	}
	own, err := identity.inGenesis(genesis)
	if err != nil {
		return Setup{}, err
	}
	book, err := openAddressBook(c, own.ID, genesis.Members(genesis.Policy()).Nodes, time.Now, slog.New(slog.DiscardHandler))
	if err != nil {
		return Setup{}, err
	}
	setup := Setup{Name: own.ID, GenesisFile: file, TLS: identity.TLS, Keys: identity.keys()}
	for _, n := range genesis.Nodes {
		if n.PeerAddress, err = book.peer(n.ID); err != nil {
			return Setup{}, err
		}
		n.ClientAddress = book.client(n.ID)
		setup.Nodes = append(setup.Nodes, n)
	}
	return setup, nil
}

// CheckFolder finds what Start would refuse the data folder for, without opening the ledger.
func (s Setup) CheckFolder(c Config) error {
	err := knownDamage(c.DataDir)
	if err == nil && c.Follow == "" {
		if _, _, err = openFolder(c.DataDir, s.Name, ledger.GenesisID(s.GenesisFile)); err == nil {
			err = checkRaftFolder(c.DataDir)
		}
	}
	return c.withNextStep(err)
}

func checkRaftFolder(dataDir string) error {
	dir := filepath.Join(dataDir, raftFolder)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: the folder %s is gone", consensus.ErrStateLost, dir)
	}
	return nil
}

// LocalAddress is where a listen address is reached from the same machine.
func LocalAddress(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return listen
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}
