package raftlog

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var errPower = errors.New("the power is gone")

// part is a log that is as strict as the WAL's library, and loses its power after
// so many writes.
type part struct {
	memDisk
	writes *int // left, of all parts
}

func (p part) begin() error {
	if *p.writes == 0 {
		return errPower
	}
	*p.writes--
	return nil
}

func (p part) StoreLogs(logs []*raft.Log) error {
	if _, last, _ := Span(p); last > 0 && logs[0].Index > last+1 {
		return fmt.Errorf("entry %d after %d", logs[0].Index, last)
	}
	if err := p.begin(); err != nil {
		return err
	}
	return p.memDisk.StoreLogs(logs)
}

func (p part) DeleteRange(first, last uint64) error {
	from, to, _ := Span(p)
	if first > from && last < to {
		return fmt.Errorf("a hole from %d to %d in %d to %d", first, last, from, to)
	}
	if err := p.begin(); err != nil {
		return err
	}
	return p.memDisk.DeleteRange(first, last)
}

// contents reads a whole log and fails if an index is missing.
func contents(t *testing.T, log raft.LogStore) map[uint64]string {
	t.Helper()
	first, last, err := Span(log)
	if err != nil {
		t.Fatal(err)
	}
	all := map[uint64]string{}
	for index := first; index <= last && last > 0; index++ {
		var l raft.Log
		if err := log.GetLog(index, &l); err != nil {
			t.Fatalf("entry %d of %d to %d: %v", index, first, last, err)
		}
		all[index] = string(l.Data)
	}
	return all
}

