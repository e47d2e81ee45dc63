package site

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

// Gate has the entrances of the running page. They are all added before a Server is made.
type Gate struct {
	// Handler returns the handler of a request that has passed the guards with the secret base.
	Handler func(e *Entrance, base string) http.HandlerFunc

	entrances   []*Entrance // the computer's first
	fingerprint string      // of the phone's certificate
}

// Addresses lead to a running page. Each works like a password.
type Addresses struct {
	Computer    string `json:"address"`
	Phone       string `json:"phone_address,omitempty"`
	Fingerprint string `json:"certificate_sha256,omitempty"`
	Ticket      string `json:"-"`                // leads to Computer once
	Reused      bool   `json:"reused,omitempty"` // another process serves the page
}

// Computer returns the entrance for this computer's browser.
func (g *Gate) Computer() *Entrance { return g.entrances[0] }

// Addresses returns the current address of each entrance.
func (g *Gate) Addresses() Addresses {
	at := Addresses{Computer: g.Computer().Address(), Fingerprint: g.fingerprint}
	if len(g.entrances) > 1 {
		at.Phone = g.entrances[1].Address()
	}
	return at
}

// Serve answers requests until ctx ends.
func (g *Gate) Serve(ctx context.Context, running *sync.WaitGroup) {
	for _, e := range g.entrances {
		s := &http.Server{
			Handler: e, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10,
			BaseContext: func(net.Listener) context.Context { return ctx },
			ErrorLog:    slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // a phone breaks off its first handshake
		}
		running.Go(func() { s.Serve(e.listener) })
		running.Go(func() {
			<-ctx.Done()
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_ = errors.Join(s.Shutdown(ctx), s.Close()) // browsers keep connections that they never use
		})
	}
}

// RenewSecrets gives every entrance a new address.
func (g *Gate) RenewSecrets() {
	for _, e := range g.entrances {
		e.renewSecret()
	}
}

// Close closes the listeners.
func (g *Gate) Close() {
	for _, e := range g.entrances {
		e.listener.Close()
	}
}
