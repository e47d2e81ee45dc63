package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
)

// address is one place to connect to and the TLS keys that may answer there.
type address struct {
	node     string // that alone may answer; "" for any
	hostPort string
	socket   string // path of a Unix socket, instead of hostPort
	pins     []pin
}

// socketPrefix and an absolute path are the address of a Unix socket.
const socketPrefix = "unix:"

func isSocket(text string) bool { return strings.HasPrefix(text, socketPrefix+"/") }

// text is the address as a configuration has it, without the node.
func (a address) text() string {
	if a.socket != "" {
		return socketPrefix + a.socket
	}
	return a.hostPort
}

// split tells a Unix socket from a host and port.
func split(text string) (hostPort, socket string) {
	if isSocket(text) {
		return "", strings.TrimPrefix(text, socketPrefix)
	}
	return text, ""
}

// connection makes a connection to the address, which begins when it is needed.
func (a address) connection(security *tls.Config, userAgent string, more ...grpc.DialOption) (*grpc.ClientConn, error) {
	options := append([]grpc.DialOption{
		grpc.WithTransportCredentials(credentials.NewTLS(security)),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(AnswerBytesMax)),
		grpc.WithDisableServiceConfig(),
		grpc.WithUserAgent(userAgent),
	}, more...)
	target := a.hostPort
	if a.socket != "" {
		target = "localhost"
		options = append(options, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", a.socket)
		}))
	}
	return grpc.NewClient("passthrough:///"+target, append(options, contract.WithRulesVersion())...)
}

// parseAddresses gives the addresses in the order in which they are tried, and what
// Client.Addresses lists.
func parseAddresses(genesis *ledger.Genesis, config Config) (addresses []address, listed []string, err error) {
	var anyNode []pin
	ofNode := map[string]pin{}
	for _, n := range genesis.Nodes {
		p, err := parsePin(n.TLSKeySHA256)
		if err != nil {
			return nil, nil, fmt.Errorf("node %s of the genesis: %w", n.ID, err)
		}
		ofNode[n.ID], anyNode = p, append(anyNode, p)
	}
	for _, text := range config.Addresses {
		a, err := parseAddress(text, anyNode, ofNode)
		if err != nil {
			return nil, nil, err
		}
		addresses, listed = append(addresses, a), append(listed, a.text())
	}
	if len(config.Addresses) == 0 {
		addresses = ofGenesis(genesis, config.Known, ofNode)
		for _, a := range addresses[:len(genesis.Nodes)] {
			listed = append(listed, a.text())
		}
	}
	own := func(a address) bool {
		return slices.ContainsFunc(genesis.Nodes, func(n ledger.Node) bool { return n.ID == a.node && n.Association == config.Association })
	}
	rank := func(a address) int {
		switch {
		case a.text() == config.Prefer:
			return 0
		case own(a):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(addresses, func(a, b address) int { return cmp.Compare(rank(a), rank(b)) })
	return addresses, listed, nil
}

func parseAddress(text string, anyNode []pin, ofNode map[string]pin) (address, error) {
	a := address{hostPort: text, pins: anyNode}
	if id, rest, bound := strings.Cut(text, "="); bound && !isSocket(text) {
		p, ok := ofNode[id]
		if !ok {
			return address{}, fmt.Errorf("address %.100q: the genesis has no node %.40q", text, id)
		}
		a = address{node: id, hostPort: rest, pins: []pin{p}}
	}
	if a.hostPort, a.socket = split(a.hostPort); a.socket == "" && !isHostPort(a.hostPort) {
		return address{}, fmt.Errorf("address %.100q is not host:port, id=host:port or unix:/path", text)
	}
	return a, nil
}

// ofGenesis gives one address for each node, where it is known to be now, and after those
// the ones of the genesis that differ.
func ofGenesis(genesis *ledger.Genesis, known map[string]string, ofNode map[string]pin) []address {
	var now, before []address
	for _, n := range genesis.Nodes {
		founding := address{node: n.ID, hostPort: n.ClientAddress, pins: []pin{ofNode[n.ID]}}
		if at := known[n.ID]; isSound(at) && at != n.ClientAddress {
			now = append(now, address{node: n.ID, hostPort: at, pins: founding.pins})
			before = append(before, founding)
		} else {
			now = append(now, founding)
		}
	}
	return append(now, before...)
}

func isHostPort(s string) bool {
	at := strings.LastIndexByte(s, ':')
	return at > 0 && at < len(s)-1
}

// isSound tells whether an address that a node gave can be one: it must not keep a client
// from starting.
func isSound(s string) bool {
	host, port, err := net.SplitHostPort(s)
	number, notNumber := strconv.ParseUint(port, 10, 16)
	return err == nil && notNumber == nil && number > 0 && host != "" && len(host) <= hostBytesMax &&
		!strings.ContainsFunc(host, func(r rune) bool {
			return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("-.:_", r))
		})
}

// hostBytesMax is the length of the longest name in DNS.
const hostBytesMax = 253
