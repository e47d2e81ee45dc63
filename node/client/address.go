package client

import (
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
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/contract"
)

// address is one place to connect to and the TLS keys that may answer there.
type address struct {
	node     string // that alone may answer; "" for any
	hostPort string
	socket   string // path of a Unix socket, instead of hostPort
	pins     []pin
	dialer   *dialer // nil unless Config.Dial is set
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
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(contract.AnswerBytesMax)),
		grpc.WithDisableServiceConfig(),
		grpc.WithUserAgent(userAgent),
	}, more...)
	target := a.hostPort
	if a.dialer != nil || selfkept.Is(target) {
		options = append(options, grpc.WithContextDialer(a.dialer.connect))
	} else if a.socket != "" {
		target = "localhost"
		options = append(options, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", a.socket)
		}))
	}
	return grpc.NewClient("passthrough:///"+target, append(options, contract.WithRulesVersion())...)
}

// parseAddresses reads Config.Addresses. Their pins are left to addressesOf.
func parseAddresses(texts []string, isNode func(id string) bool) (addresses []address, err error) {
	for _, text := range texts {
		a := address{hostPort: text}
		if id, rest, bound := strings.Cut(text, "="); bound && !isSocket(text) {
			if !isNode(id) {
				return nil, fmt.Errorf("address %.100q: the genesis has no node %.40q; for a node that joined later, give host:port alone", text, id)
			}
			a = address{node: id, hostPort: rest}
		}
		if a.hostPort, a.socket = split(a.hostPort); a.socket == "" && !isHostPort(a.hostPort) {
			return nil, fmt.Errorf("address %.100q is not host:port, id=host:port or unix:/path", text)
		}
		addresses = append(addresses, a)
	}
	return addresses, nil
}

// addressesOf pins the given addresses to the keys of today's nodes. If none are given, it
// gives one for each node, where it is known to be now, and then the recorded ones that differ.
func addressesOf(nodes []ledger.PolicyNode, given []address, known map[string]string) []address {
	addresses := slices.Clone(given)
	if len(given) == 0 {
		var recorded []address
		for _, n := range nodes {
			a := address{node: n.ID, hostPort: n.ClientAddress}
			if at := known[n.ID]; isSound(at) && at != n.ClientAddress {
				recorded = append(recorded, a)
				a.hostPort = at
			}
			addresses = append(addresses, a)
		}
		addresses = append(addresses, recorded...)
	}
	for i, a := range addresses {
		for _, n := range nodes {
			if a.node == "" || a.node == n.ID {
				addresses[i].pins = append(addresses[i].pins, n.TLSKey)
			}
		}
	}
	return addresses
}

// preferred puts one address first, and then those of one node.
func preferred(addresses []address, text, node string) []address {
	rank := func(a address) int {
		switch {
		case a.text() == text:
			return 0
		case a.node == node && node != "":
			return 1
		}
		return 2
	}
	slices.SortStableFunc(addresses, func(a, b address) int { return rank(a) - rank(b) })
	return addresses
}

func (a address) equal(b address) bool {
	return a.node == b.node && a.text() == b.text() && slices.Equal(a.pins, b.pins)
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
