package admin

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

// Unlock is 'custody unlock'.
func Unlock(a *cli.App) *cobra.Command {
	var lifetime time.Duration
	cmd := &cobra.Command{
		Use:   "unlock",
		Short: "Type the passphrase once for the day; the first command that signs does this too",
		Long: `Keep your key open in a small background program, the agent, so that commands sign
without asking. The key is locked again after --for, by 'custody lock', when you log out
or close the window in which you typed the passphrase, and when the computer sleeps.

Until then, every program that runs under your user name can sign for you.
CUSTODY_AGENT=off has each command ask instead.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if lifetime <= 0 || lifetime > 24*time.Hour {
				return cli.Usage(cmd, "--for %v: expected at most 24h, such as 30m or 8h", lifetime)
			}
			key, err := a.DecryptKey()
			if err != nil {
				return err
			}
			a.RenewLogin(key)
			until := a.Now().Add(lifetime)
			if err := a.Agents().Start(a.AgentCommand, key, a.KeyPath, until); err != nil {
				return err
			}
			return a.Say("Your key stays unlocked until %s.", until.Format("15:04"))
		},
	}
	cmd.Flags().DurationVar(&lifetime, "for", account.AgentLifetime, "how long")
	return cmd
}

// Lock is 'custody lock'.
func Lock(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "lock",
		Short: "Lock your keys: the next signature asks for the passphrase",
		RunE: func(*cobra.Command, []string) error {
			locked := a.Agents().Lock()
			if a.InSSHAgent() {
				return a.Say("Your key files are locked, but %s stands for a key in an SSH agent. If the key is on a card, take out the card. "+
					"Otherwise lock OpenSSH's agent with 'ssh-add -x'. That command does not lock gpg-agent, although it says so: "+
					"run 'gpgconf --reload gpg-agent', which locks only keys that have a passphrase there.", a.KeyPath)
			}
			if locked == 0 {
				return a.Say("No key was unlocked.")
			}
			return a.Say("Locked. The next signature asks for the passphrase.")
		},
	}
}

// Agent is the command that App.AgentCommand runs.
func Agent(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:              "agent",
		Short:            "Hold a key; 'custody unlock' starts this",
		Hidden:           true,
		PersistentPreRun: func(*cobra.Command, []string) {}, // it has no profile
		RunE: func(cmd *cobra.Command, _ []string) error {
			if a.Interactive() {
				return errors.New("the agent is not started by hand; use 'custody unlock'")
			}
			return account.ServeAgent(cmd.Context(), a.In, a.Out)
		},
	}
}
