// Command testlog keeps the results of all runs of go test in one run of CI, and answers questions about them.
//
//	go test -json ... | testlog record FOLDER   prints what go test would print, and adds the results to the folder
//	testlog packages FOLDER                     prints the packages with a test that has only been skipped so far
//	testlog pattern FOLDER                      prints the pattern that selects those tests for go test -run
//	testlog report FOLDER SKIPS                 prints the slowest packages, every skip and the totals
//
// The report fails if a test has failed, or if the file SKIPS does not list a test that never ran.
package main

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testlog:", err)
		os.Exit(1)
	}
}

var errUsage = errors.New("usage: testlog record|packages|pattern FOLDER, or testlog report FOLDER SKIPS")

func run(args []string) error {
	if len(args) < 2 {
		return errUsage
	}
	command, folder := args[0], args[1]
	if command == "record" {
		return record(os.Stdin, os.Stdout, folder)
	}
	results, err := load(folder)
	if err != nil {
		return err
	}
	switch {
	case command == "packages":
		fmt.Println(strings.Join(packagesOf(neverRun(results)), " "))
	case command == "pattern":
		fmt.Println(patternOf(neverRun(results)))
	case command == "report" && len(args) == 3:
		skips, err := os.ReadFile(args[2])
		if err != nil {
			return err
		}
		return report(os.Stdout, results, string(skips))
	default:
		return errUsage
	}
	return nil
}
