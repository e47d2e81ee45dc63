package demo

import (
	"regexp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
)

// attach adds a command and its output to an act's page.
func attach(act *story.Act, output *story.Output) {
	act.Details = append(act.Details, story.Detail{Output: output})
}

// show is like attach, but the terminal also prints the command, and the first line that contains each text.
func show(act *story.Act, output *story.Output, texts ...string) {
	attach(act, output)
	excerpt := story.Output{Command: output.Command}
	for _, text := range texts {
		excerpt.Text += lineWith(output, text) + "\n"
	}
	act.Excerpts = append(act.Excerpts, excerpt)
}

// lineWith returns the first line of an output that contains text, and fails if there is none.
func lineWith(output *story.Output, text string) string {
	mustSay(output, text)
	start := strings.LastIndexByte(output.Text[:strings.Index(output.Text, text)], '\n') + 1
	line, _, _ := strings.Cut(output.Text[start:], "\n")
	return strings.TrimSpace(line)
}

var shellWord = regexp.MustCompile(`^[\w./:=,@+-]+$`)

// commandLine joins arguments so that they can be pasted into a shell.
func commandLine(arguments ...string) string {
	words := make([]string, len(arguments))
	for i, word := range arguments {
		if !shellWord.MatchString(word) {
			word = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		words[i] = word
	}
	return strings.Join(words, " ")
}
