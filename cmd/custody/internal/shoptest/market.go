// Package shoptest runs businesses on an in-process ledger, for the tests of the core and of every feature.
// All its data is made up.
//
// Of the client's other folders, the group may import value, files, local, paper, core and shop.
package shoptest

import (
	"bytes"
	"context"
	"crypto/tls"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
)

// Market is a ledger whose node shows each party its own trade.
type Market struct {
	*apitest.World
	TB     testing.TB
	Server *apitest.Server
}

// NewMarket starts a ledger that lasts until the test ends.
func NewMarket(tb testing.TB, edits ...func(*ledger.Genesis)) Market {
	return NewMarketWith(tb, func(*apitest.World, *api.Config) {}, edits...)
}

// NewMarketWith is NewMarket with a change to the node's configuration.
func NewMarketWith(tb testing.TB, edit func(*apitest.World, *api.Config), genesis ...func(*ledger.Genesis)) Market {
	w := apitest.New(tb, genesis...)
	return serve(tb, w, edit)
}

// WithoutSummaries returns the service with a node that signs no summaries.
func (m Market) WithoutSummaries(s *Shop) *Shop {
	m.NoSummaries = true
	s = m.Restart(s)
	s.Client = serve(m.TB, m.World, func(*apitest.World, *api.Config) {}).RestartEmpty(s).Client
	return s
}

func serve(tb testing.TB, w *apitest.World, edit func(*apitest.World, *api.Config)) Market {
	return Market{w, tb, w.Serve(0, w.Finalizing(), func(c *api.Config) {
		c.Finality, c.StatementSigner = w.Backend, apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
		edit(w, c)
	})}
}

// Open gives a dealer's shop with a new book.
func (m Market) Open(author *client.Author) *Shop {
	login := m.Login(author.Party())
	c := m.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) { return login, nil }
	}, m.Server)
	b := newBook(filepath.Join(m.TB.TempDir(), "book"), book.Owner{Ledger: c.LedgerID(), Party: author.Party()})
	m.TB.Cleanup(func() { b.Close() })
	return NewShop(&core.Core{Business: business.New(b, business.Config{
		Client: c, Now: m.Now,
		Signer: func() (business.Signer, error) {
			return business.Signer{Author: author, Key: m.KeyOf(author.Party()), Secret: make([]byte, 32)}, nil
		},
	})})
}

// firstBook is the file of the first new book. Copying it spares later books the migrations.
var firstBook struct {
	once    sync.Once
	owner   book.Owner
	content []byte
}

func newBook(path string, owner book.Owner) *book.Book {
	firstBook.once.Do(func() {
		Must(0, Must(book.Open(path, owner)).Close())
		firstBook.owner, firstBook.content = owner, Must(os.ReadFile(path))
	})
	// A new book names its owner in one row, whose length is the same for every owner. Open checks that row.
	row := func(o book.Owner) []byte { return []byte(o.Ledger.String() + o.Party.String()) }
	Must(0, os.WriteFile(path, bytes.ReplaceAll(firstBook.content, row(firstBook.owner), row(owner)), 0o600))
	return Must(book.Open(path, owner))
}

// RestartEmpty returns the same business on another computer.
func (m Market) RestartEmpty(s *Shop) *Shop { return m.Open(Must(s.Signer()).Author) }

// Restart returns the service as another process on the same computer has it.
func (m Market) Restart(s *Shop) *Shop {
	b := Must(book.Open(s.Book.Path, s.Book.Owner))
	m.TB.Cleanup(func() { b.Close() })
	return NewShop(&core.Core{Business: business.New(b, business.Config{
		Client: s.Client, Now: s.Now,
		Signer: s.Signer, Secret: s.Secret, Mail: s.Mail,
	})})
}

// Offline returns the service with a client that reaches no node.
func (m Market) Offline(s *Shop) *Shop {
	s = m.Restart(s)
	s.Client = m.Client(func(c *client.Config) {
		c.Addresses = []string{"unix:" + s.Book.Path + ".none"}
		c.Patience = 50 * time.Millisecond
	})
	return s
}

// Trader opens a shop with a letterhead, a mailbox and a key that needs no passphrase. To save time, its book is not
// backed up until the test calls SyncBooks or OtherComputer.
func (m Market) Trader(name string) *Shop {
	s := m.Open(m.Dealer())
	key := m.KeyOf(s.Book.Party)
	s.Secret = func() []byte { return make([]byte, 32) }
	s.Mail = mail.New(mail.Config{
		Client: s.Client, Party: s.Book.Party, Key: key.Public().ID(), Dir: m.TB.TempDir(),
		Signer: func() (sign.PrivateKey, error) { return key, nil },
	})
	Must(0, s.Syncer.BookSyncer().SetOff(true))
	Must(s.Settings.SetLetterhead(book.Business{Name: name}))
	return s.Fresh()
}

// OtherComputer opens an empty book of the same business, and syncs it.
func (m Market) OtherComputer(s *Shop) *Shop {
	other := m.RestartEmpty(s)
	other.Secret, other.Mail = s.Secret, s.Mail
	m.SyncBooks(s, other)
	return other
}

// SyncBooks switches on the backups of computers, and syncs their books in order.
func (m Market) SyncBooks(all ...*Shop) {
	for _, s := range all {
		if syncer := s.Syncer.BookSyncer(); syncer != nil {
			Must(0, syncer.SetOff(false))
		}
		Must(0, s.Fresh().SyncBook(m.TB.Context()))
	}
}
