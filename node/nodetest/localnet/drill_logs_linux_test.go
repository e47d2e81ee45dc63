package localnet_test

import (
	"bytes"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// collector reads a node's output from a pipe, and appends that output to the node's log.
type collector struct {
	node      *localnet.Node
	isBlocked atomic.Bool

	mu   sync.Mutex
	pipe int // the end for reading, which never blocks
}

// filler takes up the room in a pipe, and stays out of the log.
var filler = []byte{0}

// collect empties the pipe, unless the collector is blocked.
func (c *collector) collect() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for buffer := make([]byte, 64<<10); !c.isBlocked.Load(); {
		n, _ := syscall.Read(c.pipe, buffer) // it fails if the pipe is empty
		if n <= 0 {
			break
		}
		log, err := os.OpenFile(c.node.LogPath(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			return err
		}
		_, err = log.Write(bytes.ReplaceAll(buffer[:n], filler, nil))
		if err := errors.Join(err, log.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (l *life) installLogCollectors(nodes []*localnet.Node) {
	for _, node := range nodes {
		var ends [2]int
		l.must(syscall.Pipe2(ends[:], syscall.O_CLOEXEC))
		l.must(syscall.SetNonblock(ends[0], true))
		c := &collector{node: node, pipe: ends[0]}
		l.machines[node].collector, node.Output = c, os.NewFile(uintptr(ends[1]), "log pipe")
		ctx := l.ctx
		l.collecting.Go(func() {
			defer node.Output.Close()
			defer syscall.Close(c.pipe)
			for pass(ctx, drillPause) {
				if err := c.collect(); err != nil {
					l.t.Error(err)
				}
			}
		})
	}
}

// blockLogs stops the collectors of the leader and of other nodes, and fills their pipes. A restart of the last node
// then gives all nodes something to log.
func (l *life) blockLogs(nodes []*localnet.Node, count int) {
	const moreThanAPipe = 128 << 10
	nodes = l.leaderFirst(nodes)
	for _, node := range nodes[:count] {
		l.machines[node].collector.isBlocked.Store(true)
		l.collecting.Go(func() { _, _ = node.Output.Write(bytes.Repeat(filler, moreThanAPipe)) }) // it fails when the life ends
	}
	l.restartUnlessAway(nodes[2])
}

// readLog returns all that a node has logged, and false if its operator cannot read the newest lines.
func (l *life) readLog(node *localnet.Node) (log []byte, isComplete bool) {
	c := l.machines[node].collector
	if c != nil {
		l.must(c.collect())
	}
	log, _ = node.Log() // a node that has never run has no log
	return log, c == nil || !c.isBlocked.Load()
}
