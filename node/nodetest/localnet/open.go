package localnet

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// Open takes over a ledger whose files lie in options.Dir as Found lays them out, from
// an earlier run or from another version of the program; its members are those of the
// genesis. The nodes get other ports, whatever the genesis says, and else keep their
// configurations. Their associations' keys stay in their files: Node.Governance is not
// set. Nothing runs yet.
func Open(options Options) (*Net, error) {
	dir, err := filepath.Abs(options.Dir)
	if err != nil {
		return nil, err
	}
	options.Dir = dir
	n := &Net{options: options, launcher: newLauncher()}
	if err := n.open(); err != nil {
		n.Close()
		return nil, fmt.Errorf("open the ledger in %s: %w", dir, err)
	}
	return n, nil
}

func (n *Net) open() error {
	var err error
	if n.genesis, err = os.ReadFile(n.GenesisPath()); err != nil {
		return err
	}
	genesis, err := ledger.DecodeGenesis(n.genesis)
	if err != nil {
		return err
	}
	n.id, n.options.Name = ledger.GenesisID(n.genesis), genesis.Name
	for _, node := range genesis.Nodes {
		at := slices.IndexFunc(genesis.Associations, func(a ledger.Association) bool { return a.Name == node.Association })
		member := Member{Node: node.ID, Association: node.Association, Country: genesis.Associations[at].Country}
		if err := n.add(member); err != nil {
			return err
		}
	}
	var errs []error
	for _, node := range n.nodes {
		errs = append(errs, node.readdress())
	}
	return errors.Join(errs...)
}

// addresses are the lines of a configuration that name ports.
var addresses = regexp.MustCompile(`(?m)^((peer|client|http)_listen:.*|peer_addresses:.*(\n[ \t]+.*)*)\n`)

// readdress gives a node's configuration the node's ports, and those of the others in
// place of what the genesis says.
func (n *Node) readdress() error {
	old, err := os.ReadFile(n.ConfigPath())
	if err != nil {
		return err
	}
	var b strings.Builder
	b.Write(addresses.ReplaceAll(old, nil))
	fmt.Fprintf(&b, "\npeer_listen: %s\nclient_listen: %s\nhttp_listen: %s\npeer_addresses:\n", n.PeerAddress, n.ClientAddress, n.HTTPAddress)
	for _, other := range n.net.nodes {
		if other != n {
			fmt.Fprintf(&b, "  %s: %s\n", other.Member.Node, other.PeerAddress)
		}
	}
	return os.WriteFile(n.ConfigPath(), []byte(b.String()), 0o600)
}
