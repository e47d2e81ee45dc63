package admin

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

func govShowCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show",
		Short: "Show the members, what is proposed, and what a change waits for",
		Args:  cli.Arguments(),
		RunE:  func(cmd *cobra.Command, _ []string) error { return show(cmd.Context(), a) },
	}
}

func show(ctx context.Context, a *cli.App) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	s, err := fetchState(ctx, a, c)
	if err != nil {
		return err
	}
	return a.Print((*governance)(s.Report()))
}

type governance office.Governance

func (g *governance) Text(w io.Writer) {
	fmt.Fprintf(w, "A checkpoint is final when %d of these associations cosigned it:\n", g.Quorum)
	for _, n := range g.Nodes {
		fmt.Fprintf(w, "  %s, node %s\n    log key        %s\n    cosigner key   %s\n    statement key  %s\n", n.Association, n.Node, n.LogKey, n.CosignerKey, n.Statement)
		fmt.Fprintf(w, "    addresses      %s for nodes, %s for clients\n    TLS key        %s\n", n.PeerAddress, n.ClientAddress, n.TLSKey)
	}
	since := "the genesis"
	if g.Since > 0 {
		since = fmt.Sprintf("the handover in entry %d", g.Since)
	}
	fmt.Fprintf(w, "  in force since %s; policy %s\n", since, g.Policy)
	fmt.Fprintf(w, "Members under rules version %d:\n", g.Rules)
	for _, a := range g.Associations {
		if a.LeftAt > 0 {
			fmt.Fprintf(w, "  %s left on %s\n", a.Name, telling.Day(a.LeftAt))
		} else {
			fmt.Fprintf(w, "  %s signs with key %s\n", a.Name, telling.List(a.Keys, "or"))
		}
	}
	if g.Adopted != nil {
		fmt.Fprintf(w, "Adopted by entry %d, in force once a final checkpoint covers it:\n", g.AdoptedAt)
		writeProposal(w, g.Adopted)
	}
	for _, p := range g.Proposals {
		fmt.Fprintf(w, "Proposed in entry %d; %d of %d approvals:\n", p.Index, len(p.Approvals), g.Quorum)
		writeProposal(w, p)
	}
	for _, step := range g.WaitsFor {
		fmt.Fprintf(w, "Under way: %s\n", step)
	}
	for _, note := range g.Notes {
		fmt.Fprintln(w, note)
	}
	if g.Rules > ledger.RulesVersion1 {
		fmt.Fprintf(w, "  as of %d entries: members and votes are proven; progress is reported by one node without proof\n", g.Size)
		return
	}
	fmt.Fprintf(w, "  as of %d entries%s; an audit proves it\n", g.Size, words.ReaderOf(w).Choose(": one node says so", ""))
}

func writeProposal(w io.Writer, p *office.Proposal) {
	fmt.Fprintf(w, "  event     %s\n  quorum    %d\n", p.Event, p.Quorum)
	if k := p.NewKeys; k != nil && p.Changes == nil {
		fmt.Fprintf(w, "  new keys  of node %s\n    log key        %s\n    cosigner key   %s\n    statement key  %s\n", k.Node, k.LogKey, k.CosignerKey, k.Statement)
	}
	if p.Proposer != "" {
		fmt.Fprintf(w, "  proposer  %s\n  lapses    %s\n", p.Proposer, telling.Moment(p.Ends))
	}
	for _, line := range slices.Concat(p.Changes, p.Consequences) {
		fmt.Fprintf(w, "  %s\n", line)
	}
	for _, name := range p.Approvals {
		fmt.Fprintf(w, "  approved  %s\n", name)
	}
}

func fetchState(ctx context.Context, a *cli.App, c *client.Client) (*office.VoteState, error) {
	s, err := office.ReadVoteState(ctx, &a.Account, c)
	if s == nil {
		return nil, err
	}
	s.Advice = office.VoteAdvice{
		NoNode:        "; run 'custody gov show' to see who has",
		NoRecoveryKey: "; it proposes one with 'custody gov recovery-key'",
		RulesAdopted:  ", then one runs 'custody gov activate'",
	}
	if s.NoLeader {
		fmt.Fprintln(a.Err, "Attention: no leader answers, so the latest votes may be missing.")
	}
	return s, err
}
