package admin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func proposeCommand(a *cli.App) *cobra.Command {
	var quorum uint32
	var identity string
	cmd := &cobra.Command{
		Use:   "propose --key GOVERNANCE_KEY [--quorum N] [--identity DIR]",
		Short: "Propose another quorum, or new keys of your own node",
		Long: `Propose, in the name of your association, another quorum or new keys of your own
node, and approve it by doing so. The new keys are those that 'custodyd init keys'
made last in the node's identity folder; they sign the proposal too.

It is adopted with the approvals of as many associations as the policy in force
asks for, and in force once a final checkpoint of that policy covers the adoption.
Under rules version 1, a newer proposal of your association takes the place of its older one.`,
		Args: cli.Arguments(),
	}
	cmd.Flags().Uint32Var(&quorum, "quorum", 0, "`number` of associations that make a checkpoint final; default: as now")
	cmd.Flags().StringVar(&identity, "identity", "", "identity `folder` of your node, with its new keys")
	a.RecordsOne(cmd)
	return signs(a, cmd, func(t *act, _ []string) error { return t.proposePolicy(quorum, identity) })
}

func quorumCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "quorum NUMBER --key GOVERNANCE_KEY",
		Short: "Propose how many associations make a checkpoint final and carry a vote",
		Args:  cli.Arguments("NUMBER"),
	}
	a.RecordsOne(cmd)
	return signs(a, cmd, func(t *act, args []string) error {
		quorum, err := number(cmd, args[0])
		if err != nil {
			return err
		}
		return t.proposePolicy(quorum, "")
	})
}

func number(cmd *cobra.Command, text string) (uint32, error) {
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil || n == 0 {
		return 0, cli.Usage(cmd, "%q: expected a number such as 3", text)
	}
	return uint32(n), nil
}

// proposePolicy works under both rules versions.
func (t *act) proposePolicy(quorum uint32, identity string) error {
	var node *ledger.PolicyNode
	var keys []sign.PrivateKey
	if identity != "" {
		id, log, cosigner, statement, err := nodekey.Latest(identity)
		if err != nil {
			return err
		}
		keys = []sign.PrivateKey{log, cosigner, statement}
		node = &ledger.PolicyNode{ID: id, Log: log.Public(), Cosigner: cosigner.Public(), Statement: statement.Public()}
	}
	if err := t.begin(); err != nil {
		return err
	}
	plan, err := t.PlanPolicy(t.own.Name, quorum, node)
	if err != nil {
		return err
	}
	return t.commit(plan, proposed, keys...)
}

const proposed = "The policy is proposed; 'custody gov show' says who has approved it."

// commit shows a plan, and records it once that is agreed.
func (t *act) commit(plan *office.VotePlan, done string, introduced ...sign.PrivateKey) error {
	if err := t.agreeTo(plan); err != nil {
		return err
	}
	return t.record(done, plan.Body, introduced...)
}

func (t *act) agreeTo(plan *office.VotePlan) error {
	if plan.Proposal == nil {
		return t.agree(slices.Concat([]string{plan.Lead}, plan.Lines, t.lockedOut(plan.Rules))...)
	}
	var text strings.Builder
	writeProposal(&text, plan.Proposal)
	return t.agree(append([]string{plan.Lead, text.String()}, t.lockedOut(plan.Rules)...)...)
}

// lockedOut says whom a vote for a rules version would lock out. It says nothing for 0, which stands for any other vote.
func (t *act) lockedOut(rules uint32) []string {
	if rules == 0 {
		return nil
	}
	if t.client == nil {
		return office.LockedOutUnknown(fmt.Errorf("this command asks no node; run 'custody party list --not-ready-for %d'", rules))
	}
	s, err := t.app.Office()
	if err != nil {
		return office.LockedOutUnknown(err)
	}
	return s.LockedOut(t.cmd.Context(), rules)
}

func (t *act) agreeToBody(body *custodyv1.MembersPropose) error {
	plan, err := t.PlanProposal(t.own.Name, body)
	if err != nil {
		return err
	}
	return t.agreeTo(plan)
}

func (t *act) propose(body *custodyv1.MembersPropose, introduced ...sign.PrivateKey) error {
	if err := t.agreeToBody(body); err != nil {
		return err
	}
	return t.record(proposed, body, introduced...)
}

func leaveCommand(a *cli.App) *cobra.Command {
	return records(a, &cobra.Command{
		Use:   "leave --key GOVERNANCE_KEY",
		Short: "Propose that your association leaves; keep its node running until that is in force",
		Args:  cli.Arguments(),
	}, func(t *act, _ []string) error {
		return t.propose(&custodyv1.MembersPropose{RemoveAssociation: t.Name(t.own.ID)})
	})
}

func expelCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "expel ASSOCIATION --key GOVERNANCE_KEY",
		Short: "Propose to remove an association",
		Long:  "Propose to remove an association with its node. It takes the whole quorum. If its node\nleads and drops the votes, use 'custody gov set-aside' first.",
		Args:  cli.Arguments("ASSOCIATION"),
	}
	nodeOnly := cmd.Flags().Bool("node-only", false, "remove only its node: it stays a member and sponsors its dealers, without a vote")
	return records(a, cmd, func(t *act, args []string) error {
		target, err := a.Association(a.Context(), args[0])
		if err != nil {
			return err
		}
		plan, err := t.PlanExpulsion(t.own.Name, target, *nodeOnly)
		if err != nil {
			return err
		}
		return t.commit(plan, proposed)
	})
}

func confidentialCommand(a *cli.App) *cobra.Command {
	return records(a, &cobra.Command{
		Use:   "confidential --key GOVERNANCE_KEY",
		Short: "Propose that buyers no longer see sellers' suppliers and other customers",
		Long: `Propose confidential trade. It needs rules version 4, and cannot be turned off again.
The command shows what dealers gain and lose before you sign.`,
		Args: cli.Arguments(),
	}, func(t *act, _ []string) error {
		plan, err := t.PlanConfidential(t.own.Name)
		if err != nil {
			return err
		}
		return t.commit(plan, proposed)
	})
}
