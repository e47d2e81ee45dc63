package usage

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestCommandShowsOnlyItsOwnLimits(t *testing.T) {
	root, book, sync, sell := &cobra.Command{Use: "root"}, &cobra.Command{Use: "book"}, &cobra.Command{Use: "sync"}, &cobra.Command{Use: "sell"}
	root.AddCommand(book, sell)
	book.AddCommand(sync)
	AddLimits(root, "== root book sync\n  - SYNC\n\n== root book\n  - BOOK\n")
	for cmd, want := range map[*cobra.Command]string{root: "", sell: "", book: "BOOK", sync: "SYNC"} {
		help := cmd.UsageString()
		for _, limit := range []string{"BOOK", "SYNC"} {
			if strings.Contains(help, limit) != (limit == want) {
				t.Errorf("%s should have only the limit %q:\n%s", cmd.CommandPath(), want, help)
			}
		}
		if strings.Contains(help, "Limits") != (want != "") {
			t.Errorf("%s should have the heading only with a limit:\n%s", cmd.CommandPath(), help)
		}
	}
}
