package main

import (
	"io"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/offline"
)

func answering(answers ...string) asker {
	return func(string) (answer string, err error) {
		if len(answers) == 0 {
			return "", io.EOF
		}
		answer, answers = answers[0], answers[1:]
		return answer, nil
	}
}

func TestErasureNeedsAYes(t *testing.T) {
	for _, ask := range []asker{nil, answering(), answering(""), answering("no")} {
		if confirmErasure(io.Discard, ask, &offline.Erasure{}) == nil {
			t.Error("confirmed without a yes")
		}
	}
	if err := confirmErasure(io.Discard, answering("y"), &offline.Erasure{}); err != nil {
		t.Error(err)
	}
}
