package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// Proposals is 'custody proposals'.
func Proposals(a *cli.App) *cobra.Command {
	var action cli.Action
	var adopt, decline, withdraw string
	cmd := &cobra.Command{
		Use:   "proposals",
		Short: "List, adopt or decline sellers' corrections, or withdraw your own",
		Long: `Only an owner can change a record. 'custody correct --set' on goods
that you sold to a member sends that member a proposal, which goes on to later buyers.

Until you adopt a proposal, your papers say that a supplier contradicts the record. Declining
only takes it out of your inbox. 'custody undo --fix ITEM' takes an adoption back.
An origin that was unknown is adopted as your supplier's statement, and restates nothing.`,
		RunE: func(*cobra.Command, []string) error {
			switch {
			case adopt != "":
				return action.Run(a, request.Of(request.AdoptProposal(adopt)))
			case decline != "":
				return action.Run(a, request.Of(request.DeclineProposal(decline)))
			case withdraw != "":
				return action.Run(a, request.Of(request.WithdrawProposal(withdraw)))
			}
			return listProposals(a)
		},
	}
	f := cmd.Flags()
	f.StringVar(&adopt, "adopt", "", "give your records the values of the proposal with this `id`")
	f.StringVar(&decline, "decline", "", "leave your records as they are despite the proposal with this `id`")
	f.StringVar(&withdraw, "withdraw", "", "take back your own proposal with this `id`")
	f.BoolVarP(&action.Yes, "yes", "y", false, "do not ask")
	cmd.MarkFlagsMutuallyExclusive("adopt", "decline", "withdraw")
	return action.AddRequestFlags(a, cmd)
}

func listProposals(a *cli.App) error {
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	all, err := s.Proposals.List()
	return a.Show(proposalList{proposalLines(all)}, err)
}

type proposalList struct {
	Proposals []proposalLine `json:"proposals"`
}

type proposalLine struct {
	ID       string                    `json:"id"`
	Incoming bool                      `json:"incoming"`
	State    proposals.State           `json:"state"`
	Partner  string                    `json:"partner"`
	Values   []proposals.ProposedValue `json:"values"`
	Text     string                    `json:"text"`
}

func proposalLines(all []*proposals.Proposal) []proposalLine {
	lines := []proposalLine{}
	for _, p := range all {
		lines = append(lines, proposalLine{p.ID, p.Incoming, p.State, p.Partner, p.Values(), p.Text()})
	}
	return lines
}

func (r proposalList) Text(w io.Writer) {
	if len(r.Proposals) == 0 {
		fmt.Fprintln(w, "No correction was proposed to you or by you.")
	}
	for _, p := range r.Proposals {
		fmt.Fprintf(w, "%s  %-9s  %s\n", p.ID, p.State, p.Text)
	}
}
