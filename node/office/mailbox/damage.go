package mailbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/contract"
)

const (
	// damagedSuffix ends the name of a file that was set aside.
	damagedSuffix = ".damaged"
	// verifiedFor limits how often reads make the node hash one object.
	verifiedFor = time.Minute
)

// IsDamagedFile reports whether a file of the folder is an object that was set aside.
func IsDamagedFile(name string) bool {
	name, ok := strings.CutSuffix(name, damagedSuffix)
	return ok && IsObjectFile(name)
}

// verifyFile returns errDamaged unless a file matches the digest in its head.
func verifyFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	o, err := readHead(file, "")
	if err != nil {
		return err
	}
	digest := sha256.New()
	if _, err := io.Copy(digest, file); err != nil || !bytes.Equal(digest.Sum(nil), o.digest) {
		return errors.Join(errDamaged, err)
	}
	return nil
}

func setAside(path string) error { return durable.Rename(path, path+damagedSuffix) }

// Damage lists the paths of damaged objects.
type Damage []string

func (d Damage) Error() string {
	return fmt.Sprintf("the members' books and mail have damaged files: %d, the first is %s. "+
		"The node counts them as absent, and the members' computers send them again when they sync. Check the disk", len(d), d[0])
}

// Check verifies every object in a folder, and changes nothing. If any is damaged or was set aside, the error is a
// Damage. A Store may be using the folder.
func Check(ctx context.Context, dir string) error {
	var damage Damage
	err := EachFile(ctx, dir, func(entry fs.DirEntry) (err error) {
		path := filepath.Join(dir, entry.Name())
		if IsObjectFile(entry.Name()) {
			err = verifyFile(path)
		}
		if errors.Is(err, errDamaged) || IsDamagedFile(entry.Name()) {
			damage = append(damage, path)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	if damage != nil {
		slices.Sort(damage)
		return damage
	}
	return nil
}

// SetAsideDamaged renames the damaged objects in a folder, so that a Store that uses it counts them as absent.
func SetAsideDamaged(ctx context.Context, dir string) error {
	err := Check(ctx, dir)
	damage, ok := errors.AsType[Damage](err)
	if !ok {
		return err
	}
	for _, path := range damage {
		// It may have been replaced meanwhile.
		if IsObjectFile(filepath.Base(path)) && errors.Is(verifyFile(path), errDamaged) {
			_ = setAside(path) // on a disk that takes no writes, it is found again
		}
	}
	return nil
}

// Scrub verifies every object, at about bytesPerSecond. Errors are logged and counted.
func (s *Store) Scrub(ctx context.Context, bytesPerSecond int64) {
	for _, party := range s.parties(ctx) {
		var objects []*object
		_ = s.with(ctx, party, false, func(b *box) error {
			objects = slices.Collect(maps.Values(b.objects))
			return nil
		})
		for _, o := range objects {
			_ = s.with(ctx, party, false, func(b *box) error {
				if current := s.find(b, o.handle); current != nil {
					s.verify(b, current)
				}
				return nil
			})
			select {
			case <-time.After(time.Duration(charge(o.size)) * time.Second / time.Duration(bytesPerSecond)):
			case <-ctx.Done():
				return
			}
		}
	}
}

// verify drops an object and returns false if it is damaged.
func (s *Store) verify(b *box, o *object) bool {
	err := verifyFile(s.path(b, o.handle))
	if errors.Is(err, errDamaged) {
		s.dropDamaged(b, o.handle)
		return false
	}
	s.observe(context.Background(), err)
	o.verifiedMs = s.nowMs()
	return true
}

// dropDamaged counts an object as absent. The file of a book object is kept aside until its party deletes it, so
// that a recovery learns of the gap.
func (s *Store) dropDamaged(b *box, handle string) {
	path := s.path(b, handle)
	_ = setAside(path) // a backup may have done so, or else the next start does
	s.forget(b, handle)
	b.damaged[handle] = true
	s.observe(context.Background(), fmt.Errorf("%s: %w", path, errDamaged))
	if (&object{handle: handle}).kind() != book {
		s.clearDamage(b, handle)
	}
}

func (s *Store) clearDamage(b *box, handle string) {
	if b.damaged[handle] {
		_ = os.Remove(s.path(b, handle) + damagedSuffix) // or else the next start lists it again
		delete(b.damaged, handle)
	}
}

// damagedBook returns up to a page of the handles of a party's damaged book objects.
func (b *box) damagedBook() []string {
	handles := slices.Sorted(maps.Keys(b.damaged))
	return handles[:min(len(handles), contract.MailPageMax)]
}
