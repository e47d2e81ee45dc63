package cli

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/node/client"
)

// Book opens the private book, whose changes are backed up when the command ends. The caller closes it.
func (a *App) Book() (*book.Book, error) {
	a.bookOpened = true
	b, err := a.Account.Book()
	if err != nil {
		return nil, err
	}
	b.Guard(sync.OnceValue(func() error {
		c, err := a.Client()
		if err != nil {
			return err
		}
		return a.Mail(c).CheckWrite()
	}))
	return b, nil
}

// backUp copies what a command recorded into the book, and backs that up. It asks nothing, and
// prints only what is wrong with the book or the backup of a shop on its own.
func (a *App) backUp(outcome error) {
	if a.shop == nil && !a.bookOpened || a.DryRun || a.Context().Err() != nil || errors.Is(outcome, client.ErrUnreachable) {
		return
	}
	a.Prompt, a.OnWarning, a.OnUnlock, a.AgentCommand = account.NoPrompt, nil, nil, nil
	s := a.shopIfAny()
	if s == nil {
		return
	}
	s.CopyWrites(a.Context())
	s.BackUp(a.Context())
	if s.OwnBackup != nil && !a.isInbox && !strings.HasPrefix(a.running.CommandPath(), "custody book") {
		a.warnOfBackup(s.OwnBackupWarnings(), outcome)
	}
}

// lateWarning is a warning that comes after a command's result.
type lateWarning struct {
	Code    fault.Code `json:"code"`
	Message string     `json:"message"`
	Hint    string     `json:"hint,omitempty"`
}

// warnOfBackup leaves mere reminders to the inbox. With -o json, an error stays the only object on standard error.
func (a *App) warnOfBackup(warnings []business.Warning, outcome error) {
	warnings = slices.DeleteFunc(warnings, func(w business.Warning) bool {
		reported := w.Code == fault.CodeOf(outcome) || w.Code == backup.BookDamaged && fault.CodeOf(outcome) == book.BadBook
		return reported || w.Code == backup.None || w.Code == backup.Stale || w.Code == core.SalesMissing
	})
	if a.Output != "json" {
		for _, sentence := range Advised(warnings) {
			a.Warn(errors.New(sentence))
		}
		return
	}
	var late []lateWarning
	for _, w := range warnings {
		late = append(late, lateWarning{w.Code, w.Message, nextStep(w.Code, w.Values)})
	}
	if late != nil && outcome == nil {
		_ = jsonout.Write(a.Err, map[string]any{"warnings": late}) // as with any warning
	}
}

// explainBook names the newest good backup if a shop on its own failed for its book.
func (a *App) explainBook(f *errorReport) {
	if f.Code != book.BadBook && f.Code != book.Missing || a.OwnNode() == nil {
		return
	}
	f.Hint = nextStep(backup.BookDamaged, map[string]string{"variant": "none"})
	if s, err := a.Shop(); err == nil {
		if stop, ok := errors.AsType[*fault.Error](s.OwnBackup.Check()); ok {
			f.Message = stop.Error()
			f.Hint = nextStep(stop.Code, stop.Values)
		}
	}
}
