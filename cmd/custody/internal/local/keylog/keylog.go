// Package keylog remembers the changes of a party's keys that one computer has signed or seen, so that a ledger which
// goes back to a backup revives no key unnoticed.
//
// The log is not part of the private book, which a revived key could write to. Each fact is a file of its own, so
// processes need no lock, and a revocation is never overwritten by an addition.
package keylog

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The endings of the files about a key.
const (
	added   = ".added"
	revoked = ".revoked"
	lost    = ".lost"    // the ledger lacked the key's last change at the last Compare
	revived = ".revived" // the key could sign after its revocation, and review has yet to read what it signed
	misused = ".misused" // a Misuse
)

const recordBytesMax = 64 << 10

// Log is one computer's memory of its party's keys. The zero Log remembers nothing.
type Log struct {
	Dir string
	Own sign.KeyID // the computer's key
}

// Change is the addition or revocation of a key.
type Change struct {
	Key     sign.KeyID `json:"-"`
	Revoked bool       `json:"-"`
	Known   time.Time  `json:"known"` // when this computer learned of it
	// Intruder marks a key that counts as revoked because a revoked key added it. Known is that of the adder.
	Intruder bool `json:"intruder,omitzero"`
	// Event is set if this computer recorded the change.
	Event *ledger.SignedEvent `json:"event,omitzero"`
	// Size and Root are the tree head that ends with an addition.
	Size uint64      `json:"size,omitzero"`
	Root merkle.Hash `json:"root,omitzero"`
}

func (l Log) path(key sign.KeyID, ending string) string {
	return filepath.Join(l.Dir, ledger.KeyIDText(key)+ending)
}

// read reports whether a file exists. A damaged one still names its key.
func (l Log) read(key sign.KeyID, ending string) (c Change, exists bool) {
	content, err := keyfile.ReadLimited(l.path(key, ending), recordBytesMax)
	if json.Unmarshal(content, &c) != nil {
		c = Change{}
	}
	c.Key = key
	c.Revoked = ending == revoked
	if err != nil {
		_, err = os.Stat(l.path(key, ending))
	}
	return c, l.Dir != "" && err == nil
}

func (l Log) write(c Change, ending string) error { return l.writeJSON(c.Key, ending, c) }

func (l Log) writeJSON(key sign.KeyID, ending string, value any) error {
	content, err := json.Marshal(value)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.Dir, 0o700); err != nil {
		return err
	}
	return keyfile.Write(l.path(key, ending), content, 0o600)
}

func (l Log) remove(key sign.KeyID, ending string) error {
	if err := os.Remove(l.path(key, ending)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (l Log) isLost(key sign.KeyID) bool {
	_, is := l.read(key, lost)
	return is
}

func (l Log) setLost(key sign.KeyID, is bool) error {
	switch {
	case is == l.isLost(key):
		return nil
	case is:
		if _, isRevoked := l.Revocation(key); isRevoked {
			if err := l.write(Change{Key: key}, revived); err != nil {
				return err
			}
		}
		return l.write(Change{Key: key}, lost)
	}
	return l.remove(key, lost)
}

// changes returns the last change of each key.
func (l Log) changes() map[sign.KeyID]Change {
	all := map[sign.KeyID]Change{}
	files, _ := os.ReadDir(l.Dir) // it is created with the first change
	for _, file := range files {
		ending := filepath.Ext(file.Name())
		key, err := ledger.ParseKeyID(strings.TrimSuffix(file.Name(), ending))
		if err == nil && (ending == revoked || ending == added && !all[key].Revoked) {
			all[key], _ = l.read(key, ending)
		}
	}
	return all
}

// Revocation returns the revocation of a key, if this computer knows of one.
func (l Log) Revocation(key sign.KeyID) (Change, bool) { return l.read(key, revoked) }

// Revocations returns all that this computer knows of.
func (l Log) Revocations() []Change {
	return slices.DeleteFunc(slices.Collect(maps.Values(l.changes())), func(c Change) bool { return !c.Revoked })
}

// Note stores an event that this computer has recorded, and reports whether it adds or revokes a key.
func (l Log) Note(signed ledger.SignedEvent, receipt ledger.Receipt) (bool, error) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil || l.Dir == "" {
		return false, nil
	}
	c := Change{Event: &signed, Known: knownAt(receipt.RecordedAt)}
	ending := added
	switch body := event.Body.(type) {
	case *custodyv1.KeyAdd:
		key, _ := sign.ParsePublicKey(body.Key) // the ledger has accepted it
		c.Key = key.ID()
	case *custodyv1.KeyRevoke:
		copy(c.Key[:], body.KeyId)
		ending = revoked
	default:
		return false, nil
	}
	if first, ok := l.read(c.Key, ending); ok {
		c.Known = first.Known
	}
	if err := l.write(c, ending); err != nil {
		return true, err
	}
	return true, l.setLost(c.Key, false)
}

// NoteAdmission stores the event, without signatures, that admitted the party with this computer's key.
func (l Log) NoteAdmission(event ledger.SignedEvent) error {
	if err := l.write(Change{Key: l.Own, Event: &event}, added); err != nil {
		return err
	}
	return l.setLost(l.Own, false)
}

// knownAt returns the present time. A slow clock must not date a change before its entry.
func knownAt(ledgerMs uint64) time.Time {
	return time.UnixMilli(max(int64(ledgerMs), time.Now().UnixMilli()))
}

// Lost returns the changes that the ledger lacked at the last Compare, in the order in which to record them:
// the addition of the computer's own key, revocations, other additions.
func (l Log) Lost() []Change {
	rank := func(c Change) int { return slices.Index([]bool{c.Key == l.Own && !c.Revoked, c.Revoked, true}, true) }
	all := slices.SortedFunc(maps.Values(l.changes()), func(a, b Change) int {
		return cmp.Or(rank(a)-rank(b), a.Known.Compare(b.Known), a.Key.Compare(b.Key))
	})
	return slices.DeleteFunc(all, func(c Change) bool { return !l.isLost(c.Key) })
}

// LockedOut reports whether the ledger had lost the computer's own key at the last Compare.
func (l Log) LockedOut() bool {
	_, isRevoked := l.Revocation(l.Own)
	return l.isLost(l.Own) && !isRevoked
}

// ForgetAddition drops a lost addition that is not to be recorded again. A revocation is never forgotten.
func (l Log) ForgetAddition(key sign.KeyID) error {
	if err := l.remove(key, added); err != nil {
		return err
	}
	return l.remove(key, lost)
}
