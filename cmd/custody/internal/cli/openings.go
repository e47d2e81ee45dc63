package cli

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// OpeningsFlag adds --openings.
func OpeningsFlag(cmd *cobra.Command, path *string) {
	cmd.Flags().StringVar(path, "openings", "", "`file` of private values and salts, in addition to the private book")
}

// OpeningsFile gives the file that --openings asks for a copy in. A program may pass on the
// path that an import reported, which is the book's own.
func OpeningsFile(path string) string {
	if book.IsBook(path) {
		return ""
	}
	return path
}
