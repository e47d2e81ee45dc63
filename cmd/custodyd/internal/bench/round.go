package bench

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"
)

// round is one measurement of a load.
type round struct {
	began    time.Time // of calls and streams only
	took     time.Duration
	done     int
	failed   int
	refused  int           // under overload only
	failure  string        // what one of the failed was answered; under overload only
	longest  time.Duration // of any answer; under overload only
	cpu      time.Duration // of all nodes
	auditCPU time.Duration // of the auditor; of audits only
	putOff   time.Duration // CPU time of all nodes from its end until they rest; of compared ledgers only
	p50, p99 time.Duration // 0 where single calls were not timed
}

func (r round) rate() float64  { return float64(r.done) / r.took.Seconds() }
func (r round) p50Ms() float64 { return milliseconds(r.p50) }
func (r round) p99Ms() float64 { return milliseconds(r.p99) }

// alternate measures two sides in turn, so many times each: A B, B A, A B, …
func alternate(times int, measure func(n, side int) (round, error)) (rounds [2][]round, _ error) {
	for n := range times {
		for _, side := range []int{n % 2, 1 - n%2} {
			r, err := measure(n, side)
			if err != nil {
				return rounds, err
			}
			rounds[side] = append(rounds[side], r)
		}
	}
	return rounds, nil
}

// tally collects what the goroutines of one round did.
type tally struct {
	mu        sync.Mutex
	latencies []time.Duration
	sum       round
}

// add takes the latencies of what was done, and counts of everything else.
func (t *tally) add(latencies []time.Duration, more round) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.latencies = append(t.latencies, latencies...)
	t.sum.done += len(latencies) + more.done
	t.sum.failed += more.failed
	t.sum.failure = cmp.Or(t.sum.failure, more.failure)
	t.sum.refused += more.refused
	t.sum.longest = max(t.sum.longest, more.longest)
}

func (t *tally) round(took time.Duration) round {
	slices.Sort(t.latencies)
	t.sum.took = took
	t.sum.p50, t.sum.p99 = quantile(t.latencies, 0.50), quantile(t.latencies, 0.99)
	return t.sum
}

// quantile gives the least of sorted durations that so large a part of them does
// not exceed; 0 of none.
func quantile(sorted []time.Duration, q float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[int(math.Ceil(q*float64(len(sorted))))-1]
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// Spread is the median of a figure over the rounds, with the lowest and highest.
type Spread struct {
	Median  float64 `json:"median"`
	Lowest  float64 `json:"lowest"`
	Highest float64 `json:"highest"`
}

// spread sorts the values; all is 0 of none.
func spread(values []float64) Spread {
	if len(values) == 0 {
		return Spread{}
	}
	slices.Sort(values)
	return Spread{Median: values[len(values)/2], Lowest: values[0], Highest: values[len(values)-1]}
}

func spreadOf(rounds []round, figure func(round) float64) Spread {
	var values []float64
	for _, r := range rounds {
		values = append(values, figure(r))
	}
	return spread(values)
}

// ratios divides a figure by that of a base, round by round, where the base has it.
func ratios(rounds, base []round, figure func(round) float64) Spread {
	var values []float64
	for i, r := range rounds {
		if below := figure(base[i]); below > 0 {
			values = append(values, figure(r)/below)
		}
	}
	return spread(values)
}
