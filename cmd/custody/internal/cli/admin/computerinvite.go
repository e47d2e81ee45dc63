package admin

import (
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

func inviteComputerCommand(a *cli.App) *cobra.Command {
	var may string
	cmd := &cobra.Command{
		Use:     "invite NAME FILE",
		Short:   "Write an invitation for a second computer or a clerk, with a copy of your private book",
		Example: "  custody computer invite Counter counter.invitation --may counter",
		RunE: func(_ *cobra.Command, args []string) error {
			code, err := enroll.InviteComputer(&a.Account, enroll.ComputerInviteRequest{Name: args[0], May: may, File: args[1]})
			return a.Show(computerInvited{args[1], code}, err)
		},
	}
	cmd.Flags().StringVar(&may, "may", "clerk", "its `rights`: clerk (all but managing keys), counter (receive, send and sell), all, or some of "+ledger.ScopesAll.String())
	cli.FlagAliases(cmd, "may", "scopes", "rights")
	return cmd
}

type computerInvited struct {
	File string `json:"file"`
	Code string `json:"code"`
}

func (r computerInvited) Text(w io.Writer) {
	fmt.Fprintf(w, `Take the file to the other computer within 7 days, and type there:

    custody join %s

It asks for these words. They open your private book, so do not send them with the file:

    %s
`, words.Quote(filepath.Base(r.File)), r.Code)
}
