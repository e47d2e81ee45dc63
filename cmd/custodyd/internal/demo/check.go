package demo

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
)

// failure ends an act, as Fatal ends a test: the demo is a script that goes on after no
// error. Only the goroutine that runs attempt may raise one.
type failure struct{ error }

// attempt runs a part of the script and gives its failure. Other panics go on.
func attempt(part func()) (err error) {
	defer func() {
		r := recover()
		if f, ok := r.(failure); ok {
			err = f.error
		} else if r != nil {
			panic(r)
		}
	}()
	part()
	return nil
}

func failf(format string, values ...any) { check(fmt.Errorf(format, values...)) }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func must[V any](value V, err error) V {
	check(err)
	return value
}

// mustSay fails unless a command printed all of some texts.
func mustSay(output *story.Output, texts ...string) {
	for _, text := range texts {
		if !strings.Contains(output.Text, text) {
			failf("%s does not say %q:\n%s", output.Command, text, output.Text)
		}
	}
}
