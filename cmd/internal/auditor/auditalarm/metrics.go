package auditalarm

import (
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Handler serves the monitor's state, and any other metrics, at /metrics for Prometheus.
func (m *Monitor) Handler(others ...prometheus.Collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collector{m})
	registry.MustRegister(others...)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	return mux
}

type collector struct{ *Monitor }

// Describe announces no series, because the sources change.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	c.mu.Lock()
	defer c.mu.Unlock()
	gauge := func(name, help string, value uint64, labels prometheus.Labels) {
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc("custody_audit_"+name, help, nil, labels), prometheus.GaugeValue, float64(value))
	}
	label := func(source string) string { return strings.ToValidUTF8(source, "?") } // a folder's name may be any bytes
	gauge("verified_entries", "Entries that the audit has verified.", c.verified, nil)
	gauge("final_entries", "Entries under the newest verified final checkpoint.", c.newest.size, nil)
	gauge("checkpoint_timestamp_seconds", "Time of the oldest cosignature of that checkpoint; 0 before the first.", c.newest.signedAt, nil)
	gauge("lost_entries", "Final entries that the ledger's recoveries have declared lost.", c.lostEntries, nil)
	for _, s := range c.sources {
		gauge("source_up", "1 if the last round could read the source.", oneIf(s.failingSince.IsZero()), prometheus.Labels{"source": label(s.name)})
	}
	c.eachAlarm(func(alarm Alarm, raised bool) {
		gauge("alarm", "1 while the alarm is raised.", oneIf(raised), prometheus.Labels{"kind": string(alarm.Kind), "source": label(alarm.Source)})
	})
}

func oneIf(condition bool) uint64 {
	if condition {
		return 1
	}
	return 0
}
