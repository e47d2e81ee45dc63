package node

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

// mountEmptyDisk puts a new file system in the place of a stopped node's data.
func (c *cluster) mountEmptyDisk(m *member) {
	dir := m.config.DataDir
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=1g"); err != nil {
		suitetest.Missing(c.tb, "no file system can be mounted here: %v", err)
	}
	c.tb.Cleanup(func() {
		c.stop(m)
		must(c.tb, syscall.Unmount(dir, syscall.MNT_DETACH))
	})
	must(c.tb, os.Mkdir(filepath.Join(dir, "lost+found"), 0o700))
}

func TestDataFolderIsAMountPoint(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := found(t)
	for _, m := range c.members {
		m.config.LocalReads = false
		c.mountEmptyDisk(m)
		must(t, os.Remove(filepath.Join(m.config.IdentityDir, identity.FoundedFile)))
		must(t, datadir.Found(m.config))
	}
	c.start(c.members...)
	first := c.members[0]
	eventually(t, func() error {
		if rejection := c.resolve(first, version2, false, c.members...); rejection != nil {
			return rejection
		}
		return nil
	})
	dealer := c.dealer(first, "dealer")
	c.awaitSettled(3, c.members...)
	saved := t.TempDir()
	_, err := offline.Backup(t.Context(), first.config, saved, nil)
	must(t, err)
	for _, m := range c.members {
		c.stop(m)
		c.mountEmptyDisk(m)
	}

	_, _, err = offline.Restore(t.Context(), first.config, offline.RestoreRequest{From: saved, Random: rand.Reader})
	must(t, err)
	_, err = offline.Rejoin(c.members[1].config, false, rand.Reader)
	must(t, err)
	request := offline.RecoveryRequest{Keep: []string{"node-1", "node-2"}, Now: time.Now()}
	plan, err := offline.PrepareRecovery(t.Context(), first.config, request)
	must(t, err)
	// Release 4e1d08d prepared beside the data folder, and then failed to begin.
	must(t, os.CopyFS(first.config.DataDir+".recovered", os.DirFS(datadir.RecoveredDir(first.config))))
	must(t, os.RemoveAll(datadir.RecoveredDir(first.config)))
	record := filepath.Join(t.TempDir(), "recovery.txt")
	must(t, os.WriteFile(record, c.vote(plan.Resolution, false, c.members...).File(), 0o600))
	for _, m := range c.members {
		must(t, offline.BeginRecovery(m.config, record, rand.Reader))
	}
	c.start(c.members...)
	c.stone(first, dealer)
	c.awaitSettled(3, c.members...)
	if beside, _ := filepath.Glob(first.config.DataDir + ".*"); len(beside) > 0 {
		t.Errorf("on the parent's disk: %v", beside)
	}
	if !nodefile.Exists(filepath.Join(first.config.DataDir, "before-cluster-2", datadir.ServerFile)) {
		t.Error("the former content was not kept")
	}
}
