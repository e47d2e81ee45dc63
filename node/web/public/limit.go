package public

import (
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Requests a second, and bursts. A check takes one request, and a bundle costs the node far more than a write.
const (
	callerRate  = 1
	callerBurst = 30
	totalRate   = 25
	totalBurst  = 100
	callersMax  = 1 << 14
)

// limiter bounds the requests of each caller, and of all together.
type limiter struct {
	mu      sync.Mutex
	total   *rate.Limiter
	callers map[netip.Prefix]*rate.Limiter
}

func newLimiter() *limiter {
	return &limiter{total: rate.NewLimiter(totalRate, totalBurst), callers: map[netip.Prefix]*rate.Limiter{}}
}

// allow asks the caller's own limit first, so that its refused requests use up nobody else's share.
func (l *limiter) allow(remote string, now time.Time) bool {
	caller := callerOf(remote)
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.callers[caller]
	if own != nil && own.TokensAt(now) < 1 || !l.total.AllowN(now, 1) {
		return false
	}
	if own == nil {
		if len(l.callers) >= callersMax { // at the total rate, at most every ten minutes
			clear(l.callers)
		}
		own = rate.NewLimiter(callerRate, callerBurst)
		l.callers[caller] = own
	}
	return own.AllowN(now, 1)
}

// callerOf returns an IPv4 address, or the /64 of an IPv6 address, since one subscriber has all of that.
func callerOf(remote string) netip.Prefix {
	parsed, _ := netip.ParseAddrPort(remote) // callers that cannot be told apart share one limit
	address := parsed.Addr().Unmap()
	prefix, _ := address.Prefix(min(address.BitLen(), 64))
	return prefix
}
