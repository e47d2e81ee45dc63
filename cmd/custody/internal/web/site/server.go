// Package site has what every page needs: the guards, forms, jobs, news and the frame. A [Page] adds the rest.
//
//	form → job → request → plan → prompt → commit → outcome
//
// A submitted form becomes a job, which runs in the background, so that it survives a reload and can wait for a person.
package site

import (
	"context"
	"html/template"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Page is what one kind of page adds to a Server.
type Page interface {
	// Start calls Handle, and starts the page's background work.
	Start(*Server)
	// Names returns the name of a business without a letterhead, and what a link calls the first screen.
	Names() (business, home string)
	// Templates returns a result of ParseTemplates.
	Templates(format.Locale) *template.Template
	// Reader returns whom the page's advice is for.
	Reader() words.Reader

	// ReadLedger does the work of a sync, and may set the state's warnings. Synced follows once the state is published.
	ReadLedger(*CopyState) error
	Synced(error)

	// Versions returns a text that changes with the topics, and one that changes with the rest of the live screens.
	Versions() (topics, rest string, err error)
	// Topics returns the inbox, by keys that stay the same between reads.
	Topics() (map[string]Topic, error)
}

// Server runs the page of one business. Its goroutines end with Ctx and are waited for in Close.
type Server struct {
	Page       Page
	Ctx        context.Context
	Running    sync.WaitGroup
	Account    *account.Account
	Shop       *shop.Service
	Jobs       Jobs
	Locks      atomic.Uint64 // counts how often the key was locked here
	CannotSign error         // if Start sets it, AgreeToSign returns it

	gate     *Gate
	stop     context.CancelFunc
	copy     ledgerCopy
	feed     newsFeed
	handlers map[*Entrance]http.Handler
}

// NewServer starts a page, and takes over the account and the service.
func NewServer(ctx context.Context, g *Gate, a *account.Account, service *shop.Service, p Page) *Server {
	s := &Server{Page: p, Account: a, Shop: service, gate: g, copy: ledgerCopy{turn: make(chan struct{}, 1)}}
	service.WithSigns = true
	s.Ctx, s.stop = context.WithCancel(ctx)
	p.Start(s)
	return s
}

// Close stops the server, waits for its goroutines, and closes its account and book.
func (s *Server) Close() {
	s.stop()
	s.Running.Wait()
	_ = s.Shop.Close() // every change is on disk already
	s.Account.Close()
}

// Routes has a page's handlers by the patterns of http.ServeMux. V embeds *Visit, and is the data of the templates.
type Routes[V any] map[string]func(V) error

// Handle sets the routes of a server.
func Handle[V any](s *Server, routes Routes[V], extend func(*Visit) V) {
	s.handlers = map[*Entrance]http.Handler{}
	for _, e := range s.gate.entrances {
		mux := http.NewServeMux()
		for pattern, answer := range routes {
			mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
				v := &Visit{server: s, W: w, R: r, Base: e.Base(), Phone: e.Phone}
				extended := extend(v)
				v.extended = extended
				w.Header().Set("Content-Type", "text/html; charset=utf-8")
				if err := answer(extended); err != nil {
					v.showError(err)
				}
			})
		}
		s.handlers[e] = mux
	}
}

// Serve answers a request that has passed the guards of e. The caller counts it in Running.
func (s *Server) Serve(e *Entrance, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(s.Ctx, cancel)()
	r.Body = http.MaxBytesReader(w, r.Body, UploadBytesMax)
	s.handlers[e].ServeHTTP(w, r.WithContext(ctx))
}

// IsSample reports whether the business is the made-up shop.
func (s *Server) IsSample() bool { return s.Account.Profile != nil && s.Account.Profile.Sample }
