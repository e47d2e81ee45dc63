package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

const module = "github.com/custodyledger/custodyledger"

// A result says how a test ended. A result without a test is that of a whole package.
type result struct {
	Package string // such as "./ledger/rules"
	Test    string
	Action  string  // "pass", "fail" or "skip"
	Elapsed float64 // seconds
	Reason  string  // of a skip
}

// An event is a line of go test -json; see 'go doc cmd/test2json'.
type event struct {
	result
	Output string
}

// record reads the events of one run of go test, and saves its results as a new file in the folder. It prints compiler
// errors, each package's own lines, and the output of each test that fails or never ends.
func record(events io.Reader, out io.Writer, folder string) error {
	var results []result
	outputs := map[string]map[string][]string{} // by package and test, until the test ends
	for decoder := json.NewDecoder(bufio.NewReader(events)); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return fmt.Errorf("the input is not that of go test -json: %w", err)
		}
		e.Package = strings.Replace(e.Package, module, ".", 1)
		if outputs[e.Package] == nil {
			outputs[e.Package] = map[string][]string{}
		}
		running := outputs[e.Package]
		switch e.Action {
		case "build-output":
			fmt.Fprint(out, e.Output)
		case "output":
			if !strings.HasPrefix(e.Output, "=== ") {
				running[e.Test] = append(running[e.Test], e.Output)
			}
		case "pass", "fail", "skip":
			e.Reason = finish(out, e.result, running)
			results = append(results, e.result)
		}
	}
	file, err := os.CreateTemp(folder, "*.json")
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(results), file.Close())
}

// finish prints what a reader needs of a test or package that has ended, and returns the reason if it was skipped.
// Running has the output so far of each test of the package that has not ended.
func finish(out io.Writer, ended result, running map[string][]string) (reason string) {
	lines := running[ended.Test]
	delete(running, ended.Test)
	isPackage := ended.Test == ""
	switch {
	case ended.Action == "fail":
		if isPackage {
			// After a timeout or a crash, the cause is in the output of a test that never ended.
			for test, unfinished := range running {
				fmt.Fprintf(out, "--- UNFINISHED: %s\n%s", test, strings.Join(unfinished, ""))
			}
		}
		fmt.Fprint(out, strings.Join(lines, ""))
	case ended.Action == "pass" && isPackage && len(lines) > 0:
		fmt.Fprint(out, lines[len(lines)-1])
	case ended.Action == "skip" && !isPackage:
		// The reason is the last line that the test logged.
		for _, line := range lines {
			line = strings.TrimSpace(line)
			if line != "" && !strings.HasPrefix(line, "--- SKIP") {
				reason = line
			}
		}
	}
	return reason
}

// load returns the results of all runs that were recorded in the folder.
func load(folder string) ([]result, error) {
	files, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	var all []result
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(folder, file.Name()))
		if err != nil {
			return nil, err
		}
		var results []result
		if err := json.Unmarshal(text, &results); err != nil {
			return nil, fmt.Errorf("%s: %w", file.Name(), err)
		}
		all = append(all, results...)
	}
	return all, nil
}
