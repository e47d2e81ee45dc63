// Package transcripttest compares the output that the manual shows with what the programs print.
package transcripttest

import (
	"regexp"
	"slices"
	"strings"
)

// omission is a line of a guide that stands for any number of output lines.
const omission = "..."

var (
	// variable matches the parts of output that differ between runs.
	variable = regexp.MustCompile(strings.Join([]string{
		`\b[A-Z][a-z]+ \d\d?, \d{4}\b`,                      // a day in the United States
		`\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?Z?)?`, // dates and times
		`\b\d\d? (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*( \d{4})?`,
		`[\w+/]{32,}=?`, // ids, hashes and tokens
		`127\.0\.0\.1:\d+`,
		`\d+ (bytes|entries)|entr(y|ies) +\d+( to \d+)?`, // these depend on timing and on earlier guides
		`\b[0-9A-Z]{6} \(`, // short ids
		SpokenWords.String(),
	}, "|"))
	// SpokenWords matches the four or eight words that people compare by telephone.
	SpokenWords = regexp.MustCompile(`(?m)(?:^ {4,}|telephone: )((?:[a-z]+ ){3}(?:(?:[a-z]+ ){4})?[a-z]+)(?:$|  )`)
)

// Lines splits a text into lines, without the empty lines at its start and end.
func Lines(text string) []string {
	return strings.Split(strings.Trim(text, "\n"), "\n")
}

func normalize(line string) string {
	return strings.Join(strings.Fields(variable.ReplaceAllString(line, " * ")), " ")
}

// Excerpt returns the printed lines that correspond to the shown ones, and reports whether they match.
func Excerpt(shown, printed []string) ([]string, bool) {
	if len(shown) == 0 {
		return nil, len(printed) == 0
	}
	if shown[0] == omission {
		for skip := range len(printed) + 1 {
			if rest, ok := Excerpt(shown[1:], printed[skip:]); ok {
				return slices.Insert(rest, 0, omission), true
			}
		}
		return nil, false
	}
	if len(printed) == 0 || normalize(shown[0]) != normalize(printed[0]) {
		return nil, false
	}
	rest, ok := Excerpt(shown[1:], printed[1:])
	return slices.Insert(rest, 0, printed[0]), ok
}
