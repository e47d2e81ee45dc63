package localnet

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
)

const (
	portFirst = 10_000
	// portLast is below what the kernels in use hand out by themselves.
	portLast = 32_767
	// portBlock ports belong to the process that listens on the first of them.
	portBlock = 32
	// portTries bounds the search; a machine with that many ports in use is not
	// one to run nodes on.
	portTries = 1_000
)

// own are the ports of this process that were not handed out yet. Other processes that
// run nodes this way leave them alone, also while the node that has one is down.
var own struct {
	mu         sync.Mutex
	claims     []net.Listener // the first of each block, held until the process ends
	next, last int
}

// ownPort gives a port that no other process like this one takes; 0 if all are taken.
func ownPort(last int) int {
	own.mu.Lock()
	defer own.mu.Unlock()
	for range portTries {
		if own.next < own.last {
			break
		}
		first := portFirst + portBlock*rand.IntN((last-portFirst+1)/portBlock)
		if claim, err := net.Listen("tcp", loopback(first)); err == nil {
			own.claims = append(own.claims, claim)
			own.next, own.last = first+1, first+portBlock
		}
	}
	if own.next >= own.last {
		return 0
	}
	own.next++
	return own.next - 1
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// held is a port that is listened on until the process it is for starts.
//
// Ports are taken from below the range that the kernel gives to outgoing
// connections: in there, a node that dials a peer that is down can be given
// the peer's own port as its source, is then connected to itself, and holds
// the port when the peer wants to come back.
type held struct {
	listener net.Listener
	address  string
}

// hold listens on count free ports of the loopback address.
func hold(count int) ([]*held, error) {
	last := min(portLast, ephemeralFirst()-1)
	if last < portFirst+portBlock {
		return nil, fmt.Errorf("the kernel gives ports from %d on to outgoing connections; none is left above %d", last+1, portFirst)
	}
	var all []*held
	for range portTries {
		if len(all) == count {
			return all, nil
		}
		port := ownPort(last)
		if port == 0 {
			break
		}
		address := loopback(port)
		if listener, err := net.Listen("tcp", address); err == nil {
			all = append(all, &held{listener: listener, address: address})
		}
	}
	release(all)
	return nil, errors.New("no free port found on 127.0.0.1")
}

// FreeAddress returns a loopback address for a node that the caller starts. No other caller in any process gets it
// while this process runs, even if that node is stopped.
func FreeAddress() (string, error) {
	ports, err := hold(1)
	if err != nil {
		return "", err
	}
	release(ports)
	return ports[0].address, nil
}

// release gives the port up for whoever binds it next. It may be called again.
func (h *held) release() {
	if h.listener != nil {
		h.listener.Close()
		h.listener = nil
	}
}

func release(all []*held) {
	for _, h := range all {
		h.release()
	}
}

// ephemeralFirst is the first port that the kernel hands out by itself.
func ephemeralFirst() int {
	const rfc6335 = 49_152 // where it is on systems without the file
	b, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if err != nil {
		return rfc6335
	}
	fields := strings.Fields(string(b))
	if len(fields) != 2 {
		return rfc6335
	}
	first, err := strconv.Atoi(fields[0])
	if err != nil {
		return rfc6335
	}
	return first
}
