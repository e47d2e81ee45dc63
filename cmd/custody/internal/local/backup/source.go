package backup

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Source is a backup to restore: a file, or the newest good generation in a folder.
type Source struct {
	Header
	Path    string
	Genesis []byte
	Party   ledger.PartyID

	recovery sign.PrivateKey
	isFolder bool
	all      []Generation // newest first
	tried    int          // the last of them is Path
	accepted []time.Time  // see Choose
}

// OpenSource reads all of a backup, and writes nothing. In a folder it passes over what the key does not open.
func OpenSource(path string, recovery sign.PrivateKey) (*Source, error) {
	s := &Source{recovery: recovery, all: []Generation{{Path: path}}}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		s.isFolder = true
		if s.all, err = list(path, (*Generation).readHeader); err != nil {
			return nil, err
		}
	}
	if len(s.all) == 0 {
		return nil, fault.New(fault.Invalid, "backup", "%s has no file whose name ends in %s; plug in the drive, or name another folder", path, extension)
	}
	return s, s.next()
}

// next moves on to the next good generation. If there is none, it returns the first failure.
func (s *Source) next() (failure error) {
	for s.tried < len(s.all) {
		g := &s.all[s.tried]
		s.tried++
		err := s.check(g.Path)
		if err == nil {
			return nil
		}
		g.Damaged = true
		failure = cmp.Or(failure, err)
	}
	return cmp.Or(failure, error(errDamaged))
}

func (s *Source) check(path string) (err error) {
	s.Path = path
	s.Genesis = nil
	s.Party = ledger.PartyID{}
	s.Header, err = readFile(path, s.recovery, func(name string, content io.Reader) (err error) {
		if name == account.NodeFolder+"/"+ownnode.GenesisFile {
			s.Genesis, err = io.ReadAll(io.LimitReader(content, ledger.GenesisBytesMax))
		} else if party, isBook := strings.CutSuffix(name, bookSuffix); isBook {
			s.Party, err = ledger.ParsePartyID(party)
		}
		if err != nil {
			return errDamaged
		}
		return nil
	})
	if err == nil && (!account.HasOwnNode(s.Genesis) || s.Party == ledger.PartyID{}) {
		err = errDamaged
	}
	return err
}

// Owner says whose book the backup has.
func (s *Source) Owner() book.Owner {
	return book.Owner{Ledger: ledger.GenesisID(s.Genesis), Party: s.Party}
}

var seriesName = lazyregexp.New(`^(.+)-[a-z2-7]{6}\.`)

// ProfileName returns the name of the profile that wrote the backup, if the file's name tells it.
func (s *Source) ProfileName() string {
	if match := seriesName.FindStringSubmatch(filepath.Base(s.Path)); match != nil {
		return match[1]
	}
	return ""
}

// Generations returns the shop's backups in the folder, newest first, or nil for a file. Only some of them
// were read, so others may be damaged too.
func (s *Source) Generations() []Generation {
	if !s.isFolder {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.all), func(g Generation) bool { return g.fingerprint != "" && g.fingerprint != s.Fingerprint })
}

// Unpack writes the book and the node's folder into an empty folder. It moves on from a generation whose book is
// damaged, which earlier releases could write. Later backups from that folder begin a new series.
func (s *Source) Unpack(dir string) error {
	node := ownnode.Dir(filepath.Join(dir, account.NodeFolder))
	for {
		bookPath := filepath.Join(dir, s.Owner().FileName())
		if err := s.extract(dir, bookPath); err != nil {
			return err
		}
		err := book.CheckClosed(bookPath)
		if err == nil {
			break
		}
		if fault.CodeOf(err) != book.BadBook {
			return err
		}
		s.all[s.tried-1].Damaged = true
		if err := os.Remove(bookPath); err != nil {
			return err
		}
		if err := ownnode.RemoveTree(string(node)); err != nil {
			return err
		}
		if err := s.next(); err != nil {
			return err
		}
	}
	restored := state{Base: s.Made, Kept: s.accepted, Resumed: true}
	for _, g := range s.all[:s.tried-1] {
		restored.Kept = append(restored.Kept, g.Made)
	}
	return restored.save(node)
}

func (s *Source) extract(dir, bookPath string) error {
	_, err := readFile(s.Path, s.recovery, func(name string, content io.Reader) error {
		to := filepath.Join(dir, name)
		if strings.HasSuffix(name, bookSuffix) {
			to = bookPath
		}
		if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
			return err
		}
		return writeNew(to, content)
	})
	return err
}
