package shoptest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Must returns the value, and panics on an error.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// WantEqual fails the test if the values differ.
func WantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

// WantText fails the test if a text lacks a wanted part.
func WantText(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("no %q in %.3000v", part, got)
		}
	}
}

// WantWarnings checks the codes of a plan's warnings.
func WantWarnings(t *testing.T, p *planning.Plan, want ...fault.Code) {
	t.Helper()
	if got := planning.WarningCodes(p); !slices.Equal(got, want) {
		t.Errorf("%s: warnings %q, want %q", p.Title, got, want)
	}
}
