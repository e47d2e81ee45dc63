package admin

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Computer is 'custody computer'.
func Computer(a *cli.App) *cobra.Command {
	cmd := cli.Group("computer", "Let a second computer or a clerk in, with its own key and rights",
		inviteComputerCommand(a),
		admitComputerCommand(a),
		listComputersCommand(a),
		removeComputerCommand(a),
	)
	cmd.Aliases = []string{"clerk"}
	return cmd
}

func admitComputerCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "admit FILE",
		Short: "Let an invited computer in, by the answer that 'custody join' wrote there",
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := enroll.AdmitComputer(cmd.Context(), &a.Account, args[0])
			if err != nil {
				return err
			}
			resealBook(a)
			return a.Say("%s may now: %s.\nThe private books of your computers sync by themselves; 'custody book status' says when they last did.", c.Name, c.Scopes)
		},
	}
}

type computer struct {
	Name string `json:"name,omitempty"`
	Key  string `json:"key_id"`
	May  string `json:"scopes"`
	This bool   `json:"this_computer,omitempty"`
}

type computers []computer

func (all computers) Text(w io.Writer) {
	for _, c := range all {
		if c.This {
			c.Name = words.Join(", ", c.Name, "this computer")
		}
		fmt.Fprintf(w, "%s  %s may: %s\n", c.Key[:enroll.KeyDigits], cmp.Or(c.Name, "another computer"), c.May)
	}
}

func listComputersCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the keys that sign for your business",
		RunE: func(cmd *cobra.Command, _ []string) error {
			found, err := enroll.Computers(cmd.Context(), &a.Account)
			var list computers
			for _, c := range found {
				list = append(list, computer{Name: c.Name, Key: ledger.KeyIDText(c.Key), May: c.Scopes.String(), This: c.This})
			}
			return a.Show(list, err)
		},
	}
}

const mergeFirst = `What that computer has not synced yet is only in its own private book. If you still have it,
run 'custody book sync' there first.`

func removeComputerCommand(a *cli.App) *cobra.Command {
	r := &revocation{}
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Revoke the key of a computer or a clerk",
		RunE:  func(_ *cobra.Command, args []string) error { return removeComputer(a, r, args[0]) },
	}
	cmd.Long = cmd.Short + ".\n\n" + mergeFirst + "\n\n" + revocationHelp
	r.addFlags(cmd)
	return cmd
}

func removeComputer(a *cli.App, r *revocation, name string) error {
	plan, err := enroll.PlanRemoval(a.Context(), &a.Account, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.Err, mergeFirst)
	approval, err := r.confirm(a, enroll.BookNotMerged, "Remove "+name+"?")
	if err != nil {
		return err
	}
	if err := plan.Commit(a.Context(), approval); err != nil {
		return err
	}
	resealBook(a)
	return a.Say("%s can no longer sign or read for you. It still has its copy of the private book, and gets no later changes.", name)
}
