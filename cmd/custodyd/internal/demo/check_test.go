package demo

import (
	"io"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
)

func TestAFailureEndsTheAct(t *testing.T) {
	err := attempt(func() {
		must(0, io.EOF)
		t.Error("the act went on")
	})
	if err != io.EOF {
		t.Errorf("got %v", err)
	}
	if attempt(func() { mustSay(&story.Output{Text: "one"}, "one", "two") }) == nil {
		t.Error("a missing text was not noticed")
	}
}

func TestABugIsNoFailure(t *testing.T) {
	defer func() {
		if recover() != io.EOF {
			t.Error("the panic was swallowed")
		}
	}()
	attempt(func() { panic(io.EOF) })
}
