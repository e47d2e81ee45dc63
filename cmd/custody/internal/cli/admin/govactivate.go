package admin

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func activateCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "activate [FILE]",
		Short: "Bring the next rules version into force; for version 2, collect the votes in a file",
		Long: `Bring the next rules version into force. Upgrade all nodes first.

  one association   custody gov activate votes.txt --key governance.key
  each other one    custody gov sign votes.txt --key governance.key
  anybody           custody gov activate votes.txt

That is for version 2. Each vote makes a recovery key, for paper. A later version
is voted on with 'custody gov rules', and then activated without a file.

A shop on its own moves up by itself at its first write. Its archive needs this command.`,
		Args: cli.Arguments("[FILE]"),
	}
	release := cmd.Flags().String("release", version.Release(), "`name` of the release that older programs are told to install")
	leaveBehind := cmd.Flags().Bool("leave-behind", false, "go ahead without nodes that are down or too old; they stand still until they are upgraded")
	sheet := sheetFlag(cmd)
	return signs(a, cmd, func(t *act, args []string) error {
		if err := t.connect(); err != nil {
			return err
		}
		if a.OwnNode() != nil {
			return t.moveUp()
		}
		if t.Council != nil {
			return t.activateLater(len(args) > 0, *leaveBehind)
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

// moveUp activates the newest rules for a shop on its own.
func (t *act) moveUp() error {
	s, err := t.app.Shop()
	if err != nil {
		return err
	}
	if isBehind, err := s.IsBehindOnItsOwn(t.cmd.Context()); err != nil {
		return err
	} else if !isBehind {
		return t.app.Say("Rules version %d is in force already.", ledger.RulesVersionNewest)
	}
	fmt.Fprintln(t.app.Err, "Your records move up to the newest rules, after a backup. This is permanent: releases before 0.6.0 "+
		"cannot open your records afterward, and reject your new proofs.")
	if !t.yes {
		if err := t.app.Confirm("Move up now?"); err != nil {
			return err
		}
	}
	if err := s.MoveUp(t.cmd.Context()); err != nil {
		return err
	}
	return t.app.Say("Rules version %d is in force.", ledger.RulesVersionNewest)
}

// activateLater handles a ledger on version 2 or later. A file holds votes for version 2, so
// naming one again is no mistake.
func (t *act) activateLater(namesFile, leaveBehind bool) error {
	if err := t.awaitHandover(t.cmd.Context()); err != nil {
		return err
	}
	switch {
	case t.Council.NextRules.Version > t.RulesVersion():
		return t.activateAdopted(leaveBehind)
	case namesFile:
		return t.sayInForce()
	}
	return t.explainNothingAdopted()
}

func (t *act) activate(r ledger.Resolution, next uint32, leaveBehind bool) error {
	ctx := t.cmd.Context()
	if err := t.client.SubmitResolution(ctx, r.Encode(), leaveBehind); err != nil {
		return err
	}
	_, _ = fetchState(ctx, t.app, t.client) // so that the next command has the proof
	return t.app.Say("Rules version %d is in force.", next)
}
