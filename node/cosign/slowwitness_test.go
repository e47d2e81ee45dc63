package cosign

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

func TestLateWitnessFinishesAndRaisesAnAlarm(t *testing.T) {
	w := newWorld(t, 3, 2)
	defer w.close()
	witness, client := newTestWitness(t, w)
	release := make(chan struct{})
	witness.mangle = func(http.ResponseWriter) bool {
		<-release
		return false
	}
	for _, n := range w.nodes {
		n.start(Config{Witnesses: []Witness{client.Witness}})
	}
	for _, n := range w.nodes {
		must(t, n.cosigner.Recall(t.Context()))
	}
	expectAlarm := func(want bool) {
		t.Helper()
		for _, n := range w.nodes {
			(&measurement{cosigner: n.cosigner}).look(time.Now())
			if alarms := strings.Join(n.cosigner.Alarms(), "\n"); strings.Contains(alarms, "witness w1") != want {
				t.Errorf("alarms: %q", alarms)
			}
		}
	}
	leader := w.nodes[0]
	err := leader.round()
	close(release)
	must(t, err)
	expectAlarm(true)

	leader.cosigner.running.Wait() // the late request reads the configuration
	leader.cosigner.config.WitnessWait = WitnessWaitMax
	w.grow(w.nodes...)
	must(t, leader.round())
	expectAlarm(false)
	witness.mu.Lock()
	defer witness.mu.Unlock()
	if witness.asked != 2 {
		t.Errorf("%d requests in two rounds: the late answer was dropped", witness.asked)
	}
}

// A long wait for witnesses is not spent on a node that is down.
func TestRoundWaitsForWitnessesAsConfigured(t *testing.T) {
	const delay = 400 * time.Millisecond
	for wait, lines := range map[time.Duration]int{WitnessWaitDefault: 0, WitnessWaitMax: 1} {
		synctest.Test(t, func(t *testing.T) {
			answers := make(chan answered, 1)
			defer time.AfterFunc(delay, func() { answers <- answered{cosig: &checkpoint.Signature{}} }).Stop()
			g := gathered{quorum: 1, cosigs: make([]checkpoint.Signature, 1)}
			began := time.Now()
			g.open = 1
			g.collect(t.Context(), nil, restPatience)
			g.collectWitnesses(t.Context(), answers, 1, wait)
			if len(g.witnesses) != lines || time.Since(began) != min(wait, delay) {
				t.Errorf("wait %v: %d lines after %v of virtual time", wait, len(g.witnesses), time.Since(began))
			}
		})
	}
}

// The rounds for a missing witness come less and less often, but never stop, and start afresh after each success.
func TestWitnessRetry(t *testing.T) {
	var retry witnessRetry
	for range 2 {
		var waits []time.Duration
		for since := leadPoll; len(waits) < 5; since += leadPoll {
			if retry.isDue(true, since) {
				waits, since = append(waits, since), 0
			}
		}
		if want := []time.Duration{time.Second, 2 * time.Second, witnessRetryMax, witnessRetryMax, witnessRetryMax}; !slices.Equal(waits, want) {
			t.Errorf("waits %v, want %v", waits, want)
		}
		if retry.isDue(false, time.Hour) {
			t.Error("a round is repeated although the witness has signed")
		}
	}
}
