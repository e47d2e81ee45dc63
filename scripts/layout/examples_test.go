package layout

import (
	"os/exec"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Programs that follow the Go examples of the previous release keep compiling. testdata/examples has those examples as
// release 0.9.0 had them: the programs that the README and the manual quote, and the examples of node/client.
func TestReleasedExamplesCompile(t *testing.T) {
	suitetest.NeedLong(t)
	texts(t) // Go reuses a test's result until a file changes that the test has opened.
	build := exec.CommandContext(t.Context(), "go", "build", "./client", "./first", "./first/dealer")
	build.Dir = "testdata/examples"
	if output, err := build.CombinedOutput(); err != nil {
		t.Errorf("the examples of the previous release do not compile: %v\n%s", err, output)
	}
}
