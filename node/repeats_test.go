package node

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRepeatedLinesAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		logger := countRepeats(slog.New(slog.NewTextHandler(&log, nil))).With("node", "a")
		for i := range 121 {
			logger.Error("failed to heartbeat", "peer", "node-1", "backoff", time.Duration(i), "error", fmt.Errorf("read 127.0.0.1:%d: reset", i))
			logger.Error("failed to heartbeat", "peer", "node-2")
			logger.Info("entering candidate state", "term", i)
			time.Sleep(time.Second)
		}
		for text, want := range map[string]int{"node-1": 3, "node-2": 3, "repeated=59": 4, "candidate": 121} {
			if got := strings.Count(log.String(), text); got != want {
				t.Errorf("%d lines with %q, expected %d", got, text, want)
			}
		}
	})
}
