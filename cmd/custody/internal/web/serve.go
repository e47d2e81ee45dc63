// Package web is the page of a shop or an association: packages dealer and office in a browser.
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

// Options say how the page starts.
type Options struct {
	Port uint16 // 0 for any free one
	LAN  string // the IP address for a phone, or AnyLAN; empty for no phone
	// Launched is set after a double-click. A page that is running is then used, and nothing is asked in the terminal.
	Launched bool
}

// Addresses lead to a running page. Each works like a password.
type Addresses struct {
	Computer    string `json:"address"`
	Phone       string `json:"phone_address,omitempty"`
	Fingerprint string `json:"certificate_sha256,omitempty"`
	Ticket      string `json:"-"`                // leads to Computer once
	Reused      bool   `json:"reused,omitempty"` // another process serves the page
}

// Serve runs the page until ctx ends or the person quits, and calls ready once it listens. If the account has no
// business yet, the page offers to join one. It uses the account's prompt only before ready.
func Serve(ctx context.Context, a *account.Account, o Options, ready func(Addresses) error) error {
	claim, running, err := claimPage(ctx, a, o.Launched)
	if err != nil {
		return err
	}
	if running != nil {
		return ready(*running)
	}
	defer claim.release()
	if o.Launched {
		a.Prompt = account.NoPrompt
	}
	h := newHost(ctx, a, claim)
	defer h.close()
	if err := h.listen(netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), o.Port), nil); err != nil {
		return err
	}
	if o.LAN != "" {
		if err := h.listenForPhone(o.LAN, o.Port); err != nil {
			return err
		}
	}
	if err := h.start.begin(a, o.Launched); err != nil {
		return err
	}
	at := h.addresses()
	at.Ticket = h.computer().origin + h.computer().newTicket()
	claim.publish(at.Computer)
	if err := ready(at); err != nil {
		return err
	}
	h.serve()
	<-h.ctx.Done()
	return nil
}

// warmUp logs in and loads the stock, so that the first page is fast.
func warmUp(ctx context.Context, s *dealer.Service) error {
	size, err := s.Storage.Synced()
	if err != nil {
		return err
	}
	if size > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, startTimeout)
		defer cancel()
	}
	_ = s.Sync(ctx) // the page tries again, and says what is wrong
	return s.Preload()
}
