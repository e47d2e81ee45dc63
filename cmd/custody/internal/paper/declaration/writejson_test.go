package declaration

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestJSONIsThatOfTheStandardEncoder(t *testing.T) {
	p := newSample(t).Proof
	var want bytes.Buffer
	e := json.NewEncoder(&want)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	must(0, e.Encode(p.Declaration))
	if got := fileOf(p, JSONFile); !bytes.Equal(got, want.Bytes()) {
		t.Error(firstDifference(got, want.Bytes()))
	}
}
