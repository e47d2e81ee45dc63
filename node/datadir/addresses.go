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
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/config"
	"github.com/custodyledger/custodyledger/node/internal/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/peer"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// AddressesPeriod is how often a node tells the others where it is.
	AddressesPeriod  = 10 * time.Second
	addressesTimeout = 5 * time.Second
	// ownWordCounts is for how long what a node said of itself beats what others say of it.
	ownWordCounts = 3 * AddressesPeriod
)

// spoken is where a node is, as it said itself, or another one said of it.
type spoken struct {
	Peer   string    `json:"peer"`
	Client string    `json:"client"`
	Heard  time.Time `json:"heard"` // when the node itself said so
	itself time.Time // when it said so to this node, since the start; zero if never
}

// AddressBook knows where the nodes are reached: where the configuration says, else where
// a node last said itself, else where the ledger says. A wrong address does no harm but
// delay: whoever answers there must show the node's TLS key. It is safe for concurrent use.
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
}

// OpenAddressBook loads the addresses that a node has learned. nodes are today's members.
func OpenAddressBook(c config.Config, node string, nodes []ledger.PolicyNode, clock func() time.Time, logger *slog.Logger) *AddressBook {
	b := &AddressBook{
		path: filepath.Join(c.DataDir, addressesFile), own: node, fixed: c.PeerAddresses, clock: clock, logger: logger,
		configured: spoken{Peer: c.PeerAddress, Client: c.ClientAddress}, heard: map[string]spoken{},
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
	own := b.nodes[b.own]
	b.heard[b.own] = spoken{
		Peer: cmp.Or(b.configured.Peer, own.PeerAddress), Client: cmp.Or(b.configured.Client, own.ClientAddress), Heard: b.clock(), itself: b.clock(),
	}
}

// Peer says where another node is reached by nodes.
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

// Client says where a node is reached by clients.
func (b *AddressBook) Client(id string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if heard, ok := b.heard[id]; ok {
		return heard.Client
	}
	return b.nodes[id].ClientAddress
}

// Addresses notes what a node says of itself, and gives what is known of all.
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

// note takes over where a node is, if that is newer than what is known.
func (b *AddressBook) note(id string, said spoken) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, member := b.nodes[id]; !member || id == b.own || !config.IsDialAddress(said.Peer) || !config.IsDialAddress(said.Client) {
		return
	}
	known, ok := b.heard[id]
	if said.itself.IsZero() && (b.clock().Sub(known.itself) < ownWordCounts || !said.Heard.After(known.Heard)) {
		return
	}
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

// Exchange tells the others where this node is, and hears where they are.
func (b *AddressBook) Exchange(ctx context.Context, calls *peer.Client) {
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

func (b *AddressBook) exchangeWith(ctx context.Context, calls *peer.Client, id string) {
	ctx, cancel := context.WithTimeout(ctx, addressesTimeout)
	defer cancel()
	b.mu.Lock()
	own := b.heard[b.own]
	b.mu.Unlock()
	known, err := calls.Addresses(ctx, id, &custodyv1.NodeAddress{PeerAddress: own.Peer, ClientAddress: own.Client})
	if err != nil {
		return // the node is away
	}
	now := b.clock()
	for _, address := range known {
		said := spoken{Peer: address.PeerAddress, Client: address.ClientAddress, Heard: time.UnixMilli(int64(min(address.HeardMs, uint64(now.UnixMilli()))))}
		if address.NodeId == id {
			said.itself = now
		}
		b.note(address.NodeId, said)
	}
}
