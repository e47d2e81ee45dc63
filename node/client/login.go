package client

import (
	"context"
	"crypto/tls"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// loginTurn is how long a node that saw the login has to come up, before another one that
// has proven its key may see it too.
const loginTurn = time.Second

// logins keeps the login that a client shows to the node it asks for contents. One node
// at a time gets to see it: the first that proves its key when several are tried, and
// another one only when that one gives no answer.
type logins struct {
	source  func(context.Context) (*tls.Certificate, error)
	asking  chan struct{} // held while source is asked
	current atomic.Pointer[login]

	mu      sync.Mutex
	holder  *node         // guarded by mu: it saw the login last, or does now; or nil
	shown   time.Time     // guarded by mu: to holder
	changed chan struct{} // guarded by mu: closed and replaced when there is no holder any more
}

// login is what source gave once.
type login struct {
	certificate *tls.Certificate
	since       time.Time
	over        atomic.Bool // a node refused it
}

func newLogins(source func(context.Context) (*tls.Certificate, error)) *logins {
	return &logins{source: source, asking: make(chan struct{}, 1), changed: make(chan struct{})}
}

// get gives the login to show, nil for none.
func (l *logins) get(ctx context.Context) (*login, error) {
	if l.source == nil {
		return nil, nil
	}
	if current := l.current.Load(); current != nil && !current.over.Load() {
		return current, nil
	}
	select {
	case l.asking <- struct{}{}:
		defer func() { <-l.asking }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if current := l.current.Load(); current != nil && !current.over.Load() {
		return current, nil
	}
	certificate, err := l.source(ctx)
	if err != nil {
		return nil, fmt.Errorf("login: %w", err)
	}
	if certificate == nil {
		certificate = &tls.Certificate{} // TLS knows it as none
	}
	next := &login{certificate: certificate, since: time.Now()}
	l.current.Store(next)
	return next, nil
}

// show gives what TLS calls once a node has proven its key. It waits while another node
// has the login, which ends with ctx where that one is asked.
func (l *logins) show(ctx context.Context, n *node) func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		for {
			changed, wait := l.take(n)
			if changed == nil {
				return n.login.certificate, nil
			}
			timer := time.NewTimer(wait)
			select {
			case <-changed:
			case <-timer.C:
			case <-ctx.Done():
				timer.Stop()
				return nil, ctx.Err()
			}
			timer.Stop()
		}
	}
}

// take makes n the node that has the login. Where another one has it, take tells what to
// wait for, and after how long to ask again: a node that saw the login and then does not
// come up has lost its turn.
func (l *logins) take(n *node) (changed <-chan struct{}, wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder != nil && l.holder.place != n.place {
		if l.holder.isUp() {
			return l.changed, loginTurn
		}
		if wait := loginTurn - time.Since(l.shown); wait > 0 {
			return l.changed, wait
		}
	}
	l.holder, l.shown = n, time.Now()
	return nil, 0
}

// free lets another node see the login, if n had it.
func (l *logins) free(n *node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder == n {
		l.holder = nil
		close(l.changed)
		l.changed = make(chan struct{})
	}
}

// freeFor lets the node with an id see the login, if another node has it.
func (l *logins) freeFor(nodeID string) {
	l.mu.Lock()
	holder := l.holder
	l.mu.Unlock()
	if holder != nil && holder.id != nodeID {
		l.free(holder)
	}
}

// place gives where the login is shown over a connection that is up; nil for nowhere.
func (l *logins) place() *place {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder == nil || !l.holder.isUp() {
		return nil
	}
	return l.holder.place
}

// renews tells whether a node that refuses a login may have taken it before: then the same
// node is shown a new one. began is when the call did.
func (l *logins) renews(n *node, a answer, began time.Time) bool {
	if n.login == nil {
		return false
	}
	// A source that had no login, because its key was locked, may have one by now.
	missing := a.reason == ReasonReadsClosed && len(n.login.certificate.Certificate) == 0
	if !missing && a.reason != ReasonLoginEnded && a.reason != ReasonLoginInvalid {
		return false
	}
	isNew := !n.login.since.Before(began)
	if isNew && a.reason == ReasonLoginEnded {
		return false // this node's clock may be wrong, so the login stays for the other nodes; see call.skips
	}
	n.login.over.Store(true)
	return !isNew
}
