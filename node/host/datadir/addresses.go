package datadir

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// AddressesPeriod is how often a node tells the others where it is.
	AddressesPeriod  = 10 * time.Second
	addressesTimeout = 5 * time.Second
	// ownWordCounts is for how long after a node has said where it is, no hearsay about it is tried.
	ownWordCounts = 3 * AddressesPeriod
)

// spoken is where a node is, as it said itself.
type spoken struct {
	Peer   string    `json:"peer"`
	Client string    `json:"client"`
	Heard  time.Time `json:"heard"` // when the node itself said so
	itself time.Time // when it said so to this node, since the start; zero if never
}

// AddressBook knows where the nodes are reached. An address in the configuration is the only one for its node.
// Otherwise a node is tried where it last said itself, then where the ledger says, and then where other nodes say.
// Hearsay replaces no other address, so a liar cannot keep two nodes apart. It is safe for concurrent use.
type AddressBook struct {
	path       string // what was learned survives a restart, when nodes may have moved
	own        string
	fixed      map[string]string // peer addresses of the configuration
	configured spoken            // this node's own, where the configuration has them
	clock      func() time.Time
	logger     *slog.Logger

	mu    sync.Mutex
	nodes map[string]ledger.Endpoint // of the ledger; replaced under mu, never changed
	heard map[string]spoken          // guarded by mu
	// hearsay has the peer addresses that each node has last told of the others, by informant and node. Guarded by mu.
	hearsay map[string]map[string]string
}

// OpenAddressBook loads the addresses that a node has learned. nodes are today's members.
func OpenAddressBook(c config.Config, node string, nodes []ledger.PolicyNode, clock func() time.Time, logger *slog.Logger) *AddressBook {
	b := &AddressBook{
		path: filepath.Join(c.DataDir, addressesFile), own: node, fixed: c.PeerAddresses, clock: clock, logger: logger,
		configured: spoken{Peer: c.PeerAddress, Client: c.ClientAddress}, heard: map[string]spoken{}, hearsay: map[string]map[string]string{},
	}
	stored, err := keyfile.ReadLimited(b.path, nodefile.SmallBytesMax)
	if err == nil {
		err = json.Unmarshal(stored, &b.heard)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		logger.Warn("failed to load peer addresses; peers will announce them again", "error", err)
		b.heard = map[string]spoken{}
	}
	b.Follow(nodes)
	return b
}

// Follow takes over today's members. An address that the ledger has changed beats what was heard.
func (b *AddressBook) Follow(nodes []ledger.PolicyNode) {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := b.nodes
	b.nodes = map[string]ledger.Endpoint{}
	for _, n := range nodes {
		b.nodes[n.ID] = n.Endpoint
	}
	maps.DeleteFunc(b.heard, func(id string, _ spoken) bool {
		now, member := b.nodes[id]
		return !member || before != nil && (before[id].PeerAddress != now.PeerAddress || before[id].ClientAddress != now.ClientAddress)
	})
	maps.DeleteFunc(b.hearsay, func(informant string, _ map[string]string) bool {
		_, member := b.nodes[informant]
		return !member
	})
	own := b.nodes[b.own]
	b.heard[b.own] = spoken{
		Peer: cmp.Or(b.configured.Peer, own.PeerAddress), Client: cmp.Or(b.configured.Client, own.ClientAddress), Heard: b.clock(), itself: b.clock(),
	}
}

