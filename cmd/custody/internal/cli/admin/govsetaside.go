package admin

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func setAsideCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set-aside FILE [NODE]",
		Short: "Keep a node from leading, for at most a day",
		Long: `Keep a node from leading if it drops events or is under attack. The other nodes then also
ignore its head, which ends the alarm head_blocks. The votes go by file, since the leader
could drop those too.

  one association   custody gov set-aside order.txt NODE --key governance.key
  each next one     custody gov set-aside order.txt --key governance.key

With the last vote that the quorum needs, the order is handed to all other nodes.`,
		Args: cli.Arguments("FILE", "[NODE]"),
	}
	lasts := cmd.Flags().Duration("for", rules.SetAsideMax, "how long the order holds, from now")
	return signs(a, cmd, func(t *act, args []string) error {
		if err := cmp.Or(a.NeedVersion2(a.Context(), cmd.CommandPath()), t.withoutLeader()); err != nil {
			return err
		}
		b, err := t.order(args, *lasts)
		if err != nil {
			return err
		}
		if b.motion.GetSetAside() == nil {
			return fmt.Errorf("%s sets no node aside; run 'custody gov sign' without a key to see what it is", b.path)
		}
		return t.collect(b, "", func() error { return t.handOut(b) })
	})
}

func (t *act) order(args []string, lasts time.Duration) (*ballot, error) {
	if len(args) == 1 {
		return readBallot(t.app, args[0])
	}
	if _, ok := (ledger.Policy{Nodes: t.Nodes()}).Node(args[1]); !ok {
		return nil, fmt.Errorf("there is no node %q; run 'custody gov show' for their ids", args[1])
	}
	if lasts < time.Second || lasts > rules.SetAsideMax {
		return nil, cli.Usage(t.cmd, "--for %v: expected 1s to 24h", lasts)
	}
	now := t.app.Now()
	order := &custodyv1.SetAside{NodeId: args[1], FromMs: uint64(now.UnixMilli()), UntilMs: uint64(now.Add(lasts).UnixMilli())}
	return newBallot(args[0], &custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: order}})
}

// handOut gives the order to every other node: one alone might keep it to itself.
func (t *act) handOut(b *ballot) error {
	order, addresses := b.motion.GetSetAside(), slices.Clone(t.app.Nodes)
	for _, n := range t.InForce.Nodes {
		if len(t.app.Nodes) == 0 && n.ID != order.NodeId {
			addresses = append(addresses, n.ID+"="+n.ClientAddress)
		}
	}
	errs := make([]error, len(addresses))
	var sending sync.WaitGroup
	for i, address := range addresses {
		c, err := t.app.ClientOf([]string{address})
		if errs[i] = err; err == nil {
			sending.Go(func() {
				defer c.Close()
				errs[i] = c.SubmitResolution(t.cmd.Context(), b.Encode(), false)
			})
		}
	}
	sending.Wait()
	if !slices.Contains(errs, nil) {
		return cmp.Or(cmp.Or(errs...), errors.New("no other node could lead; add a member first"))
	}
	if err := errors.Join(errs...); err != nil {
		t.app.Warn(fmt.Errorf("some nodes will get the order from the others: %w", err))
	}
	return t.app.Say("Node %s is set aside until %s.", order.NodeId, telling.Moment(order.UntilMs))
}
