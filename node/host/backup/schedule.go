package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	// replayMax is the size up to which a scheduled backup is replayed. An audit of more would compete with the node
	// for memory, so a larger backup is checked by its checksums, and replayed by restore.
	replayMax = 200_000
	// retryPause follows a failure, unless the period is shorter.
	retryPause = 15 * time.Minute
)

// Schedule makes, verifies and prunes the backups of a running node.
type Schedule struct {
	Series
	Every    time.Duration
	Keep     int // the newest backups that stay
	KeepDays int // on each of this many days, the last backup stays too

	DataDir string
	Store   *store.Store
	// HasRoom reports whether so many bytes may be written to a disk with that much free space and that size.
	HasRoom func(bytes, free, size uint64) bool
	Clock   func() time.Time
	// MayPrune is false while Clock may be wrong, because a wrong date expires the backups of all days. Default: true.
	MayPrune func() bool
	// MembersChangedAt returns the index of the last recovery or change of members. It may be nil.
	MembersChangedAt func() uint64

	mu      sync.Mutex
	state   State     // guarded by mu
	started time.Time // guarded by mu
	tried   time.Time
	stale   bool   // the last good backup is from before a repair while the node was stopped
	newest  string // the folder of the last good backup
}

// State says how the backups are doing.
type State struct {
	Good    time.Time // when the last good backup was begun
	Size    uint64    // its entries
	Problem error     // of the last attempt
	Overdue bool      // there has been no good backup for two periods
	// SharesDisk says that the last good backup is on the disk of the data folder, and would be lost with it.
	SharesDisk bool
}

// State may be called from any goroutine.
func (s *Schedule) State() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	state, since := s.state, s.state.Good
	if since.IsZero() {
		since = s.started
	}
	state.Overdue = !since.IsZero() && s.Clock().Sub(since) > 2*s.Every
	return state
}

// Step makes a backup if one is due, and reports whether it tried. Only one goroutine calls it.
func (s *Schedule) Step(ctx context.Context) (tried bool, err error) {
	now := s.Clock()
	if s.tried.IsZero() {
		s.resume(now)
	}
	state := s.State()
	isCurrent := now.Sub(state.Good).Abs() < s.Every && !s.stale && HasManifest(s.newest)
	hasJustFailed := state.Problem != nil && now.Sub(s.tried).Abs() < min(retryPause, s.Every)
	if isCurrent || hasJustFailed {
		return false, nil
	}
	s.tried = now
	m, err := s.make(ctx, now)
	if err == nil {
		state.Good, state.Size, s.stale, s.newest = now, m.Size, false, s.folder(now)
		state.SharesDisk = SameDisk(s.Dir, s.DataDir)
		if s.MayPrune == nil || s.MayPrune() {
			err = s.prune(s.Keep, s.KeepDays, now)
		}
	}
	if ctx.Err() != nil {
		return false, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state = State{Good: state.Good, Size: state.Size, Problem: err, SharesDisk: state.SharesDisk}
	return true, err
}

// resume takes the newest backup of an earlier run as the last good one. After a recovery, a change of members or an
// erasure, the next one is due at once. An ordinary restart makes none, because it would push out an older backup.
func (s *Schedule) resume(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.started, s.tried = now, now
	if all, err := s.List(); err == nil && len(all) > 0 {
		s.state.Good, s.state.Size = all[0].Made, all[0].Size
		s.state.SharesDisk = SameDisk(s.Dir, s.DataDir)
		size, _ := s.Store.Head()
		hasOldMembers := s.MembersChangedAt != nil && s.MembersChangedAt() >= all[0].Size
		s.newest = all[0].Dir
		s.stale = size < all[0].Size || hasOldMembers || !bytes.Equal(readInvitations(s.DataDir), readInvitations(all[0].Dir))
	}
}

// readInvitations returns nil if there are none, or they cannot be read.
func readInvitations(dir string) []byte {
	content, _ := os.ReadFile(filepath.Join(dir, datadir.RequestsFolder, "invitations.json"))
	return content
}

// make gives the backup its name only after it is verified.
func (s *Schedule) make(ctx context.Context, now time.Time) (*Manifest, error) {
	partial := filepath.Join(s.Dir, partialPrefix+s.Node)
	if err := errors.Join(os.MkdirAll(s.Dir, 0o700), os.RemoveAll(partial)); err != nil {
		return nil, err
	}
	defer os.RemoveAll(partial)
	if err := s.checkRoom(ctx); err != nil {
		return nil, err
	}
	aside, err := os.MkdirTemp(s.DataDir, datadir.BackupPrefix)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(aside) // or Serve does at the next start
	if err := s.Store.Checkpoint(filepath.Join(aside, datadir.LedgerFolder)); err != nil {
		return nil, err
	}
	m, err := write(ctx, aside, s.DataDir, partial, s.Node, nil)
	if err == nil {
		err = s.verify(ctx, partial, m)
	}
	if err == nil {
		err = s.add(partial, now)
	}
	return m, err
}

func (s *Schedule) verify(ctx context.Context, dir string, m *Manifest) error {
	if m.Size <= replayMax {
		_, genesis := s.Store.Genesis()
		_, err := Verify(ctx, dir, genesis, nil)
		return err
	}
	copied, err := Open(dir)
	if err != nil {
		return err
	}
	defer copied.Close()
	return errors.Join(copied.Scrub(ctx, 0), CheckFiles(ctx, dir))
}

// checkRoom keeps backups from filling a disk, which may be the ledger's own.
func (s *Schedule) checkRoom(ctx context.Context) error {
	const blockBytes = 4096 // a file takes whole blocks
	need := s.Store.DiskBytes()
	var files uint64
	err := mailbox.EachFile(ctx, filepath.Join(s.DataDir, datadir.MailFolder), func(file fs.DirEntry) error {
		if info, err := file.Info(); err == nil {
			need += (uint64(info.Size()) + blockBytes - 1) / blockBytes * blockBytes
			files++
		}
		return nil
	})
	if err != nil {
		return err
	}
	if !mailbox.HasRoomForFiles(s.Dir, files) {
		return fmt.Errorf("%s has too few free inodes for a backup of %d files; enlarge the disk, or keep fewer backups", s.Dir, files)
	}
	if free, size, err := store.DiskSpace(s.Dir); err == nil && !s.HasRoom(need, free, size) {
		return fmt.Errorf("%s has %d MiB free, too little for a backup of %d MiB and the reserve; free some space, or keep fewer backups", s.Dir, free>>20, need>>20)
	}
	return nil
}
