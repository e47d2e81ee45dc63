package admin

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

type bookStatus backup.SyncStatus

func (s bookStatus) Text(w io.Writer) {
	moment := func(t time.Time) string {
		if t.IsZero() {
			return "never"
		}
		return t.Local().Format("2006-01-02 15:04")
	}
	if s.ReadOnly {
		fmt.Fprintln(w, "This computer may only read. Your other computers back up the book.")
	} else {
		fmt.Fprintf(w, "Last backup: %s\n", moment(s.BackedUp))
	}
	fmt.Fprintf(w, "Last sync:   %s\n", moment(s.Synced))
	if s.Unsent {
		fmt.Fprintln(w, "Some changes have no backup yet.")
	}
	if s.Off {
		fmt.Fprintln(w, "Sync and backup are off on this computer. 'custody book sync --on' switches them on.")
	} else if s.Problem != "" {
		fmt.Fprintf(w, "The last try failed: %s.\n", words.OneLine(s.Problem))
	}
	if s.Refused > 0 {
		fmt.Fprintf(w, "Left out: %s of the backup, written by a computer that may only read, or was removed.\n", telling.Count(s.Refused, "part"))
	}
	if s.OneNode {
		fmt.Fprintln(w, "Which computers may open and change the backup is reported by one node without proof. Leave out --node to have a second confirm it.")
	}
	if s.Missing > 0 {
		fmt.Fprintln(w, cli.Advised([]business.Warning{core.IncompleteWarning(s.Missing)})[0])
	}
	if s.RecoverAgain {
		fmt.Fprintln(w, "Your book is not back from its backup yet. Run 'custody recover' again when your association's node answers.")
	} else if s.Unreadable > 0 {
		fmt.Fprintf(w, "This computer cannot read %s of the backup. Run 'custody book sync' on another of your computers, then here.\n"+
			"If you have no other, run 'custody recover' with your sheet. If your association replaced your keys, the earlier backup stays closed.\n",
			telling.Count(s.Unreadable, "part"))
	}
}

func printBookStatus(a *cli.App, s *shop.Service) error {
	if s.OwnBackup != nil {
		return printOwnBackupStatus(a, s, false)
	}
	status, err := s.BookStatus()
	return a.Show(bookStatus(status), err)
}

func bookStatusCommand(a *cli.App) *cobra.Command {
	var dismiss bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Say when the book was last backed up and synced",
		RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, _ []string) error {
			if dismiss && s.OwnBackup != nil {
				return goOnAlone(a, s)
			}
			if dismiss {
				if err := s.Storage.DismissMissing(); err != nil {
					return err
				}
			}
			return printBookStatus(a, s)
		}),
	}
	cmd.Flags().BoolVar(&dismiss, "dismiss", false, "go on with a book that is incomplete, older or missing, and end the notice")
	return cmd
}

func bookSyncCommand(a *cli.App) *cobra.Command {
	var on, off bool
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Sync the book with your other computers and back it up now; it also happens by itself",
		Long: `Sync the book with your other computers and back it up, through your association's node.
It is encrypted: only your computers and your recovery sheet open it.

Other commands do the same by themselves, but for a few seconds at most. This one waits
until all is done, which can take long after you have added many photos or a computer.

For a shop on its own, this checks the book and the newest backup, and writes a new one if needed.`,
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, _ []string) (err error) {
			if s.OwnBackup != nil {
				return syncAlone(a, s, off)
			}
			syncer := s.BookSyncer()
			if syncer == nil {
				return errors.New("this computer has no private book to sync")
			}
			if on || off {
				err = syncer.SetOff(off)
			}
			if err == nil && !off {
				err = syncBook(a, s)
			}
			if errors.Is(err, backup.ErrOff) {
				return fmt.Errorf("%w; say --on to switch them on", err)
			}
			if err != nil {
				return err
			}
			return printBookStatus(a, s)
		}),
	}
	cmd.Flags().BoolVar(&off, "off", false, "switch sync and backup off on this computer; what the node has stays there")
	cmd.Flags().BoolVar(&on, "on", false, "switch them on again")
	cmd.MarkFlagsMutuallyExclusive("on", "off")
	return cmd
}

// syncBook syncs completely. The second round sends what the ledger and the settling of stock numbers have added.
func syncBook(a *cli.App, s *shop.Service) error {
	if err := s.BookSyncer().Sync(a.Context()); err != nil {
		return err
	}
	if err := s.Sync(a.Context()); err != nil {
		return err
	}
	return s.BookSyncer().Background(a.Context())
}

// resealBook encrypts the backup for the computers that the business has now. It only warns of a failure.
func resealBook(a *cli.App) {
	s, err := a.OwnShop()
	if err == nil {
		err = s.SyncBook(a.Context())
	}
	if err != nil && fault.CodeOf(err) != mail.NoMailbox {
		a.Warn(fmt.Errorf("the backup of your private book is not up to date; run 'custody book sync' later: %w", err))
	}
}
