package admin

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type requestLine struct {
	Number    uint64   `json:"number"`
	State     string   `json:"state"`
	LegalName string   `json:"legal_name,omitempty"`
	Invited   string   `json:"invited_as,omitempty"`
	Country   string   `json:"country,omitempty"`
	Role      string   `json:"role,omitempty"`
	Words     string   `json:"words,omitempty"`
	Party     string   `json:"party,omitempty"`
	Requested uint64   `json:"requested_ms,omitempty"`
	Expires   uint64   `json:"expires_ms,omitempty"`
	Namesakes []string `json:"same_name_as,omitempty"` // numbers of other requests
	Problem   string   `json:"problem,omitempty"`
}

type requestList struct {
	Requests []requestLine `json:"requests"`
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
		if r.Requested == 0 {
			fmt.Fprintf(w, "      invited until %s\n", telling.Moment(r.Expires))
		}
		if r.LegalName != "" && r.Invited != "" && !sameName(r.LegalName, r.Invited) {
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
			o, kept, err := openRequests(cmd.Context(), a)
			if err != nil {
				return err
			}
			defer o.Close()
			list := &requestList{Requests: []requestLine{}, all: all}
			for _, r := range kept {
				if all || r.State == custodyv1.InvitationState_INVITATION_STATE_REQUESTED {
					list.Requests = append(list.Requests, lineOf(kept, r))
				}
			}
			return a.Print(list)
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also those that were admitted or refused, and invitations that nobody has used yet")
	return cmd
}

func lineOf(all []*asked, r *asked) requestLine {
	line := requestLine{Number: r.Number, State: words.Of(r.State), Invited: r.Name, Country: r.Country, Requested: r.RequestedMs, Expires: r.ExpiresMs}
	if r.Role != custodyv1.Role_ROLE_UNSPECIFIED {
		line.Role = words.Of(r.Role)
	}
	if r.RequestedMs == 0 {
		return line
	}
	line.Words = r.words
	if r.State == custodyv1.InvitationState_INVITATION_STATE_REQUESTED {
		line.Namesakes = namesakes(all, r)
	}
	if r.request == nil {
		line.Problem = r.problem.Error()
		return line
	}
	line.LegalName, line.Country, line.Party = r.request.LegalName.Value, r.request.Admit.Country, r.request.Party.String()
	line.Role = words.Of(r.request.Admit.Role)
	if r.problem != nil && r.State == custodyv1.InvitationState_INVITATION_STATE_REQUESTED {
		line.Problem = r.problem.Error()
	}
	return line
}

func refuseCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "refuse NAME-OR-NUMBER --key GOVERNANCE_KEY",
		Short: "Association: refuse a request, or take an invitation back",
		RunE: func(cmd *cobra.Command, args []string) error {
			o, kept, err := openRequests(cmd.Context(), a)
			if err != nil {
				return err
			}
			defer o.Close()
			r, err := pick(kept, args[0])
			if err != nil {
				return err
			}
			if err := o.kept.Settle(cmd.Context(), r.Number, custodyv1.InvitationState_INVITATION_STATE_REFUSED); err != nil {
				return err
			}
			return a.Print(&refusedResult{Number: r.Number, Name: r.name(), used: r.RequestedMs > 0})
		},
	}
}

type refusedResult struct {
	Number uint64 `json:"number"`
	Name   string `json:"name"`
	used   bool
}

func (r *refusedResult) Text(w io.Writer) {
	what := "Invitation"
	if r.used {
		what = "The request"
	}
	fmt.Fprintf(w, "%s %d (%s) is refused, and its sender is told so. Nothing of it is on the ledger.\n", what, r.Number, r.Name)
}
