package web

import (
	"context"
	"net/http"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// host is the running page: its entrances, the start pages, and the page of at most one business.
// Its goroutines end with ctx and are waited for in close.
type host struct {
	ctx     context.Context
	quit    context.CancelFunc
	running sync.WaitGroup

	settings *account.Account // only ever forked
	claim    *pageClaim
	start    *starter

	gate site.Gate

	mu   sync.Mutex
	page *site.Server // guarded by mu; nil until a business is chosen
}

func newHost(ctx context.Context, a *account.Account, claim *pageClaim) *host {
	a.Holder = &account.KeyHolder{}
	h := &host{settings: a.Fork(account.NoPrompt), claim: claim}
	h.ctx, h.quit = context.WithCancel(ctx)
	h.gate.Handler = h.handler
	h.start = newStarter(h)
	h.running.Go(func() { h.settings.Holder.Run(h.ctx) })
	return h
}

func (h *host) close() {
	h.quit()
	h.gate.Close()
	h.start.close()
	h.running.Wait()
	h.mu.Lock()
	page := h.page
	h.page = nil
	h.mu.Unlock()
	if page != nil {
		page.Close()
	}
}

func (h *host) currentPage() *site.Server {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.page
}

// openPage shows the account's business in place of the present one, and takes over the account.
// Another business gets new addresses, so that a form in an old tab cannot sign for it.
func (h *host) openPage(a *account.Account) error {
	next, err := h.newPage(a)
	if err != nil {
		return err
	}
	h.mu.Lock()
	old := h.page
	h.page = next
	if old != nil && (old.Shop.Party != next.Shop.Party || old.Shop.Storage.Path() != next.Shop.Storage.Path()) {
		h.gate.RenewSecrets()
		h.claim.publish(h.gate.Computer().Address())
	}
	h.mu.Unlock()
	if old != nil {
		h.running.Go(old.Close)
	}
	return nil
}

// handler passes a request that came with the secret base to the start pages or the business's.
func (h *host) handler(e *site.Entrance, base string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !e.Phone && strings.HasPrefix(r.URL.Path, "/start/") {
			h.start.routes.ServeHTTP(w, r)
			return
		}
		h.mu.Lock()
		page := h.page
		if base != e.Base() { // the business has just changed
			page = nil
		}
		if page != nil {
			page.Running.Add(1)
			defer page.Running.Done()
		}
		h.mu.Unlock()
		switch {
		case page != nil:
			page.Serve(e, w, r)
		case e.Phone:
			http.Error(w, "Choose or join a business on the computer first.", http.StatusConflict)
		default:
			http.Redirect(w, r, base+"start/resume", http.StatusSeeOther)
		}
	}
}
