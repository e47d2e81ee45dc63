package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// EncodingFlag adds --encoding to a command that reads a table.
func EncodingFlag(cmd *cobra.Command, encoding *string) {
	cmd.Flags().StringVar(encoding, "encoding", "", "`name` of the encoding of a CSV file that is not Unicode, such as windows-1251; default: windows-1252")
}

// ReadTable returns the content of a table's file, and warns if the table is in any encoding but Unicode.
func (a *App) ReadTable(path, encoding string, bytesMax int64) ([]byte, error) {
	content, err := keyfile.ReadLimited(path, bytesMax)
	if note := sheet.EncodingNote(content, encoding); note != "" {
		a.Warn(fmt.Errorf("%s: %s", path, note))
	}
	return content, err
}
