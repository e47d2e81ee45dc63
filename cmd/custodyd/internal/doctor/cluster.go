package doctor

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	triesCount = 3
	// Nodes raise an alarm at clockFar, and a node that is so far off does not lead.
	clockOff = time.Second
	clockFar = 10 * time.Second
)

// line is what was found out about the way to one node.
type line struct {
	ledger.Node
	answer
	roundTrip          time.Duration
	peerErr, clientErr error
}

// answer is a node's status, and what asking for it showed.
type answer struct {
	*custodyv1.GetStatusResponse
	took       time.Duration
	clockAhead time.Duration // of this machine's; it means nothing where TimeMs is 0
}

func (e *examination) connect(address string) (*client.Client, error) {
	return client.New(client.Config{Genesis: e.setup.GenesisFile, Members: e.setup.Members, Addresses: []string{address}, Patience: e.timeout})
}

// ask gives the quickest of a few answers, which tells the time best.
func (e *examination) ask(ctx context.Context, address string) (best answer, err error) {
	c, err := e.connect(address)
	if err != nil {
		return answer{}, err
	}
	defer c.Close()
	for try := range triesCount {
		began := time.Now()
		status, err := c.Status(ctx)
		if err != nil {
			return answer{}, err
		}
		if took := time.Since(began); try == 0 || took < best.took {
			best = answer{status, took, time.UnixMilli(int64(status.TimeMs)).Sub(began.Add(took / 2))}
		}
	}
	return best, nil
}

// assess judges one node by the results of ask.
func assess(node string, a answer, err error) health.Node {
	return health.Assess(ledger.Policy{}, []health.Report{health.NewReport(node, a.GetStatusResponse, err)}).Nodes[0]
}

// isHindered reports whether a node that runs cannot sign until a person acts.
func isHindered(node health.Node) bool {
	return node.State == health.Waiting || node.State == health.Forked || node.State == health.Replaced
}

// measureLines tries all nodes at once. A node that runs is also tried at its own public addresses.
func (e *examination) measureLines(ctx context.Context) (lines []*line) {
	var done sync.WaitGroup
	for _, n := range e.setup.Nodes {
		if n.ID == e.setup.Name && !e.running {
			continue
		}
		l := &line{Node: n}
		lines = append(lines, l)
		done.Go(func() {
			l.answer, l.clientErr = e.ask(ctx, n.ID+"="+n.ClientAddress)
			l.roundTrip, l.peerErr = l.took, l.clientErr
			if e.config.Follow == "" && (len(e.setup.Nodes) > 1 || n.ID != e.setup.Name) { // a single node needs no peer port
				l.roundTrip, l.peerErr = e.pingPeer(ctx, n)
			}
		})
	}
	done.Wait()
	return lines
}

// pingPeer gives the quickest of a few TLS handshakes, each one round trip to the node
// itself. A TCP handshake would end at the nearest proxy.
func (e *examination) pingPeer(ctx context.Context, n ledger.Node) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, e.timeout)
	defer cancel()
	var times []time.Duration
	for range triesCount {
		raw, err := new(net.Dialer).DialContext(ctx, "tcp", n.PeerAddress)
		if err != nil {
			return 0, err
		}
		// No authority vouches for nodes: the key is compared below.
		conn := tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, Certificates: []tls.Certificate{e.setup.TLS}})
		began := time.Now()
		err = conn.HandshakeContext(ctx)
		times = append(times, time.Since(began))
		conn.Close()
		if err != nil {
			return 0, fmt.Errorf("%s: %w", n.PeerAddress, err)
		}
		if key := sha256.Sum256(conn.ConnectionState().PeerCertificates[0].RawSubjectPublicKeyInfo); hex.EncodeToString(key[:]) != n.TLSKeySHA256 {
			return 0, fmt.Errorf("%s shows another TLS key than the ledger names", n.PeerAddress)
		}
	}
	return slices.Min(times), nil
}

func (e *examination) checkLines(lines []*line) {
	for _, l := range lines {
		switch err := cmp.Or(l.peerErr, l.clientErr); {
		case l.ID == e.setup.Name:
			if err != nil {
				e.add("ports", Warning, "this node does not reach its own public address: %v; check the firewall, peer_address and client_address", err)
			}
		case l.peerErr != nil:
			e.add("peers", Problem, "%s: %v; check its address and the firewall, or call %s", l.ID, err, l.Association)
		case err != nil:
			e.add("peers", Warning, "%s answers nodes but not clients: %v; tell %s", l.ID, err, l.Association)
		default:
			e.add("peers", OK, "%s: round trip %v, %d entries, version %.60q", l.ID, rounded(l.roundTrip), l.Size, l.SoftwareVersion)
		}
	}
}

