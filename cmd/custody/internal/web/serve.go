// Package web is the shop's page: package dealer in a browser.
//
//	form → job → request → plan → prompt → commit → outcome
//
// Pages read the private book. A submitted form becomes a job, which runs in the background, so that it
// survives a reload and can wait for a person. See docs/dealer/page.md.
package web

import (
	"context"
	"net/netip"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
)

// startTimeout is how long the start waits for a node if the book has a copy to show.
const startTimeout = 2 * time.Second

// Options say where the page listens.
type Options struct {
	Port uint16 // 0 for any free one
	LAN  string // the IP address for a phone, or AnyLAN; empty for no phone
}

// Addresses lead to a running page. Each works like a password.
type Addresses struct {
	Computer    string `json:"address"`
	Phone       string `json:"phone_address,omitempty"`
	Fingerprint string `json:"certificate_sha256,omitempty"`
	Ticket      string `json:"-"` // leads to Computer once
}

// Serve runs the page until ctx ends, and calls ready once it listens.
// It uses the account's prompt only before that; later the page asks for the passphrase.
func Serve(ctx context.Context, a *account.Account, shop *dealer.Service, o Options, ready func(Addresses) error) error {
	if err := warmUp(ctx, shop); err != nil {
		return err
	}
	a.Prompt = account.NoPrompt
	a.CloseKey()
	s := &server{account: a, shop: shop, copy: ledgerCopy{turn: make(chan struct{}, 1)}, bookChanged: make(chan struct{}, 1)}
	s.ctx, s.stop = context.WithCancel(ctx)
	defer s.close()
	computer, err := s.listen(netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), o.Port), nil)
	if err != nil {
		return err
	}
	s.addresses = Addresses{Computer: computer.address(), Ticket: computer.origin + computer.ticket}
	if o.LAN != "" {
		if err := s.listenForPhone(o.LAN, o.Port); err != nil {
			return err
		}
	}
	if err := ready(s.addresses); err != nil {
		return err
	}
	s.serve()
	<-ctx.Done()
	return nil
}

// warmUp logs in and loads the stock, so that the first page is fast.
func warmUp(ctx context.Context, s *dealer.Service) error {
	size, err := s.Book.Synced()
	if err != nil {
		return err
	}
	if size > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, startTimeout)
		defer cancel()
	}
	_ = s.Sync(ctx) // the page tries again, and says what is wrong
	_, err = s.Stock(dealer.Query{Limit: 1})
	return err
}
