package cli

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/node/client"
)

// Book opens the private book, whose changes are backed up when the command ends. The caller closes it.
func (a *App) Book() (*book.Book, error) {
	a.bookOpened = true
	return a.Account.Book()
}

// backUp backs up what a command changed in the book. It asks and prints nothing.
func (a *App) backUp(outcome error) {
	if a.shop == nil && !a.bookOpened || a.Context().Err() != nil || errors.Is(outcome, client.ErrUnreachable) {
		return
	}
	a.Prompt, a.OnWarning, a.OnUnlock, a.AgentCommand = account.NoPrompt, nil, nil, nil
	if s := a.shopIfAny(); s != nil {
		s.BackUp(a.Context())
	}
}
