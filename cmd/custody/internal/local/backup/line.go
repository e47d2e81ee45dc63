package backup

import (
	"cmp"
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
	// NotRestored names its sales that a restored book lacks. The caller of Choose sets it.
	NotRestored []string `json:"not_restored,omitempty"`
	Sales       Sales    `json:"-"`

	members []time.Time // of its backups
}

func (l Line) has(made time.Time) bool { return slices.ContainsFunc(l.members, made.Equal) }

// Lines returns the shop's lines of descent in the folder, newest first. A file that was named comes first, as if it
// ended a line. Books are decrypted into the folder scratch, and removed again.
func (s *Source) Lines(scratch string) (lines []Line, err error) {
	all := s.all
	if !s.isFolder {
		all, _ = list(filepath.Dir(s.Path), (*Generation).readHeader) // the file can be restored without its neighbors
		all = slices.Insert(all, 0, Generation{Path: s.Path, Made: s.Made, fingerprint: s.Fingerprint})
	}
	for i, g := range all {
		if g.Damaged || g.fingerprint != s.Fingerprint || slices.ContainsFunc(lines, func(l Line) bool { return l.has(g.Made) }) {
			continue
		}
		line, err := s.readLine(g, all, filepath.Join(scratch, "line"+bookSuffix))
		switch code := fault.CodeOf(err); {
		case err == nil:
			lines = append(lines, line)
		case code == Damaged || code == WrongSheet || code == book.BadBook:
			all[i].Damaged = true
		case s.isFolder:
			return nil, err
		}
	}
	return lines, nil
}

func (s *Source) readLine(last Generation, all []Generation, bookPath string) (line Line, err error) {
	defer os.Remove(bookPath)
	_, err = readFile(last.Path, s.recovery, func(name string, content io.Reader) error {
		if !strings.HasSuffix(name, bookSuffix) {
			return nil
		}
		return writeNew(bookPath, content)
	})
	if err := cmp.Or(err, book.CheckClosed(bookPath)); err != nil {
		return line, err
	}
	b, err := book.Open(bookPath, s.Owner())
	if err != nil {
		return line, err
	}
	defer b.Close()
	line = Line{File: last.Path, Made: last.Made, members: []time.Time{last.Made}}
	for _, g := range all {
		if ancestor, _ := b.HasStamp(g.Made); ancestor { // in doubt, it is a line of its own
			line.members = append(line.members, g.Made)
		}
	}
	line.Sales, err = SalesOf(b)
	line.SalesCount = len(line.Sales)
	return line, err
}

func writeNew(path string, content io.Reader) error {
	return keyfile.StreamNew(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

// Choose settles which backup of a folder Unpack takes, and returns the lines that it does not descend from.
// Those that have parted from it, and have no more sales, will not stop the restored book.
func (s *Source) Choose(scratch string) (others []Line, err error) {
	lines, err := s.Lines(scratch)
	if len(lines) == 0 || !s.isFolder && lines[0].File != s.Path {
		return nil, err // Unpack reports damage
	}
	at := 0
	if s.isFolder {
		at = preferred(lines)
		s.tried = 1 + slices.IndexFunc(s.all, func(g Generation) bool { return g.Path == lines[at].File })
		err = s.check(lines[at].File)
	}
	chosen := lines[at]
	others = slices.Delete(lines, at, at+1)
	for _, l := range others {
		if !l.has(chosen.Made) && l.SalesCount <= chosen.SalesCount {
			s.accepted = append(s.accepted, l.members...)
		}
	}
	return others, err
}

// preferred returns the index of the newest line, unless an older one has all of its sales and more.
func preferred(lines []Line) (best int) {
	for i, l := range lines {
		if len(l.Sales) > len(lines[best].Sales) && len(lines[best].Sales.without(l.Sales)) == 0 {
			best = i
		}
	}
	return best
}

// NewestOfEachSeries returns the first good file of each series. Without the sheet, only names tell lines apart.
func NewestOfEachSeries(all []Generation) []Generation {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(all), func(g Generation) bool {
		stem, _, _ := strings.Cut(filepath.Base(g.Path), ".")
		repeated := seen[stem]
		seen[stem] = repeated || !g.Damaged
		return repeated || g.Damaged
	})
}