func (e *examination) checkClock(lines []*line) {
	compared := false
	for _, l := range lines {
		if l.ID == e.setup.Name || l.GetTimeMs() == 0 {
			continue
		}
		compared = true
		direction := "ahead of"
		if l.clockAhead < 0 {
			direction = "behind"
		}
		found := fmt.Sprintf("%s is %v %s this machine", l.ID, l.clockAhead.Abs().Round(time.Millisecond), direction)
		const fix = "run `timedatectl set-ntp true` on the one that is wrong"
		switch off := l.clockAhead.Abs() - l.took/2; {
		case off > clockFar:
			e.add("clock", Problem, "%s; %s", found, fix)
		case off > clockOff:
			e.add("clock", Warning, "%s; %s", found, fix)
		default:
			e.add("clock", OK, "%s", found)
		}
	}
	if !compared {
		e.add("clock", Warning, "no other node tells its time; see that `timedatectl` says that the clock is synchronized")
	}
}

func (e *examination) checkPolicy(ctx context.Context, lines []*line) {
	policy, err := e.fetchPolicy(ctx, lines)
	if err != nil {
		e.add("policy", Warning, "not checked: %v; run `custodyd doctor` again when a node answers", err)
		return
	}
	reached := 1
	if e.isHindered {
		reached = 0
	}
	for _, l := range lines {
		if l.ID != e.setup.Name && l.peerErr == nil && !isHindered(assess(l.ID, l.answer, l.clientErr)) {
			reached++
		}
	}
	const restore = "restore the identity folder from its backup, or make new keys with `custodyd init keys` and propose them"
	switch {
	case slices.ContainsFunc(policy.Nodes, func(n *custodyv1.PolicyNode) bool { return e.lacks(n.Keys) }):
		e.add("policy", Problem, "this node lacks the keys that the policy in force names for it; %s", restore)
	case reached < int(policy.Quorum):
		e.add("policy", Problem, "%d associations must sign and only %d can, so nothing becomes final; bring back the nodes that are down", policy.Quorum, reached)
	case slices.ContainsFunc(append(policy.Proposals, policy.Adopted), func(p *custodyv1.PolicyProposal) bool { return e.lacks(p.GetNode()) }):
		e.add("policy", Warning, "this node lacks the keys that are proposed for it; %s", restore)
	default:
		e.add("policy", OK, "%d of %d associations must sign, %d can; this node has its keys", policy.Quorum, len(policy.Nodes), reached)
	}
}

// fetchPolicy asks the node with the longest ledger.
func (e *examination) fetchPolicy(ctx context.Context, lines []*line) (*custodyv1.GetPolicyResponse, error) {
	longest := &line{}
	for _, l := range lines {
		if l.GetSize() > longest.GetSize() {
			longest = l
		}
	}
	if longest.ID == "" {
		return nil, errors.New("no node answers clients")
	}
	c, err := e.connect(longest.ID + "=" + longest.ClientAddress)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.GetPolicy(ctx, client.Stale)
}

// lacks tells whether keys are named for this node and are not all in its identity folder.
func (e *examination) lacks(named *custodyv1.NodeKeys) bool {
	has := func(held []sign.PrivateKey, public []byte) bool {
		return slices.ContainsFunc(held, func(key sign.PrivateKey) bool { return bytes.Equal(key.Public().Bytes(), public) })
	}
	held := e.setup.Keys
	return named.GetNodeId() == e.setup.Name &&
		!(has(held.Log, named.LogKey) && has(held.Cosigner, named.CosignerKey) && has(held.Statement, named.StatementKey))
}

// checkTimeouts asks for ten times what was measured, which leaves room for a few lost packets.
func (e *examination) checkTimeouts(lines []*line, sync time.Duration) {
	var longest time.Duration
	for _, l := range lines {
		longest = max(longest, l.roundTrip)
	}
	roundUp := func(d time.Duration) time.Duration { return (d + time.Second - 1).Truncate(time.Second) }
	switch set := e.config.Raft.HeartbeatTimeout; {
	case set < 10*longest:
		e.add("timeouts", Warning, "with round trips of %v, healthy leaders may be deposed after %v; on every node set raft.heartbeat_timeout: %v",
			rounded(longest), set, roundUp(10*longest))
	case longest > 0:
		e.add("timeouts", OK, "raft.heartbeat_timeout of %v suits round trips of %v", set, rounded(longest))
	}
	if e.config.Raft.WriteTimeout < 10*sync {
		e.add("timeouts", Warning, "a sync took %v, and a slower one may end the node; set raft.write_timeout: %v", rounded(sync), roundUp(10*sync))
	}
}
