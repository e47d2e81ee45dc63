package mailbox

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics have no label for a party, since they would show who trades.
type metrics struct {
	stored, failures prometheus.Counter
	full             *prometheus.CounterVec
	loggedMs         *atomic.Int64
}

func options(name, help string) prometheus.Opts {
	return prometheus.Opts{Namespace: "custody", Subsystem: "mailbox", Name: name, Help: help}
}

func newMetrics() metrics {
	counter := func(name, help string) prometheus.CounterOpts { return prometheus.CounterOpts(options(name, help)) }
	m := metrics{
		stored:   prometheus.NewCounter(counter("stored_total", "Messages and book objects stored.")),
		failures: prometheus.NewCounter(counter("failures_total", "Failed reads and writes of the mail folder, and damaged files found in it.")),
		full: prometheus.NewCounterVec(counter("full_total", "Uploads refused for lack of room, by limit: party, node or disk."),
			[]string{"limit"}),
		loggedMs: new(atomic.Int64),
	}
	for _, limit := range []string{"party", "node", "disk"} {
		m.full.WithLabelValues(limit)
	}
	return m
}

// Collectors returns the store's metrics.
func (s *Store) Collectors() []prometheus.Collector {
	gauge := func(name, help string, value func() int64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts(options(name, help)), func() float64 {
			s.mu.Lock()
			defer s.mu.Unlock()
			return float64(value())
		})
	}
	return []prometheus.Collector{
		s.metrics.stored, s.metrics.failures, s.metrics.full,
		gauge("bytes", "Size of all mail and books, including uploads.", func() int64 { return s.bytes }),
		gauge("limit_bytes", "The node's limit for all mail and books.", func() int64 { return s.config.Limits.TotalBytes }),
		gauge("objects", "Messages, receipts, certificates and book objects.", func() int64 { return int64(s.objects) }),
		gauge("limit_objects", "The node's limit for the number of objects.", func() int64 { return int64(s.config.Limits.TotalObjects) }),
	}
}

// observe counts an error, and logs a failure of the disk at most once a minute.
func (s *Store) observe(ctx context.Context, err error) {
	switch {
	case err == nil || errors.Is(err, ctx.Err()) || errors.Is(err, ErrNotFound) || errors.Is(err, ErrInvalid):
	case err == errDisk:
		s.metrics.full.WithLabelValues("disk").Inc()
	case err == errTotal:
		s.metrics.full.WithLabelValues("node").Inc()
	case errors.Is(err, ErrFull):
		s.metrics.full.WithLabelValues("party").Inc()
	default:
		s.metrics.failures.Inc()
		if last, now := s.metrics.loggedMs.Load(), s.nowMs(); now-last > time.Minute.Milliseconds() && s.metrics.loggedMs.CompareAndSwap(last, now) {
			s.config.Logger.Error("mailbox storage failed; the ledger is not affected", "error", err)
		}
	}
}
