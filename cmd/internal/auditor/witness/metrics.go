package witness

import "github.com/prometheus/client_golang/prometheus"

type metrics struct{ requests *prometheus.CounterVec }

func newMetrics() metrics {
	m := metrics{prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "custody_audit_witness_requests_total", Help: "Requests to the witness, by result.",
	}, []string{"result"})}
	for r := range statusOf {
		m.requests.WithLabelValues(string(r))
	}
	return m
}

// Collectors returns the witness's metrics.
func (w *Witness) Collectors() []prometheus.Collector {
	gauge := func(name, help string, value func() uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "custody_audit_witness_" + name, Help: help}, func() float64 {
			w.mu.Lock()
			defer w.mu.Unlock()
			return float64(value())
		})
	}
	return []prometheus.Collector{
		w.metrics.requests,
		gauge("timestamp_seconds", "Time of the newest cosignature; 0 before the first.", func() uint64 { return w.signedAt }),
		gauge("cosigned_entries", "Entries under the newest cosigned checkpoint.", func() uint64 {
			if w.cosigned == nil {
				return 0
			}
			return w.cosigned.Size
		}),
	}
}
