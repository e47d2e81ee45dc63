package logqueue

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
)

func notice(lines uint64) []byte { return fmt.Appendf(nil, "%d dropped\n", lines) }

func TestStalledReaderGetsTheCountAndTheNewestLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lineBytes, excess = 1 << 10, 7
		line := func(number int) string { return fmt.Sprintf("%*d\n", lineBytes-1, number) }
		reader, writer := io.Pipe()
		q := New(writer, notice)
		io.WriteString(q, "first\n")
		synctest.Wait() // the queue is stuck in that line
		want := fmt.Sprintf("first\n%d dropped\n", excess)
		for number := range queueBytesMax/lineBytes + excess {
			io.WriteString(q, line(number))
			if number >= excess {
				want += line(number)
			}
		}
		if q.Dropped() != excess {
			t.Errorf("%d lines are dropped, want %d", q.Dropped(), excess)
		}
		go func() {
			q.Close()
			writer.Close()
		}()
		if got, _ := io.ReadAll(reader); string(got) != want {
			t.Errorf("the reader got %.60q, want %.60q", strings.Fields(string(got))[:5], strings.Fields(want)[:5])
		}
	})
}

func TestCloseGivesUpOnAStalledReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		q := New(writer, notice)
		io.WriteString(q, "one\n")
		io.WriteString(q, "two\nthree\n")
		q.Close() // without a limit, the test would end in a deadlock
		reader.Close()
		synctest.Wait()
		if q.Dropped() != 3 {
			t.Errorf("a closed pipe has lost %d lines, want 3", q.Dropped())
		}
	})
}
