package admin

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func activateCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "activate FILE",
		Short: "Collect the votes for rules version 2 in a file, and bring it into force",
		Long: `Bring the next rules version into force. Upgrade all nodes first.

  one association   custody gov activate votes.txt --key governance.key
  each other one    custody gov sign votes.txt --key governance.key
  anybody           custody gov activate votes.txt

Each vote makes a recovery key, for paper. Versions after 2 are voted on with
'custody gov rules', and need no file.`,
		Args: cli.Arguments("[FILE]"),
	}
	release := cmd.Flags().String("release", version.Release(), "`name` of the release that older programs are told to install")
	leaveBehind := cmd.Flags().Bool("leave-behind", false, "go ahead without nodes that are down; they stand still until they are upgraded")
	sheet := sheetFlag(cmd)
	return signs(a, cmd, func(t *act, args []string) error {
		if err := t.connect(); err != nil {
			return err
		}
		if t.Council != nil {
			return t.activateAdopted(*leaveBehind)
		}
		if len(args) == 0 {
			return cli.Usage(cmd, "name the file that collects the votes")
		}
		b, err := readBallot(a, args[0])
		if errors.Is(err, fs.ErrNotExist) {
			b, err = newBallot(args[0], activation(ledger.RulesVersion2, *release))
		}
		if err != nil {
			return err
		}
		if b.motion.GetActivate() == nil {
			return fmt.Errorf("%s is not an activation; run 'custody gov sign' without a key to see what it is", b.path)
		}
		return t.collect(b, *sheet, func() error { return t.activate(b.Resolution, ledger.RulesVersion2, *leaveBehind) })
	})
}

func activation(next uint32, release string) *custodyv1.Motion {
	return &custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: &custodyv1.RulesRelease{Version: next, Release: release}}}
}

func (t *act) activateAdopted(leaveBehind bool) error {
	next := t.Council.NextRules
	if next.Version == 0 {
		return t.app.Say("Rules version %d is in force already.", t.RulesVersion())
	}
	r, err := ledger.NewResolution(activation(next.Version, next.Name))
	if err != nil {
		return err
	}
	err = t.activate(r, next.Version, leaveBehind)
	if errors.Is(err, &client.Refused{Reason: ledger.RulesUnknown}) { // whose own words say that they are in force
		return &cli.ExitError{Code: cli.ExitRefused, Err: fmt.Errorf("rules version %d was not activated, because the leading node does not know it; install release %s or later on all nodes first", next.Version, next.Name)}
	}
	return err
}

func (t *act) activate(r ledger.Resolution, next uint32, leaveBehind bool) error {
	ctx := t.cmd.Context()
	if err := t.client.SubmitResolution(ctx, r.Encode(), leaveBehind); err != nil {
		if t.progress == nil {
			return &cli.ExitError{Code: cli.ExitCode(err), Err: err, Hint: "Upgrade every node first; 'custodyd status -o json' shows their releases."}
		}
		return err
	}
	_, _ = fetchState(ctx, t.app, t.client) // so that the next command has the proof
	return t.app.Say("Rules version %d is in force.", next)
}
