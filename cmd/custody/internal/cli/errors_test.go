package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

func TestFileIsNamedAsFlagOnlyWhereItIsOne(t *testing.T) {
	for _, hasFlag := range []bool{false, true} {
		a := &App{running: &cobra.Command{}}
		if hasFlag {
			a.running.Flags().String("file", "", "")
		}
		f := a.explain(fault.New(fault.Invalid, "file", "it is empty"))
		if strings.Contains(f.Message, "--file") != hasFlag || f.Field != "file" {
			t.Errorf("with flag %t: got %q at %q", hasFlag, f.Message, f.Field)
		}
	}
}
