package email

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// NoticesFile has the members' addresses. It lies beside the invitations, and is backed up with them.
const NoticesFile = "notices.json"

const (
	noticesFormat = "custody-notices/v1"
	// quietPeriod is the least time between two notices to a member, and between two attempts.
	quietPeriod = time.Hour
	// changesMax is how many addresses a member may try in a row; after that it gets one for each quietPeriod.
	changesMax = 3
)

const (
	noticeSubject = "Something is waiting for you"
	noticeText    = "Something is waiting for you on the custody ledger of %s.\nOpen the program custody to see it.\n"
	firstSubject  = "Notices from the custody ledger"
	firstText     = "A member of %s has asked for notices at this address whenever something is waiting on the custody ledger.\n" +
		"They name no goods and no business, and never have a link or an attachment.\n"
	stopText = "\nTo stop these messages, choose \"E-mail notices\" in the program, or ask the association.\n"
)

type subscription struct {
	Address  string `json:"address"`
	Notified uint64 `json:"notified"` // index of the newest entry that a notice was sent for
	Tried    int64  `json:"tried_ms"`
}

type noticesFile struct {
	Format  string                  `json:"format"`
	Members map[string]subscription `json:"members"` // by party id
}

// Notices tells members who ask for it that something waits for them.
type Notices struct {
	sender *Sender
	path   string
	clock  func() time.Time

	mu      sync.Mutex
	members map[string]subscription // guarded by mu; replaced, never changed
	changes map[ledger.PartyID]*rate.Limiter
}

// OpenNotices reads the addresses in a folder. Without a sender they can only be read and removed.
func OpenNotices(dir string, sender *Sender, clock func() time.Time) (*Notices, error) {
	n := &Notices{sender: sender, path: filepath.Join(dir, NoticesFile), clock: clock, changes: map[ledger.PartyID]*rate.Limiter{}}
	content, err := os.ReadFile(n.path)
	if errors.Is(err, fs.ErrNotExist) {
		return n, nil
	}
	var file noticesFile
	if err == nil {
		err = json.Unmarshal(content, &file)
	}
	if err == nil && file.Format != noticesFormat {
		err = fmt.Errorf("format %.40q, expected %q", file.Format, noticesFormat)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.path, err)
	}
	n.members = file.Members
	return n, nil
}

// Address returns a member's address, and whether the node can send e-mail.
func (n *Notices) Address(party ledger.PartyID) (address string, offered bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.members[party.String()].Address, n.sender != nil
}

// SetAddress keeps an address once the server has taken a first message to it, or is slow to confirm that.
// An empty address ends the notices.
func (n *Notices) SetAddress(ctx context.Context, party ledger.PartyID, address string) error {
	if known, _ := n.Address(party); known == address {
		return nil
	}
	if address != "" {
		if err := n.welcome(ctx, party, address); err != nil && !errors.Is(err, ErrUnconfirmed) {
			return err
		}
	}
	return n.update(party.String(), func(s *subscription) { *s = subscription{Address: address} })
}

func (n *Notices) welcome(ctx context.Context, party ledger.PartyID, address string) error {
	if n.sender == nil {
		return ErrOff
	}
	if err := CheckAddress(address); err != nil {
		return err
	}
	n.mu.Lock()
	if n.changes[party] == nil {
		n.changes[party] = rate.NewLimiter(rate.Every(quietPeriod), changesMax)
	}
	allowed := n.changes[party].AllowN(n.clock(), 1)
	n.mu.Unlock()
	if !allowed {
		return ErrTooOften
	}
	return n.sender.Send(ctx, address, firstSubject, fmt.Sprintf(firstText, n.sender.config.Name)+stopText)
}

// update changes one subscription once the change is on disk. One without an address is removed.
func (n *Notices) update(party string, change func(*subscription)) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	next := map[string]subscription{}
	maps.Copy(next, n.members)
	s := next[party]
	change(&s)
	if next[party] = s; s.Address == "" {
		delete(next, party)
	}
	content, err := json.Marshal(noticesFile{noticesFormat, next})
	if err == nil {
		err = os.MkdirAll(filepath.Dir(n.path), 0o700)
	}
	if err == nil {
		err = keyfile.Write(n.path, content, 0o600)
	}
	if err == nil {
		n.members = next
	}
	return err
}

// Deliver sends the notices that are due. newest returns the index of the newest entry that waits for a party's
// answer, or 0. A notice that fails is tried again after the quiet period, if something still waits.
func (n *Notices) Deliver(ctx context.Context, newest func(ledger.PartyID) uint64) error {
	n.mu.Lock()
	members := n.members
	n.mu.Unlock()
	for id, s := range members {
		party, err := ledger.ParsePartyID(id)
		if n.sender == nil || ctx.Err() != nil || err != nil || n.clock().Sub(time.UnixMilli(s.Tried)).Abs() < quietPeriod {
			continue
		}
		index := newest(party)
		if current, _ := n.Address(party); index <= s.Notified || current != s.Address {
			continue
		}
		sendErr := n.sender.SendWithin(ctx, serverTimeout, s.Address, noticeSubject, fmt.Sprintf(noticeText, n.sender.config.Name)+stopText)
		if sendErr != nil && ctx.Err() != nil {
			return nil
		}
		if err := n.update(id, func(s *subscription) {
			if s.Tried = n.clock().UnixMilli(); sendErr == nil {
				s.Notified = index
			}
		}); err != nil {
			return err
		}
		if problem := n.sender.Problem(); sendErr != nil && problem != "" {
			return errors.New(problem) // the others wait for the next round
		}
	}
	return nil
}
