package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Shop gives the chosen party's shop, which lasts until the command ends. Without a party, or a
// place for its book, it has an absent book: ids work then, and nothing private can be kept.
func (a *App) Shop() (_ *shop.Service, err error) {
	if a.shop == nil {
		if a.shop, err = shop.Open(&a.Account); err == nil {
			a.shop.ForPrograms = a.Output == "json"
			a.shop.DryRun = a.DryRun
		}
	}
	return a.shop, err
}

// ReopenShop is like Shop, but opens the book again, which may have been absent.
func (a *App) ReopenShop() (*shop.Service, error) {
	if a.shop != nil {
		_ = a.shop.Close() // every change is on disk already
		a.shop = nil
	}
	return a.Shop()
}

// OwnShop is Shop for a command that needs a party.
func (a *App) OwnShop() (*shop.Service, error) {
	s, err := a.Shop()
	if err == nil {
		_, err = a.KeyFile()
	}
	if err == nil {
		_, err = a.OwnParty()
	}
	return s, err
}

// SyncedShop is OwnShop with the ledger's latest. If no node answers, the key is refused or the disk is full,
// it gives what the book has, and the command ends with that error after it has printed.
func (a *App) SyncedShop() (*shop.Service, error) {
	s, err := a.CopiedShop()
	if err == nil && a.syncErr == nil {
		err = s.SyncSummaries(a.Context())
	}
	return s, err
}

// CopiedShop is SyncedShop for a command that reads no cached summary.
func (a *App) CopiedShop() (*shop.Service, error) {
	s, err := a.OwnShop()
	if err != nil {
		return nil, err
	}
	return s, a.MakeDoWithBook(a.sync(s))
}

// MakeDoWithBook returns nil if the command may show what the book has, although reading the ledger has failed with err.
// It then says so, and the command ends with err after it has printed.
func (a *App) MakeDoWithBook(err error) error {
	s := a.shop
	wouldPassAsCurrent := a.Output == "json" && !a.MarksOldJSON
	if size, _ := s.Storage.Synced(); size == 0 || wouldPassAsCurrent || a.Context().Err() != nil {
		return err
	}
	switch {
	case errors.Is(err, client.ErrUnreachable) || book.IsFull(err):
		a.Warn(errors.New("this is what your computer knew last; look again later"))
	case isLockedOut(err):
		a.Warn(errors.New("this is what your computer knew last; the ledger does not accept its key"))
	default:
		return err
	}
	if titles, _ := s.Storage.Uncopied(); len(titles) > 0 {
		a.Warn(fmt.Errorf("it does not show these entries of yours yet: %s", words.OneLine(words.Some(titles, 10, "and"))))
	}
	a.AfterOutput, a.IsFromBook = err, true
	return nil
}

// Outage returns the error of the command's sync if that has found the ledger out of reach, or else nil.
func (a *App) Outage() error {
	if errors.Is(a.syncErr, client.ErrUnreachable) {
		return a.syncErr
	}
	return nil
}

// InboxShop is SyncedShop for a command that prints the shop's warnings itself.
func (a *App) InboxShop() (*shop.Service, error) {
	a.isInbox, a.MarksOldJSON = true, true
	return a.SyncedShop()
}

// isLockedOut reports whether a node refused the computer's key, as it does after 'custody computer remove'.
func isLockedOut(err error) bool {
	return errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid})
}

// SyncedIfOwnShop is SyncedShop for a party, and Shop for a reader that has none.
func (a *App) SyncedIfOwnShop() (*shop.Service, error) {
	s, err := a.Shop()
	if err != nil || s.Party == (ledger.PartyID{}) {
		return s, err
	}
	if err := a.sync(s); err != nil {
		return s, err
	}
	return s, s.SyncSummaries(a.Context())
}

// SyncIfOwnShop brings a party's book up to date. It does nothing for a reader that has no party.
func (a *App) SyncIfOwnShop() error {
	s, err := a.Shop()
	if err != nil {
		return err
	}
	return a.sync(s)
}

// sync asks once a command.
func (a *App) sync(s *shop.Service) error {
	if !a.synced && s.Party != (ledger.PartyID{}) {
		a.synced, a.syncErr = true, s.SyncCopy(a.Context())
		if revived := s.LossCheck.RevivedKeys(); revived != "" && a.syncErr == nil && a.Output != "json" && !a.isInbox {
			a.Warn(errors.New(revived + " " + nextStep(syncing.KeyRevived, nil)))
		}
	}
	return a.syncErr
}

// shopIfAny is the shop if a book exists: naming things makes none.
func (a *App) shopIfAny() *shop.Service {
	if a.shop == nil && a.BookPath() != "" {
		_, _ = a.Shop()
	}
	return a.shop
}

// Names returns the Contacts for display: none with --ids. Checks use Contacts.
func (a *App) Names() map[ledger.PartyID]string {
	if a.IDs {
		return nil
	}
	return a.Contacts()
}

// Contacts returns the address book, with the party's own name, or nil if there is none.
func (a *App) Contacts() map[ledger.PartyID]string {
	if a.shopIfAny() == nil {
		return nil
	}
	return a.shop.Names()
}

// ShopCommand makes a command without flags that works in the party's own shop.
func (a *App) ShopCommand(use, short string, run func(context.Context, *App, *shop.Service, []string) error) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, RunE: With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
		return run(cmd.Context(), a, s, args)
	})}
}
