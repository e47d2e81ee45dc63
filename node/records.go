package node

import (
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/office/readlog"
)

// openRecords opens the record of reads and the members' activity. Neither can keep a node from starting.
func (n *Node) openRecords(clock func() time.Time) {
	if n.options.Private != nil { // a shop on its own has nobody else's trade
		return
	}
	n.reads = readlog.New(datadir.RecordsDir(n.config), clock, n.logger)
	n.every(readlog.FlushEvery, n.reads.Flush)
	if n.config.Follow != "" {
		return
	}
	var err error
	if n.memberLog, err = memberlog.Open(datadir.RecordsDir(n.config)); err != nil {
		n.logger.Error("failed to read the members' activity; none is noted until the node restarts", "error", err)
	}
	n.every(memberlog.FlushEvery, n.flushActivity)
}

func (n *Node) flushActivity() {
	if n.memberLog == nil {
		return
	}
	if err := n.memberLog.Flush(); err != nil {
		n.logger.Warn("failed to save the members' activity", "error", err)
	}
}

// recordedBackups puts each copy that the backup socket hands out into the record of reads.
type recordedBackups struct{ node *Node }

// Checkpoint implements backup.Checkpointer.
func (b recordedBackups) Checkpoint(dir string) error {
	if err := b.node.store.Checkpoint(dir); err != nil {
		return err
	}
	size, _ := b.node.store.Head()
	b.node.reads.Note(readlog.Read{Reader: readlog.Reader{Kind: readlog.Operator}, What: "backup", To: size})
	return nil
}
