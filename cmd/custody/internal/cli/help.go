package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// tasks groups the commands in help. One that is not named here is listed after them.
var tasks = []struct{ title, commands string }{
	{"Start:", "join import register open"},
	{"See what you have:", "inbox list find show history watch"},
	{"Sell to customers:", "sell pay take-in sales paper share-link"},
	{"Trade with other members:", "receive decline send memo return withdraw purchases card contact"},
	{"Make, change and correct goods:", "transform label void correct reweigh attest border share release reenter item"},
	{"Your business, its keys and computers:", "business lock unlock recover computer book profile login key"},
	{"When something goes wrong:", "status incident dispute reclaim countersign"},
	{"Prove and check:", "report lineage bundle verify check-page disclose receipt absence two-recoveries screen reconcile epcis policy"},
	{"For associations and auditors:", "party gov rule hold audit export stats bench"},
	{"For programmers:", "id certificate"},
}

// Commands are listed in the order of tasks.
func init() { cobra.EnableCommandSorting = false }

func addWithHelp(root *cobra.Command, commands []*cobra.Command) {
	rest := slices.Clone(commands)
	for _, task := range tasks {
		root.AddGroup(&cobra.Group{ID: task.title, Title: task.title})
		for _, name := range strings.Fields(task.commands) {
			if at := slices.IndexFunc(rest, func(cmd *cobra.Command) bool { return cmd.Name() == name }); at >= 0 {
				rest[at].GroupID = task.title
				root.AddCommand(rest[at])
				rest = slices.Delete(rest, at, at+1)
			}
		}
	}
	root.AddCommand(rest...)
	root.AddCommand(&cobra.Command{Use: "words", Short: "What the technical words mean", Long: words.Glossary()})
	root.SetHelpFunc(help)
}

// help ends each page with the meaning of the technical words on it.
func help(cmd *cobra.Command, _ []string) {
	page := strings.TrimRight(cmp.Or(cmd.Long, cmd.Short), "\n") + "\n"
	if cmd.Runnable() || cmd.HasSubCommands() {
		page += "\n" + cmd.UsageString()
	}
	if meanings := words.Meanings(page); meanings != "" && cmd.Name() != "words" {
		page += "\nWords:\n" + meanings
	}
	fmt.Fprint(cmd.OutOrStdout(), page)
}
