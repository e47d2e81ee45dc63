package trade

import (
	"crypto/sha256"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/web/check"
)

// CheckPage is 'custody check-page'.
func CheckPage(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "check-page FILE",
		Short: "Write the web page that checks this ledger's bundles without a network",
		Long: `Write the check page behind the QR codes as one file, and print its SHA-256. Whoever opens it
and drops a bundle on it has the browser verify the bundle; no node is asked or trusted.
Every node of the same version serves the same file as /C/check.html.`,
		RunE: func(_ *cobra.Command, args []string) error {
			genesis, _, err := a.Genesis()
			if err != nil {
				return err
			}
			page := check.Offline(ledger.GenesisID(genesis))
			if err := cli.WriteNew(args[0], page); err != nil {
				return err
			}
			return a.Print(checkPageResult{args[0], fmt.Sprintf("%x", sha256.Sum256(page))})
		},
	}
}

type checkPageResult struct {
	File   string `json:"file"`
	SHA256 string `json:"sha256"`
}

func (r checkPageResult) Text(w io.Writer) { fmt.Fprintf(w, "%s  %s\n", r.SHA256, r.File) }
