package admin

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type keysFlags struct {
	sheet, add, newSheet string
	revoke               []string
	workFactor           int
}

func keysCommand(a *cli.App) *cobra.Command {
	var f keysFlags
	cmd := &cobra.Command{
		Use:     "keys [--add FILE] [--revoke KEY_ID|all] [--new-sheet FILE]",
		Short:   "Add or revoke governance keys, with the recovery key from paper",
		Long:    "Change your association's keys, at once and without a vote. It asks for the recovery key\non your sheet, and needs no governance key.",
		Example: "  custody gov keys --add new.key --revoke all     after a loss or theft",
		Args:    cli.Arguments(),
	}
	cmd.Flags().StringVar(&f.sheet, "sheet", "", "`file` with the recovery key; default: ask, or read standard input")
	cmd.Flags().StringVar(&f.add, "add", "", "new `file` for a further governance key, or the .pub file of a key in your SSH agent")
	cmd.Flags().StringSliceVar(&f.revoke, "revoke", nil, "`id` of a key as 'custody gov show' lists it, or all")
	cmd.Flags().StringVar(&f.newSheet, "new-sheet", "", "new `file` for a recovery key that replaces this one")
	cmd.MarkFlagsOneRequired("add", "revoke", "new-sheet")
	cli.WorkFactorFlag(cmd, &f.workFactor)
	a.RecordsOne(cmd)
	return signs(a, cmd, func(t *act, _ []string) error {
		if err := a.NeedVersion2(a.Context(), cmd.CommandPath()); err != nil {
			return err
		}
		if err := t.connect(); err != nil {
			return err
		}
		if err := t.openRecoveryKey(f.sheet); err != nil {
			return err
		}
		return t.changeKeys(f)
	})
}

func (t *act) changeKeys(f keysFlags) error {
	revoked, err := t.keysNamed(f.revoke)
	if err != nil {
		return err
	}
	body, lines := &custodyv1.GovernanceKeys{}, office.Sentences{"This changes the keys of " + t.own.Name + "."}
	for _, id := range revoked {
		body.Revoke = append(body.Revoke, id[:])
		lines.Add("Key %s is revoked, with its open approvals and invitations.", ledger.KeyIDText(id))
	}
	if err := t.agree(lines...); err != nil {
		return err
	}
	var introduced []sign.PrivateKey
	done := "The keys are changed."
	if f.add != "" {
		key, place, err := t.keyToAdd(f)
		if err != nil {
			return err
		}
		body.Add, introduced = key.Public().Bytes(), append(introduced, key)
		done += " The new governance key is in " + place + "."
	}
	if f.newSheet != "" {
		key, err := t.newRecoveryKey(f.newSheet)
		if err != nil {
			return err
		}
		// The command may be interrupted, or the ledger may refuse the change, while the file looks like any sheet.
		fmt.Fprintln(t.app.Err, "Keep the old sheet until the keys are changed: the new one works only then. "+
			"If this command does not say so, keep both; 'custody gov keys' accepts only the one that is in force.")
		body.RecoveryKey, introduced = key.Public().Bytes(), append(introduced, key)
		done += " The old sheet no longer works."
	}
	return t.recordWithProof(done, body, introduced...)
}

// keyToAdd returns the key in the SSH agent that --add names, or else makes a key file. It also says where the key is.
func (t *act) keyToAdd(f keysFlags) (key sign.PrivateKey, place string, err error) {
	file, inSSHAgent, err := account.ReadAnyKey(f.add)
	switch {
	case fault.CodeOf(err) == sshagent.Unusable:
		return key, "", err
	case inSSHAgent:
		key, err = t.app.SSHAgentKey(file.Public)
		return key, "your SSH agent; name it with --key " + words.Quote(f.add), err
	}
	key, err = cli.NewKeyFile(t.app, f.add, keyfile.Key{Party: t.own.ID}, f.workFactor)
	return key, f.add, err
}

func (t *act) keysNamed(texts []string) (ids []sign.KeyID, _ error) {
	if slices.Contains(texts, "all") {
		for _, key := range t.own.Keys {
			ids = append(ids, key.ID())
		}
		return ids, nil
	}
	for _, text := range texts {
		id, err := ledger.ParseKeyID(text)
		if err != nil {
			return nil, fmt.Errorf("--revoke: %w", err)
		}
		ids = append(ids, id)
	}
	return ids, nil
}

func recoveryKeyCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recovery-key --key GOVERNANCE_KEY",
		Short: "Propose a recovery key for your association, if it has none or has lost the sheet",
		Args:  cli.Arguments(),
	}
	sheet := sheetFlag(cmd)
	return records(a, cmd, func(t *act, _ []string) error {
		key, err := t.newRecoveryKey(*sheet)
		if err != nil {
			return err
		}
		return t.propose(&custodyv1.MembersPropose{RecoveryKey: key.Public().Bytes()}, key)
	})
}
