package web

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
)

// host is the running page: its entrances, the start pages, and the shop of at most one business.
// Its goroutines end with ctx and are waited for in close.
type host struct {
	ctx     context.Context
	quit    context.CancelFunc
	running sync.WaitGroup

	settings *account.Account // only ever forked
	claim    *pageClaim
	start    *starter

	entrances   []*entrance // the computer's first; these two are set before serve
	fingerprint string      // of the phone's certificate

	mu   sync.Mutex
	shop *server // guarded by mu; nil until a business is chosen
}

func newHost(ctx context.Context, a *account.Account, claim *pageClaim) *host {
	a.Holder = &account.KeyHolder{}
	h := &host{settings: a.Fork(account.NoPrompt), claim: claim}
	h.ctx, h.quit = context.WithCancel(ctx)
	h.start = newStarter(h)
	h.running.Go(func() { h.settings.Holder.Run(h.ctx) })
	return h
}

func (h *host) computer() *entrance { return h.entrances[0] }

func (h *host) addresses() Addresses {
	at := Addresses{Computer: h.computer().address(), Fingerprint: h.fingerprint}
	if len(h.entrances) > 1 {
		at.Phone = h.entrances[1].address()
	}
	return at
}

func (h *host) serve() {
	for _, e := range h.entrances {
		s := &http.Server{
			Handler: e, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10,
			BaseContext: func(net.Listener) context.Context { return h.ctx },
			ErrorLog:    slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // a phone breaks off its first handshake
		}
		h.running.Go(func() { s.Serve(e.listener) })
		h.running.Go(func() {
			<-h.ctx.Done()
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_ = errors.Join(s.Shutdown(ctx), s.Close()) // browsers keep connections that they never use
		})
	}
}

func (h *host) close() {
	h.quit()
	for _, e := range h.entrances {
		e.listener.Close()
	}
	h.start.close()
	h.running.Wait()
	h.mu.Lock()
	shop := h.shop
	h.shop = nil
	h.mu.Unlock()
	if shop != nil {
		shop.close()
	}
}

func (h *host) currentShop() *server {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.shop
}

// openShop shows the account's business in place of the present one, and takes over the account.
// Another business gets new addresses, so that a form in an old tab cannot sign for it.
func (h *host) openShop(a *account.Account) error {
	next, err := newServer(h, a)
	if err != nil {
		return err
	}
	next.serve()
	h.mu.Lock()
	old := h.shop
	h.shop = next
	if old != nil && old.shop.Party != next.shop.Party {
		for _, e := range h.entrances {
			e.renewSecret()
		}
		h.claim.publish(h.computer().address())
	}
	h.mu.Unlock()
	if old != nil {
		h.running.Go(old.close)
	}
	return nil
}

// handler passes a request that came with the secret base to the start pages or the shop.
func (h *host) handler(e *entrance, base string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !e.phone && strings.HasPrefix(r.URL.Path, "/start/") {
			h.start.routes.ServeHTTP(w, r)
			return
		}
		h.mu.Lock()
		shop := h.shop
		if base != e.base() { // the business has just changed
			shop = nil
		}
		if shop != nil {
			shop.running.Add(1)
			defer shop.running.Done()
		}
		h.mu.Unlock()
		switch {
		case shop != nil:
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(shop.ctx, cancel)()
			r.Body = http.MaxBytesReader(w, r.Body, uploadBytesMax)
			shop.handlers[e].ServeHTTP(w, r.WithContext(ctx))
		case e.phone:
			http.Error(w, "Choose or join a business on the computer first.", http.StatusConflict)
		default:
			http.Redirect(w, r, base+"start/resume", http.StatusSeeOther)
		}
	}
}
