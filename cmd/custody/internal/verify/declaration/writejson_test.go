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

func FuzzIndent(f *testing.F) {
	f.Add([]byte(`{"a":[],"b":{},"c":[[],{"d\\":"\"{[,:]}\\\""},1,null],"":""}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var compact, want bytes.Buffer
		if json.Compact(&compact, text) != nil {
			return
		}
		must(0, json.Indent(&want, compact.Bytes(), "  ", " "))
		if got := appendIndented(nil, compact.Bytes(), 2); !bytes.Equal(got, want.Bytes()) {
			t.Errorf("got %s, want %s", got, &want)
		}
	})
}
