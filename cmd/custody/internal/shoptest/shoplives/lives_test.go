package shoplives

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	search  = flag.Duration("search", 0, "try random seeds for this long")
	oneSeed = flag.Uint64("seed", 0, "run only this seed")
	steps   = flag.Int("steps", 0, "end each life after this many steps; 0 for all")
)

const (
	fixedSeeds     = 4
	revivedKeySeed = 3 // a restore revives the key of a removed computer, which then uses the key
)

// Counters of what only some orders of steps bring about.
const (
	recordedAgain  = "entry recorded again"
	revivedKeyUsed = "revived key used"
)

// TestShopLives plays the lives of the fixed seeds, or what -seed and -search ask for.
func TestShopLives(t *testing.T) {
	switch {
	case *oneSeed != 0:
		liveBoth(t, *oneSeed)
	case *search > 0:
		end := time.Now().Add(*search)
		var workers sync.WaitGroup
		for range runtime.GOMAXPROCS(0) {
			workers.Go(func() {
				for time.Now().Before(end) && !t.Failed() {
					seed := 1 + rand.Uint64N(1e9)
					t.Run(fmt.Sprint(seed), func(t *testing.T) { liveBoth(t, seed) })
				}
			})
		}
		workers.Wait()
	default:
		liveFixedSeeds(t)
	}
}

// liveFixedSeeds plays whole lives of members and of shops on their own. One seed is a slice.
func liveFixedSeeds(t *testing.T) {
	suitetest.NeedLong(t)
	var seeds []uint64
	for n := range uint64(fixedSeeds) {
		seeds = append(seeds, n+1)
	}
	for _, seed := range suitetest.Slice(t, fixedSeeds, seeds) {
		t.Run(fmt.Sprint("members ", seed), func(t *testing.T) {
			t.Parallel()
			wantEveryOutcome(t, seed, live(t, seed, 0))
		})
		t.Run(fmt.Sprint("alone ", seed), func(t *testing.T) {
			t.Parallel()
			liveAlone(t, seed, 0)
		})
	}
}

func liveBoth(t *testing.T, seed uint64) {
	t.Run("members", func(t *testing.T) { live(t, seed, *steps) })
	t.Run("alone", func(t *testing.T) { liveAlone(t, seed, *steps) })
}

// wantEveryOutcome checks the counts of a fixed seed's whole life.
func wantEveryOutcome(t *testing.T, seed uint64, done map[string]int) {
	if t.Failed() {
		return
	}
	names := []string{recordedAgain, string(retail.SoldTwice)}
	if seed == revivedKeySeed {
		names = append(names, revivedKeyUsed)
	}
	for _, a := range slices.Concat(operations, mishaps) {
		names = append(names, a.name)
	}
	for _, name := range names {
		if done[name] == 0 {
			t.Errorf("seed %d never has %q", seed, name)
		}
	}
}

// action is a row of operations or mishaps. It comes weight times in a life, each time at a random computer.
type action struct {
	name   string
	weight int
	do     func(*computer)
}

// live runs the first limit steps of a seed, or all of them, and counts what happened.
func live(t *testing.T, seed uint64, limit int) map[string]int {
	w := newWorld(t, seed)
	defer func() {
		if failure := recover(); failure != nil {
			t.Errorf("seed %d: %v\n\n%s\n\nTo repeat: make chaos-shops ARGS='-seed %d -steps %d'\n\n%s",
				seed, failure, strings.Join(w.steps, "\n"), seed, limit, debug.Stack())
		}
	}()
	actions := slices.Concat(operations, mishaps, []action{{"check", 3, func(*computer) { w.check() }}})
	if seed > fixedSeeds {
		actions = append(actions, badNews...)
	}
	var deck []action
	for _, a := range actions {
		deck = append(deck, slices.Repeat([]action{a}, a.weight)...)
	}
	w.random.Shuffle(len(deck), reflect.Swapper(deck))
	if limit > 0 {
		deck = deck[:min(limit, len(deck))]
	}
	deck = append(deck, badNews...)
	w.found()
	for i, a := range deck {
		w.random = rand.New(rand.NewPCG(seed, uint64(i+1))) // timing within a step does not change the later ones
		c := pick(w, pick(w, w.shops).computers)
		w.steps = append(w.steps, fmt.Sprintf("%d. %s: %s", i+1, c.name, a.name))
		a.do(c)
		w.done[a.name]++
	}
	w.steps = append(w.steps, "last checks")
	w.check()
	for _, s := range w.shops {
		s.recoverAndCompare().checkDeclaration()
	}
	t.Logf("seed %d: %v", seed, w.done)
	return w.done
}

// The helpers below panic, so that an unexpected error ends a life, and a kill ends a command.

func require(holds bool, format string, args ...any) {
	if !holds {
		panic(fmt.Errorf(format, args...))
	}
}

func noError(err error) {
	require(err == nil, "unexpected error (code %q): %w", fault.CodeOf(err), err)
}

func must[T any](value T, err error) T {
	noError(err)
	return value
}

func pick[T any](w *world, from []T) T {
	require(len(from) > 0, "an empty %T to choose from", from)
	return from[w.random.IntN(len(from))]
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}
