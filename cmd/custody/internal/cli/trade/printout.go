package trade

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
)

// printoutOf adds the private book if there is one: an auditor prints from a bundle alone. Unless the goods are
// from a file, it adds a node's news. It warns of private concerns, and returns them. It fails if a read of the book does.
func printoutOf(a *cli.App, cmd *cobra.Command, goods cli.Goods) (*papers.Printout, []papers.Unprinted, error) {
	p, err := a.Printout(cmd.Context(), goods)
	if err != nil {
		return nil, nil, err
	}
	offline := goods.IsFile
	if a.BookPath() == "" {
		return p, nil, nil
	}
	s, err := a.Shop()
	if err == nil {
		if !offline {
			_, _ = s.Papers.PrivateConcerns(cmd.Context(), papers.PrivateQuery{}) // it syncs; the call below reports a failure
		}
		p.Names = a.Names()
		err = p.AddBook(s.Papers)
	}
	if book.IsFailedRead(err) {
		return nil, nil, err
	}
	if p.Unfit != nil {
		a.Warn(p.Unfit)
	}
	if err != nil {
		a.Warn(fmt.Errorf("going on without your own numbers and names, and without your screening: %w", err))
		return p, nil, nil
	}
	private, err := s.Papers.PrivateConcerns(cmd.Context(), papers.PrivateQuery{Items: p.Items(), Offline: offline})
	if book.IsFailedRead(err) {
		return nil, nil, err
	}
	if err != nil {
		a.Warn(fmt.Errorf("your screening and your suppliers could not be checked: %w", err))
	}
	warnOf(a, private)
	return p, private, nil
}

func warnOf(a *cli.App, concerns []papers.Unprinted) {
	for _, c := range concerns {
		fmt.Fprintln(a.Err, c)
	}
}
