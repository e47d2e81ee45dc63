//go:build unix

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// TestAPIVectors replays the frozen exchanges of version 1, whose goods and names are made up.
// The responses there leave out ids, times and sentences.
func TestAPIVectors(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, _ := serveAlone(t)
	for line := range bytes.Lines(sure(os.ReadFile("testdata/api-v1.jsonl"))) {
		var vector struct {
			Path, Key         string
			Status            int
			Request, Response any
		}
		sure(0, json.Unmarshal(line, &vector))
		status, body := s.try(s.token, vector.Path, vector.Request, "Idempotency-Key", vector.Key)
		var response any
		if err := json.Unmarshal(body, &response); err != nil || status != vector.Status || !extends(response, vector.Response) {
			t.Fatalf("status %d and %s\ndo not fit %s", status, body, line)
		}
	}
}

// extends reports whether two JSON values are equal, apart from fields that only got has.
func extends(got, want any) bool {
	switch want := want.(type) {
	case object:
		fields, ok := got.(object)
		for name, value := range want {
			ok = ok && extends(fields[name], value)
		}
		return ok
	case []any:
		list, ok := got.([]any)
		return ok && slices.EqualFunc(list, want, extends)
	}
	return got == want
}
