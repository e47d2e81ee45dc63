// Package suitetest decides which tests run: the quick ones of 'make test', or all of 'make test-all'.
// It also compares tables with those of the specification.
//
// CI runs each test once. It runs the quick tests first, and then the tests that this package has skipped as long
// ones. A test may therefore do less than its whole work in only three ways:
//
//   - [NeedLong], [NeedLongOrRace] or [SkipUnderRace] skips the test or one of its subtests.
//   - A random search takes its number of seeds or steps from [Size].
//   - An exhaustive sweep that is too slow for CI takes its cases from [Slice].
package suitetest

import (
	"os"
	"strconv"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/racetest"
)

const longTestReason = "a long test: run 'make test-all', or set CUSTODY_LONG_TESTS=1"

// Long reports whether the long tests run. It is for the condition by which a testscript file skips itself.
// A Go test calls [NeedLong] instead, because CI cannot see work that a test leaves out without a skip.
//
// Call it from a test and not earlier, or the go command's cache misses the dependency.
func Long() bool { return os.Getenv("CUSTODY_LONG_TESTS") != "" }

func quickSearches() bool { return os.Getenv("CUSTODY_QUICK_SEARCHES") != "" }

// NeedLong skips a test unless the long tests run.
// CI runs the parent of a long subtest twice, so call it in a whole test, or below a parent that does little.
func NeedLong(tb testing.TB) {
	tb.Helper()
	if !Long() {
		tb.Skip(longTestReason)
	}
}

// NeedLongOrRace is NeedLong for a slow test of concurrent work, which also runs under the race detector.
func NeedLongOrRace(tb testing.TB) {
	tb.Helper()
	if !racetest.Enabled {
		NeedLong(tb)
	}
}

// SkipUnderRace skips a test that is too slow for the race detector, and shows the detector nothing new.
// The skip counts as that of a long test, so CI runs the test afterward without the detector.
func SkipUnderRace(tb testing.TB) {
	tb.Helper()
	if racetest.Enabled {
		tb.Skip(longTestReason + ", without the race detector")
	}
}

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// Size returns the number of seeds or steps of a random search. That is full with the long tests, unless
// CUSTODY_QUICK_SEARCHES is set, and quick otherwise.
//
// CI uses the quick size, so Size must not thin a table of cases, a sweep or a large input. A check that the search has
// reached its outcomes must hold at both sizes. Its threshold may come from Size, but may not be zero.
func Size[T integer](quick, full T) T {
	if Long() && !quickSearches() {
		return full
	}
	return quick
}

// Slice returns the cases that an exhaustive sweep runs. It is only for a long test that takes more than about three
// CPU minutes in full.
//
// Without CUSTODY_QUICK_SEARCHES, Slice returns all cases. With it, Slice deals the cases out in turn to count slices,
// and returns the one that the number in CUSTODY_SLICE selects, modulo count. CI derives that number from the commit.
// A skipped subtest, "other slices", then reports what was left out.
//
//	for _, c := range suitetest.Slice(t, 8, allCases) {
//		t.Run(c.name, c.check)
//	}
func Slice[T any](t *testing.T, count int, cases []T) []T {
	t.Helper()
	if !quickSearches() {
		return cases
	}
	var number uint64
	if text := os.Getenv("CUSTODY_SLICE"); text != "" {
		var err error
		if number, err = strconv.ParseUint(text, 10, 64); err != nil {
			t.Fatalf("CUSTODY_SLICE must be a decimal number: %v", err)
		}
	}
	selected := sliceOf(cases, count, number)
	t.Run("other slices", func(t *testing.T) {
		index := number % uint64(count)
		t.Skipf("ran slice %d of %d (CUSTODY_SLICE=%d): %d of %d cases; the release checklist runs the rest",
			index+1, count, index, len(selected), len(cases))
	})
	return selected
}

func sliceOf[T any](cases []T, count int, number uint64) (selected []T) {
	for i := int(number % uint64(count)); i < len(cases); i += count {
		selected = append(selected, cases[i])
	}
	return selected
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
