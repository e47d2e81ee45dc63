package consensus

import (
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
)

// cloneTimeout delays the start of a node for each of its own addresses that it cannot reach.
const cloneTimeout = time.Second

// refuseClone fails if this server is already running, either at the node's current address or at the address with
// which this data folder last started. Otherwise it stores the current address for the next start.
func (s startup) refuseClone() error {
	address, err := s.Peers.config.Address(s.Server.Node)
	if err != nil {
		address = "" // a node may run without knowing its own
	}
	last, err := s.stable.Get(keyAddress)
	if err != nil && !raftlog.IsNotFound(err) {
		return fmt.Errorf("consensus: read the address of the last start: %w", err)
	}
	if err := s.refuseCloneAt(string(last)); err != nil || address == string(last) {
		return err
	}
	if err := s.refuseCloneAt(address); err != nil {
		return err
	}
	return s.stable.Set(keyAddress, []byte(address))
}

// refuseCloneAt dials this server's own id at an address. Raft is not running in this process yet, so only another
// process can accept the call.
func (s startup) refuseCloneAt(address string) error {
	if address == "" {
		return nil
	}
	layer := newRaftLayer(s.Peers, s.Server, s.Cluster)
	layer.addresses = func(string) ([]string, error) { return []string{address}, nil }
	conn, err := layer.connect(s.Server, cloneTimeout)
	if err != nil {
		return nil
	}
	defer conn.Close()
	return fmt.Errorf("consensus: server %s is already running at %s, and this data folder is a copy of its own; %w",
		s.Server, conn.RemoteAddr(), ErrRunsElsewhere)
}
