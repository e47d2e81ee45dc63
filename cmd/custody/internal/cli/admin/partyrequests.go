package admin

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

type requestList struct {
	Requests []enroll.RequestSummary `json:"requests"`
	all      bool
}

func (l *requestList) Text(w io.Writer) {
	if len(l.Requests) == 0 {
		fmt.Fprintln(w, map[bool]string{false: "Nobody is waiting to be admitted. 'custody party requests --all' lists invitations too.", true: "There are no invitations. 'custody party invite' makes one."}[l.all])
		return
	}
	for _, r := range l.Requests {
		name := words.Join(", ", cmp.Or(r.LegalName, r.Invited), r.Country, r.Role)
		fmt.Fprintf(w, "%4d  %-9s  %s\n", r.Number, r.State, name)
		if r.Words != "" {
			fmt.Fprintf(w, "      %s   asked on %s\n", r.Words, telling.Moment(r.Requested))
		}
		if l.all && r.Party != "" {
			fmt.Fprintf(w, "      party id %s\n", r.Party)
		}
		if r.Requested == 0 {
			fmt.Fprintf(w, "      invited until %s\n", telling.Moment(r.Expires))
		}
		if r.LegalName != "" && r.Invited != "" && !enroll.SameName(r.LegalName, r.Invited) {
			fmt.Fprintf(w, "      invited as %s\n", r.Invited)
		}
		if len(r.Namesakes) > 0 {
			fmt.Fprintf(w, "      the same name as request %s: two businesses, or one that asked twice?\n", strings.Join(r.Namesakes, ", "))
		}
		if r.Problem != "" {
			fmt.Fprintf(w, "      cannot be admitted: %s\n", r.Problem)
		}
	}
	if !l.all {
		fmt.Fprintln(w, "\nCall each of them on a number that you know, compare the four words, then 'custody party admit NUMBER'.")
	}
}

func requestsCommand(a *cli.App) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "requests --key GOVERNANCE_KEY",
		Short: "Association: list who asks to be admitted, with the words to compare",
		RunE: func(cmd *cobra.Command, _ []string) error {
			o, err := enroll.OpenOffice(cmd.Context(), &a.Account)
			if err != nil {
				return err
			}
			defer o.Close()
			requests, err := o.Requests(cmd.Context(), all)
			return a.Show(&requestList{requests, all}, err)
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also those that were admitted or refused, and invitations that nobody has used yet")
	return cmd
}

func refuseCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "refuse NAME-OR-NUMBER --key GOVERNANCE_KEY",
		Short: "Association: refuse a request, or take an invitation back",
		RunE: func(cmd *cobra.Command, args []string) error {
			o, err := enroll.OpenOffice(cmd.Context(), &a.Account)
			if err != nil {
				return err
			}
			defer o.Close()
			result, err := o.Refuse(cmd.Context(), args[0])
			return a.Show((*refusedResult)(result), err)
		},
	}
}

type refusedResult enroll.Refused

func (r *refusedResult) Text(w io.Writer) {
	what := "Invitation"
	if r.Used {
		what = "The request"
	}
	fmt.Fprintf(w, "%s %d (%s) is refused, and its sender is told so. Nothing of it is on the ledger.\n", what, r.Number, r.Name)
}
