package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Files is 'custody files'.
func Files(a *cli.App) *cobra.Command {
	var save, out string
	cmd := &cobra.Command{
		Use:   "files [ITEM]",
		Short: "List or save the invoices and suppliers' answers in your private book",
		Example: `  custody files R-1
  custody files --save invoice.pdf --out copy.pdf`,
		RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, args []string) (err error) {
			var item ledger.ItemID
			if len(args) > 0 {
				if item, err = a.Item(args[0]); err != nil {
					return err
				}
			}
			files, err := s.Files.List(item)
			if save == "" || err != nil {
				return a.Show(fileList{append([]book.KeptFile{}, files...)}, err)
			}
			f, err := s.Files.Among(files, save)
			if err != nil {
				return err
			}
			if out == "" {
				out = f.Name
			}
			if err := keyfile.WriteNew(out, f.Data, 0o600); err != nil {
				return err
			}
			return a.Say("Saved as %s.", out)
		}),
	}
	cmd.Flags().StringVar(&save, "save", "", "`name` of the file to save, or the code before it in the list")
	cmd.Flags().StringVar(&out, "out", "", "`file` to write; it must not exist yet; default: its own name")
	return cmd
}

type fileList struct {
	Files []book.KeptFile `json:"files"`
}

func (l fileList) Text(w io.Writer) {
	if len(l.Files) == 0 {
		fmt.Fprintln(w, "Your private book has no such file. 'custody bought --file' adds one.")
	}
	for _, f := range l.Files {
		fmt.Fprintf(w, "%.8s  %s\n", f.SHA256, words.Join(", ", f.Name, words.After("from ", f.Supplier)))
	}
}
