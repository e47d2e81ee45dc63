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
	noticeText    = "Something is waiting for you on the custody ledger of %s.\n" +
		"It may be an offer, a recall or warning, or a message such as a customer's request.\n" +
		"Open the shop app, or run custody, to see it.\n"
	firstSubject = "Notices from the custody ledger"
	firstText    = "A member of %s has asked for notices at this address whenever something is waiting on the custody ledger.\n" +
		"They name no goods and no business, and never have a link or an attachment.\n"
	stopText = "\nTo stop these messages, choose \"E-mail notices\" in the shop app, or ask the association.\n"
)

type subscription struct {
	Address  string `json:"address"`
	Notified uint64 `json:"notified"` // index of the newest offer that a notice was sent for
	Tried    int64  `json:"tried_ms"`

	// A file that an earlier release stored lacks the fields below.
	MailTold int64   `json:"mail_told_ms,omitempty"` // messages that were stored until then need no further notice
	Warned   bool    `json:"warned,omitempty"`       // the notice of a stop or warning is still to be sent
	Sent     []int64 `json:"sent_ms,omitempty"`      // the times of the last day's notices
}

type noticesFile struct {
	Format  string                  `json:"format"`
	Members map[string]subscription `json:"members"` // by party id
	// Searched is the number of entries that were searched for warnings.
	Searched uint64 `json:"searched,omitempty"`
}

// Notices tells members who ask for it that something waits for them.
type Notices struct {
	sender *Sender
	path   string
	clock  func() time.Time

	mu       sync.Mutex
	members  map[string]subscription // guarded by mu; replaced, never changed
	changes  map[ledger.PartyID]*rate.Limiter
	searched uint64    // guarded by mu; may be ahead of the file
	savedAt  time.Time // guarded by mu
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
	n.searched = file.Searched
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
	return n.update(party, func(s *subscription) { *s = subscription{Address: address, Warned: s.Warned} })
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

// update changes one subscription.
func (n *Notices) update(party ledger.PartyID, change func(*subscription)) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.save(n.searched, []ledger.PartyID{party}, change)
}

// save changes subscriptions and the number of searched entries, once the change is on disk. A subscription without an
// address is removed. The caller holds mu.
func (n *Notices) save(searched uint64, parties []ledger.PartyID, change func(*subscription)) error {
	next := map[string]subscription{}
	maps.Copy(next, n.members)
	for _, party := range parties {
		s := next[party.String()]
		change(&s)
		if next[party.String()] = s; s.Address == "" {
			delete(next, party.String())
		}
	}
	content, err := json.Marshal(noticesFile{Format: noticesFormat, Members: next, Searched: searched})
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(n.path), 0o700); err != nil {
		return err
	}
	if err := keyfile.Write(n.path, content, 0o600); err != nil {
		return err
	}
	n.members = next
	n.searched = searched
	n.savedAt = n.clock()
	return nil
}
