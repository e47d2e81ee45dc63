package api

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
)

// laneKind groups operations, so that slow ones cannot crowd out the others.
type laneKind int

const (
	reads   laneKind = iota // of the book
	reports                 // over much of the stock
	polls
	writes
	jobs // writes that take long or carry a file
	laneCount
)

var laneLimits = [laneCount]struct {
	requests  int
	bodyBytes int64
}{reads: {requests: 64}, reports: {requests: 4}, polls: {requests: 32}, writes: {64, 1 << 20}, jobs: {4, 48 << 20}}

// turnTimeout is how long a write waits for the earlier ones of its lane.
const turnTimeout = 30 * time.Second

type lane struct {
	places chan struct{} // one for each request in progress
	turn   chan struct{} // held by the write that runs
}

func newLanes() (lanes [laneCount]*lane) {
	for i := range lanes {
		lanes[i] = &lane{make(chan struct{}, laneLimits[i].requests), make(chan struct{}, 1)}
	}
	return lanes
}

// call is one request that the guard has let in.
type call struct {
	*server
	ctx   context.Context
	shop  *shop.Service // that of a dry run, if it is one
	token Token
	lane  *lane
	http  *http.Request

	// These fields are of a write.
	key     planning.RequestKey
	accept  []string
	lookups []lookup
	request finality.Request

	// leftOut has the warnings about the other pieces of the stock numbers that the request has named.
	leftOut  []business.Warning
	decided  *planning.Batch // the plans of a write, unless it is a repeat
	isQueued bool            // the write is a sale that waits for a node
}

type callKey struct{}

func callOf(ctx context.Context) *call { return ctx.Value(callKey{}).(*call) }

// refuseBrowsers keeps web pages out, also one whose name was made to resolve to this computer.
func (s *server) refuseBrowsers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'none'")
		host, site := (&url.URL{Host: r.Host}).Hostname(), r.Header.Get("Sec-Fetch-Site")
		switch {
		case r.Header.Get("Origin") != "" || site != "" && site != "none":
			refuse(w, r, newProblem(http.StatusForbidden, FromBrowser, "web pages may not use this API; call it from your server"))
		case !s.useTLS && host != "localhost" && !net.ParseIP(host).IsLoopback():
			refuse(w, r, newProblem(http.StatusForbidden, FromBrowser, "without TLS, the header Host must be localhost or a loopback address"))
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// guard checks the token and the limits before the body is read.
func (s *server) guard(r route) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		request, w := humago.Unwrap(ctx)
		c := &call{server: s, shop: s.shop, lane: s.lanes[r.lane], http: request}
		err := c.authenticate()
		for _, scope := range r.scopes {
			if err == nil {
				err = c.need(scope, "this operation")
			}
		}
		if err == nil {
			err = checkURL(request.URL)
		}
		if limit := laneLimits[r.lane].bodyBytes; err == nil && request.ContentLength > limit {
			err = newProblem(http.StatusRequestEntityTooLarge, TooLarge, fmt.Sprintf("the body has %d bytes, and may have %d", request.ContentLength, limit))
		}
		if err == nil {
			err = checkKeyGiven(request)
		}
		if err != nil {
			refuse(w, request, c.problemOf(err))
			return
		}
		select {
		case c.lane.places <- struct{}{}:
			defer func() { <-c.lane.places }()
		default:
			refuse(w, request, busy())
			return
		}
		var cancel func()
		c.ctx, cancel = context.WithTimeout(request.Context(), workTimeout)
		defer cancel()
		if r.lane != writes && r.lane != polls {
			s.syncAfterWrites(c.ctx)
		}
		next(huma.WithValue(ctx, callKey{}, c))
	}
}

// bearerChallenge begins the header WWW-Authenticate (RFC 6750, section 3).
const bearerChallenge = `Bearer realm="custody"`

func (c *call) authenticate() (err error) {
	scheme, secret, _ := strings.Cut(c.http.Header.Get("Authorization"), " ")
	isBearer, ok := strings.EqualFold(scheme, "Bearer"), false
	if isBearer {
		c.token, ok, err = c.tokens.find(strings.TrimSpace(secret))
	}
	if !ok && err == nil {
		p := newProblem(http.StatusUnauthorized, NoToken, "send a token that is not revoked, as in Authorization: Bearer TOKEN")
		p.challenge = bearerChallenge
		if isBearer && secret != "" {
			p.challenge += `, error="invalid_token"`
		}
		return p
	}
	return err
}

func (c *call) need(scope Scope, what string) error {
	if c.token.has(scope) {
		return nil
	}
	p := newProblem(http.StatusForbidden, LacksScope, fmt.Sprintf("%s needs a token with the scope %s", what, scope))
	p.challenge = bearerChallenge + `, error="insufficient_scope"`
	return p
}

// private returns a value that has a price or names somebody, or else its zero value if the token may not see that.
// Sentences of the services count as such.
func private[T any](c *call, value T) (shown T) {
	if c.token.has(Prices) {
		return value
	}
	return shown
}
