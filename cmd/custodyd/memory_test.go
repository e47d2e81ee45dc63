package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// limitWith gives the runtime's limit after limitMemory has had one look.
func limitWith(variable string) int64 {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	runtime.GC()
	limitMemory(ctx, func(string) string { return variable })
	return debug.SetMemoryLimit(-1)
}

func TestLimitMemoryHeedsTheRuntimesOwnVariable(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(before)
	if got := limitWith("1GiB"); got != before {
		t.Errorf("a limit of %d was set over GOMEMLIMIT", got)
	}
	if got := limitWith(""); got != memorySoftMax {
		t.Errorf("limit %d, want %d", got, memorySoftMax)
	}
}

func TestMemoryLimitLeavesRoomBesideLargeCaches(t *testing.T) {
	suitetest.NeedLong(t)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	cache := make([]byte, 2*memorySoftMax) // never touched, so the system lends no page for it
	if got := limitWith(""); got < int64(len(cache))*5/4 {
		t.Errorf("a limit of %d for a node that holds %d", got, len(cache))
	}
	runtime.KeepAlive(cache)
	if got := limitWith(""); got != memorySoftMax {
		t.Errorf("the limit stays at %d", got)
	}
}
