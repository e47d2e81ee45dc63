package shoptest

import "flag"

var trade = flag.String("trade", "", "run every row or seed on an `open` or a confidential ledger; by default they alternate")

// IsConfidential reports whether the nth row or seed of a test runs under confidential trade.
func IsConfidential(n int) bool { return *trade == "confidential" || *trade != "open" && n%2 == 1 }
