package declaration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// numberRanges writes a set of numbers as "1–3, 7".
func numberRanges(numbers []int) string {
	sorted := slices.Compact(slices.Sorted(slices.Values(numbers)))
	return ranges(sorted, "–", func(a, b int) bool { return b == a+1 })
}

// labelRanges writes labels as "R-1 to R-3, P-7". A range stands for exactly the labels that count up between its ends.
func labelRanges(labels []string) string {
	return ranges(slices.Compact(slices.Clone(labels)), " to ", func(a, b string) bool {
		series := strings.TrimRight(a, "0123456789")
		n, err := strconv.ParseUint(a[len(series):], 10, 63)
		return err == nil && b == fmt.Sprintf("%s%0*d", series, len(a)-len(series), n+1)
	})
}

// ranges shortens each run of three or more values.
func ranges[T any](values []T, to string, follows func(a, b T) bool) string {
	var runs []string
	for len(values) > 0 {
		n := 1
		for n < len(values) && follows(values[n-1], values[n]) {
			n++
		}
		text := fmt.Sprint(values[0])
		if n < 3 {
			n = 1
		} else {
			text += to + fmt.Sprint(values[n-1])
		}
		runs = append(runs, text)
		values = values[n:]
	}
	return strings.Join(runs, ", ")
}
