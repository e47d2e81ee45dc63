package origins

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	search  = flag.Duration("search", 0, "try random seeds for this long")
	oneSeed = flag.Uint64("seed", 0, "run only this seed, and print all its steps")
)

const (
	roundsCount       = 2
	longTestSeeds     = 2
	equalParcelsSeed  = 15611190 // two equal parcels lack their numbers, and one is recalled
	arrivedPercentMin = 95
)

// tally counts what happened in all stories.
type tally struct {
	stories, known, arrived, questions int
}

func TestNoWrongOrigin(t *testing.T) {
	total := &tally{}
	run := func(seed uint64) { t.Run(fmt.Sprint(seed), func(t *testing.T) { play(t, seed, total) }) }
	switch {
	case *oneSeed != 0:
		run(*oneSeed)
	case *search > 0:
		for end := time.Now().Add(*search); time.Now().Before(end) && !t.Failed(); {
			run(1 + rand.Uint64N(1e9))
		}
	default:
		for seed := range suitetest.Size[uint64](1, longTestSeeds) {
			run(seed + 1)
		}
	}
	total.check(t)
}

func TestNoWrongOriginOfEqualParcels(t *testing.T) {
	suitetest.NeedLong(t)
	total := &tally{}
	play(t, equalParcelsSeed, total)
	total.check(t)
}

// check fails if too few origins arrived, since a shop that records no answer would pass the search.
func (total *tally) check(t *testing.T) {
	t.Logf("%d stories: %d of %d origins arrived, after %d questions", total.stories, total.arrived, total.known, total.questions)
	if total.known == 0 || 100*total.arrived < arrivedPercentMin*total.known {
		t.Errorf("fewer than %d %% of the origins arrived", arrivedPercentMin)
	}
}

func play(t *testing.T, seed uint64, total *tally) {
	w := newWorld(t, seed, total)
	defer func() {
		if failure := recover(); failure != nil {
			t.Errorf("%v\n%s", failure, debug.Stack())
		}
		if t.Failed() {
			t.Logf("To repeat: make chaos-origins ARGS='-seed %d'", seed)
		}
	}()
	total.stories++
	styles := w.chooseStyles()
	for range roundsCount { // each later round reorders the same styles
		bought := w.trade(w.maker, w.wholesaler, w.produce(styles))
		w.giveBack(w.trade(w.wholesaler, w.shop, bought))
		w.ask(w.shop, w.wholesaler)
		w.ask(w.wholesaler, w.maker)
		w.learn()
		w.reply(w.maker, w.wholesaler)
		w.reply(w.wholesaler, w.shop)
		w.check(w.wholesaler)
		w.check(w.shop)
	}
}
