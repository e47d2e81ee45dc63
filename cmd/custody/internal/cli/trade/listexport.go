package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func checkExport(a *cli.App, workbook bool, path string) error {
	if out, ok := a.Out.(*os.File); ok && workbook && path == "" && term.IsTerminal(int(out.Fd())) {
		return errors.New("a workbook cannot be shown here; name the file to write: custody list --xlsx stock.xlsx")
	}
	return cli.MustBeNew(path)
}

// exportList writes lines, oldest first, to a new file or to standard output.
func exportList(a *cli.App, s *shop.Service, of ledger.PartyID, lines []*stock.Item, workbook bool, path string) error {
	slices.SortStableFunc(lines, func(a, b *stock.Item) int {
		return cmp.Compare(a.Custody().RegisteredIndex, b.Custody().RegisteredIndex)
	})
	table, err := s.Papers.Export(of, a.Names(), lines, workbook)
	if err != nil {
		return err
	}
	warnOf(a, table.Private)
	if path == "" {
		return table.Write(a.Out)
	}
	if err := keyfile.Stream(path, 0o600, table.Write); err != nil {
		return err
	}
	return a.Print(&exportedList{path, len(lines)})
}

type exportedList struct {
	File  string `json:"file"`
	Items int    `json:"items"`
}

func (e *exportedList) Text(w io.Writer) {
	fmt.Fprintf(w, "%s has %s.\n", e.File, telling.Count(e.Items, "item"))
}
