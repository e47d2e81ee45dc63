package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const slowestCount = 10

// name is how the list of skips names a test, such as "./node TestRejoin/large".
func (r result) name() string { return r.Package + " " + r.Test }

// neverRun returns one result for each test that was skipped whenever its turn came, sorted by name.
func neverRun(results []result) []result {
	skipped := map[string]result{}
	for _, r := range results {
		if r.Test != "" && r.Action == "skip" {
			skipped[r.name()] = r
		}
	}
	for _, r := range results {
		if r.Action != "skip" {
			delete(skipped, r.name())
		}
	}
	return slices.SortedFunc(maps.Values(skipped), func(a, b result) int { return cmp.Compare(a.name(), b.name()) })
}

// packagesOf returns the packages of tests that are sorted by name.
func packagesOf(tests []result) []string {
	var packages []string
	for _, r := range tests {
		packages = append(packages, r.Package)
	}
	return slices.Compact(packages)
}

// patternOf returns the pattern with which go test -run selects these tests and their subtests.
func patternOf(tests []result) string {
	var patterns []string
	for _, r := range tests {
		patterns = append(patterns, "^"+strings.ReplaceAll(regexp.QuoteMeta(r.Test), "/", "$/^")+"$")
	}
	return strings.Join(patterns, "|")
}

// report prints the slowest packages, every test that never ran, and the totals. It fails if a test has failed, or if
// a test never ran and is not in the list of skips.
func report(out io.Writer, results []result, skips string) error {
	printSlowest(out, results)

	fmt.Fprintln(out, "\nSkipped tests:")
	listed := listedIn(skips)
	skipped := neverRun(results)
	var unlisted []string
	for _, r := range skipped {
		fmt.Fprintf(out, "  %s: %s\n", r.name(), r.Reason)
		if !slices.ContainsFunc(listed, func(name string) bool { return strings.HasPrefix(r.name()+"/", name+"/") }) {
			unlisted = append(unlisted, r.name())
		}
	}

	passed := map[string]bool{} // a test with a long subtest passes twice
	var failed []string
	for _, r := range results {
		switch {
		case r.Action == "fail":
			failed = append(failed, r.name())
		case r.Action == "pass" && r.Test != "":
			passed[r.name()] = true
		}
	}
	fmt.Fprintf(out, "\n%d passed, %d failed, %d skipped\n", len(passed), len(failed), len(skipped))
	if len(failed) > 0 {
		return fmt.Errorf("these failed:\n  %s", strings.Join(failed, "\n  "))
	}
	if len(unlisted) > 0 {
		return fmt.Errorf("these tests never ran; make them run, or add them to the list of skips:\n  %s", strings.Join(unlisted, "\n  "))
	}
	return nil
}

// printSlowest prints the packages whose tests took longest, summed over all runs.
func printSlowest(out io.Writer, results []result) {
	seconds := map[string]float64{}
	for _, r := range results {
		if r.Test == "" {
			seconds[r.Package] += r.Elapsed
		}
	}
	packages := slices.SortedFunc(maps.Keys(seconds), func(a, b string) int { return cmp.Compare(seconds[b], seconds[a]) })
	fmt.Fprintln(out, "Slowest packages:")
	for _, name := range packages[:min(slowestCount, len(packages))] {
		fmt.Fprintf(out, "  %5.0f s  %s\n", seconds[name], name)
	}
}

// listedIn returns the names of the tests in a list of skips, which has them on lines such as "# skip: ./node TestA TestB".
func listedIn(skips string) []string {
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^\s*# skip: (\S+) (.*)$`).FindAllStringSubmatch(skips, -1) {
		for test := range strings.FieldsSeq(match[2]) {
			names = append(names, result{Package: match[1], Test: test}.name())
		}
	}
	return names
}
