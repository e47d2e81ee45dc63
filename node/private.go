package node

import (
	"context"
	"net"

	"github.com/custodyledger/custodyledger/node/host/backup"
)

// privateLogFileBytes is enough for the writes of one business.
const privateLogFileBytes = 4 << 20

// logFileBytes returns the size of the write-ahead files of raft and the store, or 0 for their defaults.
func (o Options) logFileBytes() int {
	if o.Private != nil {
		return privateLogFileBytes
	}
	return o.LogFileBytes
}

var privateAddress = &net.UnixAddr{Net: "unix", Name: "private"}

// operatorListener makes its connections count as those of the operator's socket.
type operatorListener struct{ net.Listener }

func (l operatorListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return operatorConn{conn}, nil
}

type operatorConn struct{ net.Conn }

func (operatorConn) RemoteAddr() net.Addr { return privateAddress }

// deafListener is the peer port of a node without peers.
type deafListener struct {
	closed <-chan struct{}
	close  func()
}

func newDeafListener() deafListener {
	ctx, cancel := context.WithCancel(context.Background())
	return deafListener{ctx.Done(), cancel}
}

func (l deafListener) Accept() (net.Conn, error) {
	<-l.closed
	return nil, net.ErrClosed
}

func (l deafListener) Close() error {
	l.close()
	return nil
}

func (deafListener) Addr() net.Addr { return privateAddress }

// Snapshot writes a backup of the ledger alone into a new folder on the data folder's file system.
func (n *Node) Snapshot(ctx context.Context, to string) error {
	return backup.Snapshot(ctx, n.store, to, n.name)
}
