package washing

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	search    = flag.Duration("search", 0, "try random seeds for this long")
	oneSeed   = flag.Uint64("seed", 0, "run only this seed, and print all its steps")
	keepGoing = flag.Bool("keep-going", false, "do not end the search at its first failure")
	without   = flag.String("without", "", "leave out these `steps`, with commas between; \"late\" taints only untouched lots")
)

const (
	stepsCount = 30
	// Every kind of step must succeed within longSearchSeeds. The long test goes past longTestSeeds only for that.
	longTestSeeds   = 30
	longSearchSeeds = 150
)

// quickSeeds are on a confidential, an open and a self-kept ledger. More than half of the kinds of steps succeed in them.
var quickSeeds = []uint64{3, 8, 10}

// Counters of what only some orders of steps bring about.
const (
	afterSale      = "news after a sale"
	answerAllSold  = "answer when all was sold"
	checkedTainted = "tainted goods checked"
	checkedHonest  = "honest goods checked"
)

func TestNothingWashes(t *testing.T) {
	total := &tally{done: map[string]int{}}
	run := func(seed uint64) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { total.add(play(t, seed, stepsCount)) })
	}
	switch {
	case *oneSeed != 0:
		run(*oneSeed)
	case *search > 0:
		end := time.Now().Add(*search)
		var workers sync.WaitGroup
		for range runtime.GOMAXPROCS(0) {
			workers.Go(func() {
				for time.Now().Before(end) && (*keepGoing || !t.Failed()) {
					run(1 + rand.Uint64N(1e9))
				}
			})
		}
		workers.Wait()
		if total.seeds >= longSearchSeeds {
			total.wantOutcomes(t, 0)
		}
	default:
		suitetest.NeedLong(t)
		for _, seed := range quickSeeds {
			run(seed)
		}
		seedsMin, seedsMax := suitetest.Size[uint64](0, longTestSeeds), suitetest.Size[uint64](0, longSearchSeeds)
		for seed := uint64(1); seed <= seedsMin || seed <= seedsMax && total.missing() != nil; seed++ {
			if !slices.Contains(quickSeeds, seed) {
				run(seed)
			}
		}
		total.wantOutcomes(t, suitetest.Size(len(allSteps())/2, 0))
	}
	total.log(t)
}

// TestShortStory is the start of one story of TestNothingWashes.
func TestShortStory(t *testing.T) {
	if done := play(t, quickSeeds[0], 3); done[checkedHonest] == 0 {
		t.Errorf("no goods were checked: %v", done)
	}
}

// tally counts what succeeded in all seeds. Its add may be called concurrently.
type tally struct {
	mu    sync.Mutex
	seeds int
	done  map[string]int
}

func (c *tally) add(done map[string]int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seeds++
	for name, count := range done {
		c.done[name] += count
	}
}

func (c *tally) log(t *testing.T) {
	var counts []string
	for _, name := range slices.Sorted(maps.Keys(c.done)) {
		counts = append(counts, fmt.Sprintf("%6d %s", c.done[name], name))
	}
	t.Logf("in %d seeds:\n%s", c.seeds, strings.Join(counts, "\n"))
}

// wantOutcomes fails if more than missingMax outcomes never happened, since refusals are skipped and could blind the
// search. Even a short search must check tainted and honest goods, and have news after a sale.
func (c *tally) wantOutcomes(t *testing.T, missingMax int) {
	missing := c.missing()
	isEssential := func(name string) bool { return name == checkedTainted || name == checkedHonest || name == afterSale }
	if len(missing) > missingMax || slices.ContainsFunc(missing, isEssential) {
		t.Errorf("the search is blind: %q never succeeded", missing)
	}
}

// missing returns what has not succeeded yet. Under -without, that is expected.
func (c *tally) missing() (names []string) {
	wanted := []string{checkedTainted, checkedHonest, afterSale, answerAllSold}
	for _, s := range allSteps() {
		wanted = append(wanted, s.name)
	}
	for _, name := range wanted {
		if c.done[name] == 0 && *without == "" {
			names = append(names, name)
		}
	}
	return names
}

// step is a row of operations or taints. Its do ends early by way of try or pick.
type step struct {
	name   string
	weight int
	do     func(*world)
}

func isLeftOut(name string) bool { return slices.Contains(strings.Split(*without, ","), name) }

func allSteps() []step { return slices.Concat(operations, taints) }

// deal leaves out a third of the operations and two thirds of the taints, so that the others meet more often.
func (w *world) deal() (deck []step) {
	for i, s := range allSteps() {
		isFrequent := i < len(operations) || s.name == bannedProposal // which only some ledgers allow
		if odds := w.random.IntN(3); !isLeftOut(s.name) && (odds == 0 || odds == 1 && isFrequent) {
			deck = append(deck, slices.Repeat([]step{s}, s.weight)...)
		}
	}
	return deck
}

// play runs some steps of a seed, and counts what happened.
func play(t *testing.T, seed uint64, steps int) (done map[string]int) {
	w := newWorld(t, seed)
	done = w.done
	defer func() {
		if failure := recover(); failure != nil {
			t.Errorf("seed %d, on %s ledger: %v\n%s\n%s", seed, w.ledger, failure, w.story(nil), debug.Stack())
		} else if *oneSeed != 0 {
			t.Logf("all steps, on %s ledger:\n%s", w.ledger, w.story(nil))
		}
	}()
	for _, k := range []*kind{diamonds, diamonds, stone, gold, gold, pick(w, []*kind{rubies, rings})} {
		w.register(w.anyRecorder(), k, pick(w, []string{"", "", "CA", "BW"}))
	}
	w.check(w.goods)
	deck := w.deal()
	for taken, tries := 0, 0; taken < steps && tries < 20*steps; tries++ {
		if w.attempt(pick(w, deck)) {
			taken++
		}
		w.check(w.changed)
	}
	w.check(w.goods)
	return done
}

// skipped ends a step that found no goods to work on, or that was refused with err.
type skipped struct{ err error }

func (w *world) attempt(s step) (succeeded bool) {
	defer func() {
		switch ended := recover().(type) {
		case nil:
		case skipped:
			if ended.err != nil {
				w.done["refused: "+s.name]++
				w.tell(nil, "(refused: %s: %v)", s.name, ended.err)
			}
		default:
			panic(ended)
		}
	}()
	w.step = s.name
	s.do(w)
	w.done[s.name]++
	return true
}

// try returns the value, and skips the step on an error.
func try[T any](value T, err error) T {
	if err != nil {
		panic(skipped{err})
	}
	return value
}

// need skips the step unless a condition holds.
func need(holds bool) {
	if !holds {
		panic(skipped{})
	}
}

// pick returns a random element, and skips the step if there is none.
func pick[T any](w *world, from []T) T {
	need(len(from) > 0)
	return from[w.random.IntN(len(from))]
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}

func union[T comparable](a, b []T) []T {
	return slices.Concat(a, filter(b, func(v T) bool { return !slices.Contains(a, v) }))
}
