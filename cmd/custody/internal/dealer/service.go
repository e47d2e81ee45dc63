// Package dealer is the core of a business: plans, the outbox, sync, look-up and summaries. It knows no feature,
// terminal, flag or HTTP. Package shop adds the features.
//
//	request → Plan → Execute → outbox → ledger → Result
//
// A feature checks a request and builds a Plan to show to a person. Execute signs
// and records plans; only it needs the key. Reads use the private book's copy of the ledger,
// which Sync updates. Errors that a user can act on wrap a *fault.Error.
package dealer

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Config is what a Service works with. Front ends may change it before they use the service.
type Config struct {
	// Scopes are those of this computer's key; zero if they are not known.
	Scopes ledger.Scopes
	// DryRun has Execute stop before it signs. It is a mode of the service, because planning syncs, and a sync would
	// send pending requests, post mail and sign for kept memo goods.
	DryRun bool

	Client *client.Client
	Now    func() time.Time // times are written in its zone
	// Signer opens the key.
	Signer func() (Signer, error)
	// Secret gives Signer.Secret if that takes no question, else nil. It may be nil.
	Secret func() []byte
	// Mail is nil without a key or a book; its methods then return mail.NoMailbox.
	Mail *mail.Box
	// OwnBackup is set if this computer keeps the ledger. It replaces the backup at a node.
	OwnBackup *backup.Keeper
	// ForPrograms writes the dates in sentences in one form for every country, as JSON has them.
	ForPrograms bool
	// WithSigns writes the prices and dates in sentences as the page does; see Signs and Day.
	WithSigns bool
	// AfterStep, if set, lets tests interrupt Execute.
	AfterStep func(step string)
}

// Parts are the parts of the core that front ends use whole. Connect sets them.
type Parts struct {
	Data
	Watchlists  *watchlist.Store
	Drafts      *Drafts
	LossCheck   *LossCheck
	AddressBook *AddressBook
}

// Service is one party at work. It is safe for concurrent use, as far as its functions are.
type Service struct {
	Config
	Parts
	Book *book.Book

	publicKey func() sign.PublicKey // needs no passphrase; zero without a key file
	subject   ledger.PartyID        // whose goods are listed, if not those of the book's party

	hooks Hooks

	written atomic.Int64 // events recorded since the last CopyWrites

	syncerOnce sync.Once
	syncer     *backup.Syncer

	syncing  sync.Mutex
	synced   atomic.Uint64 // guarded by syncing; ahead of the book's while nothing concerns the party
	followed atomic.Uint64 // likewise ahead of lateNewsMark.size

	building sync.Mutex // the read model

	summarizing    sync.Mutex
	recheckedUntil time.Time // guarded by summarizing; see recheckPause
	setup          atomic.Pointer[screeningSetup]
	last           atomic.Pointer[snapshot]
}

// Open returns the service of an account's party. Without a party, or a place for its book, the
// book is absent: ids still work, but nothing private can be kept. The caller connects and closes the service.
func Open(a *account.Account) (*Service, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	b, err := a.Book()
	if err != nil {
		if a.BookPath() != "" && a.OwnNode() == nil { // OwnBackup reports it, with the cure
			a.Warn(fmt.Errorf("going on without your own numbers and names: %w", err))
		}
		party, _ := a.OwnParty()
		if b, err = book.Absent(book.Owner{Ledger: c.LedgerID(), Party: party}, err); err != nil {
			return nil, err
		}
	}
	s := &Service{Book: b, Config: Config{Client: c, Now: a.Now, Mail: a.Mail(c), OwnBackup: backup.NewKeeper(a, b, c)}}
	s.Signer = func() (Signer, error) {
		if s.DryRun {
			return Signer{}, errDryRun
		}
		if err := s.OwnBackup.Check(); err != nil {
			return Signer{}, err
		}
		session, err := a.SessionWith(c)
		if err != nil {
			return Signer{}, err
		}
		return Signer{Author: session.Author, Key: session.Key.Private, Secret: session.Key.ReferenceSecret}, nil
	}
	s.Secret = func() []byte {
		key, _ := a.OpenKeyWith(account.NoPrompt)
		return key.ReferenceSecret
	}
	s.publicKey = func() (key sign.PublicKey) {
		if file, err := a.KeyFile(); err == nil {
			key = file.Public
		}
		return key
	}
	b.Guard(s.Mail.CheckWrite)
	c.RequireSummaryVersion(lateNewsOf(b).version)
	return s, nil
}

// Close closes the book. Every change is on disk already.
func (s *Service) Close() error { return s.Book.Close() }

// Signer is an open key.
type Signer struct {
	Author *client.Author
	Key    sign.PrivateKey // the author's
	Secret []byte          // hides stock numbers; nil if the key has none
}

// IsMe reports whether a party id is that of the business.
func (s *Service) IsMe(party []byte) bool {
	me := cmp.Or(s.subject, s.Book.Party)
	return bytes.Equal(party, me[:])
}

// Holds reports whether the business has custody of an item.
func (s *Service) Holds(v *custodyv1.ItemView) bool { return s.IsMe(v.GetCustody().GetParty()) }

// Owns reports whether the business owns a share of an item.
func (s *Service) Owns(v *custodyv1.ItemView) bool {
	return slices.ContainsFunc(v.GetTitle().GetShares(),
		func(share *custodyv1.TitleShare) bool { return s.IsMe(share.GetOwner().GetParty()) })
}

// lent gives the term under which the party gave an item to another; nil if it did not.
func (s *Service) lent(v *custodyv1.ItemView) *custodyv1.Term {
	for _, term := range slices.Backward(v.GetTerms()) { // the first term of a repair is the shop's own
		if s.IsMe(term.From) {
			return term
		}
	}
	return nil
}

// Day words a day in a sentence.
func (s *Service) Day(t time.Time) string {
	if s.WithSigns {
		return s.Locale().DayText(format.ISODay(t))
	}
	return format.ISODay(t)
}

// Locale returns the conventions of the business's country. It asks no node.
func (s *Service) Locale() format.Locale { return book.LocaleOf(s.Book) }
