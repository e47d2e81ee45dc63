package cosign

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics are a cosigner's figures.
type metrics struct {
	finalAge     prometheus.Gauge
	commitFinal  prometheus.Histogram
	rounds       *prometheus.CounterVec // of the leader, by result
	refusals     *prometheus.CounterVec // that this node gave, by reason
	refused      *prometheus.CounterVec // that this node got as leader, by reason
	offset       *prometheus.GaugeVec   // by node
	alarms       *prometheus.GaugeVec   // by kind
	witnessed    *prometheus.CounterVec // by witness and result
	evidenceKept prometheus.Counter
}

func newMetrics(to prometheus.Registerer) (*metrics, error) {
	gauge := func(name, help string) prometheus.GaugeOpts {
		return prometheus.GaugeOpts{Namespace: "custody", Name: name, Help: help}
	}
	counter := func(name, help string) prometheus.CounterOpts {
		return prometheus.CounterOpts{Namespace: "custody", Name: name, Help: help}
	}
	m := &metrics{
		finalAge: prometheus.NewGauge(gauge("final_age_seconds", "How long ago this node got its last final checkpoint.")),
		commitFinal: prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: "custody", Name: "commit_to_final_seconds", Help: "From the apply of entries to the final checkpoint over them, at this node.",
			Buckets: []float64{0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.8, 1, 1.2, 1.5, 2, 3, 5, 10, 30, 60, 300},
		}),
		rounds:       prometheus.NewCounterVec(counter("cosign_rounds_total", "Rounds in which this node, as leader, asked the others to cosign, by result."), []string{"result"}),
		refusals:     prometheus.NewCounterVec(counter("cosign_refusals_total", "Requests to cosign that this node refused, by reason."), []string{"reason"}),
		refused:      prometheus.NewCounterVec(counter("cosign_refused_total", "Requests to cosign that other nodes refused or left unanswered, by reason."), []string{"reason"}),
		offset:       prometheus.NewGaugeVec(gauge("clock_offset_seconds", "How far another node's clock is ahead of this one's."), []string{"peer"}),
		alarms:       prometheus.NewGaugeVec(gauge("alarms", "Alarms that stand, by kind."), []string{"kind"}),
		witnessed:    prometheus.NewCounterVec(counter("witness_requests_total", "Requests to outside witnesses, by witness and result."), []string{"witness", "result"}),
		evidenceKept: prometheus.NewCounter(counter("evidence_files_total", "Evidence files that this node wrote since its start.")),
	}
	if to == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.finalAge, m.commitFinal, m.rounds, m.refusals, m.refused, m.offset, m.alarms, m.witnessed, m.evidenceKept} {
		if err := to.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

var (
	finalSizeMetric = prometheus.NewDesc("custody_final_size", "Size of the last final checkpoint that this node has.", nil, nil)
	reachableMetric = prometheus.NewDesc("custody_peer_reachable", "1 if the peer has answered this node's last question, and else 0.", []string{"peer"}, nil)
	holderMetric    = prometheus.NewDesc("custody_peer_holds_ticket", "1 if the peer holds a ticket of this node, as far as this node knows, and else 0.", []string{"peer"}, nil)
)

// stateMetrics reads its figures at each scrape, so that they are true while the node waits at its start too.
type stateMetrics struct{ cosigner *Cosigner }

func (m stateMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- finalSizeMetric
	to <- reachableMetric
	to <- holderMetric
}

func (m stateMetrics) Collect(to chan<- prometheus.Metric) {
	s := m.cosigner
	to <- prometheus.MustNewConstMetric(finalSizeMetric, prometheus.GaugeValue, float64(s.finalSize()))
	peers, asNumber := s.PeerState(), map[bool]float64{true: 1}
	for _, node := range s.comparedNodes(s.members()) {
		to <- prometheus.MustNewConstMetric(reachableMetric, prometheus.GaugeValue, asNumber[!slices.Contains(peers.Unreachable, node)], node)
		to <- prometheus.MustNewConstMetric(holderMetric, prometheus.GaugeValue, asNumber[slices.Contains(peers.BoundTo, node)], node)
	}
}
