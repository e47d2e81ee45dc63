package node

import (
	"os"
	"path/filepath"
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
		if _, err := ParseConfig("c.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %.300v, expected %q", text, err, want)
		}
	}
}

func TestConfigWithByteOrderMark(t *testing.T) {
	if c, _ := ParseConfig("c.yaml", []byte("\uFEFFdata_dir: data\r\n")); c.DataDir != "data" {
		t.Errorf("data_dir is %q", c.DataDir)
	}
}

func TestHugeFilesAreRefusedByTheirSize(t *testing.T) {
	t.Parallel()
	c := found(t).members[0].config
	paths := []string{c.Genesis, filepath.Join(c.DataDir, serverFile)}
	for _, name := range []string{partFile, tlsCertFile, tlsKeyFile, "log.key"} {
		paths = append(paths, filepath.Join(c.IdentityDir, name))
	}
	for _, path := range paths {
		info, err := os.Stat(path)
		must(t, err)
		must(t, os.Truncate(path, 3<<30))
		_, startErr := Start(c, Options{})
		_, configErr := LoadConfig(path)
		_, readersErr := readReaders(path)
		for _, err := range []error{startErr, configErr, readersErr} {
			if err == nil || !strings.Contains(err.Error(), path+" has more than") {
				t.Errorf("%s: %v", path, err)
			}
		}
		must(t, os.Truncate(path, info.Size()))
	}
}
