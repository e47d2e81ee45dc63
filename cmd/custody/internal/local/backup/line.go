package backup

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Line is a line of descent: a good backup that no other descends from, with its ancestors.
type Line struct {
	File       string    `json:"file"`
	Made       time.Time `json:"made"`
	SalesCount int       `json:"sales"`
	// DatedAhead says that the line cannot be restored, because its ledger has entries from the future.
	DatedAhead bool `json:"dated_ahead,omitzero"`
	// NotRestored names its sales that a restored book lacks, and AlsoNotRestored the rest. The caller of Choose sets both.
	NotRestored     []string `json:"not_restored,omitempty"`
	AlsoNotRestored Lack     `json:"also_not_restored,omitzero"`
	// EnteredAgain names its sales that the restored book has as entries of its own. See SalesLack.
	EnteredAgain []string `json:"entered_again,omitempty"`

	Sales     Sales          `json:"-"`
	Inventory book.Inventory `json:"-"`

	members []time.Time // the dates of its backups
	seen    []time.Time // the dates of other lines' backups that were in the folder before its last one
	// notesOthers is false for a book of an earlier release, which has no record of what it has seen.
	notesOthers bool
}

func (l Line) has(made time.Time) bool { return slices.ContainsFunc(l.members, made.Equal) }

// follows reports whether the line's last backup is known to be the one with the given date, or to be written after it.
func (l Line) follows(made time.Time) bool {
	return l.has(made) || slices.ContainsFunc(l.seen, made.Equal)
}

// Lines returns the shop's lines of descent in the folder, latest first. A file that was named comes first, as if it
// ended a line. Books are decrypted into the folder scratch, and removed again.
func (s *Source) Lines(scratch string) (lines []Line, err error) {
	for i, g := range s.all {
		if g.Damaged || g.fingerprint != s.Fingerprint {
			continue
		}
		// The ancestors of a backup that cannot be used may still be good, so the two kinds form separate lines.
		isAhead := s.datedAhead[g.Path]
		if slices.ContainsFunc(lines, func(l Line) bool { return l.DatedAhead == isAhead && l.has(g.Made) }) {
			continue
		}
		line, err := s.lineOf(g, scratch)
		switch code := fault.CodeOf(err); {
		case code == Damaged || code == WrongSheet || code == book.BadBook:
			s.all[i].Damaged = true
			continue
		case err != nil && s.isFolder:
			return nil, err
		case err != nil:
			continue // a named file can be restored without its neighbors
		}
		// After a wrong clock, an ancestor has a later date than its descendant, and so was read first.
		line.DatedAhead = isAhead
		lines = slices.DeleteFunc(lines, func(l Line) bool {
			return l.DatedAhead == isAhead && line.has(l.Made) && !s.isNamed(l)
		})
		lines = append(lines, line)
	}
	if len(lines) > 0 && s.isNamed(lines[0]) {
		return append(lines[:1], latestFirst(lines[1:])...), nil
	}
	return latestFirst(lines), nil
}

func (s *Source) isNamed(l Line) bool { return !s.isFolder && l.File == s.Path }

// latestFirst puts each line before the lines that it has seen. Lines that know nothing of each other keep their order.
func latestFirst(lines []Line) (sorted []Line) {
	rest := slices.Clone(lines)
	for len(rest) > 0 {
		isLatest := func(l Line) bool {
			return !slices.ContainsFunc(rest, func(other Line) bool { return other.File != l.File && other.follows(l.Made) })
		}
		next := max(0, slices.IndexFunc(rest, isLatest))
		sorted = append(sorted, rest[next])
		rest = slices.Delete(rest, next, next+1)
	}
	return sorted
}

// lineOf returns the line that ends with a backup. It remembers the last few, since Choose may be called repeatedly.
func (s *Source) lineOf(last Generation, scratch string) (Line, error) {
	const rememberedMax = 8
	if at := slices.IndexFunc(s.remembered, func(l Line) bool { return l.File == last.Path }); at >= 0 {
		line := s.remembered[at]
		s.remembered = append(slices.Delete(s.remembered, at, at+1), line)
		return line, nil
	}
	line, err := s.readLine(last, filepath.Join(scratch, "line"+bookSuffix))
	if err != nil {
		return line, err
	}
	if len(s.remembered) == rememberedMax {
		s.remembered = slices.Delete(s.remembered, 0, 1)
	}
	s.remembered = append(s.remembered, line)
	return line, nil
}

func (s *Source) readLine(last Generation, bookPath string) (line Line, err error) {
	defer os.Remove(bookPath)
	_, err = readFile(last.Path, s.recovery, func(name string, content io.Reader) error {
		if !strings.HasSuffix(name, bookSuffix) {
			return nil
		}
		return writeNew(bookPath, content)
	})
	if err != nil {
		return line, err
	}
	if err := book.CheckClosed(bookPath); err != nil {
		return line, err
	}
	b, err := book.Open(bookPath, s.Owner())
	if err != nil {
		return line, err
	}
	defer b.Close()

	// A backup that the book cannot be shown to know counts as a line of its own.
	line = Line{File: last.Path, Made: last.Made, members: []time.Time{last.Made}}
	line.notesOthers, _ = b.NotesOtherBackups()
	for _, made := range s.dates() {
		if ancestor, _ := b.HasStamp(made); ancestor {
			line.members = append(line.members, made)
		} else if seen, _ := b.HasSeenBackup(made); seen {
			line.seen = append(line.seen, made)
		}
	}

	if line.Sales, err = SalesOf(b); err != nil {
		return line, err
	}
	line.SalesCount = len(line.Sales)
	line.Inventory, err = b.Inventory()
	return line, err
}

// dates returns the dates of the folder's backups, with those of offloaded files whose names have one.
func (s *Source) dates() (dates []time.Time) {
	for _, g := range s.all {
		dates = append(dates, g.Made)
	}
	for _, path := range s.offloaded {
		if made, dated := dateInName(path); dated {
			dates = append(dates, made)
		}
	}
	return dates
}

func writeNew(path string, content io.Reader) error {
	return keyfile.StreamNew(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

// NewestOfEachSeries returns the first good file of each series. Without the sheet, only names tell lines apart.
func NewestOfEachSeries(all []Generation) []Generation {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(all), func(g Generation) bool {
		name := seriesOf(g.Path).Name
		repeated := seen[name]
		seen[name] = repeated || !g.Damaged
		return repeated || g.Damaged
	})
}
