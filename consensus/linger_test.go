package consensus

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const crowd = crowdOver + 1

// submitAs queues so many items "x", of owners who take turns.
func (d deferring) submitAs(owners, count int, deferrable bool) {
	for i := range count {
		item := newItem("x")
		item.Owner, item.Deferrable = ledger.PartyID{byte(i % owners)}, deferrable
		if err := d.Submit(item); err != nil {
			d.t.Fatal(err)
		}
		synctest.Wait()
	}
}

func commandOf(count int) string { return strings.Repeat("x;", count) }

// afterCommand runs a test when one command of so many items of so many owners was just answered.
func afterCommand(t *testing.T, name string, owners, count int, test func(deferring)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			line := new(fakeLine)
			d := deferring{newTestBatcher(BatcherConfig{Begin: line.Begin, InFlight: 1}), t, line}
			defer d.Close()
			d.submit(false, "first")
			d.submitAs(owners, count, false)
			d.sent("first;")
			d.sent(commandOf(count))
			test(d)
		})
	})
}

func TestLinger(t *testing.T) {
	goesAtOnce := func(d deferring) {
		d.submit(false, "a")
		d.sent("a;")
	}
	afterCommand(t, "few are not waited for", crowdOver, crowdOver, goesAtOnce)
	afterCommand(t, "bulk work is not waited for", 1, 4*crowd, goesAtOnce)
	afterCommand(t, "nor is it where others' items went along", 2, 2*crowd+1, goesAtOnce)
	afterCommand(t, "a crowd that comes back shares one command, as soon as all are there", crowd, crowd, func(d deferring) {
		for range 3 {
			d.submitAs(crowd, crowd-1, false)
			d.sent()
			d.submitAs(1, 1, false)
			d.sent(commandOf(crowd))
		}
	})
	afterCommand(t, "those who queued meanwhile are counted beside it", crowd, crowd, func(d deferring) {
		d.submitAs(crowd, crowd+2, false)
		d.sent(commandOf(crowd))
		d.submitAs(crowd, crowd-1, false)
		d.sent()
		d.submitAs(1, 1, false)
		d.sent(commandOf(crowd + 2))
	})
	for size, wait := range map[int]time.Duration{crowd: crowd * lingerEach, 200: lingerMax} {
		afterCommand(t, fmt.Sprintf("a crowd of %d that stays away holds others for %v", size, wait), size, size, func(d deferring) {
			d.submit(false, "a")
			time.Sleep(wait - time.Nanosecond)
			d.sent()
			time.Sleep(time.Nanosecond)
			d.sent("a;")
			goesAtOnce(d)
		})
	}
	afterCommand(t, "what gathered in a wait that ran out starts no further one", 4, 2*crowd, func(d deferring) {
		d.submitAs(crowd, crowd, false)
		time.Sleep(lingerMax)
		d.sent(commandOf(crowd))
		goesAtOnce(d)
	})
	afterCommand(t, "a full command does not wait", crowd, crowd, func(d deferring) {
		large := strings.Repeat("x", BatchBytesTarget)
		d.submit(false, large)
		d.sent(large + ";")
		goesAtOnce(d)
	})
	afterCommand(t, "those who wait for a further step cannot come back, and are not waited for", crowd, crowd, func(d deferring) {
		d.submitAs(crowd, crowd, true)
		d.sent(commandOf(crowd))
		goesAtOnce(d)
	})
	afterCommand(t, "Close answers what waits", crowd, crowd, func(d deferring) {
		item := d.submit(false, "a")
		d.Close()
		if fate := <-item.outcome; !errors.Is(fate.err, ErrStopped) {
			d.t.Error(fate.err)
		}
	})
}

// One burst must not slow a steady flow for good. What comes while a command is on its way is
// expected too, so that each wait is longer than the last, until one runs out or
// the flow shows itself by bringing a crowd during every command.
func TestLingerEndsUnderASteadyFlow(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for _, rate := range []int{1, 2, 5, 20, 100} {
		afterCommand(t, fmt.Sprint(rate, " a millisecond"), crowd, crowd, func(d deferring) {
			flown := 0 // arrivals since the command went out; it takes a millisecond
			for i := range 2000 * rate {
				item := newItem("x")
				item.Owner = ledger.PartyID{byte(i)}
				if err := d.Submit(item); err != nil {
					d.t.Fatal(err)
				}
				time.Sleep(time.Millisecond / time.Duration(rate))
				synctest.Wait()
				if !d.flies() && i > 1500*rate {
					d.t.Fatalf("after %d ms items are still kept", i/rate)
				}
				if d.flies() {
					flown++
				}
				if flown > rate {
					flown = 0
					d.line.answer(nil, nil)
					synctest.Wait()
				}
			}
		})
	}
}

func (d deferring) flies() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.flying > 0
}
