package sanctions

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Limits of what is read.
const (
	FileBytesMax = 64 << 20 // also after unpacking
	FilesMax     = 32
	RowsMax      = 500_000 // of one file
	nameBytesMax = 1000
	listNameMax  = 80
)

// OFAC is the default name of a list in OFAC's layout.
const OFAC = "OFAC"

// File is one file of a list.
type File struct {
	Name string
	Data []byte
	// InFolder marks a file that the user did not name. Beside OFAC's files, any other of these is skipped.
	InFolder bool
}

// Source is what the user says about files.
type Source struct {
	Files []File
	Name  string // of the list; default: OFAC, or the name of a table's file
	Day   string // on which the list was published, as 2026-03-01; may be empty
}

// Open reads files, and the files in folders.
func Open(paths ...string) (files []File, err error) {
	for _, path := range paths {
		inside := []string{path}
		entries, notFolder := os.ReadDir(path)
		if notFolder == nil {
			inside = nil
			for _, entry := range entries {
				if !entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") && !strings.HasPrefix(entry.Name(), "~$") {
					inside = append(inside, filepath.Join(path, entry.Name()))
				}
			}
		}
		if len(inside) == 0 || len(files)+len(inside) > FilesMax {
			return nil, fault.New(fault.Invalid, "", "%s: %d files, expected 1 to %d; name the list's own files", path, len(files)+len(inside), FilesMax)
		}
		for _, name := range inside {
			data, err := keyfile.ReadLimited(name, FileBytesMax)
			if err != nil {
				return nil, fmt.Errorf("sanctions list: %w", err)
			}
			files = append(files, File{Name: name, Data: data, InFolder: notFolder == nil})
		}
	}
	return files, nil
}

// Read returns the lists in some files: one for all of OFAC's files, and one for each table. With a name, all
// tables make one list. It also returns the names of the files that it skipped.
func Read(source Source, now time.Time) (lists []*List, skipped []string, err error) {
	if err := source.check(now); err != nil {
		return nil, nil, err
	}
	ofac := &List{Name: cmp.Or(words.OneLine(source.Name), OFAC)}
	var others []File
	for _, f := range source.Files {
		var part *Part
		if f.Data, err = unpack(f.Data); err == nil {
			part, err = readOFAC(f.Data)
		}
		switch {
		case err != nil:
			return nil, nil, fault.New(fault.Invalid, "file", "%s: %w", f.Name, err)
		case part == nil:
			others = append(others, f)
		default:
			part.Day = source.Day
			ofac.add(*part)
		}
	}
	byName := map[string]*List{}
	if len(ofac.Parts) > 0 {
		lists = append(lists, ofac)
		byName[strings.ToLower(ofac.Name)] = ofac
	}
	for _, f := range others {
		if f.InFolder && len(ofac.Parts) > 0 {
			skipped = append(skipped, f.Name)
			continue
		}
		rows, err := readTable(f.Data)
		if isDocument(f.Name, rows) {
			err = errNoList
		}
		name := cmp.Or(words.OneLine(source.Name), tableName(f.Name))
		key := strings.ToLower(name)
		if byName[key] == ofac {
			err = errors.New("this is not in the layout of OFAC's files; load it separately, under another name")
		}
		if err != nil {
			return nil, nil, fault.New(fault.Invalid, "file", "%s: %w", f.Name, err)
		}
		if byName[key] == nil {
			byName[key] = &List{Name: name}
			lists = append(lists, byName[key])
		}
		byName[key].add(Part{Kind: Table, Day: source.Day, Rows: rows})
	}
	return lists, skipped, nil
}

// Check returns an error if a list has nothing to compare with.
func (l *List) Check() error {
	if l.Count() == 0 {
		return fault.New(fault.Invalid, "file", "the list %s has no names of persons or businesses; of OFAC's files, they are in sdn.csv and alt.csv", l.Name)
	}
	return nil
}

func (s Source) check(now time.Time) error {
	if len(s.Name) > listNameMax {
		return fault.New(fault.Invalid, "name", "the name of a list has at most %d characters", listNameMax)
	}
	if s.Day == "" {
		return nil
	}
	day, err := time.Parse(time.DateOnly, s.Day)
	if err != nil || day.After(now.AddDate(0, 0, 1)) {
		return fault.New(fault.Invalid, "date", "%.40q: expected the day on which the list was published, such as 2026-03-01", s.Day)
	}
	return nil
}

func tableName(path string) string {
	name := strings.TrimSuffix(filepath.Base(path), ".gz")
	return cmp.Or(fmt.Sprintf("%.*s", listNameMax, words.OneLine(strings.TrimSuffix(name, filepath.Ext(name)))), "list")
}

func unpack(data []byte) ([]byte, error) {
	if bytes.HasPrefix(data, []byte("\x1f\x8b")) {
		r, err := gzip.NewReader(bytes.NewReader(data))
		if err == nil {
			data, err = io.ReadAll(io.LimitReader(r, FileBytesMax+1))
		}
		if err != nil {
			return nil, fmt.Errorf("the compressed file is damaged (%w); download it again", err)
		}
	}
	if len(data) > FileBytesMax {
		return nil, fmt.Errorf("it has more than %d MiB; split the list", FileBytesMax>>20)
	}
	return data, nil
}

func checkRow(line, count int, names ...string) error {
	if count >= RowsMax {
		return fmt.Errorf("it has more than %d rows; split the list", RowsMax)
	}
	for _, name := range names {
		if len(name) > nameBytesMax {
			return fmt.Errorf("line %d: %.40q has more than %d characters, so it is no name", line, name, nameBytesMax)
		}
	}
	return nil
}
