// Package business has what every part of the core works with: the private book, the client of the ledger, the key,
// the names of partners and goods, and the types of warnings and refusals.
package business

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// Config is what a Business works with. Front ends may change it before they first use the business.
type Config struct {
	// Scopes are those of this computer's key; zero if they are not known.
	Scopes ledger.Scopes
	// DryRun makes outbox.Outbox.Execute stop before it signs. It is a mode of the whole business, because features
	// sync before they plan, and would otherwise send pending requests, post mail and sign for kept memo goods.
	DryRun bool

	Client *client.Client
	Now    func() time.Time // times are written in its zone
	// Signer opens the key.
	Signer func() (Signer, error)
	// Secret returns Signer.Secret if the key opens without a prompt, and otherwise nil. The function may be nil.
	Secret func() []byte
	// Demand returns the witnesses that this computer demands now. The function may be nil.
	Demand func() (account.Demand, error)
	// Mail is nil without a key or a book; its methods then return mail.NoMailbox.
	Mail *mail.Box
	// OwnBackup is set if this computer keeps the ledger. It replaces the backup at a node.
	OwnBackup *backup.Keeper
	// ForPrograms writes the dates in sentences in one form for every country, as JSON has them.
	ForPrograms bool
	// WithSigns writes the prices and dates in sentences as the page does; see Signs and Day.
	WithSigns bool
	// AfterStep, if set, lets tests interrupt outbox.Outbox.Execute.
	AfterStep func(step string)
}

// Business holds one party's book, ledger client and key. It is safe for concurrent use, as far as the functions of
// its Config are.
type Business struct {
	Config
	Data
	Book        *book.Book
	Watchlists  *watchlist.Store
	AddressBook *AddressBook
	// PublicKey needs no passphrase. It returns the zero key if there is no key file.
	PublicKey func() sign.PublicKey

	discreet func() bool    // see IsDiscreet; nil without an account
	subject  ledger.PartyID // see As
	written  atomic.Int64   // see TakeWritten
	synced   atomic.Uint64  // see Synced; it is ahead of the book's while no entry concerns the business
}

// New returns the business that owns a book.
func New(b *book.Book, config Config) *Business {
	s := &Business{Config: config, Data: DataOf(b), Book: b, Watchlists: watchlist.New(b)}
	s.AddressBook = &AddressBook{core: s}
	return s
}

// As returns a business with the same book and no key, for which IsMe, Holds and Owns are about another party.
func (s *Business) As(party ledger.PartyID) *Business {
	other := New(s.Book, Config{Client: s.Client, Now: s.Now})
	other.subject = party
	return other
}

// Open returns the business of an account's party. Without a party, or a place for its book, the
// book is absent: ids still work, but nothing private can be kept. A book that does not open is an error.
// The caller closes the business.
func Open(a *account.Account) (*Business, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	b, err := a.Book()
	if err != nil {
		// An empty stand-in for a book that exists would pass for a business without sales. With an own node,
		// OwnBackup reports the error and its remedy.
		if a.BookPath() != "" && a.OwnNode() == nil {
			return nil, err
		}
		party, _ := a.OwnParty()
		if b, err = book.Absent(book.Owner{Ledger: c.LedgerID(), Party: party}, err); err != nil {
			return nil, err
		}
	}
	s := New(b, Config{Client: c, Now: a.Now, Demand: a.Demand, Mail: a.Mail(c), OwnBackup: backup.NewKeeper(a, b, c)})
	s.useKeyOf(a, c)
	b.Guard(s.Mail.CheckWrite)
	return s, nil
}

// useKeyOf sets the functions that open an account's key on demand.
func (s *Business) useKeyOf(a *account.Account, c *client.Client) {
	s.discreet = func() bool { return a.Discreet && !a.Public }
	s.Signer = func() (Signer, error) {
		if s.DryRun {
			return Signer{}, ErrDryRun
		}
		if err := s.OwnBackup.Check(); err != nil {
			return Signer{}, err
		}
		session, err := a.GuardedSession(c, s.Guard())
		if err != nil {
			return Signer{}, err
		}
		return Signer{Author: session.Author, Key: session.Key.Private, Secret: session.Key.ReferenceSecret}, nil
	}
	s.Secret = func() []byte {
		key, _ := a.OpenKeyWith(account.NoPrompt)
		return key.ReferenceSecret
	}
	s.PublicKey = func() (key sign.PublicKey) {
		if file, err := a.KeyFile(); err == nil {
			key = file.Public
		}
		return key
	}
}

// Close closes the book. Every change is on disk already.
func (s *Business) Close() error { return s.Book.Close() }

// Signer is an open key.
type Signer struct {
	Author *client.Author
	Key    sign.PrivateKey // the author's
	Secret []byte          // hides stock numbers; nil if the key has none
}

// WriteNotes writes notes in one transaction.
func (s *Business) WriteNotes(notes ...book.Note) error {
	if len(notes) == 0 {
		return nil
	}
	return s.WriteNotesAnd(notes, func(*book.Tx) {})
}

// WriteNotesAnd writes notes and another change in one transaction.
func (s *Business) WriteNotesAnd(notes []book.Note, also func(*book.Tx)) error {
	at := s.Now()
	return s.Book.Update(func(tx *book.Tx) error {
		for _, n := range notes {
			n.Write(tx, at)
		}
		also(tx)
		return nil
	})
}

// Step reports a step to AfterStep.
func (s *Business) Step(name string) {
	if s.AfterStep != nil {
		s.AfterStep(name)
	}
}

// ErrDryRun is returned by whatever would sign or send while Config.DryRun is set.
var ErrDryRun = errors.New("a dry run signs and sends nothing")

// MayPost reports whether the party is an association, whose drafts the nodes keep.
func (s *Business) MayPost() bool {
	_, ok := s.Client.Members().Association(s.Book.Party.String())
	return ok
}

// Synced returns the size of the ledger at this process's last sync, or 0 before its first one.
func (s *Business) Synced() uint64 { return s.synced.Load() }

// SetSynced sets the result of Synced. Only a sync calls it.
func (s *Business) SetSynced(size uint64) { s.synced.Store(size) }

// NoteWrites counts events that this process has recorded.
func (s *Business) NoteWrites(count int) { s.written.Add(int64(count)) }

// TakeWritten returns the number of events that this process has recorded since the last call.
func (s *Business) TakeWritten() int64 { return s.written.Swap(0) }
