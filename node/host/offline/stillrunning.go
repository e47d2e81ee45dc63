package offline

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/reach"
)

// errStillRuns is wrapped by the refusal to make a second server of a node whose first server answers.
var errStillRuns = errors.New("this node is still running")

// refuseWhileRunning fails if a server of this node answers at an address that the ledger or another node has for it.
// The addresses in the configuration do not count, because a copy on a spare machine has its own.
func refuseWhileRunning(ctx context.Context, m identity.ProvenMembers, identity *identity.Identity) error {
	var addresses []string
	var others []ledger.Node
	for _, member := range m.Nodes() {
		switch {
		case selfkept.Is(member.ClientAddress): // it has no ports
		case member.ID == identity.Part.Node.ID:
			addresses = append(addresses, member.PeerAddress, member.ClientAddress)
		default:
			others = append(others, reach.Node(member))
		}
	}
	for _, status := range reach.AskStatuses(ctx, others) {
		for _, server := range status.Members {
			if server.NodeId == identity.Part.Node.ID && !slices.Contains(addresses, server.ClientAddress) {
				addresses = append(addresses, server.ClientAddress)
			}
		}
	}
	for _, address := range addresses {
		if answersAt(ctx, identity, address) {
			return fmt.Errorf("%w: a server with the key of node %s answers at %s, and the new server would take its vote; nothing was changed."+
				"\n  To test a backup, run `custody audit --data FOLDER`, which contacts no node."+
				"\n  To move or repair the node, stop that server first. If it cannot be stopped yet, run `custodyd restore` or `custodyd rejoin` with --replace",
				errStillRuns, identity.Part.Node.ID, address)
		}
	}
	return ctx.Err()
}

// answersAt reports whether a server with one of the identity's TLS keys completes a handshake at an address.
// At its peer port, a node does so even while it waits for its peers.
func answersAt(ctx context.Context, i *identity.Identity, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, reach.Timeout)
	defer cancel()
	// The key takes the place of the certificate's name and dates.
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, NextProtos: []string{"h2"}}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return false
	}
	defer conn.Close()
	shown := consensus.HashKey(conn.(*tls.Conn).ConnectionState().PeerCertificates[0])
	return consensus.HashKey(i.Certificate(shown).Leaf) == shown
}
