package trade

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
)

// Find is 'custody find'.
func Find(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "find WORDS...",
		Short: "Search your goods, past sales and address book by anything",
		Long: `Search what you have, had and are offered by stock number, report number, weight, shape,
grade, name, remark, partner, customer, invoice or the start of an id.

Of a report number that is not yours you learn whether anybody has it on the ledger, whether
it is reported stolen, and which association to call. A node answers 200 such questions a day; naming the
laboratory makes it one question instead of three.`,
		Example: "  custody find 0.7 oval\n  custody find GIA 2300000017",
		RunE:    func(cmd *cobra.Command, args []string) error { return find(cmd.Context(), a, strings.Join(args, " ")) },
	}
}

type searchResult struct {
	*itemList
	Parties []business.Contact  `json:"parties"`
	Claims  []records.Duplicate `json:"claims,omitempty"`
}

func find(ctx context.Context, a *cli.App, text string) error {
	a.MarksOldJSON = true
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	found, err := s.List(stock.Query{Text: text, Past: true, Brief: true})
	if err != nil {
		return err
	}
	list := newItemList(a, s, found, bySearch, s.Party)
	r := &searchResult{itemList: list, Parties: s.AddressBook.FindContacts(text)}
	if len(found.Items)+len(r.Parties) == 0 {
		if r.Claims, err = s.Claims(ctx, text); err != nil {
			return err
		}
	} else if len(found.Items) > 0 && !slices.ContainsFunc(found.Items, func(l *stock.Item) bool { return l.State != stock.Gone }) {
		// The book does not know what happened to goods after they left.
		claims, err := s.Claims(ctx, text)
		if err != nil {
			a.Warn(fmt.Errorf("the number was not compared with stolen goods (%w); try again later", err))
		}
		r.Claims = slices.DeleteFunc(claims, func(d records.Duplicate) bool { return !d.Stolen })
	}
	return list.print(a, r)
}

func (r *searchResult) Text(w io.Writer) {
	for _, c := range r.Parties {
		fmt.Fprintln(w, "In your address book:", c.Line(r.ids))
	}
	switch {
	case len(r.lines) > 0:
		r.itemList.Text(w)
		if slices.ContainsFunc(r.lines, func(l *stock.Item) bool { return l.State == stock.Gone && !l.Price.IsZero() }) {
			fmt.Fprintln(w, "These are asking prices; 'custody sales' has what goods sold for.")
		}
	case len(r.Parties)+len(r.Claims) == 0:
		fmt.Fprintln(w, "Nothing was found. Try fewer or shorter words.")
	}
	for _, claim := range r.Claims {
		fmt.Fprintln(w, claim.Text)
	}
}
