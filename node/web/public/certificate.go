package public

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/crypto/acme/autocert"
)

const (
	refreshPause = time.Minute
	// After a failure, the pause grows from just above autocert's own minute to retryPauseMax. Let's Encrypt
	// allows five failed validations an hour.
	retryPause    = 65 * time.Second
	retryPauseMax = 30 * time.Minute
	// autocert and certbot renew with a third of the lifetime left, and at most this much.
	renewalWindowMax = 30 * 24 * time.Hour
)

// Certificate keeps the site's certificate current. Visitors never cause a request to a certificate authority.
type Certificate struct {
	load      func() (*tls.Certificate, error)
	challenge func(*tls.ClientHelloInfo) (*tls.Certificate, error) // nil without ACME

	authority failureRecorder
	current   atomic.Pointer[tls.Certificate]
	problem   atomic.Pointer[error]
}

// FromFiles reads a certificate chain and its key in PEM, now and then every minute.
func FromFiles(host, chainFile, keyFile string) (*Certificate, error) {
	c := &Certificate{load: func() (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(chainFile, keyFile)
		if err == nil {
			err = pair.Leaf.VerifyHostname(host)
		}
		return &pair, err
	}}
	if err := c.refresh(); c.Expires().IsZero() {
		return nil, err
	}
	return c, nil
}

// ACME says where certificates come from. The operator has agreed to the authority's terms.
type ACME struct {
	Host, Directory, Email string
	RootsFile              string // for a directory with a private authority; default: the system's
	CacheDir               string
}

// FromACME gets and renews the certificate with the challenge tls-alpn-01, which needs no second port.
// It asks for nothing before Keep.
func FromACME(a ACME) (*Certificate, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if a.RootsFile != "" {
		roots := x509.NewCertPool()
		content, err := os.ReadFile(a.RootsFile)
		if err != nil {
			return nil, err
		}
		if !roots.AppendCertsFromPEM(content) {
			return nil, fmt.Errorf("%s has no certificate in PEM", a.RootsFile)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	c := &Certificate{authority: failureRecorder{next: &orderLocations{next: transport}}}
	manager := &autocert.Manager{
		Prompt: autocert.AcceptTOS, HostPolicy: autocert.HostWhitelist(a.Host), Email: a.Email, Cache: autocert.DirCache(a.CacheDir),
		Client: &acme.Client{DirectoryURL: a.Directory, HTTPClient: &http.Client{Transport: &c.authority}, UserAgent: "custodyd"},
	}
	browser := &tls.ClientHelloInfo{ServerName: a.Host, CipherSuites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256}}
	c.load = func() (*tls.Certificate, error) { return manager.GetCertificate(browser) }
	c.challenge = manager.GetCertificate
	return c, nil
}

// refresh loads the certificate. One that is overdue is served, and an error too.
func (c *Certificate) refresh() error {
	certificate, err := c.load()
	if err == nil {
		c.current.Store(certificate)
		if c.overdue() {
			err = fmt.Errorf("renewal is overdue: the certificate is valid until %s", c.Expires().Format(time.RFC3339))
		} else if time.Until(c.Expires()) > renewalWindow(certificate.Leaf) {
			c.authority.last.Store(nil)
		}
	}
	err = c.authority.annotate(err)
	c.problem.Store(&err)
	return err
}

func renewalWindow(leaf *x509.Certificate) time.Duration {
	return min(leaf.NotAfter.Sub(leaf.NotBefore)/3, renewalWindowMax)
}

// overdue reports whether there is no certificate, or a fifth of its renewal window has passed.
func (c *Certificate) overdue() bool {
	current := c.current.Load()
	return current == nil || time.Until(current.Leaf.NotAfter) < renewalWindow(current.Leaf)/5*4
}

// Keep refreshes the certificate until ctx ends. It calls changed for each new one, and alert repeatedly while
// there is none or its renewal is overdue.
func (c *Certificate) Keep(ctx context.Context, logger *slog.Logger, changed func(), alert func(error)) {
	var nextReport time.Time
	var shown time.Time
	for backoff := retryPause; ; {
		done := make(chan error, 1)
		go func() { done <- c.refresh() }() // autocert takes no context, and gives up after five minutes
		pause := refreshPause
		select {
		case <-ctx.Done():
			return
		case err := <-done:
			if err == nil {
				backoff = retryPause
			} else if time.Now().After(nextReport) {
				nextReport = time.Now().Add(backoff)
				logger.Error("failed to get the public certificate; with ACME, the public name must lead to this node on port 443", "error", err)
				if c.overdue() {
					alert(err)
				}
				if c.Expires().IsZero() { // otherwise a refresh asks no authority
					pause = backoff
				}
				backoff = min(2*backoff, retryPauseMax)
			}
			if !c.Expires().Equal(shown) {
				shown = c.Expires()
				logger.Info("public certificate", "expires", shown)
				changed()
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// Expires returns the zero time if there is no certificate.
func (c *Certificate) Expires() time.Time {
	if certificate := c.current.Load(); certificate != nil {
		return certificate.Leaf.NotAfter
	}
	return time.Time{}
}

// Problem returns why the last refresh failed, or nil.
func (c *Certificate) Problem() error {
	if err := c.problem.Load(); err != nil {
		return *err
	}
	return nil
}

func (c *Certificate) get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if c.challenge != nil && slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
		return c.challenge(hello)
	}
	if certificate := c.current.Load(); certificate != nil {
		return certificate, nil
	}
	return nil, errors.New("no certificate yet")
}
