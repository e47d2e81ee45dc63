// Package office has the operations of an association's desk. It knows no terminal, flag or HTTP.
//
// Lists come from a node. A decision is planned by the shop's service and shown to a person. It is then recorded, or
// posted to the nodes if others must sign it too.
//
// Of the client's other folders, it may import value, files, local, paper, core, shop and enroll.
package office

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/node/client"
)

// Service is one association at work. It is safe for concurrent use.
type Service struct {
	Account *account.Account
	Client  *client.Client
	// Shop plans and records the association's events, and has its address book.
	Shop *shop.Service
}

// Open returns the service of an account with a governance key or a reader's key. The caller closes it.
func Open(_ context.Context, a *account.Account) (*Service, error) {
	d, err := shop.Open(a)
	if err != nil {
		return nil, err
	}
	return New(a, d), nil
}

// New returns a service that shares an open dealer's service, which its owner closes.
func New(a *account.Account, d *shop.Service) *Service {
	return &Service{Account: a, Client: d.Client, Shop: d}
}

// Close closes the private book.
func (s *Service) Close() error { return s.Shop.Close() }
