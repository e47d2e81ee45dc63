package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func rulesCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rules VERSION [RELEASE] --key GOVERNANCE_KEY",
		Short: "Propose a rules version after 2",
		Long: `Propose the next rules version. A ledger on version 1 first activates version 2.
Versions come one at a time. Version 4 lets members put mistakes right: amend goods,
void a sale, and downgrade a piece that was sold. Version 5 lets any owner fix goods
that were bought, worked on, lent or sold to a non-member, and undo such a fix.

  one association   custody gov rules 5 --key governance.key
  each other one    custody gov approve EVENT --key governance.key
  anybody           custody gov activate

Upgrade all nodes before the last step. RELEASE is the one that older programs are
told to install; it defaults to this one.`,
		Args: cli.Arguments("VERSION", "[RELEASE]"),
	}
	return records(a, cmd, func(t *act, args []string) error {
		next, err := number(cmd, args[0])
		if err != nil {
			return err
		}
		release := &custodyv1.RulesRelease{Version: next, Release: version.Release()}
		if len(args) > 1 {
			release.Release = args[1]
		} else if next > ledger.RulesVersionNewest {
			return cli.Usage(cmd, "this release does not know rules version %d; name the first one that does", next)
		}
		body := &custodyv1.MembersPropose{Rules: release}
		if err := t.agreeToBody(body); err != nil {
			return err
		}
		if t.InForce.Quorum == 1 {
			return t.record("The rules are proposed, and need no other approval. Run 'custody gov activate'.", body)
		}
		return t.record("The rules are proposed. The others run 'custody gov approve' with this event, then one runs 'custody gov activate'.", body)
	})
}

// activateAdopted activates the rules that a proposal has adopted.
func (t *act) activateAdopted(leaveBehind bool) error {
	next := t.Council.NextRules
	r, err := ledger.NewResolution(activation(next.Version, next.Name))
	if err != nil {
		return err
	}
	err = t.activate(r, next.Version, leaveBehind)
	if errors.Is(err, &client.Refused{Reason: ledger.RulesUnknown}) { // whose own words say that they are in force
		return notActivated(next.Version, "the leading node does not know it; install release %s or later on all nodes first, "+
			"or stop that node and add --leave-behind", next.Name)
	}
	return err
}

// explainNothingAdopted ends an activation for which no rules are adopted.
func (t *act) explainNothingAdopted() error {
	inForce := t.RulesVersion()
	if adoptsRules(t.Council) {
		return notActivated(inForce+1, "its proposal waits for a final checkpoint; see 'custody gov show', and try again")
	}
	for _, p := range t.Council.Open {
		if p.Actions.Rules.Version > inForce {
			return notActivated(inForce+1, "its proposal has %d of %d approvals; the others run 'custody gov approve %s'",
				len(p.Approvals), t.InForce.Quorum, p.Event)
		}
	}
	if inForce < ledger.RulesVersionNewest {
		return t.app.Say("Rules version %d is in force already. A later one is first proposed with 'custody gov rules'.", inForce)
	}
	return t.sayInForce()
}

func (t *act) sayInForce() error {
	return t.app.Say("Rules version %d is in force already.", t.RulesVersion())
}

func notActivated(rulesVersion uint32, because string, args ...any) error {
	err := fmt.Errorf("rules version %d was not activated, because %s", rulesVersion, fmt.Sprintf(because, args...))
	return &cli.ExitError{Code: cli.ExitRefused, Err: err}
}

// awaitHandover waits a little for the handover of adopted rules, which follows the deciding
// approval by itself.
func (t *act) awaitHandover(ctx context.Context) (err error) {
	waiting, cancel := context.WithTimeout(ctx, office.ProofTimeout)
	defer cancel()
	for err == nil && adoptsRules(t.Council) && waiting.Err() == nil {
		time.Sleep(office.ProofInterval)
		t.VoteState, err = fetchState(ctx, t.app, t.client)
	}
	return err
}

func adoptsRules(c *rules.Council) bool {
	return c.Adopted != nil && c.Adopted.Proposal.Actions.Rules.Version > c.Rules.Version
}
