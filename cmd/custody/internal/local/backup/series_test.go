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
// It is its own drive.
type testSeries struct {
	series
	file     []byte
	foreign  map[string]bool
	now      time.Time
	stamps   []time.Time
	capacity int64
	reported int64 // if positive, Free returns this, as for a drive with a quota
	deleted  []Generation
}

func newSeries(t *testing.T) *testSeries {
	s := series{t.TempDir(), "shop-aaaaaa" + extension}
	return &testSeries{series: s, file: packed(t, "a"), foreign: map[string]bool{}, now: firstDay, capacity: 1e9}
}

func (s *testSeries) room() int64 {
	room := s.capacity
	for _, path := range s.names() {
		room -= must(os.Stat(path)).Size()
	}
	return room
}

func (s *testSeries) Free(string) (int64, error) { return max(s.room(), s.reported), nil }

func (s *testSeries) WriteNew(path string, fill func(io.Writer) error) error {
	drive := &limitedWriter{room: s.room()}
	if err := fill(drive); err != nil {
		return err
	}
	return os.WriteFile(path, drive.written, 0o600)
}

type limitedWriter struct {
	written []byte
	room    int64
}

func (w *limitedWriter) Write(p []byte) (int, error) {
	if int64(len(w.written)+len(p)) > w.room {
		return 0, syscall.ENOSPC
	}
	w.written = append(w.written, p...)
	return len(p), nil
}

func (s *testSeries) whole(w io.Writer) error {
	for chunk := range slices.Chunk(s.file, 4096) {
		if _, err := w.Write(chunk); err != nil {
			return err
		}
	}
	return nil
}

// grow makes the next backups so many bytes long.
func (s *testSeries) grow(size int) {
	header := Header{format: formatV2, Fingerprint: "AAAAA", Made: firstDay}.line()
	s.file = resummed(append([]byte(header), make([]byte, size-len(header))...))
}

func (s *testSeries) addNext(fill func(io.Writer) error) (err error) {
	all := must(list(s.Folder, func(g *Generation) {
		var dated bool
		if g.Made, dated = s.dateOf(g.Path); !dated && len(s.stamps) > 0 {
			g.Made = s.stamps[len(s.stamps)-1]
		}
		if !s.foreign[g.Path] {
			g.position = int64(1 + slices.IndexFunc(s.stamps, g.Made.Equal))
		}
	}))
	s.now = s.now.Add(time.Second)
	if s.deleted, err = s.add(s, s.now, all, fill); err == nil {
		s.stamps = append(s.stamps, s.now)
	}
	return err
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

func TestAddOnAFullDrive(t *testing.T) {
	const size = 200_000
	for _, c := range []struct {
		name         string
		next         int
		reportedFree int64
		fits         bool
		deleted      int
	}{
		{"one more of the same size", size, 0, true, 1},
		{"three times the size", 3 * size, 0, true, 3},
		{"the size of all older ones", 6 * size, 0, true, 6},
		{"it would take the newest too", 7 * size, 0, false, 0},
		{"larger than the drive", 10 * size, 0, false, 0},
		{"larger than a quota", 10 * size, 1e12, false, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSeries(t)
			s.grow(size)
			s.capacity = 7*size + size/2
			s.reported = c.reportedFree
			for i := range 7 {
				s.now = firstDay.AddDate(0, 0, -i) // the clock runs backward, so the oldest has the latest date
				must(0, s.addNext(s.whole))
			}
			before := s.names()
			s.grow(c.next)
			err := s.addNext(s.whole)
			if (err == nil) != c.fits || len(s.deleted) != c.deleted {
				t.Fatalf("%v, after deleting %d backups", err, len(s.deleted))
			}
			for i, g := range s.deleted {
				if !g.Made.Equal(s.stamps[i]) {
					t.Errorf("deleted %s, want the backup of %v", g.Path, s.stamps[i])
				}
			}
			gone := slices.DeleteFunc(before, func(path string) bool { return slices.Contains(s.names(), path) })
			if len(gone) != c.deleted {
				t.Errorf("these are gone: %q", gone)
			}
		})
	}
}

