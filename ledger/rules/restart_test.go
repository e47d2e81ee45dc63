package rules_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A sequencer that is restarted does what a new one does, whatever it has seen: batches of
// any size, batches that were never stored, and groups that were refused at their end. What
// it gave out before stays as it was.
func TestRestartedSequencerIsANewOne(t *testing.T) {
	w := newWorld(t)
	random := rand.New(rand.NewPCG(1, 2))
	a, b := w.dealer(), w.dealer()
	stones := []ledger.ItemID{w.stone(a), w.stone(a), w.stone(a)}
	// Few references and stones, so that events meet what earlier ones left.
	body := func() any {
		if random.IntN(8) == 0 {
			return w.offerOf(stones[random.IntN(len(stones))], b, sale)
		}
		register := stone()
		register.Reference = fmt.Appendf(nil, "%016d", random.IntN(1500))
		return register
	}
	submission := func() (s ledger.Submission) {
		count, id := []uint32{1, 1, 2, 5}[random.IntN(4)], fmt.Appendf(nil, "%016x", random.Uint64())
		for i := range count {
			event := w.event(a.id, body())
			if count > 1 {
				event.Group = &custodyv1.Group{Id: id, Position: i, Count: count}
			}
			s = append(s, w.candidate(event, a.key))
		}
		return s
	}

	used := w.Sequencer()
	var got, want []rules.Sequenced
	var last ledger.Submission
	refusedLate := 0
	for round := range 60 {
		used.Restart(w, w.Head)
		fresh, from := w.Sequencer(), len(got)
		size := []int{0, 1, 4, 70}[random.IntN(4)]
		used.Expect(size)
		for range size {
			if last == nil || random.IntN(10) > 0 { // else the same again
				last = submission()
			}
			outcome, appended := used.Append(last, w.Now)
			wanted, entries := fresh.Append(last, w.Now)
			if !reflect.DeepEqual(outcome, wanted) {
				t.Fatalf("round %d: %+v, a new sequencer says %+v", round, outcome, wanted)
			}
			if outcome.Rejection != nil && outcome.At > 0 {
				refusedLate++
			}
			got, want = append(got, appended...), append(want, entries...)
		}
		changes := used.Changes()
		if have, should := fmt.Sprintf("%+v", changes), fmt.Sprintf("%+v", fresh.Changes()); have != should {
			t.Fatalf("round %d changed\n%s\na new sequencer\n%s", round, have, should)
		}
		if len(changes.Registrations) > len(got)-from {
			t.Fatalf("round %d: %d entries took %d references", round, len(got)-from, len(changes.Registrations))
		}
		if random.IntN(4) > 0 {
			w.Commit(used, got[from:]...)
		}
	}
	for i := range got {
		if !bytes.Equal(got[i].Bytes, want[i].Bytes) || !reflect.DeepEqual(got[i].Entry, want[i].Entry) {
			t.Fatalf("entry %d of those given out has changed", i)
		}
	}
	if len(got) < 100 || refusedLate < 10 {
		t.Fatalf("only %d entries, and %d groups refused after their first event", len(got), refusedLate)
	}
}
