package config

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/strict"
)

func TestYAMLLimits(t *testing.T) {
	var stairs string
	for i := range strict.YAMLDepthMax + 1 {
		stairs += strings.Repeat(" ", i) + "a:\n"
	}
	nested := func(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	cases := map[string]string{
		stairs:                          "c.yaml:17: nested more than",
		nested(strict.YAMLDepthMax):     "expected keys with values",
		nested(strict.YAMLDepthMax + 1): "nested more than",
		strings.Repeat("k", strict.YAMLKeyBytesMax) + ": 1":   "no such key",
		strings.Repeat("k", strict.YAMLKeyBytesMax+1) + ": 1": "a key of 129 bytes",
		"log: {level: '" + nested(100) + "'}":                 "is not debug",
	}
	for _, opening := range []string{"[", "{", "{a: ", "- ", "? ", "a: ", "!t ", "&a "} {
		cases[strings.Repeat(opening, 10_000)] = "nested more than"
	}
	for text, want := range cases {
		if _, err := Parse("c.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %.300v, expected %q", text, err, want)
		}
	}
}

func TestConfigWithByteOrderMark(t *testing.T) {
	if c, _ := Parse("c.yaml", []byte("\uFEFFdata_dir: data\r\n")); c.DataDir != "data" {
		t.Errorf("data_dir is %q", c.DataDir)
	}
}
