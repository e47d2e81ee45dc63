package node

import (
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/web"
	"github.com/custodyledger/custodyledger/node/web/public"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	probePause      = 15 * time.Minute
	probeRetryPause = time.Minute
)

// servePublic starts the public port and the checks of the public address. It returns the listener for
// dealers on that port, or nil.
func (n *Node) servePublic(listener net.Listener) (dealers net.Listener, err error) {
	if n.config.Public.URL == "" {
		return nil, nil
	}
	site := &siteWatch{again: make(chan struct{}, 1)}
	site.state.Store(&custodyv1.SiteState{Url: n.config.Public.URL})
	if listener != nil {
		if site.certificate, err = identity.PublicCertificate(n.config); err != nil {
			listener.Close()
			return nil, err
		}
		pages := web.Handler(web.Config{Links: n.answerLink, Ledger: n.id, Recovered: n.wasRecovered, Logger: countRepeats(n.logger)})
		n.public = public.Serve(listener, site.certificate, pages, n.logger)
		dealers = n.public.Dealers()
	}
	n.site = site
	return dealers, nil
}

// watchPublic renews the public site's certificate, and checks that the site can be opened.
func (n *Node) watchPublic() {
	site := n.site
	if site == nil {
		return
	}
	if site.certificate != nil {
		n.running.Go(func() { site.certificate.Keep(n.ctx, n.logger, site.probeAgain, n.certificateAlert()) })
	}
	n.registry.MustRegister(site.collectors()...)
	n.running.Go(n.watchSite)
}

// certificateAlert returns a function that mails the operator, at most once in alertPause.
func (n *Node) certificateAlert() func(error) {
	var alerted time.Time
	return func(cause error) {
		text := fmt.Sprintf("%s needs a new certificate: %v\n\nWithout a valid one, printed QR codes do not work. "+
			"With ACME, check that the name leads to this node on port 443. Otherwise replace public.certificate_file.\n",
			n.config.Public.URL, cause)
		if time.Since(alerted) > alertPause && n.alert("Certificate renewal is failing", text) {
			alerted = time.Now()
		}
	}
}

// siteWatch has the result of the last check of the public address.
type siteWatch struct {
	certificate *public.Certificate // nil behind the operator's web server
	state       atomic.Pointer[custodyv1.SiteState]
	again       chan struct{}
}

func (w *siteWatch) probeAgain() {
	select {
	case w.again <- struct{}{}:
	default:
	}
}

func (w *siteWatch) collectors() []prometheus.Collector {
	return []prometheus.Collector{
		gauge("public_site_up", "1 if the node's last request for its own public check page succeeded.", func() float64 {
			if state := w.state.Load(); state.CheckedMs == 0 || state.Problem != "" {
				return 0
			}
			return 1
		}),
		gauge("public_certificate_expiry_timestamp_seconds", "When the public site's certificate expires; 0 if unknown.", func() float64 {
			return float64(w.state.Load().CertificateExpiresMs / 1000)
		}),
	}
}

func gauge(name, help string, value func() float64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "custody", Name: name, Help: help}, value)
}

func (n *Node) watchSite() {
	for {
		pause := probePause
		state := n.probeSite()
		if state.Problem != "" {
			pause = probeRetryPause
		}
		n.site.state.Store(state)
		select {
		case <-n.ctx.Done():
			return
		case <-n.site.again:
		case <-time.After(pause):
		}
	}
}

func (n *Node) probeSite() *custodyv1.SiteState {
	expires, err := public.Probe(n.ctx, n.config.Public.URL, n.id)
	if own := n.site.certificate; own != nil && err != nil {
		if expires = own.Expires(); expires.IsZero() {
			err = errNoCertificate(own.Problem())
		}
	}
	state := &custodyv1.SiteState{Url: n.config.Public.URL, CheckedMs: unixMs(time.Now()), CertificateExpiresMs: unixMs(expires)}
	if err != nil {
		state.Problem = err.Error()
	}
	return state
}

func errNoCertificate(cause error) error {
	if cause == nil {
		return errors.New("the node is waiting for its certificate")
	}
	return fmt.Errorf("the node has no certificate: %w", cause)
}

// unixMs returns 0 for the zero time.
func unixMs(t time.Time) uint64 { return uint64(max(t.UnixMilli(), 0)) }
