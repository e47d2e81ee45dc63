package main

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tables"
)

func (a *app) tablesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tables DIR [--genesis FILE] [--state FILE]",
		Short: "Audit the ledger, and write it as tables for SQL or a spreadsheet",
		Long: `Audit the whole ledger, and write its final events, parties, transfers, items, origins,
documents and recalls as CSV files into a new folder, which appears only if the audit holds.
With --state, the ledger must also continue the checkpoint that your audits saved.
The file schema.sql explains each column, and loads the tables and views into SQLite.
The tables hold every member's trade, so only you can read the folder.`,
		Args: arguments("DIR"),
	}
	where := a.addSourceFlags(cmd)
	state := cmd.Flags().String("state", "", "state `file` of your audit or watch, which is only read")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		result, err := tables.Write(cmd.Context(), a.program(), where(), *state, args[0])
		if err != nil {
			return err
		}
		return a.print(result)
	}
	return cmd
}
