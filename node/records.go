package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/node/backup"
	"github.com/custodyledger/custodyledger/node/internal/memberlog"
	"github.com/custodyledger/custodyledger/node/internal/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// recordsDir has the record of reads and the members' activity. No other node has them, so they lie beside the
// requests for admission, which backups include and a recovery keeps.
func (c Config) recordsDir() string { return filepath.Join(c.DataDir, backup.RequestsFolder) }

// openRecords opens the record of reads and the members' activity. Neither can keep a node from starting.
func (n *Node) openRecords(clock func() time.Time) {
	if n.private != nil { // a shop on its own has nobody else's trade
		return
	}
	n.reads = readlog.New(n.config.recordsDir(), clock, n.logger)
	n.every(readlog.FlushEvery, n.reads.Flush)
	if n.config.Follow != "" {
		return
	}
	var err error
	if n.memberLog, err = memberlog.Open(n.config.recordsDir()); err != nil {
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

// SavedReads is OperationsService.ListReads for the data folder of a node or a follower, which need not run.
func (c Config) SavedReads(day string) (*custodyv1.ListReadsResponse, error) {
	if _, err := os.Stat(c.DataDir); err != nil {
		return nil, err
	}
	return readlog.New(c.recordsDir(), time.Now, slog.New(slog.DiscardHandler)).Day(day)
}
