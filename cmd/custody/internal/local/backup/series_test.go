package backup

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

var firstDay = time.Date(2026, 1, 1, 9, 0, 0, 0, time.UTC)

// thinned returns what is left of a backup every interval, newest first.
func thinned(count int, interval time.Duration, bytes int64) (older []Generation) {
	for i := range count {
		made := firstDay.Add(time.Duration(i) * interval)
		older = slices.Insert(older, 0, Generation{Path: made.String(), Made: made, Bytes: bytes})
		gone := expired(older)
		older = slices.DeleteFunc(older, func(g Generation) bool { return slices.Contains(gone, g) })
	}
	return older
}

func TestThinning(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		name     string
		count    int
		interval time.Duration
		bytes    int64
		kept     int
		reach    time.Duration // at least, from the newest to the oldest
	}{
		{"a busy minute", 50, time.Second, 1e6, 10, 9 * time.Second},
		{"three years", 3 * 365, day, 1e6, 30 + 23, 22 * 30 * day},
		{"a long pause", 2, 5 * 365 * day, 1e6, 2, 5 * 365 * day},
		{"days before hours", 200, time.Hour, olderBytesMax / 4, 4, 2 * day},
		{"over the limit", 200, time.Hour, olderBytesMax/4 + 1, 3, day},
		{"one of any size", 5, day, 2 * olderBytesMax, 1, 0},
	} {
		left := thinned(c.count, c.interval, c.bytes)
		if reach := left[0].Made.Sub(left[len(left)-1].Made); len(left) != c.kept || reach < c.reach {
			t.Errorf("%s: %d are kept over %v, want %d over %v", c.name, len(left), reach, c.kept, c.reach)
		}
	}
}

// testSeries has files in its folder that the book descends from, except for those that are marked as foreign.
type testSeries struct {
	series
	file    []byte
	foreign map[string]bool
	now     time.Time
}

func newSeries(t *testing.T) *testSeries {
	return &testSeries{series{t.TempDir(), "shop-aaaaaa" + extension}, packed(t, "a"), map[string]bool{}, firstDay}
}

func (s *testSeries) whole(w io.Writer) error {
	_, err := w.Write(s.file)
	return err
}

func (s *testSeries) addNext(fill func(io.Writer) error) error {
	all := must(list(s.Folder, func(g *Generation) {
		var dated bool
		if g.Made, dated = s.dateOf(g.Path); !dated {
			g.Made = s.now
		}
		g.ancestor = !s.foreign[g.Path]
	}))
	s.now = s.now.Add(time.Second)
	return s.add(s.now, all, fill)
}

func (s *testSeries) names() []string { return must(filepath.Glob(filepath.Join(s.Folder, "*"))) }

func TestAddDeletesOnlyItsOwn(t *testing.T) {
	s := newSeries(t)
	foreign := s.datedPath(firstDay.Add(-time.Second))
	s.foreign[foreign] = true
	stay := []string{foreign, filepath.Join(s.Folder, "."+s.Name+".icloud"), filepath.Join(s.Folder, "copy"+extension)}
	partial := filepath.Join(s.Folder, "."+s.Name+".ABCDEFG234")
	for _, path := range append(stay, partial) {
		must(0, os.WriteFile(path, nil, 0o600))
	}
	for range 13 {
		must(0, s.addNext(s.whole))
	}
	names := s.names()
	for _, path := range append(stay, s.path()) {
		if !slices.Contains(names, path) {
			t.Errorf("%s is gone", path)
		}
	}
	if len(names) != len(stay)+1+10 || slices.Contains(names, partial) {
		t.Errorf("the folder has %q", names)
	}
}

func TestAddKeepsAllIfTheFileDoesNotReadBack(t *testing.T) {
	s := newSeries(t)
	must(0, s.addNext(s.whole))
	s.file[len(s.file)/2] ^= 1
	if err := s.addNext(s.whole); fault.CodeOf(err) != Failed || len(s.names()) != 1 || verify(s.path()) != nil {
		t.Errorf("%v; the folder has %q", err, s.names())
	}
}

func TestAddMakesRoomOnAFullDrive(t *testing.T) {
	s := newSeries(t)
	for range 5 {
		must(0, s.addNext(s.whole))
	}
	holds := func(files int) func(io.Writer) error {
		return func(w io.Writer) error {
			if len(s.names()) > files {
				return syscall.ENOSPC
			}
			return s.whole(w)
		}
	}
	if err := s.addNext(holds(4)); err != nil || len(s.names()) != 4 {
		t.Errorf("with room for four: %v, %q", err, s.names())
	}
	if err := s.addNext(holds(1)); !isFull(err) || verify(s.path()) != nil {
		t.Errorf("with room for one: %v, %q", err, s.names())
	}
}

func TestFAT32IsNamed(t *testing.T) {
	for written, want := range map[int64]fault.Code{1e9: "", fat32BytesMax: "", fat32BytesMax + 1: TooLarge, 6e9: ""} {
		if got := fault.CodeOf(explainWrite(syscall.ENOSPC, written)); got != want {
			t.Errorf("after %d bytes: %q, want %q", written, got, want)
		}
	}
}

func TestPause(t *testing.T) {
	for i, c := range []struct {
		s     state
		after time.Duration
		want  bool
	}{
		{state{Took: time.Minute}, time.Second, false},
		{state{Took: time.Minute, Bytes: smallBytesMax + 1}, time.Second, true},
		{state{Took: time.Minute, Problem: "full"}, time.Second, true},
		{state{Took: time.Minute, Problem: "full"}, pauseFactor * time.Minute, false},
		{state{Took: quickFailureMax, Problem: "unplugged"}, time.Second, false},
	} {
		if c.s.Ended = firstDay; c.s.isPaused(firstDay.Add(c.after)) != c.want {
			t.Errorf("case %d: want %v", i, c.want)
		}
	}
}

func FuzzDateOf(f *testing.F) {
	s := series{"folder", "shop-aaaaaa" + extension}
	f.Add(filepath.Base(s.datedPath(firstDay)))
	f.Add(s.Name)
	f.Fuzz(func(t *testing.T, name string) {
		path := filepath.Join(s.Folder, name)
		if made, ok := s.dateOf(path); ok && (path == s.path() || s.datedPath(made) != path) {
			t.Errorf("%q counts as the generation of %v", name, made)
		}
	})
}
