package public

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/klauspost/compress/gzhttp"
	"golang.org/x/crypto/acme"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/web/check"
)

// Server answers on the public port.
type Server struct {
	splitter *splitter
	http     *http.Server
	served   chan struct{}
}

// Serve answers on a listener until Shutdown. Pages gets only requests for the check page.
func Serve(listener net.Listener, certificate *Certificate, pages http.Handler, logger *slog.Logger) *Server {
	s := &Server{splitter: split(listener), served: make(chan struct{})}
	s.http = &http.Server{
		Handler:           site{gzhttp.GzipHandler(pages), newLimiter()},
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 30 * time.Second,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // failed handshakes, with visitors' addresses
	}
	security := &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: certificate.get, NextProtos: []string{"http/1.1", acme.ALPNProto}}
	go func() {
		defer close(s.served)
		if err := s.http.Serve(tls.NewListener(s.splitter.site, security)); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			logger.Error("HTTPS server failed", "error", err)
		}
	}()
	return s
}

// Dealers returns the connections of the ledger's clients, before their TLS handshake.
func (s *Server) Dealers() net.Listener { return s.splitter.dealers }

// Shutdown closes the port, and finishes the requests in progress until ctx ends.
func (s *Server) Shutdown(ctx context.Context) error {
	err := s.splitter.close()
	if s.http.Shutdown(ctx) != nil {
		err = errors.Join(err, s.http.Close())
	}
	<-s.served
	return err
}

type site struct {
	pages   http.Handler
	limiter *limiter
}

func (s site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/":
		http.Redirect(w, r, ledger.ShareLinkPath, http.StatusFound)
	case !strings.HasPrefix(strings.ToUpper(r.URL.Path), ledger.ShareLinkPath):
		http.NotFound(w, r)
	case !s.limiter.allow(r.RemoteAddr, time.Now()):
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Retry-After", "30")
		w.WriteHeader(http.StatusTooManyRequests)
		w.Write(check.Notice("Please try again in a minute", "Too many checks are coming in just now. That says nothing about the piece."))
	default:
		s.pages.ServeHTTP(w, r)
	}
}
