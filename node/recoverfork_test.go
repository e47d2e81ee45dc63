package node

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
)

// twoHistories is a fork that no node has noticed. All nodes are stopped.
type twoHistories struct {
	*cluster
	chosen, other           *member
	chosenFinal, otherFinal store.Final
}

// forkByImage makes two final histories, in each of which so many dealers are admitted. An admission has an opening.
func forkByImage(t *testing.T, chosenLength, otherLength int) twoHistories {
	c := serveInParallel(t)
	restored := c.members[0]
	f := twoHistories{cluster: c, chosen: c.members[1], other: c.members[2]}
	c.awaitSettled(3, c.members...)
	c.stop(f.other)
	c.stop(restored)
	putBack := c.takeImage(restored)
	write := func(with *member, length int) store.Final {
		c.startWithoutWaiting(restored)
		for i := range length {
			c.dealer(with, fmt.Sprint(with.id(), " dealer ", i))
			c.awaitFinal(with.running.Replica().Size(), with)
		}
		final, _ := with.running.store.Final()
		c.stop(with)
		c.stop(restored)
		return final
	}
	f.chosenFinal = write(f.chosen, chosenLength)
	putBack()
	c.startWithoutWaiting(f.other)
	f.otherFinal = write(f.other, otherLength)
	return f
}

// changeLedger opens the ledger of a stopped node.
func changeLedger(t *testing.T, m *member, change func(*store.Store)) {
	s, err := store.Open(filepath.Join(m.config.DataDir, datadir.LedgerFolder), store.Options{})
	must(t, err)
	change(s)
	must(t, s.Close())
}

// takeOtherLog leaves the chosen node as release 0.7.0 did after the other leader had reached it: without a marker.
func (f twoHistories) takeOtherLog(t *testing.T, apply bool) {
	raftDir := filepath.Join(f.chosen.config.DataDir, datadir.RaftFolder)
	must(t, os.RemoveAll(raftDir))
	must(t, os.CopyFS(raftDir, os.DirFS(filepath.Join(f.other.config.DataDir, datadir.RaftFolder))))
	if !apply {
		return
	}
	changeLedger(t, f.chosen, func(s *store.Store) {
		log, err := consensus.OpenSalvage(raftDir)
		must(t, err)
		if err := log.Apply(replica.NewMachine(s), s.Position()); !errors.Is(err, consensus.ErrDiverged) {
			must(t, err)
		}
		must(t, log.Close())
	})
}

func (f twoHistories) prepare(t *testing.T, request offline.RecoveryRequest) (*offline.RecoveryPlan, error) {
	request.Now = time.Now()
	return offline.PrepareRecovery(t.Context(), f.chosen.config, request)
}

func receiptFile(t *testing.T, final store.Final) []string {
	path := filepath.Join(t.TempDir(), "receipt")
	must(t, os.WriteFile(path, final.Note, 0o600))
	return []string{path}
}

