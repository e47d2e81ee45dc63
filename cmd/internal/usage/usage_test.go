package usage

import (
	"regexp"
	"testing"

	"github.com/spf13/cobra"
)

func TestSwitchesShowNoValue(t *testing.T) {
	root, sell := &cobra.Command{Use: "root"}, &cobra.Command{Use: "sell"}
	root.PersistentFlags().Bool("ids", false, "IDS")
	yes := sell.Flags().BoolP("yes", "y", false, "YES")
	sell.Flags().Bool("print", true, "PRINT")
	root.AddCommand(sell)
	Simplify(root)
	if err := sell.ParseFlags([]string{"--yes"}); err != nil || !*yes {
		t.Fatalf("--yes gives %t, %v", *yes, err)
	}
	help := sell.UsageString()
	for _, want := range []string{`--ids +IDS\n`, `-y, --yes +YES\n`, `--print +PRINT \(default true\)\n`} {
		if !regexp.MustCompile(want).MatchString(help) {
			t.Errorf("no %s in\n%s", want, help)
		}
	}
}