// Whatever raft asks for, and wherever the power goes, what is left has no gap, nothing
// that was neither there before nor after, and everything that was there before and after.
func TestTieredLogLosesNothing(t *testing.T) {
	for seed := range suitetest.Size[uint64](300, 3000) {
		random := rand.New(rand.NewPCG(seed, 1))
		ahead, store := newMemDisk(), newMemDisk()
		model := map[uint64]string{}
		next := uint64(1)
		for range 4 {
			writes := random.IntN(30)
			log, err := newTieredLog(part{ahead, &writes}, part{store, &writes}, walFileBytes, func(error) {})
			if err != nil && !errors.Is(err, errPower) {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if err != nil {
				continue
			}
			close(log.stop) // nothing moves by itself from here on
			<-log.done
			after := model
			for err == nil {
				model = after
				after, next, err = step(random, log, model, next)
			}
			if !errors.Is(err, errPower) {
				t.Fatalf("seed %d: %v", seed, err)
			}
			enough := 1 << 20
			reopened, err := newTieredLog(part{ahead, &enough}, part{store, &enough}, walFileBytes, func(err error) { t.Error(err) })
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if err := reopened.Close(); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			left := contents(t, reopened)
			for index, data := range left {
				if model[index] != data && after[index] != data {
					t.Fatalf("seed %d: entry %d is %q, it was %q and was to be %q", seed, index, data, model[index], after[index])
				}
			}
			for index, data := range model {
				if after[index] == data && left[index] != data {
					t.Fatalf("seed %d: entry %d is lost", seed, index)
				}
			}
			model, next = left, 1
			for index := range left {
				next = max(next, index+1)
			}
		}
	}
}

// step does something that raft does, and gives what the log is to hold then.
func step(random *rand.Rand, log *tieredLog, model map[uint64]string, next uint64) (map[uint64]string, uint64, error) {
	first := next
	for index := range model {
		first = min(first, index)
	}
	after := make(map[uint64]string, len(model))
	for index, data := range model {
		after[index] = data
	}
	remove := func(from, to uint64) error {
		for index := from; index <= to; index++ {
			delete(after, index)
		}
		return log.DeleteRange(from, to)
	}
	kind := random.IntN(10)
	if len(model) == 0 && kind > 5 {
		kind = 0
	}
	switch {
	case kind < 4:
		var logs []*raft.Log
		for range 1 + random.IntN(4) {
			l := &raft.Log{Index: next, Term: 1, Data: fmt.Appendf(nil, "%d %x", next, random.Uint32())}
			logs, after[next], next = append(logs, l), string(l.Data), next+1
		}
		return after, next, log.StoreLogs(logs)
	case kind < 6:
		_, err := log.move()
		return after, next, err
	case kind < 7: // a pointer is taken over: the log goes on behind it
		return after, next + 5, remove(first, next-1)
	case kind < 8: // a leader has other entries
		from := first + random.Uint64N(next-first)
		return after, from, remove(from, next-1)
	default: // a pointer was taken
		return after, next, remove(first, first+random.Uint64N(next-first))
	}
}

func TestTieredLogWithAGap(t *testing.T) {
	ahead, store := newMemDisk(), newMemDisk()
	if err := errors.Join(store.StoreLogs(commands(1, 3)), ahead.StoreLogs(commands(5, 6))); err != nil {
		t.Fatal(err)
	}
	if _, err := newTieredLog(ahead, store, walFileBytes, func(err error) { t.Error(err) }); !errors.Is(err, ErrStateLost) {
		t.Errorf("without entry 4: %v", err)
	}
}

func openForTest(t *testing.T, dir string) (*Disk, error) {
	t.Helper()
	return Open(dir, 0, hclog.NewNullLogger(), func(err error) { t.Error(err) })
}

func TestDiskLogIsThereAfterAReopen(t *testing.T) {
	dir := t.TempDir()
	store, err := openBolt(dir, false) // as older programs wrote it
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(store.StoreLogs(commands(1, 3)), store.Close()); err != nil {
		t.Fatal(err)
	}
	for round := range uint64(3) {
		log, err := openForTest(t, dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(contents(t, log.Logs)); got != int(3+4*round) {
			t.Fatalf("round %d: %d entries", round, got)
		}
		if err := errors.Join(log.Logs.StoreLogs(commands(4+4*round, 7+4*round)), log.Stable.SetUint64([]byte("CurrentTerm"), round), log.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestDiskLogHasNothingThatWasRemoved(t *testing.T) {
	log, err := openForTest(t, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	if err := errors.Join(log.Logs.StoreLogs(commands(1, 300)), log.Logs.DeleteRange(1, 100), log.Logs.DeleteRange(290, 300)); err != nil {
		t.Fatal(err)
	}
	if got := len(contents(t, log.Logs)); got != 189 {
		t.Errorf("%d entries are left of 101 to 289", got)
	}
	for index := range uint64(302) {
		if err := log.Logs.GetLog(index, new(raft.Log)); errors.Is(err, raft.ErrLogNotFound) == (index > 100 && index < 290) {
			t.Errorf("entry %d: %v", index, err)
		}
	}
}

// A log whose newest part is gone is lost: it would forget what it acknowledged.
func TestDiskLogWithoutItsJournal(t *testing.T) {
	for _, emptied := range []bool{false, true} {
		dir := t.TempDir()
		log, err := openForTest(t, dir)
		if err != nil {
			t.Fatal(err)
		}
		ahead := filepath.Join(dir, WALDir)
		if err := errors.Join(log.Logs.StoreLogs(commands(1, 3)), log.Close(), os.RemoveAll(ahead)); err != nil {
			t.Fatal(err)
		}
		if emptied {
			if err := os.Mkdir(ahead, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := openForTest(t, dir); !errors.Is(err, ErrStateLost) {
			t.Errorf("opened without its write-ahead log (emptied: %v): %v", emptied, err)
		}
	}
}

func commands(from, to uint64) (logs []*raft.Log) {
	for i := from; i <= to; i++ {
		logs = append(logs, &raft.Log{Index: i, Term: 1, Type: raft.LogCommand, Data: fmt.Appendf(nil, "command %d", i)})
	}
	return logs
}

// memDisk is raft's store in memory, which miscounts when nothing is deleted from an empty log.
type memDisk struct{ *raft.InmemStore }

func newMemDisk() memDisk { return memDisk{raft.NewInmemStore()} }

func (d memDisk) DeleteRange(first, last uint64) error {
	if last == 0 {
		return nil
	}
	return d.InmemStore.DeleteRange(first, last)
}