func TestDailyGenerationsOutlastAWrongYear(t *testing.T) {
	s := newSeries(t)
	addAt := func(at time.Time, count int) {
		s.now = at
		for range count {
			must(0, s.addNext(s.whole))
		}
	}
	addAt(firstDay, 1)
	want := []time.Time{s.now} // the last backup before the wrong year
	for day := range 40 {
		addAt(firstDay.AddDate(3, 0, day), 1)
	}
	for day := range 5 {
		addAt(firstDay.AddDate(0, 0, day).Add(time.Minute), 12)
		want = append(want, s.now)
	}
	addAt(s.now, 1)
	for _, made := range want {
		if !slices.Contains(s.names(), s.datedPath(made)) {
			t.Errorf("the backup of %v is gone", made)
		}
	}
}

func TestListPutsTheNewestOfASeriesFirst(t *testing.T) {
	s := newSeries(t)
	must(0, os.WriteFile(s.path(), s.file, 0o600))
	must(0, os.WriteFile(s.datedPath(firstDay), nil, 0o600)) // later than the date in s.file
	if all := must(List(s.Folder)); len(all) != 2 || all[0].Path != s.path() || !all[1].Made.Equal(firstDay) {
		t.Errorf("the list is %+v", all)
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
		if made, ok := dateInName(path); ok && seriesOf(path).datedPath(made) != path {
			t.Errorf("%q is said to have the date %v", name, made)
		}
		if made, ok := s.dateOf(path); ok && (path == s.path() || s.datedPath(made) != path) {
			t.Errorf("%q counts as the generation of %v", name, made)
		}
	})
}

func TestLastBackupBeforeAJumpStays(t *testing.T) {
	const size = 200_000
	// begin returns a series with three backups, and the path that the third gets once the clock has jumped.
	begin := func(t *testing.T) (*testSeries, string) {
		s := newSeries(t)
		s.grow(size)
		for range 3 {
			must(0, s.addNext(s.whole))
		}
		cure := s.datedPath(s.now)
		s.now = firstDay.AddDate(3, 0, 0)
		return s, cure
	}
	wantKept := func(t *testing.T, s *testSeries, cure string) {
		if !slices.Contains(s.names(), cure) {
			t.Errorf("%s is gone; the folder has %q", cure, s.names())
		}
	}

	t.Run("later backups make room", func(t *testing.T) {
		s, cure := begin(t)
		s.capacity = 5*size + size/2
		for range 13 {
			must(0, s.addNext(s.whole))
		}
		wantKept(t, s, cure)
	})
	t.Run("nothing else could make room", func(t *testing.T) {
		s, cure := begin(t)
		s.capacity = 3*size + size/2
		must(0, s.addNext(s.whole))
		s.grow(2 * size)
		if err := s.addNext(s.whole); fault.CodeOf(err) != Failed || len(s.deleted) > 0 {
			t.Errorf("%v, after deleting %d backups", err, len(s.deleted))
		}
		wantKept(t, s, cure)
	})
	t.Run("all periods are used up", func(t *testing.T) {
		s, cure := begin(t)
		for range 35 {
			s.now = s.now.AddDate(0, 1, 0)
			must(0, s.addNext(s.whole))
		}
		wantKept(t, s, cure)
	})
}

func TestOnlyTheLastJumpsAreProtected(t *testing.T) {
	var all []Generation
	for i := range jumpsMax + 2 {
		all = append(all, Generation{Made: firstDay.AddDate(i, 0, 0), position: int64(i + 1)})
	}
	for _, g := range markJumps(all, firstDay.AddDate(10, 0, 0)) {
		if want := g.position > 2; g.precedesJump != want {
			t.Errorf("the backup of %v is protected: %v, want %v", g.Made, g.precedesJump, want)
		}
	}
}

func TestOrderByClock(t *testing.T) {
	givenUp, current := series{"folder", "shop-aaaaaa" + extension}, series{"folder", "shop-bbbbbb" + extension}
	wrong, later := firstDay.AddDate(3, 0, 0), firstDay.Add(time.Hour)
	latest := Generation{Path: current.path(), Made: later}
	wrongNewest := Generation{Path: givenUp.path(), Made: wrong.Add(time.Hour), InFuture: true}
	wrongOlder := Generation{Path: givenUp.datedPath(wrong), Made: wrong, InFuture: true}
	beforeJump := Generation{Path: givenUp.datedPath(firstDay), Made: firstDay}

	byDate := []Generation{wrongNewest, wrongOlder, latest, beforeJump}
	for i := range byDate {
		byDate[i].InFuture = false
	}
	want := []Generation{latest, wrongNewest, beforeJump, wrongOlder}
	if got := OrderByClock(byDate, later); !slices.Equal(got, want) {
		t.Errorf("the order is %+v, want %+v", got, want)
	}
}