func TestRecoveryAfterForkKeepsOneHistory(t *testing.T) {
	suitetest.NeedLong(t)
	for _, length := range []struct{ chosen, other int }{{3, 1}, {2, 2}, {1, 5}} {
		t.Run(fmt.Sprintf("%d entries against %d", length.chosen, length.other), func(t *testing.T) {
			f := forkByImage(t, length.chosen, length.other)
			wantRefusal := func(when string, request offline.RecoveryRequest) {
				t.Helper()
				if plan, err := f.prepare(t, request); !errors.Is(err, offline.ErrShowsFork) {
					t.Errorf("%s: %+v, %v", when, plan, err)
				}
			}
			if length.chosen == length.other {
				wantRefusal("with a folder of each history", offline.RecoveryRequest{Folders: []string{f.other.config.DataDir}})
			}
			f.takeOtherLog(t, false)
			wantRefusal("with the other history in the raft log", offline.RecoveryRequest{})
			f.takeOtherLog(t, true)
			wantRefusal("with the other history applied", offline.RecoveryRequest{})
			if _, err := offline.Rejoin(f.chosen.config, true, rand.Reader); !errors.Is(err, offline.ErrShowsFork) {
				t.Errorf("rejoin with the mixed ledger: %v", err)
			}
			if _, err := f.prepare(t, offline.RecoveryRequest{Fork: true, Checkpoints: receiptFile(t, f.otherFinal)}); err == nil {
				t.Error("a receipt of the other history was taken")
			}

			plan, err := f.prepare(t, offline.RecoveryRequest{Fork: true, Checkpoints: receiptFile(t, f.chosenFinal)})
			must(t, err)
			want := f.chosenFinal
			if plan.Record.Size != want.Size || [32]byte(plan.Record.Root) != want.Root || plan.Dropped != plan.From.Size-want.Size || plan.Lost != 0 {
				t.Errorf("%+v, want the final checkpoint %s", plan, want.Checkpoint)
			}
			if length.other > length.chosen && plan.Dropped == 0 {
				t.Error("the node had applied nothing of the longer history")
			}
			rebuilt, err := store.Open(filepath.Join(datadir.RecoveredDir(f.chosen.config), datadir.LedgerFolder), store.Options{ReadOnly: true})
			must(t, err)
			defer rebuilt.Close()
			snapshot := rebuilt.Snapshot()
			defer snapshot.Close()
			if openings, err := snapshot.Openings(want.Size - 1); len(openings) != 1 {
				t.Errorf("the last dealer's name: %v, %v", openings, err)
			}
		})
	}
}

// A node can stop between signing a checkpoint and learning that the checkpoint is final.
func TestRecoveryAfterForkGoesUpToAReceipt(t *testing.T) {
	suitetest.NeedLong(t)
	c := serveInParallel(t)
	m := c.members[1]
	c.awaitSettled(3, c.members...)
	c.stop(m)
	c.dealer(c.members[0], "dealer")
	c.awaitFinal(c.members[0].running.Replica().Size(), c.members[0])
	receipt, _ := c.members[0].running.store.Final()
	c.stop(c.members[0])
	changeLedger(t, m, func(s *store.Store) {
		log, err := consensus.OpenSalvage(filepath.Join(c.members[0].config.DataDir, datadir.RaftFolder))
		must(t, err)
		must(t, log.Commands(s.Position().Index+1, func(command consensus.Command) (err error) {
			if size, _ := s.Head(); size < receipt.Size {
				at := s.Position()
				at.Index, at.Term = command.Index, command.Term
				_, err = replica.NewMachine(s).Apply(at, []consensus.Command{command})
			}
			return err
		}))
		must(t, log.Close())
	})
	f := twoHistories{cluster: c, chosen: m}
	for dropped, receipts := range [][]string{receiptFile(t, receipt), nil} {
		plan, err := f.prepare(t, offline.RecoveryRequest{Fork: true, Checkpoints: receipts})
		must(t, err)
		if plan.Dropped != uint64(dropped) || plan.Kept != receipt.Size-plan.Dropped || plan.FinalSize != plan.Kept {
			t.Errorf("with the receipts %v: %+v", receipts, plan)
		}
	}
}

func TestFilesThatShowAFork(t *testing.T) {
	config := found(t).members[0].config
	must(t, os.Mkdir(filepath.Join(config.DataDir, datadir.EvidenceFolder), 0o700))
	for name, showsFork := range map[string]bool{
		datadir.StopFile: true,
		"evidence/other-history-9.0a0b0c0d.checkpoint": true,
		"evidence/final-differs-0a0b0c0d0e0f0102.txt":  true,
		"evidence/heads-differ-0a0b0c0d0e0f0102.json":  false,
	} {
		path := filepath.Join(config.DataDir, name)
		must(t, os.WriteFile(path, []byte("made up\n"), 0o600))
		if _, err := offline.PrepareRecovery(t.Context(), config, offline.RecoveryRequest{}); errors.Is(err, offline.ErrShowsFork) != showsFork {
			t.Errorf("%s: %v", name, err)
		}
		must(t, os.Remove(path))
	}
}
