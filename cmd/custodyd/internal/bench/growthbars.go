package bench

// The bars of what may grow, and the size at which they are to hold.
const (
	barEntries   = 10_000_000
	barRatio     = 0.85
	barRestartMs = 2_000
	barAnonymous = 640 << 20
	barDisk      = 1.4
	barRaftBytes = 13 << 30 / 10
)

// bar is one figure beside what it should be.
type bar struct {
	figure   string
	want     string
	measured string
	holds    bool
}

// bars gives those that the report has figures for, at its last point.
func (r *Growth) bars() []bar {
	var bars []bar
	if c := r.Compared; c != nil {
		bars = append(bars, bar{"append rate against an empty ledger", "≥ 0.85", format("%.2f (%.2f–%.2f)", c.Ratio, c.RatioMin, c.RatioMax), c.Ratio >= barRatio},
			bar{"the same over all rounds, with deferred work", "≥ 0.85", format("%.2f", c.SustainedRatio), c.SustainedRatio >= barRatio})
	}
	if len(r.Points) == 0 {
		return bars
	}
	p := r.Points[len(r.Points)-1]
	if p.RestartMs > 0 {
		bars = append(bars, bar{"restart to serving", "≤ 2 s", format("%.2f s", p.RestartMs/1000), p.RestartMs <= barRestartMs})
	}
	if p.AnonymousBytes > 0 {
		bars = append(bars, bar{"resident anonymous memory per node", "≤ 640 MiB", format("%.0f MiB", mebibytes(p.AnonymousBytes)), p.AnonymousBytes <= barAnonymous})
	}
	return append(bars,
		bar{"disk per event and node, over the event's size", "≤ 1.4 ×", format("%.2f × (%.0f bytes of %.0f)", p.diskRatio(), p.diskBytesMean(), p.eventBytesMean()), p.diskRatio() <= barDisk},
		bar{"Raft log per node", "≤ 1.3 GiB", format("%.2f GiB", float64(p.RaftBytes)/(1<<30)), p.RaftBytes <= barRaftBytes},
	)
}

func mebibytes(n uint64) float64 { return float64(n) / (1 << 20) }
