// Package web runs the page: it serves the start pages, and chooses between packages shop and association.
// See docs/dealer/start.md.
//
// The web API is below it too. Of the client's other folders, the group may import value, files, local, paper, core,
// shop, enroll and office.
package web

import (
	"context"
	"net/netip"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// Options say how the page starts.
type Options struct {
	Port uint16 // 0 for any free one
	LAN  string // the IP address for a phone, or AnyLAN; empty for no phone
	// Launched is set after a double-click. A page that is running is then used, and nothing is asked in the terminal.
	Launched bool
}

// Serve runs the page until ctx ends or the person quits, and calls ready once it listens. If the account has no
// business yet, the page offers to join one. It uses the account's prompt only before ready.
func Serve(ctx context.Context, a *account.Account, o Options, ready func(site.Addresses) error) error {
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
	if err := h.gate.Listen(netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), o.Port), nil); err != nil {
		return err
	}
	if o.LAN != "" {
		if err := h.gate.ListenForPhone(h.settings, o.LAN, o.Port); err != nil {
			return err
		}
	}
	if err := h.start.begin(a, o.Launched); err != nil {
		return err
	}
	at := h.gate.Addresses()
	at.Ticket = h.gate.Computer().Origin + h.gate.Computer().NewTicket()
	claim.publish(at.Computer)
	if err := ready(at); err != nil {
		return err
	}
	h.gate.Serve(h.ctx, &h.running)
	<-h.ctx.Done()
	return nil
}
