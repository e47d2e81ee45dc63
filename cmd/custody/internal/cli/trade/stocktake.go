package trade

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stocktake"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// StockTake is 'custody stock-take'.
func StockTake(a *cli.App) *cobra.Command {
	cmd := cli.Group("stock-take", "Scan the shelves, and see what is missing or unexpected",
		scanCommand(a),
		&cobra.Command{
			Use:     "count ITEM QUANTITY",
			Short:   "Note how much of a lot or parcel is there",
			Example: "  custody stock-take count MEL 188\n  custody stock-take count GOLD 41.5g",
			RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
				return printScans(a, s, 1, s.Stocktake.CountLot(args[0], args[1]))
			}),
		},
		&cobra.Command{
			Use:   "undo CODE",
			Short: "Remove a wrong scan",
			RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
				return printScans(a, s, 0, s.Stocktake.UndoScan(args[0]))
			}),
		},
		stockTakeResultCommand(a),
		&cobra.Command{
			Use:   "clear",
			Short: "Delete all scans, to start a new count",
			RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, _ []string) error {
				return printScans(a, s, 0, s.Stocktake.ClearStockTake())
			}),
		},
	)
	cmd.Long = "Compare the shelves with your book. The scans stay on this computer until you clear them,\nand are the same as on its page. Nothing is signed."
	return cmd
}

func scanCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "scan [CODE...]",
		Short: "Note tags, labels or stock numbers as found",
		Long: `Note goods as found. Without a CODE, read one a line from a scanner or a file, to the end of
input (Ctrl-D; on Windows Ctrl-Z and Enter). Each is saved before it is shown; a repeat counts once.`,
		Example: "  custody stock-take scan\n  custody stock-take scan < scanner.txt",
		RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
			if len(args) > 0 {
				added, err := s.Stocktake.AddScans(args...)
				return printScans(a, s, added, err)
			}
			return printScans(a, s, 0, readScans(a, s))
		}),
	}
}

// readScans saves codes as they arrive. All that has arrived is one write, so a file is quick.
func readScans(a *cli.App, s *shop.Service) error {
	for codes, err := range parse.ReadScans(a.Context(), a.In) {
		if err != nil {
			return err
		}
		added, err := s.Stocktake.AddScans(codes...)
		if err != nil {
			return err
		}
		if a.Output == "json" {
			continue
		}
		seen, err := s.Stocktake.Sightings(added)
		if err != nil {
			return err
		}
		for i := range seen {
			fmt.Fprintln(a.Out, scanLineOf(seen[len(seen)-1-i]))
		}
	}
	return nil
}

type scanLine struct {
	Item       string `json:"item,omitempty"`
	Title      string `json:"title"`
	Unexpected string `json:"unexpected,omitempty"`
	Tally      string `json:"tally,omitempty"`
}

func scanLineOf(one stocktake.Sighting) scanLine {
	l := scanLine{Title: one.Title(), Unexpected: one.Surprise(), Tally: one.Tally()}
	if one.Line != nil {
		l.Item = one.Line.ID.String()
	}
	return l
}

func (l scanLine) String() string {
	return words.Join(": ", l.Title, words.After("unexpected: ", l.Unexpected), l.Tally)
}

type scansResult struct {
	Latest  []scanLine `json:"latest"`
	Scanned int        `json:"scanned"`
}

// printScans prints the latest scans and the total, unless the change before it failed.
func printScans(a *cli.App, s *shop.Service, latest int, changeErr error) error {
	if changeErr != nil {
		return changeErr
	}
	seen, err := s.Stocktake.Sightings(latest)
	if err != nil {
		return err
	}
	r := scansResult{Latest: make([]scanLine, len(seen))}
	for i, one := range seen {
		r.Latest[len(seen)-1-i] = scanLineOf(one)
	}
	if r.Scanned, err = s.Lookups.ScansCount(); err != nil {
		return err
	}
	return a.Print(r)
}

func (r scansResult) Text(w io.Writer) {
	for _, l := range r.Latest {
		fmt.Fprintln(w, l)
	}
	fmt.Fprintf(w, "%d scanned.\n", r.Scanned)
}

func stockTakeResultCommand(a *cli.App) *cobra.Command {
	var csv bool
	var xlsx string
	cmd := &cobra.Command{
		Use:   "result",
		Short: "List what is missing or unexpected",
		RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, _ []string) error {
			result, err := s.Stocktake.Result()
			if err != nil {
				return err
			}
			if !csv && xlsx == "" {
				return a.Print(stockTakeResult{result})
			}
			table, err := result.Table(s.Settings, !csv)
			if err != nil {
				return err
			}
			write := func(w io.Writer) error { _, err := w.Write(table); return err }
			if csv {
				return write(a.Out)
			}
			if err := keyfile.StreamNew(xlsx, 0o600, write); err != nil {
				return err
			}
			return a.Print(stockTakeResult{result})
		}),
	}
	cmd.Flags().BoolVar(&csv, "csv", false, "print all lines as CSV")
	cmd.Flags().StringVar(&xlsx, "xlsx", "", "also write all lines to a new Excel `file`")
	cmd.MarkFlagsMutuallyExclusive("csv", "xlsx")
	return cmd
}

type stockTakeResult struct{ *stocktake.StockTake }

func (r stockTakeResult) Text(w io.Writer) {
	for _, list := range r.Lists() {
		if list.Name == "found" || len(list.Lines) == 0 {
			continue
		}
		fmt.Fprintf(w, "%s:\n", list.Title)
		for _, l := range list.Lines {
			fmt.Fprintln(w, " ", strings.TrimSpace(l.Label+"  "+words.Join("; ", l.Goods, l.Remark)))
		}
	}
	fmt.Fprintf(w, "%d found, %d missing, %d unexpected.\n", len(r.Found), len(r.Missing), len(r.Unexpected))
	if len(r.Missing) > 0 && !r.Began.IsZero() {
		fmt.Fprintln(w, "To report one lost: custody incident ITEM lost")
	}
}
