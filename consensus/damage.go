package consensus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
)

// The background check reads scrubStepBytes every scrubStepPause, 1 MiB a second, and
// rests between passes. A log of the greatest size takes 22 minutes.
const (
	scrubStepBytes = 256 << 10
	scrubStepPause = time.Second / 4
	scrubRest      = 30 * time.Second
	// newestSteps, 64 MiB, is as far back as most passes read. Older entries are
	// seldom needed, and reading them all takes seconds.
	newestSteps = 256
	// startSteps, 8 MiB, is as far back as a start reads. The node serves nobody meanwhile, and every entry is
	// checked again whenever it is used.
	startSteps = 32
	// wholeEvery is which passes read everything, from the first on: about one in an hour.
	wholeEvery = 32
	// scrubEntryBytesMin is what a small entry counts for: reading it costs a page.
	scrubEntryBytesMin = 4 << 10
)

// withChecksums returns entries as they go to disk. Neither bbolt nor raft-wal checks
// what it reads, so each has a checksum in Extensions.
func withChecksums(entries []*raft.Log) []*raft.Log {
	stored := make([]*raft.Log, len(entries))
	for i, entry := range entries {
		stored[i] = new(*entry)
		stored[i].Extensions = entryChecksum(entry)
	}
	return stored
}

// entryChecksum is the CRC-32C of: index u64 | term u64 | type u8 | data.
func entryChecksum(entry *raft.Log) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, 17), entry.Index)
	b = append(binary.BigEndian.AppendUint64(b, entry.Term), byte(entry.Type))
	return binary.BigEndian.AppendUint32(b[:0], crc32.Update(crc32.Checksum(b, castagnoli), castagnoli, entry.Data))
}

// readChecked reads an entry from disk. An error is raft.ErrLogNotFound or wraps
// ErrStateLost.
func readChecked(disk raft.LogStore, index uint64, entry *raft.Log) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // bbolt follows damaged offsets out of its mapping
	defer raftlog.RecoverDamage("the raft log", &err)
	*entry = raft.Log{}
	if err = disk.GetLog(index, entry); errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	if err == nil {
		err = checkEntry(index, entry)
	}
	if err != nil {
		return raftlog.DamagedEntry(index, err)
	}
	entry.Extensions = nil
	return nil
}

// checkEntry verifies an entry's index, term and checksum. An entry that an older version wrote has no checksum,
// and is checked by decoding its contents.
func checkEntry(index uint64, entry *raft.Log) (err error) {
	switch {
	case entry.Index != index || entry.Term == 0:
		err = fmt.Errorf("it reads as entry %d of term %d", entry.Index, entry.Term)
	case len(entry.Extensions) > 0:
		if !bytes.Equal(entry.Extensions, entryChecksum(entry)) {
			err = errors.New("it does not match its checksum")
		}
	case entry.Type == raft.LogCommand:
		_, err = decodeCommand(entry.Data)
	case entry.Type == raft.LogConfiguration:
		_, err = decodeMembers(entry.Data)
	case entry.Type != raft.LogNoop && entry.Type != raft.LogBarrier || len(entry.Data) > 0:
		err = fmt.Errorf("it has type %d and %d bytes", entry.Type, len(entry.Data))
	}
	return err
}

// checkLog reads the stored entries, newest first. After each scrubStepBytes it asks whether to go on.
func checkLog(disk raft.LogStore, goOn func(steps int) bool) (err error) {
	defer raftlog.RecoverDamage("the raft log", &err)
	first, last, err := raftlog.Span(disk)
	if err != nil {
		return err
	}
	for index, read, steps := last, 0, 0; index >= first && first > 0; index-- {
		var entry raft.Log
		if err := readChecked(disk, index, &entry); err != nil && !errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
		for read += max(len(entry.Data), scrubEntryBytesMin); read >= scrubStepBytes; read -= scrubStepBytes {
			if steps++; !goOn(steps) {
				return nil
			}
		}
	}
	return nil
}

// CheckStopped returns the error with which Start would refuse a stopped server's files, and changes nothing.
// Of the configuration, it needs Server, Cluster, Mode, Dir and Ledger.
func CheckStopped(c Config) error {
	err := checkStopped(c)
	if errors.Is(err, raftlog.ErrReadOnly) { // Start would write at this point, and has found nothing wrong up to there
		return nil
	}
	return err
}

func checkStopped(c Config) error {
	disk, err := raftlog.OpenReadOnly(c.Dir)
	if err != nil {
		return err
	}
	defer disk.Close()
	if err := checkLog(disk.Logs, func(steps int) bool { return steps < startSteps }); err != nil {
		return err
	}
	if c.Ledger.Position().Cluster != c.Cluster { // the ledger has not followed this cluster, so it proves no loss
		return nil
	}
	log, err := newRaftLog(disk.Logs, new(raftView), watchdog{limit: time.Hour, fatal: func(error) {}})
	if err != nil {
		return err
	}
	return startup{c, log, &voteStore{StableStore: disk.Stable, log: log}}.prepare(&pointerStore{cluster: c.Cluster, ledger: c.Ledger}, nil)
}

// scrubLoop finds damage before a follower needs the entry.
func (n *Node) scrubLoop() {
	pause := func(d time.Duration) bool {
		wait(n.ctx, d)
		return n.ctx.Err() == nil
	}
	for pass := 0; pause(scrubRest); pass++ {
		err := checkLog(n.log.disk, func(steps int) bool {
			return (pass%wholeEvery == 0 || steps < newestSteps) && pause(scrubStepPause)
		})
		if n.log.failed("check the raft log", err) != nil {
			return
		}
	}
}

// explainRejoin adds to ErrStateLost which nodes a rejoin depends on. Without them it
// waits, because only they know what this node has forgotten.
func (c Config) explainRejoin(err error) error {
	if !errors.Is(err, ErrStateLost) || c.Nodes == nil {
		return err
	}
	nodes := c.Nodes()
	needed := len(nodes)/2 + 1
	others := slices.DeleteFunc(nodes, func(node string) bool { return node == c.Server.Node })
	if needed > len(others) {
		return err
	}
	return fmt.Errorf("%w. Writes and the rejoin need %d of the other nodes (%s) to be running: bring back any that are down",
		err, needed, strings.Join(others, ", "))
}
