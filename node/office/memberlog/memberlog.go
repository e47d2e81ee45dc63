// Package memberlog keeps what a node knows of its association's members beside the ledger: when each member last
// called, with which programs, and the names of members that the association took over.
package memberlog

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// FlushEvery is how often the owner of a Log calls Flush.
	FlushEvery = time.Minute

	fileName     = "activity.json"
	fileBytesMax = 256 << 20
	programsMax  = 16
	// retiredAfterMs is how long a member works without one of its programs before that program is forgotten.
	retiredAfterMs = 90 * 24 * 60 * 60 * 1000
)

// Log is safe for concurrent use.
type Log struct {
	dir     string
	writing sync.Mutex // held during Flush; taken before mu

	mu      sync.Mutex
	members map[ledger.PartyID]*custodyv1.MemberActivity // guarded by mu
	changed bool                                         // guarded by mu: since the last Flush
}

// Open reads the log in a folder, which is created when it is needed.
func Open(dir string) (*Log, error) {
	l := &Log{dir: dir, members: map[ledger.PartyID]*custodyv1.MemberActivity{}}
	path := filepath.Join(dir, fileName)
	content, err := keyfile.ReadText(path, fileBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return l, nil
	}
	if err != nil {
		return nil, err
	}
	const advice = "take the file from a backup, or delete it"
	var file custodyv1.ListMemberActivityResponse
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(content, &file); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w; %s", path, err, advice)
	}
	for _, member := range file.Members {
		if len(member.Party) != len(ledger.PartyID{}) {
			return nil, fmt.Errorf("%s is damaged: a member has no id; %s", path, advice)
		}
		l.members[ledger.PartyID(member.Party)] = member
	}
	return l, nil
}

// Member returns a copy of what is known of a party, which may be only its id.
func (l *Log) Member(party ledger.PartyID) *custodyv1.MemberActivity {
	l.mu.Lock()
	defer l.mu.Unlock()
	if member := l.members[party]; member != nil {
		return proto.CloneOf(member)
	}
	return &custodyv1.MemberActivity{Party: party[:]}
}

// NoteContact records a call. The program replaces the one that last used its key, as after an upgrade.
func (l *Log) NoteContact(party ledger.PartyID, program *custodyv1.MemberProgram) {
	l.update(party, func(member *custodyv1.MemberActivity) {
		kept := slices.DeleteFunc(member.Programs, func(old *custodyv1.MemberProgram) bool {
			replaced := bytes.Equal(old.KeyId, program.KeyId) && old.ThirdParty == program.ThirdParty
			return replaced || old.ContactMs+retiredAfterMs < program.ContactMs
		})
		member.Programs = slices.Insert(kept[:min(len(kept), programsMax-1)], 0, program)
		member.ContactMs = program.ContactMs
	})
}

// SetName saves a member's name.
func (l *Log) SetName(party ledger.PartyID, name string) error {
	l.update(party, func(member *custodyv1.MemberActivity) { member.Name = name })
	return l.Flush()
}

func (l *Log) update(party ledger.PartyID, change func(*custodyv1.MemberActivity)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.members[party] == nil {
		l.members[party] = &custodyv1.MemberActivity{Party: party[:]}
	}
	change(l.members[party])
	l.changed = true
}

// Erase removes a member from the file.
func (l *Log) Erase(party ledger.PartyID) error {
	l.mu.Lock()
	l.changed = l.changed || l.members[party] != nil
	delete(l.members, party)
	l.mu.Unlock()
	return l.Flush()
}

// Flush writes the file if anything has changed.
func (l *Log) Flush() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	file := l.takeChanges()
	if file == nil {
		return nil
	}
	err := l.write(file)
	if err != nil {
		l.mu.Lock()
		l.changed = true
		l.mu.Unlock()
	}
	return err
}

// takeChanges returns the file's next content, or nil if the file is up to date.
func (l *Log) takeChanges() *custodyv1.ListMemberActivityResponse {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.changed {
		return nil
	}
	l.changed = false
	file := &custodyv1.ListMemberActivityResponse{}
	for _, member := range l.members {
		file.Members = append(file.Members, proto.CloneOf(member))
	}
	return file
}

func (l *Log) write(file *custodyv1.ListMemberActivityResponse) error {
	content, err := protojson.Marshal(file)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	if err := keyfile.Write(filepath.Join(l.dir, fileName), content, 0o600); err != nil {
		return err
	}
	return keyfile.SyncDir(filepath.Dir(l.dir))
}
