// Package messages makes sure that every error of custody says what to do next.
//
// A message says it itself, as "what is wrong; what to do" or "...: expected X". For one that
// cannot, such as a library's, steps.txt has a line, which is printed below it.
package messages

import (
	_ "embed"
	"iter"
	"regexp"
	"strings"
	"sync"
)

//go:embed steps.txt
var steps string

// ownStep finds a clause that tells the reader to do something, or names a command or flag that does.
var ownStep = sync.OnceValue(func() *regexp.Regexp {
	const verbs = `add|ask|attest|call|check|choose|claim|close|compare|confirm|copy|correct|delete|did you mean|enter|export|free|get|give|go back|go on|have|` +
		`install|propose|settle|unpack|` +
		`import|join|keep|leave|log in|look|make|move|name|open|pass|put|read|receive|refuse|register|reload|remove|report|return|run|save|say|see|sell|send|set|` +
		`sign|split|start|state|take|tell|try|type|update|use|wait|weigh|withdraw|write`
	return regexp.MustCompile(`(?i)(?:[;:,.?] (?:so |or |then )?)((?:` + verbs + `) )|[;.] ([^;.]*(?:'custodyd?\b|--\w))|\b(expected\b|is not one of)`)
})

// Split separates the cause in a message from its next step, which is "" if it names none.
func Split(message string) (cause, step string) {
	at := ownStep().FindStringSubmatchIndex(message)
	if at == nil {
		return message, ""
	}
	return strings.TrimRight(message[:at[0]], ":;, "), message[max(at[2], at[4], at[6]):]
}

// Step gives the next step that steps.txt has for a message, or "".
func Step(message string) string {
	for part, step := range table() {
		if strings.Contains(message, part) {
			return step
		}
	}
	return ""
}

// table reads steps.txt: a step, and below it, indented, parts of the messages that it is for.
func table() iter.Seq2[string, string] {
	return func(yield func(part, step string) bool) {
		step := ""
		for line := range strings.Lines(steps) {
			if text := strings.TrimSpace(line); !strings.HasPrefix(line, " ") {
				step = text
			} else if !yield(text, step) {
				return
			}
		}
	}
}
