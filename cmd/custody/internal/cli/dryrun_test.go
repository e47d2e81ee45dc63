package cli

import (
	"strings"
	"testing"
)

func TestEveryDryRunSaysSoOnceInJSON(t *testing.T) {
	for _, r := range []Result{Said{"done"}, Preview{DryRun: true}} {
		var out strings.Builder
		a := &App{Out: &out, Output: "json", DryRun: true}
		if err := a.Print(r); err != nil || strings.Count(out.String(), `"dry_run": true`) != 1 {
			t.Errorf("%T: %v, %s", r, err, &out)
		}
	}
}
