package web

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"html/template"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

//go:embed assets
var assets embed.FS

//go:embed assets/page.css
var style string

func parseTemplates(l format.Locale, scopes ledger.Scopes) *template.Template {
	return template.Must(look.New(style).Funcs(template.FuncMap{
		"picture": pictureOf, "prev": prevOf, "requestID": rand.Text,
		"ranked": format.Ranked, "route": telling.Route, "press": pressOf, "draftSubject": draftSubject,
		"rows": rowsOf, "kind": field{}.Shown, "advised": advised, "carats": parse.FormatCarats,
	}).Funcs(localeFuncs(l)).Funcs(scopeFuncs(scopes)).ParseFS(assets, "assets/*.html"))
}

var errNoPage = errors.New("there is no such page, or not any more; go back to the first page")

// server is the page of one business. Its goroutines (for requests, jobs, syncs and backups)
// end with ctx and are waited for in close.
type server struct {
	host    *host
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	account   *account.Account
	shop      *dealer.Service
	desk      *desk         // nil unless this is an association's page
	locks     atomic.Uint64 // counts how often the key was locked here
	keyScopes atomic.Uint32 // see learnScopes
	copy      ledgerCopy
	jobs      jobs
	used      sync.Map // of request ids, each with the text of its last result

	chart        originChart
	drafts       shopDrafts
	feed         newsFeed
	slow         slowPages
	declarations declarations
	backup       meter.Meter   // of keepBackedUp
	bookChanged  chan struct{} // wakes keepBackedUp

	handlers map[*entrance]http.Handler
}

// newServer opens the shop of an account. It uses the account's prompt only now; later the page asks for the passphrase.
func newServer(h *host, a *account.Account) (*server, error) {
	if err := checkJoined(h.ctx, a); err != nil {
		return nil, err
	}
	isOffice := actsForAssociation(a)
	shop, err := dealer.Open(a)
	if err != nil {
		return nil, err
	}
	var d *desk
	if isOffice {
		d, err = openDesk(h.ctx, a, shop)
	} else if _, err = a.KeyFile(); err == nil {
		_, err = a.OwnParty()
	}
	if err == nil && !isOffice {
		if err = warmUp(h.ctx, shop); err == nil && shop.MayPost() { // it has joined since this computer last asked
			d, err = openDesk(h.ctx, a, shop)
		}
	}
	if err != nil {
		return nil, errors.Join(err, shop.Close())
	}
	a.Prompt = account.NoPrompt
	a.CloseKey()
	s := &server{host: h, account: a, shop: shop, desk: d, copy: ledgerCopy{turn: make(chan struct{}, 1)}, bookChanged: make(chan struct{}, 1)}
	s.ctx, s.stop = context.WithCancel(h.ctx)
	return s, nil
}

func (s *server) serve() {
	s.handlers = map[*entrance]http.Handler{}
	for _, e := range s.host.entrances {
		s.handlers[e] = s.routes(e)
	}
	if s.desk == nil {
		s.running.Go(func() { s.learnScopes(s.ctx) })
		s.running.Go(s.keepBackedUp)
	}
}

func (s *server) close() {
	s.stop()
	s.running.Wait()
	_ = s.shop.Close() // every change is on disk already
	s.account.Close()
}

