package spelling

import (
	"encoding/json"
	"errors"
	"os"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The TypeScript package runs the same cases, which are made up.
func TestEvent(t *testing.T) {
	var cases []struct{ Given, Signed json.RawMessage }
	file, err := os.ReadFile("testdata/cases.json")
	if err := errors.Join(err, json.Unmarshal(file, &cases)); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		for _, given := range []json.RawMessage{c.Given, c.Signed} {
			var got, want custodyv1.Event
			if err := errors.Join(protojson.Unmarshal(given, &got), protojson.Unmarshal(c.Signed, &want)); err != nil {
				t.Fatal(err)
			}
			if Event(&got); !proto.Equal(&got, &want) {
				t.Errorf("got %v, expected %v", &got, &want)
			}
		}
	}
}
