package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// flipInFile flips a bit in every copy of a word, in place, and reports whether there was one.
func flipInFile(t *testing.T, path, word string) (found bool) {
	t.Helper()
	content, readErr := os.ReadFile(path)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err := errors.Join(readErr, err); err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for at := bytes.Index(content, []byte(word)); at >= 0; at = bytes.Index(content, []byte(word)) {
		content[at] ^= 1
		if _, err := file.WriteAt(content[at:at+1], int64(at)); err != nil {
			t.Fatal(err)
		}
		found = true
	}
	return found
}

// A leader finds a flipped bit in its real files although nobody asks for the entry. It
// falls silent, does not start again, and says which entry it is and who has to be up.
func TestDamagedNodeNeitherLeadsNorVotes(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for word, pattern := range map[string]string{"before": raftlog.StoreFile, "journaled": raftlog.WALDir + "/*.wal"} {
		t.Run(pattern, func(t *testing.T) {
			overWires(t, func(t *testing.T, c *realCluster, _ *wires) {
				ended := make(chan error, len(c.members))
				c.adjust = func(config *Config) {
					config.Fatal = func(err error) { ended <- err }
					config.Nodes = func() []string { return []string{"joined", config.Server.Node, "later"} }
				}
				index := map[string]uint64{"before": c.leader().ledger.Position().Index}
				for _, m := range c.members { // which moves all entries to raft.db
					m.node.Shutdown()
					c.start(m, ModeRun)
				}
				c.replicate("journaled")
				sick := c.leader()
				index["journaled"] = sick.ledger.Position().Index
				if paths, _ := filepath.Glob(filepath.Join(sick.dir, pattern)); len(paths) != 1 || !flipInFile(t, paths[0], word) {
					t.Fatalf("the entry is not in %v", paths)
				}
				c.until("end of the process", func() bool { return len(ended) > 0 })
				c.until("other leader", func() bool { return c.leader() != sick })
				sick.node.Shutdown()
				_, again := Start(c.config(sick, ModeRun))
				for _, err := range []error{<-ended, again} {
					if !errors.Is(err, ErrStateLost) || !strings.Contains(err.Error(), fmt.Sprintf("raft entry %d ", index[word])) ||
						!strings.Contains(err.Error(), "need 2 of the other nodes (joined, later)") {
						t.Errorf("entry %d is damaged: %v", index[word], err)
					}
				}
			})
		})
	}
}

func TestEveryFieldOfAStoredEntryIsChecked(t *testing.T) {
	old := &raft.Log{Index: 7, Term: 2, Data: encodeBatch([]byte("command"))}
	for version, whole := range map[string]*raft.Log{"older": old, "current": withChecksums([]*raft.Log{old})[0]} {
		for field, harm := range map[string]func(*raft.Log){
			"nothing": func(*raft.Log) {},
			"index":   func(e *raft.Log) { e.Index++ },
			"term":    func(e *raft.Log) { e.Term++ },
			"type":    func(e *raft.Log) { e.Type++ },
			"data":    func(e *raft.Log) { e.Data = bytes.Replace(e.Data, []byte("mm"), []byte("ml"), 1) },
		} {
			entry := *whole
			harm(&entry)
			passes := field == "nothing" || field == "term" && version == "older"
			if err := checkEntry(7, &entry); (err == nil) != passes {
				t.Errorf("%s version, damaged %s: %v", version, field, err)
			}
		}
	}
}

func TestCheckPausesAndFindsAMissingEntry(t *testing.T) {
	const perStep = scrubStepBytes / scrubEntryBytesMin
	dir := t.TempDir()
	store, err := raftboltdb.NewBoltStore(filepath.Join(dir, raftlog.StoreFile))
	if err == nil {
		err = errors.Join(store.StoreLogs(withChecksums(commands(1, 5*perStep))), store.DeleteRange(2*perStep, 2*perStep), store.Close())
	}
	disk, openErr := raftlog.Open(dir, 0, hclog.NewNullLogger(), func(err error) { t.Error(err) })
	if err := errors.Join(err, openErr); err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	if err := checkLog(disk.Logs, func(steps int) bool { return steps < 3 }); err != nil {
		t.Errorf("the newest three steps: %v", err)
	}
	pauses := 0
	err = checkLog(disk.Logs, func(int) bool { pauses++; return true })
	if !errors.Is(err, ErrStateLost) || pauses != 3 {
		t.Errorf("after %d pauses: %v", pauses, err)
	}
}
