package readlog

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const today = "2027-01-31"

var auditor = Reader{Kind: Auditor, ID: "A"}

func open(dir string) *Log {
	return New(dir, func() time.Time { return time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC) }, slog.New(slog.DiscardHandler))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func latest(t *testing.T, l *Log) *custodyv1.ListReadsResponse {
	t.Helper()
	day, err := l.Day("")
	must(t, err)
	return day
}

func TestFirstReadSurvivesACrashAndAllSurviveAFlush(t *testing.T) {
	l := open(t.TempDir())
	l.Note(Read{Reader: auditor, What: "entries", To: 5})
	l.Note(Read{Reader: auditor, What: "entries", From: 5, To: 9})
	if rows := latest(t, open(l.dir)).Reads; len(rows) != 1 || rows[0].Ranges[0].To != 5 {
		t.Errorf("after a crash: %v", rows)
	}
	want := latest(t, l)
	l.Flush()
	if got := latest(t, open(l.dir)); !proto.Equal(got, want) || got.Reads[0].Ranges[0].To != 9 {
		t.Errorf("after a restart: %v, want %v", got, want)
	}
}

func TestReadingALotRemovesNoTrace(t *testing.T) {
	l := open(t.TempDir())
	l.Note(Read{Reader: Reader{Kind: Auditor, ID: "B"}, What: "items", Subjects: []string{"other"}})
	before := latest(t, l).Reads[0]
	indexes := rand.New(rand.NewPCG(1, 2)).Perm(100_000)[:5000]
	for i, index := range indexes {
		l.Note(Read{Reader: auditor, What: "items", From: uint64(index), To: uint64(index + 1), Subjects: []string{fmt.Sprint(i)}})
		if i%1000 == 0 {
			l.Flush()
		}
	}
	for i := range readersMax + 3 {
		l.Note(Read{Reader: Reader{Kind: Listed, ID: fmt.Sprint(i)}, What: "items"})
	}
	rows := latest(t, l).Reads
	if last := rows[len(rows)-1]; len(rows) != readersMax+1 || last.ReaderKind != others || last.Answers != 5 {
		t.Errorf("%d rows, the last is %v", len(rows), last)
	}
	flood := rows[1]
	bounded := len(flood.Ranges) <= rangesMax && len(flood.Subjects) == SubjectsMax
	noticed := flood.Answers == 5000 && flood.RangesJoined && flood.MoreSubjects
	if !proto.Equal(rows[0], before) || flood.Subjects[0] != "0" || !bounded || !noticed {
		t.Errorf("rows: %v", rows[:2])
	}
	for _, index := range indexes {
		if !slices.ContainsFunc(flood.Ranges, func(r *custodyv1.EntryRange) bool { return int(r.From) <= index && index < int(r.To) }) {
			t.Fatalf("entry %d is in none of %v", index, flood.Ranges)
		}
	}
}

func TestOnlyTheOldestDayGoes(t *testing.T) {
	l := open(t.TempDir())
	for i := range daysKept {
		must(t, os.WriteFile(l.path(time.Date(2001, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)), nil, 0o600))
	}
	l.Note(Read{Reader: auditor, What: "items"})
	dates, err := l.savedDates()
	must(t, err)
	oldest, err := l.Day("2001-01-02")
	must(t, err)
	if len(dates) != daysKept || oldest.Day != "2001-01-02" || oldest.PreviousDay != "" || latest(t, l).PreviousDay != dates[daysKept-2] {
		t.Errorf("%d days, the oldest is %v", len(dates), oldest)
	}
}

func TestReadsWaitForAFailingDisk(t *testing.T) {
	l := open(t.TempDir())
	must(t, os.Mkdir(l.path(today), 0o700))
	l.Note(Read{Reader: auditor, What: "items"})
	must(t, os.Remove(l.path(today)))
	if day := latest(t, l); !day.Unsaved || len(day.Reads) != 1 {
		t.Errorf("before the retry: %v", day)
	}
	l.Flush()
	if day := latest(t, open(l.dir)); latest(t, l).Unsaved || len(day.Reads) != 1 {
		t.Errorf("after the retry: %v", day)
	}
}

// Whatever a day's file holds, new reads are saved, and a file that was damaged stays marked.
func FuzzDayFile(f *testing.F) {
	f.Add([]byte(`{"day":"2027-01-31","reads":[{"what":"items","ranges":[{"from":"9","to":"2"}]}]}`))
	f.Add([]byte(`{"day":"2027-01-31","rea`))
	f.Fuzz(func(t *testing.T, content []byte) {
		l := open(t.TempDir())
		must(t, os.WriteFile(l.path(today), content, 0o600))
		before := latest(t, l)
		l.Note(Read{Reader: auditor, What: "items", To: 1})
		if after := latest(t, open(l.dir)); after.Damaged != before.Damaged || len(after.Reads) < max(1, len(before.Reads)) {
			t.Errorf("%v became %v", before, after)
		}
	})
}
