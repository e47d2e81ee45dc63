package trade

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/importer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
)

const hintImportAgain = "Nothing is lost. Run the same command again: it goes on with the lines that are not registered yet."

// register is the part of an import that needs the key and the ledger.
func (i *listImport) register(ctx context.Context) error {
	s, err := i.app.Session()
	if err != nil {
		return err
	}
	if s.Key.ReferenceSecret == nil {
		return errNoSecret(i.app.KeyPath)
	}
	if err := i.openBook(); err != nil {
		return err
	}
	unlock, err := i.book.LockImports(ctx, func() {
		i.show(func(w io.Writer) {
			fmt.Fprintln(w, "Another import is running or asks a question; waiting for it to end.")
		})
	})
	if err != nil {
		return err
	}
	defer unlock()
	if fresh, err := importer.Refresh(ctx, s.Client, i.book, i.list); err != nil {
		return err
	} else if !fresh {
		i.show(func(w io.Writer) {
			fmt.Fprintln(w, "The node does not show your stock, so the list is compared with your private book alone.")
		})
	}
	if err := i.compare(s.Key.ReferenceSecret); err != nil {
		return err
	}
	if err := i.decide(ctx, s.Client); err != nil {
		return err
	}
	if err := i.remember(); err != nil {
		return err
	}
	return i.outcome(i.send(ctx, s))
}

// openBook also takes in what earlier versions kept for this list and for others in its folder.
func (i *listImport) openBook() (err error) {
	if i.book == nil {
		if i.book, err = i.app.Book(); err != nil {
			return err
		}
	}
	r := &i.report
	r.Book, r.Journal, r.Openings = i.book.Path, i.book.Path, cmp.Or(i.flags.openings, i.book.Path)
	r.Migrated, err = i.book.MigrateImport(cmp.Or(i.flags.journal, r.File+".journal"), cmp.Or(i.flags.openings, r.File+".openings"))
	if err != nil && (i.flags.journal != "" || !errors.Is(err, book.ErrForeignJournal)) {
		return err
	}
	// What cannot be read here may be another program's file, and stays where it is.
	beside, _ := os.ReadDir(filepath.Dir(r.File))
	for _, file := range beside {
		if list, ok := strings.CutSuffix(filepath.Join(filepath.Dir(r.File), file.Name()), ".journal"); ok && file.Type().IsRegular() {
			if taken, err := i.book.MigrateImport(list+".journal", list+".openings"); err == nil {
				r.Migrated = append(r.Migrated, taken...)
			}
		}
	}
	r.Migrated = slices.DeleteFunc(r.Migrated, func(path string) bool { return path == i.flags.openings }) // it is still in use
	return nil
}

// importedItem is the item that a line is.
type importedItem struct {
	line  int
	stock string
	item  ledger.ItemID
}

func (i *listImport) send(ctx context.Context, s *account.Session) (err error) {
	r := &i.report
	bar := i.app.NewBar(uint64(r.Lines-r.BadCount), "import")
	var done uint64
	var items []importedItem
	numbered := map[ledger.ItemID]int{}
	run := importer.Importer{Client: s.Client, Author: s.Author, Book: i.book, OpeningsFile: cli.OpeningsFile(i.flags.openings)}
	run.Done = func(row *stocklist.Row, item ledger.ItemID, isNew bool) {
		done++
		bar.Set(done)
		if i.flags.items != "" {
			items = append(items, importedItem{row.Line, strings.Clone(row.Stock), item})
		}
		if isNew && len(row.Register.OutsideIds) > 0 && len(numbered) <= claimsItemsMax {
			numbered[item] = row.Line
		}
	}
	r.Result, err = run.Run(ctx, r.Plan)
	bar.Done()
	if err == nil && r.Updated[importer.Correct]+r.Updated[importer.Reweigh] > 0 {
		err = i.book.Refresh(ctx, s.Client) // for the next --check
	}
	r.ClaimedElsewhere = claimedElsewhere(ctx, i.app, s.Client, s.Author.Party(), numbered)
	warnOfClaims(i.app, r.File, r.ClaimedElsewhere)
	if i.flags.items != "" {
		err = errors.Join(err, writeItems(i.flags.items, items))
	}
	return err
}

func writeItems(path string, items []importedItem) error {
	slices.SortStableFunc(items, func(a, b importedItem) int { return a.line - b.line })
	records := [][]string{{"line", "stock", "item"}}
	for _, l := range items {
		records = append(records, []string{strconv.Itoa(l.line), l.stock, l.item.String()})
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(csv.NewWriter(f).WriteAll(records), f.Sync(), f.Close())
}

// outcome gives the end of an import its exit code and next step.
func (i *listImport) outcome(err error) error {
	r := &i.report
	switch code := cli.ExitCode(err); {
	case code == cli.ExitTampered || code == cli.ExitRefused:
		return err
	case r.Unconfirmed > 0:
		if errors.Is(err, context.Canceled) {
			err = errors.New("interrupted")
		}
		return &cli.ExitError{Code: cli.ExitUnknown, Hint: hintImportAgain, Err: fmt.Errorf("%d lines are sent and not confirmed yet: %w", r.Unconfirmed, err)}
	case err != nil:
		return &cli.ExitError{Code: code, Hint: hintImportAgain, Err: err}
	case len(r.Refused) > 0:
		return &cli.ExitError{Code: cli.ExitRefused, Err: fmt.Errorf("%s: %d lines were refused by the ledger; the others are registered", r.File, len(r.Refused))}
	case slices.ContainsFunc(r.Doubtful, func(c *importer.Change) bool { return c.Decision == "" }):
		return fmt.Errorf("%s: %d lines may be stones that are registered already, and were not sent. Run the command on a terminal to decide each, or say --on-doubt same, new or skip", r.File, len(r.Doubtful))
	}
	return nil
}
