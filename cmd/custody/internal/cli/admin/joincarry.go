package admin

import (
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
)

// carryStock is 'custody join --carry'.
func carryStock(a *cli.App, f joinFlags) error {
	alone, members, err := transfer.Profiles(&a.Account)
	if err != nil {
		return err
	}
	if len(alone) > 0 && len(members) == 1 && a.ProfileName == "" && (a.GenesisPath == "" || a.OwnNode() != nil) {
		a.Use(members[0])
	}
	source, err := transfer.Source(&a.Account, f.from)
	if err != nil {
		return err
	}
	defer source.Close()
	to, err := a.OwnShop()
	if err != nil {
		return err
	}
	from, err := shop.Open(source)
	if err != nil {
		return err
	}
	defer from.Close()
	report, err := to.CarryFrom(a.Context(), &a.Account, from, func(r transfer.Report) error {
		if f.yes {
			return nil
		}
		carried{r}.Text(a.Err)
		return a.Confirm(fmt.Sprintf("Carry the stock of %s over to %s?", source.Profile.Name, r.Profile))
	})
	if err != nil && !report.Done {
		return err
	}
	a.AfterOutput = err
	return a.Print(carried{report})
}

type carried struct{ transfer.Report }

func (r carried) Text(w io.Writer) {
	fmt.Fprintln(w, r.Summary())
	for _, line := range r.Lines() {
		fmt.Fprintln(w, line)
	}
	if r.Done {
		fmt.Fprintf(w, "Commands act for the profile %s.\n", r.Profile)
	}
}
