package readlog

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// daysKept counts the days with reads, and not days of the calendar, so that a wrong clock cannot empty the record.
	daysKept     = 400
	fileBytesMax = 8 << 20
)

var fileName = regexp.MustCompile(`^reads-(\d{4}-\d\d-\d\d)\.json$`)

func (l *Log) path(date string) string { return filepath.Join(l.dir, "reads-"+date+".json") }

// savedDates returns the dates that have a file, the oldest first.
func (l *Log) savedDates() (dates []string, err error) {
	entries, err := os.ReadDir(l.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if match := fileName.FindStringSubmatch(entry.Name()); match != nil {
			dates = append(dates, match[1])
		}
	}
	return dates, err
}

// load reads the file of a date. A file that cannot be parsed counts as an empty, damaged day.
func (l *Log) load(date string) (reads *day, damaged bool, err error) {
	content, err := keyfile.ReadText(l.path(date), fileBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return &day{}, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	var file custodyv1.ListReadsResponse
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(content, &file); err != nil || file.Day != date {
		return &day{}, true, nil
	}
	return &day{rows: file.Reads}, file.Damaged, nil
}

// save adds reads to the file of a date. A day that was damaged keeps that mark.
func (l *Log) save(date string, reads *day) error {
	saved, damaged, err := l.load(date)
	if err != nil {
		return err
	}
	if len(saved.rows) == 0 {
		if err := l.beginDay(date); err != nil {
			return err
		}
	}
	saved.merge(reads)
	content, err := protojson.Marshal(&custodyv1.ListReadsResponse{Day: date, Reads: saved.rows, Damaged: damaged})
	if err != nil {
		return err
	}
	return keyfile.Write(l.path(date), content, 0o600)
}

// beginDay creates the folder, and makes room for the file of a date.
func (l *Log) beginDay(date string) error {
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	dates, err := l.savedDates()
	if err != nil {
		return err
	}
	dates = slices.DeleteFunc(dates, func(other string) bool { return other == date })
	for ; len(dates) >= daysKept; dates = dates[1:] {
		if err := os.Remove(l.path(dates[0])); err != nil {
			return err
		}
	}
	return keyfile.SyncDir(filepath.Dir(l.dir))
}
