// Package suitetest decides which tests run: the quick ones of 'make test', or all of 'make test-all'.
// It also compares tables with those of the specification.
package suitetest

import (
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/racetest"
)

// Long reports whether the long tests run.
// Call it from a test and not earlier, or the go command's cache misses the dependency.
func Long() bool { return os.Getenv("CUSTODY_LONG_TESTS") != "" }

// Wide reports whether searches have their full extent: with the long tests, unless CUSTODY_QUICK_SEARCHES is set.
func Wide() bool { return Long() && os.Getenv("CUSTODY_QUICK_SEARCHES") == "" }

// Size returns the extent of a search: full if Wide is true, and quick otherwise.
func Size[T any](quick, full T) T {
	if Wide() {
		return full
	}
	return quick
}

// NeedLong skips a test unless Long is true.
func NeedLong(tb testing.TB) {
	tb.Helper()
	if !Long() {
		tb.Skip("a long test: run 'make test-all', or set CUSTODY_LONG_TESTS=1")
	}
}

// NeedLongOrRace is NeedLong for a slow test of concurrent work, which also runs under the race detector.
func NeedLongOrRace(tb testing.TB) {
	tb.Helper()
	if !racetest.Enabled {
		NeedLong(tb)
	}
}

// Missing ends a test that needs a program or a privilege that this machine lacks.
// The test fails in CI, and is skipped elsewhere.
func Missing(tb testing.TB, format string, args ...any) {
	tb.Helper()
	if os.Getenv("CI") != "" {
		tb.Fatalf(format, args...)
	}
	tb.Skipf(format, args...)
}
