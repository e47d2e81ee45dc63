package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// omission is a line of a guide that stands for any number of output lines.
const omission = "..."

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console\n(.*?)^```$")
	promptLine   = regexp.MustCompile(`^([a-z]+)> (.*)$`)
	// portable matches the command lines that sh, cmd.exe and PowerShell all split alike.
	portable = regexp.MustCompile(`^custody(-audit)?( ([\w./:=+-]+|"[\w ./:=,+-]+"))*$`)
	argument = regexp.MustCompile(`"[^"]*"|\S+`)
	// variable matches the parts of output that differ between runs.
	variable = regexp.MustCompile(strings.Join([]string{
		`\b[A-Z][a-z]+ \d\d?, \d{4}\b`,                      // a day in the United States
		`\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?Z?)?`, // dates and times
		`\b\d\d? (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*( \d{4})?`,
		`[\w+/]{32,}=?`, // ids, hashes and tokens
		`127\.0\.0\.1:\d+`,
		`\d+ (bytes|entries)|entr(y|ies) +\d+( to \d+)?`, // these depend on timing and on earlier guides
		`\b[0-9A-Z]{6} \(`, // short ids
		spokenWords.String(),
	}, "|"))
	// spokenWords matches the four or eight words that people compare by telephone.
	spokenWords = regexp.MustCompile(`(?m)(?:^ {4,}|telephone: )((?:[a-z]+ ){3}(?:(?:[a-z]+ ){4})?[a-z]+)(?:$|  )`)
)

// step is one command of a guide, with the output that the guide shows.
type step struct {
	actor   string
	command string
	shown   []string
}

func parseSteps(t *testing.T, block string) (steps []step) {
	for _, line := range splitLines(block) {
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

func splitLines(text string) []string {
	return strings.Split(strings.Trim(text, "\n"), "\n")
}

func normalize(line string) string {
	return strings.Join(strings.Fields(variable.ReplaceAllString(line, " * ")), " ")
}

// excerpt returns the printed lines that correspond to the shown ones, and reports whether they match.
func excerpt(shown, printed []string) ([]string, bool) {
	if len(shown) == 0 {
		return nil, len(printed) == 0
	}
	if shown[0] == omission {
		for skip := range len(printed) + 1 {
			if rest, ok := excerpt(shown[1:], printed[skip:]); ok {
				return slices.Insert(rest, 0, omission), true
			}
		}
		return nil, false
	}
	if len(printed) == 0 || normalize(shown[0]) != normalize(printed[0]) {
		return nil, false
	}
	rest, ok := excerpt(shown[1:], printed[1:])
	return slices.Insert(rest, 0, printed[0]), ok
}

func TestExcerpt(t *testing.T) {
	for _, test := range []struct {
		shown, printed string
		want           bool
	}{
		{"due 2026-01-05", "due  2031-12-24", true},
		{"item " + strings.Repeat("A", 33), "item " + strings.Repeat("7", 33), true},
		{"a\n...\nb\nc", "a\nb\nx\nb\nc", true},
		{"a", "a\nwarning", false},
		{"...\nb\n...\na", "a\nb", false},
		{"1.01 ct", "1.02 ct", false},
		{"mined in CA", "mined in RU", false},
		{"origin STATED", "origin UNKNOWN", false},
	} {
		if _, got := excerpt(splitLines(test.shown), splitLines(test.printed)); got != test.want {
			t.Errorf("%q matches %q: %t, want %t", test.shown, test.printed, got, test.want)
		}
	}
}
