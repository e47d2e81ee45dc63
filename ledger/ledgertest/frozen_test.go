package ledgertest_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"testing"
)

// The vectors of rules versions 1 to 3 are compared with what the code does, and this test keeps -update from
// changing them. New vectors go after the frozen lines.
func TestFrozenVectors(t *testing.T) {
	for _, frozen := range []struct {
		file   string
		lines  int
		sha256 string
	}{
		{"rules.jsonl", 165, "eb11f8a71c4c2bba69ecab93a915146fa91fa27daa99956c46eb791409965781"},
		{"goods.jsonl", 132, "e428752f90ca12ac75f5639bb42f230188bac0bfb0ef5dafdeeae4477cdd23ca"},
		{"members.jsonl", 193, "e625b0f6f9ff57ce3792327c51781b0a3879b78ad8d4a6c7f4e4d80231c7767e"}, // the later lines depend on the newest version
		{"version3.jsonl", 193, "74d319ce36d5a77f9a7fbb8cc46050f4be93a8e50f983c47c3febf7a64bf01cf"},
		{"genesis.json", 45, "4c0d5bdbc64bb1fb879fdb461e2034f515c2114ef1d0e3e31eb1e3cdb5adbc9f"},
		{"genesis2.json", 46, "c23391ff6a80cc2c99857c4028f0de27ff60a6370adab78c668a856dd7b2de65"},
	} {
		lines := bytes.SplitAfter(must(os.ReadFile("../testdata/vectors/"+frozen.file)), []byte("\n"))
		sum := sha256.Sum256(bytes.Join(lines[:min(len(lines), frozen.lines)], nil))
		if fmt.Sprintf("%x", sum) != frozen.sha256 {
			t.Errorf("the first %d lines of %s have changed; another outcome takes a new rules version", frozen.lines, frozen.file)
		}
	}
}
