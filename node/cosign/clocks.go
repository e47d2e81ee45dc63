package cosign

import (
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	// clockOffMax is how far a node's clock may be off those of its peers if it
	// is to lead.
	clockOffMax = 10 * time.Second
	// silenceMax is how long after the last question that a peer answered a cosignature may be dated.
	silenceMax = 10 * time.Second
	// clockStale is after how long a node that gives no time any more counts as
	// unreachable.
	clockStale = 3 * headsPeriod
)

// clocks is what is known about the clocks of the other nodes.
type clocks struct {
	mu      sync.Mutex
	samples map[string]clockSample
	// answered is when the last question that a peer has answered was sent, by this node's wall clock.
	answered time.Time
}

type clockSample struct {
	offset time.Duration // of the other clock, seen from this one
	rtt    time.Duration
	taken  time.Time // has a monotonic reading
	theirs time.Time // what the other clock showed
	silent bool      // the node has not answered since
}

// off reports whether the two clocks differ by more than clockOffMax, allowing half the round trip as measuring
// error.
func (c clockSample) off() bool { return c.offset.Abs()-c.rtt/2 > clockOffMax }

// now returns what the other clock shows by now. Setting this machine's clock does not change the result.
func (c clockSample) now() time.Time { return c.theirs.Add(time.Since(c.taken)) }

func (c *clocks) add(node string, s clockSample) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.samples == nil {
		c.samples = map[string]clockSample{}
	}
	c.samples[node] = s
}

// noteSilent keeps the node's last sample, which still tells the time while the node is away.
func (c *clocks) noteSilent(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if sample, ok := c.samples[node]; ok {
		sample.silent = true
		c.samples[node] = sample
	}
}

// noteAnswered records that a peer has answered a question that was sent at the given time.
func (c *clocks) noteAnswered(asked time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answered = asked.Round(0) // the monotonic clock stands still while a machine is suspended
}

// dateMax returns the latest date that the peers' answers allow for a cosignature.
func (c *clocks) dateMax() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.answered.Add(silenceMax)
}

// keepOnly drops the samples of all other nodes, and returns those nodes.
func (c *clocks) keepOnly(nodes []string) (dropped []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for node := range c.samples {
		if !slices.Contains(nodes, node) {
			delete(c.samples, node)
			dropped = append(dropped, node)
		}
	}
	return dropped
}

// of returns the last samples of those nodes that have answered since this process began.
func (c *clocks) of(nodes []string) (samples []clockSample) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, node := range nodes {
		if sample, ok := c.samples[node]; ok {
			samples = append(samples, sample)
		}
	}
	return samples
}

// against counts the peers with a recent clock sample, and how many of their clocks are too far from this node's.
func (c *clocks) against(now time.Time) (off, reachable int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.samples {
		if age := now.Sub(s.taken); s.silent || age < 0 || age > clockStale {
			continue
		}
		reachable++
		if s.off() {
			off++
		}
	}
	return off, reachable
}

// MayLead is nil unless this node's clock is off those of a majority of the
// other nodes that it reaches: such a node would stamp entries with a wrong
// time. A single peer with a wrong clock, or a lie about it, takes nobody out of
// office when there are more than two nodes.
func (s *Cosigner) MayLead() error {
	off, reachable := s.clocks.against(time.Now())
	if off*2 <= reachable {
		s.alarms.clear(AlarmClock, s.node)
		return nil
	}
	err := fmt.Errorf("cosign: the clock of this node is more than %v off those of %d of the %d other nodes that answer; set it right", clockOffMax, off, reachable)
	s.alarms.raise(AlarmClock, s.node, err.Error())
	return err
}

// signingTime returns this node's time, within two limits. A lone node has neither limit.
//
//  1. The time is no more than silenceMax after the last question that a peer answered. A node that was frozen may have
//     been replaced by a copy, and its smaller head with a later date would convict the association.
//  2. The time is no more than clockOffMax after the latest clock of the peers. Dates of cosignatures cannot go back,
//     so one date in the future would stay.
//
// Refusing to sign instead would let one peer's wrong clock, or a one-way cut, halt finality while the third node is down.
func (s *Cosigner) signingTime() time.Time {
	peers := s.otherIDs()
	if len(peers) == 0 {
		return s.clock()
	}
	limits := []time.Time{s.clock(), s.clocks.dateMax()}
	if samples := s.clocks.of(peers); len(samples) > 0 {
		latest := slices.MaxFunc(samples, func(a, b clockSample) int { return a.now().Compare(b.now()) })
		limits = append(limits, latest.now().Add(clockOffMax))
	}
	return slices.MinFunc(limits, time.Time.Compare)
}

// isOutOfTouch reports whether the peers' silence holds back the date of a cosignature.
func (s *Cosigner) isOutOfTouch() bool {
	return s.clock().After(s.clocks.dateMax()) && len(s.otherIDs()) > 0
}

// IsClockConfirmed reports whether the clock of a peer agrees with this node's, or the node has no peers.
// Nothing that cannot be undone may depend on the date otherwise.
func (s *Cosigner) IsClockConfirmed() bool { return s.isConfirmed(s.clock()) }

func (s *Cosigner) isConfirmed(now time.Time) bool {
	peers := s.otherIDs()
	agrees := func(sample clockSample) bool { return now.Sub(sample.now()).Abs() <= clockOffMax+sample.rtt }
	return len(peers) == 0 || slices.ContainsFunc(s.clocks.of(peers), agrees)
}

// checkSignedDate keeps an alarm while cosignatures are dated ahead of the clock, as they are after it was set back.
// They cannot follow it: a larger head with an earlier date would convict this node.
func (s *Cosigner) checkSignedDate() {
	const subject = "own date" // no node's id
	last, ok := s.ledger.SignedHead()
	dated := time.Unix(int64(last.At), 0)
	if !ok || dated.Sub(s.clock()) <= clockOffMax {
		s.alarms.clear(AlarmClock, subject)
		return
	}
	s.alarms.raise(AlarmClock, subject, fmt.Sprintf("this node dates its signatures %s until its clock gets there, because it signed "+
		"with that date before; if the clock is right now, wait, or replace the node", dated.UTC().Format(time.RFC3339)))
}

// noteClock records a sample of a peer's clock, and raises or clears the alarm about that clock. theirs is in unix
// milliseconds.
func (s *Cosigner) noteClock(node string, theirs uint64, asked, answered time.Time, rtt time.Duration) {
	// Half-way between question and answer by this node's own clock, which a test
	// or an operator may have set wrong.
	middle := asked.Add(answered.Sub(asked) / 2)
	offset := time.Duration(int64(theirs)-middle.UnixMilli()) * time.Millisecond
	if theirs > 1<<62 {
		offset = time.Duration(1<<63 - 1)
	}
	sample := clockSample{offset: offset, rtt: rtt, taken: time.Now(), theirs: time.UnixMilli(int64(min(theirs, 1<<62)))}
	s.clocks.add(node, sample)
	s.metrics.offset.WithLabelValues(node).Set(offset.Seconds())
	if sample.off() {
		s.alarms.raise(AlarmClock, node, fmt.Sprintf("the clocks of node %s and of this node are %.0f s apart", node, offset.Abs().Seconds()))
	} else {
		s.alarms.clear(AlarmClock, node)
	}
}