func shopRoutes() map[string]func(*visit) error {
	return map[string]func(*visit) error{
		"GET /{$}":                   (*visit).showDay,
		"GET /stock":                 (*visit).showStock,
		"GET /stock-take":            (*visit).showStockTake,
		"POST /stock-take":           (*visit).changeStockTake,
		"GET /stock-take/result":     (*visit).showStockTakeResult,
		"GET /tags":                  (*visit).showTags,
		"GET /tags/paper":            (*visit).sendTags,
		"GET /shipping-line":         (*visit).sendShippingLine,
		"GET /scan.js":               (*visit).sendScanScript,
		"GET /item/{item}":           (*visit).showItem,
		"GET /photo/{item}":          (*visit).sendPhoto,
		"GET /shipments":             (*visit).showShipments,
		"GET /shipment/{id}":         (*visit).showShipment,
		"GET /shipment/{id}/paper":   (*visit).sendShipmentPaper,
		"GET /shipment/{id}/file":    (*visit).sendShipmentFile,
		"GET /shipment/{id}/declare": (*visit).declareShipment,
		"GET /sales":                 (*visit).showSales,
		"GET /purchases":             (*visit).showPurchases,
		"GET /declare":               (*visit).showDeclaration,
		"POST /declare":              (*visit).showDeclaration,
		"GET /declare/{id}/{file}":   (*visit).sendDeclaration,
		"GET /suppliers":             (*visit).showSuppliers,
		"GET /screening":             (*visit).showScreening,
		"GET /bought":                (*visit).showBought,
		"GET /file/{sum}":            (*visit).sendKeptFile,
		"GET /ask/{job}/{kind}":      (*visit).sendRequest,
		"GET /backup":                (*visit).showBackup,
		"GET /computers":             (*visit).showComputers,
		"GET /computers/{job}":       (*visit).sendComputerInvitation,
		"GET /card":                  (*visit).showCard,
		"GET /phone":                 (*visit).showPhoneCode,
		"GET /do/{form}":             (*visit).showForm,
		"POST /do/{form}":            (*visit).startJob,
		"GET /job/{job}":             (*visit).showJob,
		"POST /job/{job}":            (*visit).answerJob,
		"GET /job/{job}/paper":       (*visit).sendPaper,
		"GET /job/{job}/proof":       (*visit).sendBundle,
		"GET /job/{job}/file":        (*visit).sendDownload,
		"GET /wait/{id}":             (*visit).showSlow,
		"POST /wait/{id}":            (*visit).stopSlow,
		"GET /news":                  (*visit).sendNews,
		"GET /live.js":               (*visit).sendScript,
		"GET /progress.js":           (*visit).sendScript,
		"GET /page.js":               (*visit).sendScript,
		"/":                          func(*visit) error { return errNoPage },
	}
}

func (s *server) routes(e *entrance) http.Handler {
	mux := http.NewServeMux()
	routes := shopRoutes()
	if s.desk != nil {
		routes = officeRoutes()
	}
	for pattern, answer := range routes {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			v := &visit{server: s, w: w, r: r, Base: e.base(), Phone: e.phone}
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			if err := answer(v); err != nil {
				v.showError(err)
			}
		})
	}
	return mux
}

// visit is one request. Its exported fields are for the frame around every page.
type visit struct {
	*server
	w   http.ResponseWriter
	r   *http.Request
	tab string // the current one, if the path does not say it

	Base, Title, Business, Search string
	Phone                         bool   // the request came through the phone's entrance
	Follows                       string // the state of long work; the page reloads when that changes
	Outcome                       string // of long work, for the window's title
	News                          news
	Copy                          copyState
	Content                       any
}

func (v *visit) render(name, title string, content any) error {
	own, _ := v.shop.Settings.Letterhead() // an error of the book must be shown too
	v.Title, v.Content = title, content
	v.Business = cmp.Or(own.Name, "My shop")
	if v.desk != nil {
		v.Business = cmp.Or(own.Name, v.desk.association.Name)
	}
	v.Copy = v.copy.state()
	v.News, _ = v.readNews() // as above
	return look.Render(v.w, templatesFor(format.Locale(own.Country), v.scopes()), name, v)
}

func (v *visit) showError(err error) {
	if errors.Is(err, errNoPage) || errors.Is(err, dealer.ErrUnknown) {
		v.w.WriteHeader(http.StatusNotFound)
	} else {
		v.w.WriteHeader(http.StatusUnprocessableEntity)
	}
	_ = v.render("error", "That did not work", v.explain(err)) // the browser has gone
}

func (v *visit) redirect(path string) error {
	http.Redirect(v.w, v.r, v.Base+path, http.StatusSeeOther)
	return nil
}

func (v *visit) send(mediaType string, content []byte) error {
	v.w.Header().Set("Content-Type", mediaType)
	http.ServeContent(v.w, v.r, "", time.Time{}, bytes.NewReader(content))
	return nil
}

func (v *visit) sendScript() error {
	script, err := assets.ReadFile("assets" + v.r.URL.Path)
	return cmp.Or(err, v.send("text/javascript", script))
}
