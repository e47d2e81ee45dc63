package web

import (
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
)

const pagePolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; script-src 'self'; connect-src 'self'; " +
	"frame-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'self'"

// entrance is one listener with its secret: the computer's, or the phone's. The secret is the
// start of every path. A cookie would also go to every other port of this computer.
type entrance struct {
	phone    bool
	origin   string // scheme, IP address and port
	base     string // "/SECRET/"
	ticket   string // a path that leads to base once: other users can read a browser's command line
	redeemed atomic.Bool
	listener net.Listener
	routes   http.Handler
}

// listen adds an entrance; with TLS it is the phone's.
func (s *server) listen(address netip.AddrPort, secure *tls.Config) (*entrance, error) {
	listener, err := net.Listen("tcp", address.String())
	if err != nil {
		return nil, fault.New(fault.Invalid, "port", "%w; choose another one, or leave it out", err)
	}
	scheme := "http://"
	if secure != nil {
		scheme, listener = "https://", tls.NewListener(listener, secure)
	}
	e := &entrance{
		phone: secure != nil, origin: scheme + listener.Addr().String(), listener: listener,
		base: "/" + rand.Text() + "/", ticket: "/" + rand.Text(),
	}
	e.routes = http.StripPrefix(strings.TrimSuffix(e.base, "/"), s.routes(e))
	s.entrances = append(s.entrances, e)
	return e, nil
}

func (e *entrance) address() string { return e.origin + e.base }

func (e *entrance) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", pagePolicy)
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	switch {
	case !e.fromOwnPage(r):
		http.Error(w, "Other sites may not open this page. Paste its address into the address bar.", http.StatusForbidden)
	case startsWith(r.URL.Path, e.base):
		r.Body = http.MaxBytesReader(w, r.Body, uploadBytesMax)
		e.routes.ServeHTTP(w, r)
	case startsWith(r.URL.Path+"/", e.base), startsWith(r.URL.Path, e.ticket) && !e.redeemed.Swap(true):
		http.Redirect(w, r, e.base, http.StatusSeeOther)
	default:
		http.Error(w, "This address is not, or no longer, that of your page. Use the one in the window where you started it.", http.StatusNotFound)
	}
}

// fromOwnPage refuses what another site makes a browser send, even with the secret: directly,
// or by pointing a name of its own at this address.
func (e *entrance) fromOwnPage(r *http.Request) bool {
	origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site")
	// To a phone's browser, the app that scanned the code is another site.
	scanned := e.phone && r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Dest") == "document" && len(r.RequestURI) == len(e.base)
	return r.Host == e.listener.Addr().String() && (origin == "" || origin == e.origin) &&
		(site == "" || site == "none" || site == "same-origin" || scanned)
}

func startsWith(path, secret string) bool {
	return len(path) >= len(secret) && subtle.ConstantTimeCompare([]byte(path[:len(secret)]), []byte(secret)) == 1
}
