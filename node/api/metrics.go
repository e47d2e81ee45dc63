package api

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// metrics count calls. Labels are methods, codes and reasons, which are closed
// lists; never an id.
type metrics struct {
	calls       *prometheus.CounterVec
	seconds     *prometheus.HistogramVec
	writes      *prometheus.CounterVec
	summaries   *prometheus.CounterVec
	summaryWork prometheus.Counter
}

func newMetrics(to prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		calls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "custody_api_calls_total",
			Help: "Calls that ended, by method and gRPC code.",
		}, []string{"method", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "custody_api_call_seconds",
			Help:    "How long calls took, streams until their end.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 17),
		}, []string{"method"}),
		writes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "custody_api_writes_total",
			Help: "Events and groups that clients sent, by what became of them: recorded, duplicate, or the reason.",
		}, []string{"outcome"}),
		summaries: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "custody_api_summaries_total",
			Help: "Summaries that readers and share links asked for, by outcome: signed or failed.",
		}, []string{"outcome"}),
		summaryWork: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "custody_api_summaries_work_seconds_total",
			Help: "Time spent computing the signed ones.",
		}),
	}
	for _, c := range []prometheus.Collector{m.calls, m.seconds, m.writes, m.summaries, m.summaryWork} {
		if err := to.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *metrics) observe(method string, code codes.Code, took time.Duration) {
	m.calls.WithLabelValues(method, code.String()).Inc()
	m.seconds.WithLabelValues(method).Observe(took.Seconds())
}

func (m *metrics) observeWrite(receipts []ledger.Receipt, f *fault) {
	outcome := "recorded"
	switch {
	case f != nil && f.foreign:
		outcome = "OTHER" // each new name would take memory for good
	case f != nil:
		outcome = string(f.reason)
	case len(receipts) > 0 && receipts[0].Duplicate:
		outcome = "duplicate"
	}
	m.writes.WithLabelValues(outcome).Inc()
}

func (m *metrics) observeSummaries(asked int, gathered *custodyv1.GatherSummariesResponse) {
	m.summaries.WithLabelValues("signed").Add(float64(len(gathered.GetSummaries())))
	m.summaries.WithLabelValues("failed").Add(float64(asked - len(gathered.GetSummaries())))
	m.summaryWork.Add(float64(gathered.GetWorkMs()) / 1000)
}
