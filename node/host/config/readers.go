package config

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// readersFile is where an association lists its own people, beside the node's
	// configuration, if that names no other place.
	readersFile     = "readers.yaml"
	readersBytesMax = 1 << 20
	auditorRole     = "auditor"
	staffRole       = "staff"
)

// readersList is the file of the people who read every entry. A reader without a role is an auditor.
// Staff also get the association's own records, such as legal names.
//
//	readers:
//	  - name: Front desk
//	    key: 01c2...          # 'custody key show FILE' prints it
//	    expires: 2027-06-30   # the last day
//	    role: staff           # or auditor, which is the default
type readersList struct {
	Readers []readerConfig `yaml:"readers"`
}

type readerConfig struct {
	Name    string `yaml:"name"`
	Key     string `yaml:"key"`
	Expires string `yaml:"expires"`
	Role    string `yaml:"role"`
}

// Reader is one person of the readers file.
type Reader struct {
	Public sign.PublicKey
	Name   string
	Staff  bool      // otherwise an auditor
	Until  time.Time // the end of the last day
}

// ReadReaders reads the file; one that does not exist lists nobody.
func ReadReaders(path string) ([]Reader, error) {
	return (&ReadersFile{Path: path}).Read()
}

// ReadersFile is for reading the file again and again. It is not safe for concurrent use.
type ReadersFile struct {
	Path string

	content []byte // that was parsed last, with the result below
	readers []Reader
	err     error
}

// Read is ReadReaders, but parses the file only if its content has changed. Size and time would not show a change,
// because all keys have one length, and some tools give every file the same time.
func (f *ReadersFile) Read() ([]Reader, error) {
	content, err := keyfile.ReadText(f.Path, readersBytesMax)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case f.content == nil || !bytes.Equal(content, f.content):
		f.content = content
		f.readers, f.err = parseReaders(f.Path, content)
	}
	return f.readers, f.err
}

func parseReaders(path string, content []byte) ([]Reader, error) {
	var list readersList
	problems := decodeYAML(content, &list)
	all := make([]Reader, 0, len(list.Readers))
	keys := map[sign.KeyID]bool{}
	for i, config := range list.Readers {
		at := fmt.Sprintf("readers.%d", i)
		reader, found := config.parse(at)
		if len(found) == 0 && keys[reader.Public.ID()] {
			found = append(found, problem{at + ".key", "stands twice"})
		}
		problems.add(found...)
		if len(found) == 0 {
			keys[reader.Public.ID()] = true
			all = append(all, reader)
		}
	}
	if err := problems.err(path); err != nil {
		return nil, err
	}
	return all, nil
}

func (c readerConfig) parse(at string) (r Reader, problems []problem) {
	if r.Name = c.Name; c.Name == "" {
		problems = append(problems, problem{at + ".name", "is required: who has the key, for you to remember"})
	}
	wire, err := hex.DecodeString(c.Key)
	if err == nil {
		r.Public, err = sign.ParsePublicKey(wire)
	}
	if err != nil {
		problems = append(problems, problem{at + ".key", fmt.Sprintf("%.80q is not a public key: expected the 66 characters that 'custody key show FILE' prints", c.Key)})
	}
	day, err := time.Parse(time.DateOnly, c.Expires)
	if err != nil {
		problems = append(problems, problem{at + ".expires", fmt.Sprintf("%.40q is not a day, such as 2027-06-30: the last one on which the reader may read", c.Expires)})
	}
	if !slices.Contains([]string{"", auditorRole, staffRole}, c.Role) {
		problems = append(problems, problem{at + ".role", fmt.Sprintf("%.40q is not a role: expected %s or %s", c.Role, auditorRole, staffRole)})
	}
	r.Staff = c.Role == staffRole
	r.Until = day.AddDate(0, 0, 1)
	return r, problems
}
