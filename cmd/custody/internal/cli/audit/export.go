package audit

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/cmd/internal/nodeprogram"
	"github.com/custodyledger/custodyledger/ledger"
)

// Export is 'custody export'.
func Export(a *cli.App) *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:   "export DIR [--data DIR]",
		Short: "Write the whole final ledger as files, or extend such a folder",
		Long: `Write everything up to the last final checkpoint as files: the genesis, the
checkpoint, and the tiles of C2SP tlog-tiles with all hashes and entries. The tree is
computed again from the entries and must give the signed root, or nothing counts.

A folder that was exported before is read again in full, and extended. One that is
damaged, of another ledger or of another history is refused. An interrupted export
is resumed. The entries hold every member's trade, so only you can read the folder.`,
		RunE: func(cmd *cobra.Command, args []string) error { return runExport(cmd.Context(), a, args[0], data) },
	}
	cmd.Flags().StringVar(&data, "data", "", "take it from the data `folder` of a node that is not running, instead of from a node")
	return cmd
}

func runExport(ctx context.Context, a *cli.App, folder, data string) error {
	if data == "" {
		return auditor.ExportNodes(ctx, a.Auditor(), a.Nodes, folder)
	}
	genesis, _, err := a.Genesis()
	if err != nil {
		return err
	}
	source, err := nodeprogram.OpenDataFolder(data, ledger.GenesisID(genesis))
	if err != nil {
		return err
	}
	defer source.Close()
	if source.FinalFault != "" {
		return &cli.ExitError{
			Code: cli.ExitTampered, Err: fmt.Errorf("the final checkpoint in the folder: %s", source.FinalFault),
			Hint: "Export into a new, empty folder, and keep this one as it is.",
		}
	}
	return auditor.Export(ctx, a.Auditor(), export.Config{Folder: folder, Genesis: genesis, Note: source.Final, Source: numbered{source}})
}

// numbered gives each entry of a folder with its index.
type numbered struct{ folder *nodeprogram.DataFolder }

func (n numbered) Entries(ctx context.Context, from, to uint64, use func(uint64, []byte) error) error {
	return n.folder.Entries(ctx, from, to, func(entry []byte) error {
		from++
		return use(from-1, entry)
	})
}