// Peer says where other nodes try a node first.
func (b *AddressBook) Peer(id string) (string, error) {
	if address, ok := b.fixed[id]; ok {
		return address, nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if heard, ok := b.heard[id]; ok {
		return heard.Peer, nil
	}
	if n, ok := b.nodes[id]; ok {
		return n.PeerAddress, nil
	}
	return "", fmt.Errorf("the ledger has no node %s", id)
}

// Fallbacks returns the addresses to try in turn if a node is not reached where Peer says.
func (b *AddressBook) Fallbacks(id string) (addresses []string) {
	first, err := b.Peer(id)
	if _, isFixed := b.fixed[id]; isFixed || err != nil {
		return nil
	}
	add := func(address string) {
		if address != "" && address != first && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	add(b.nodes[id].PeerAddress)
	if b.clock().Sub(b.heard[id].itself).Abs() >= ownWordCounts {
		for _, informant := range slices.Sorted(maps.Keys(b.hearsay)) {
			add(b.hearsay[informant][id])
		}
	}
	return addresses
}

// Client says where a node is reached by clients.
func (b *AddressBook) Client(id string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if heard, ok := b.heard[id]; ok {
		return heard.Client
	}
	return b.nodes[id].ClientAddress
}

// Addresses notes what a node says of itself, and gives what each node has said of itself.
func (b *AddressBook) Addresses(caller string, own *custodyv1.NodeAddress) []*custodyv1.NodeAddress {
	now := b.clock()
	b.note(caller, spoken{Peer: own.GetPeerAddress(), Client: own.GetClientAddress(), Heard: now, itself: now})
	b.mu.Lock()
	defer b.mu.Unlock()
	known := make([]*custodyv1.NodeAddress, 0, len(b.heard))
	for id, heard := range b.heard {
		known = append(known, &custodyv1.NodeAddress{NodeId: id, PeerAddress: heard.Peer, ClientAddress: heard.Client, HeardMs: uint64(heard.Heard.UnixMilli())})
	}
	return known
}

// note takes over what a node has just said of itself.
func (b *AddressBook) note(id string, said spoken) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, member := b.nodes[id]; !member || id == b.own || !config.IsDialAddress(said.Peer) || !config.IsDialAddress(said.Client) {
		return
	}
	known, ok := b.heard[id]
	b.heard[id] = said
	if ok && known.Peer == said.Peer && known.Client == said.Client {
		return
	}
	if !ok && said.Peer == b.nodes[id].PeerAddress && said.Client == b.nodes[id].ClientAddress {
		return
	}
	b.logger.Info("peer address changed", "node_id", id, "peers", said.Peer, "clients", said.Client)
	file, err := json.Marshal(b.heard)
	if err == nil {
		err = keyfile.Write(b.path, file, 0o600)
	}
	if err != nil {
		b.logger.Warn("failed to save peer address", "error", err)
	}
}

// AddressCaller tells another node where this node is, and returns what that node knows; *peer.Client does.
type AddressCaller interface {
	Addresses(ctx context.Context, node string, own *custodyv1.NodeAddress) ([]*custodyv1.NodeAddress, error)
}

// Exchange tells the others where this node is, and hears where they are.
func (b *AddressBook) Exchange(ctx context.Context, calls AddressCaller) {
	var asking sync.WaitGroup
	b.mu.Lock()
	nodes := b.nodes
	b.mu.Unlock()
	for id := range nodes {
		if id != b.own {
			asking.Go(func() { b.exchangeWith(ctx, calls, id) })
		}
	}
	asking.Wait()
}

func (b *AddressBook) exchangeWith(ctx context.Context, calls AddressCaller, id string) {
	ctx, cancel := context.WithTimeout(ctx, addressesTimeout)
	defer cancel()
	b.mu.Lock()
	own := b.heard[b.own]
	b.mu.Unlock()
	known, err := calls.Addresses(ctx, id, &custodyv1.NodeAddress{PeerAddress: own.Peer, ClientAddress: own.Client})
	if err != nil {
		return // the node is away
	}
	b.noteAnswer(id, known)
}

// noteAnswer takes over what a node says of itself, and keeps what it says of other members as hearsay.
func (b *AddressBook) noteAnswer(informant string, known []*custodyv1.NodeAddress) {
	now := b.clock()
	if own := slices.IndexFunc(known, func(a *custodyv1.NodeAddress) bool { return a.NodeId == informant }); own >= 0 {
		b.note(informant, spoken{Peer: known[own].PeerAddress, Client: known[own].ClientAddress, Heard: now, itself: now})
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	told := map[string]string{}
	for _, address := range known {
		if _, member := b.nodes[address.NodeId]; member && config.IsDialAddress(address.PeerAddress) {
			told[address.NodeId] = address.PeerAddress
		}
	}
	b.hearsay[informant] = told
}
