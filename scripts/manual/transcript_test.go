package manual

import (
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet/transcripttest"
)

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console\n(.*?)^```$")
	promptLine   = regexp.MustCompile(`^([a-z]+)> (.*)$`)
	// portable matches the command lines that sh, cmd.exe and PowerShell all split alike.
	portable = regexp.MustCompile(`^custody(-audit)?( ([\w./:=+-]+|"[\w ./:=,+-]+"))*$`)
	argument = regexp.MustCompile(`"[^"]*"|\S+`)
)

// step is one command of a guide, with the output that the guide shows.
type step struct {
	actor   string
	command string
	shown   []string
}

func parseSteps(t *testing.T, block string) (steps []step) {
	for _, line := range transcripttest.Lines(block) {
		if match := promptLine.FindStringSubmatch(line); match != nil {
			steps = append(steps, step{actor: match[1], command: match[2]})
			continue
		}
		if len(steps) == 0 {
			t.Fatalf("a console block starts with %q, want a prompt such as \"shop> \"", line)
		}
		last := &steps[len(steps)-1]
		last.shown = append(last.shown, line)
	}
	return steps
}
