package main

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

func backupCommand() *cobra.Command {
	var to string
	command := &cobra.Command{
		Use:   "backup",
		Short: "Copy the node's ledger to another folder, while it runs or not",
		Long: `Copies the ledger of a node as it is at one moment: all entries, the openings
beside them, and the state. A node that runs goes on meanwhile. Run it as the
node's user. The folder is a backup once it has a backup.json in it.

Keys and raft's votes are not in it. Copy the identity folder apart, encrypted.
'custodyd restore' puts a backup back; 'custody audit --data FOLDER' checks one.`,
		Args: cobra.NoArgs,
	}
	command.Flags().StringVar(&to, "to", "", "folder to write, which must not exist or be empty")
	command.MarkFlagRequired("to")
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		m, err := offline.Backup(command.Context(), config, to, tenths(command.ErrOrStderr(), "copied", "bytes"))
		if err != nil {
			return err
		}
		fmt.Fprintf(command.OutOrStdout(), "backup of %s in %s: %d entries, %d of them final, %d bytes\nroot %s\n", m.Node, to, m.Size, m.FinalSize, m.Bytes, m.Root)
		if err := backup.CheckMail(command.Context(), to); err != nil {
			return fmt.Errorf("the ledger is backed up, but %w. Keep your earlier backups", err)
		}
		return nil
	})
}

const replaceHelp = "go on although the node's former server answers; the new one gets the vote once the leader no longer reaches the former one"

func restoreCommand() *cobra.Command {
	request := offline.RestoreRequest{Random: rand.Reader}
	var runAfter bool
	command := &cobra.Command{
		Use:   "restore",
		Short: "Bring a node back from a backup",
		Long: `Makes a new data folder from a backup that this node has made. Every signature,
rule and hash in it is checked first. As after 'rejoin' the node has a new
incarnation: when it runs, it asks the leader to put the new server in the place
of the old one, fetches what came after the backup, and gets its vote back. The
cluster needs a majority without this node; if there is none, see 'recover'.

The command refuses while the node's former server still answers. To test a
backup, run 'custody audit --data FOLDER' instead.

The only node of a ledger is refused, because nothing shows that its backup has all
entries. It comes back with 'custodyd recover prepare', which declares what was lost.`,
		Args: cobra.NoArgs,
	}
	command.Flags().StringVar(&request.From, "from", "", "folder of the backup, or of scheduled backups (default the newest in backups.dir)")
	command.Flags().BoolVar(&request.AcceptLoss, "accept-loss", false,
		"for a ledger's only node: go on without a recovery, which forks its history if the backup lacks entries")
	command.Flags().BoolVar(&request.Replace, "replace", false, replaceHelp)
	command.Flags().BoolVar(&runAfter, "run", false, "run the node at once")
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		if err := chooseBackup(command.ErrOrStderr(), config, &request.From); err != nil {
			return err
		}
		request.ConfigPath = command.Flag("config").Value.String()
		request.Checking = tenths(command.ErrOrStderr(), "checked", "entries")
		request.Copying = tenths(command.ErrOrStderr(), "copied", "bytes")
		comeback, m, err := offline.Restore(command.Context(), config, request)
		if err != nil {
			return err
		}
		fmt.Fprintf(command.OutOrStdout(), "data folder %s is made for server %s, with %d entries of the backup\n", config.DataDir, comeback.Server, m.Size)
		fmt.Fprintln(command.OutOrStdout(), "Invitations and members' names are as old as the backup. If you still have the former data folder, "+
			"copy its folders joining and mail while the node is stopped; see Restore in docs/association/runbook.md.")
		fmt.Fprintln(command.OutOrStdout(), comeback.Advice)
		return startOrAdvise(command, runAfter)
	})
}

// chooseBackup replaces no folder, or that of the scheduled backups, with the newest of those.
func chooseBackup(w io.Writer, config config.Config, from *string) error {
	dir := cmp.Or(*from, config.Backups.Dir)
	if dir == "" {
		return errors.New("the configuration's backups.dir is empty; name the backup with --from")
	}
	if backup.HasManifest(dir) {
		*from = dir
		return nil
	}
	newest, found, err := offline.BackupToRestore(config, dir)
	if found {
		*from = newest.Dir
		fmt.Fprintf(w, "taking %s, the newest backup there, with %d entries; --from names another\n", newest.Dir, newest.Size)
	} else if *from == "" {
		return cmp.Or(err, fmt.Errorf("%s has no backup of this node; name one with --from", dir))
	}
	return nil
}

// tenths tells of a long work at every tenth of it.
func tenths(w io.Writer, done, what string) backup.Progress {
	next := int64(1)
	return func(n, total int64) {
		if total <= 0 || n*10 < next*total {
			return
		}
		next = n*10/total + 1
		fmt.Fprintf(w, "%s %d of %d %s\n", done, n, total, what)
	}
}
