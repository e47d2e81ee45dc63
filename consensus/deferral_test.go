package consensus

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// step is how long the step after a command takes, by the virtual clock.
const step = returnEach

// deferring is a batcher whose first command, "0", was deferrable and was answered a step ago.
type deferring struct {
	testBatcher
	t    *testing.T
	line *fakeLine
}

func whileDeferring(t *testing.T, name string, test func(deferring)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			line := new(fakeLine)
			d := deferring{newTestBatcher(BatcherConfig{Begin: line.Begin}), t, line}
			defer d.Close()
			d.submit(true, "0")
			d.sent("0;")
			time.Sleep(step)
			test(d)
		})
	})
}

func (d deferring) submit(deferrable bool, data ...string) (last testItem) {
	for _, data := range data {
		last = newItem(data)
		last.Deferrable = deferrable
		if err := d.Submit(last); err != nil {
			d.t.Fatal(err)
		}
		synctest.Wait()
	}
	return last
}

// sent demands that exactly these commands have gone out since the last call, and answers them.
func (d deferring) sent(want ...string) {
	d.t.Helper()
	synctest.Wait()
	d.line.mu.Lock()
	commands := d.line.commands
	d.line.commands = nil
	d.line.mu.Unlock()
	if fmt.Sprintf("%s", commands) != fmt.Sprint(want) {
		d.t.Fatalf("sent %.80s, want %.80s", commands, want)
	}
	for range commands {
		d.line.answer(nil, nil)
	}
	synctest.Wait()
}

func TestDeferral(t *testing.T) {
	whileDeferring(t, "one caller never waits", func(d deferring) {
		for range 3 {
			d.Release()
			d.submit(true, "again")
			d.sent("again;")
		}
	})
	whileDeferring(t, "those who come back share the command of those who waited", func(d deferring) {
		d.submit(true, "1", "2")
		d.Release()
		d.sent()
		d.submit(true, "0")
		d.sent("1;2;0;")
		time.Sleep(step)
		d.Release()
		d.submit(true, "1", "2")
		d.sent()
		d.submit(true, "0")
		d.sent("1;2;0;")
	})
	whileDeferring(t, "who does not come back is waited for a moment, however often a step ends", func(d deferring) {
		d.submit(true, "1")
		for range 2 {
			d.Release()
			time.Sleep(returnEach / 2)
		}
		d.sent("1;")
	})
	for took, want := range map[time.Duration]time.Duration{step: returnSteps * step, 10 * step: returnSteps * 10 * step, deferMax - step: returnMax} {
		whileDeferring(t, fmt.Sprintf("after a step of %v many are waited for %v", took, want), func(d deferring) {
			many := slices.Repeat([]string{"x"}, 64)
			d.submit(true, many...)
			d.submit(false, "a")
			d.sent(strings.Repeat("x;", len(many)) + "a;")
			time.Sleep(took - step)
			d.Release()
			d.submit(true, "1")
			time.Sleep(want - time.Nanosecond)
			d.sent()
			time.Sleep(time.Nanosecond)
			d.sent("1;")
		})
	}
	whileDeferring(t, "a step that never ends holds nothing for long", func(d deferring) {
		d.submit(true, "1")
		time.Sleep(deferMax - step - time.Nanosecond)
		d.sent()
		time.Sleep(time.Nanosecond)
		d.sent("1;")
	})
	whileDeferring(t, "other items do not wait, and take the deferred ones along", func(d deferring) {
		d.submit(false, "a")
		d.sent("a;")
		d.submit(true, "1")
		d.submit(false, "b")
		d.sent("1;b;")
	})
	whileDeferring(t, "a full command does not wait", func(d deferring) {
		large := strings.Repeat("x", BatchBytesTarget)
		d.submit(true, large)
		d.sent(large + ";")
	})
	whileDeferring(t, "Close answers what is deferred", func(d deferring) {
		item := d.submit(true, "1")
		d.Close()
		if fate := <-item.outcome; !errors.Is(fate.err, ErrStopped) {
			d.t.Error(fate.err)
		}
	})
}
