package consensus

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

// changedKeyGrace is how long connections outlive a change of their node's key. Over them
// the node hears that its own change is committed.
const changedKeyGrace = time.Second

// pins are the keys of today's nodes, and the connections that were let in by them.
type pins struct {
	mu    sync.Mutex
	keys  map[string]KeyHash
	conns map[*pinnedConn]struct{}
}

// pinnedConn is a TCP connection whose other end has shown, or is about to show, a key.
type pinnedConn struct {
	net.Conn
	pins   *pins
	dialed string // the address; empty if the other end has dialed
	node   string // node and key are guarded by pins.mu
	key    KeyHash
}

func (c *pinnedConn) Close() error {
	c.pins.mu.Lock()
	delete(c.pins.conns, c)
	c.pins.mu.Unlock()
	return c.Conn.Close()
}

// SetKeys replaces the pinned keys, and ends the connections that they would not let in.
func (p *Peers) SetKeys(keys map[string]KeyHash) {
	p.pins.mu.Lock()
	defer p.pins.mu.Unlock()
	p.pins.keys = keys
	for c := range p.pins.conns {
		switch key, member := keys[c.node]; {
		case !member:
			c.Conn.Close()
		case key != c.key:
			time.AfterFunc(changedKeyGrace, func() { c.Conn.Close() })
		default:
			continue
		}
		delete(p.pins.conns, c)
	}
}

// CloseDetours ends the connections that this node made to an address that it would no longer try. Whoever named a
// false address may be relaying such a connection, and could cut it at any moment.
func (p *Peers) CloseDetours() {
	p.pins.mu.Lock()
	defer p.pins.mu.Unlock()
	for c := range p.pins.conns {
		if c.dialed == "" {
			continue
		}
		if addresses, err := p.addresses(c.node); err == nil && !slices.Contains(addresses, c.dialed) {
			c.Conn.Close()
			delete(p.pins.conns, c)
		}
	}
}

func (p *pins) keyOf(node string) (KeyHash, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	key, ok := p.keys[node]
	return key, ok
}

// identify names the node at the other end by its key. Given the connection, it also
// watches it for SetKeys.
func (p *pins) identify(s tls.ConnectionState, c *pinnedConn) (string, error) {
	if len(s.PeerCertificates) == 0 {
		return "", errors.New("consensus: the other end showed no key")
	}
	key := HashKey(s.PeerCertificates[0])
	p.mu.Lock()
	defer p.mu.Unlock()
	for node, pinned := range p.keys {
		if pinned != key {
			continue
		}
		if c != nil {
			c.node, c.key, p.conns[c] = node, key, struct{}{}
		}
		return node, nil
	}
	return "", fmt.Errorf("consensus: the key %x is not pinned", key)
}
