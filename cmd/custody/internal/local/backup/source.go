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

// Source is a backup to restore: a file, or the latest good generation in a folder.
type Source struct {
	Header
	Path    string
	Genesis []byte
	Party   ledger.PartyID

	recovery  sign.PrivateKey
	isFolder  bool
	all       []Generation // of the folder, in the order of list; a file that was named comes first
	offloaded []string

	remembered []Line           // see lineOf
	datedAhead map[string]bool  // the paths that PassOver has given up
	passedOver error            // the last reason for that
	timeChecks map[string]error // the outcomes of checkLedgerTime, by path

	// Choose sets these.
	accepted    []time.Time
	notesOthers bool
}

// OpenSource reads all of a backup, and writes nothing. In a folder it passes over what the key does not open, and
// leaves it to Choose to find the latest backup.
func OpenSource(path string, recovery sign.PrivateKey) (*Source, error) {
	s := &Source{recovery: recovery, datedAhead: map[string]bool{}, timeChecks: map[string]error{}}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return s, s.openFolder(path)
	}
	if err := s.check(path); err != nil {
		return nil, err
	}
	neighbors, _ := list(filepath.Dir(path), (*Generation).readHeader) // the file can be restored without them
	s.all = slices.Insert(neighbors, 0, Generation{Path: path, Made: s.Made, fingerprint: s.Fingerprint})
	s.offloaded = OffloadedIn(filepath.Dir(path))
	return s, nil
}

// openFolder reads the first generation that opens. If there is none, it returns the first failure.
func (s *Source) openFolder(folder string) (err error) {
	s.isFolder = true
	s.offloaded = OffloadedIn(folder)
	if s.all, err = list(folder, (*Generation).readHeader); err != nil {
		return err
	}
	var failure error
	for i, g := range s.all {
		err := s.check(g.Path)
		if err == nil {
			return nil
		}
		s.all[i].Damaged = true
		failure = cmp.Or(failure, err)
	}
	if len(s.offloaded) > 0 {
		return offloadedError(s.offloaded)
	}
	if failure != nil {
		return failure
	}
	return fault.New(fault.Invalid, "backup", "%s has no file whose name ends in %s; plug in the drive, or name another folder", folder, extension)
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

// Generations returns the shop's backups in the folder, in the order of List, or nil for a file. Only some of them
// were read, so others may be damaged too.
func (s *Source) Generations() []Generation {
	if !s.isFolder {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.all), func(g Generation) bool { return !s.mayBeOwn(g) })
}

// mayBeOwn reports whether a file is the shop's, or too damaged to tell.
func (s *Source) mayBeOwn(g Generation) bool {
	return g.fingerprint == "" || g.fingerprint == s.Fingerprint
}

// Unpack writes the book and the node's folder into an empty folder. Later backups from that folder begin a new series.
func (s *Source) Unpack(dir string) error {
	bookPath := filepath.Join(dir, s.Owner().FileName())
	if err := s.extract(dir, bookPath); err != nil {
		return err
	}
	// Earlier releases could back up a damaged book.
	if err := book.CheckClosed(bookPath); fault.CodeOf(err) == book.BadBook {
		return errDamaged
	} else if err != nil {
		return err
	}
	restored := state{Restored: s.Made, Kept: s.accepted, Resumed: true}
	if !s.notesOthers {
		// The book does not say which backups were there before it, so only their dates can tell.
		restored.Base = s.Made
	}
	return restored.save(ownnode.Dir(filepath.Join(dir, account.NodeFolder)))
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
