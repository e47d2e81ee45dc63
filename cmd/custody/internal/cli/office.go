package cli

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Office returns the association's service, which lasts until the command ends.
func (a *App) Office() (*office.Service, error) {
	s, err := a.Shop()
	if err != nil {
		return nil, err
	}
	return office.New(&a.Account, s), nil
}

// OfficeList makes a command that prints one of an association's lists. list gets the party of --association, or zero.
func (a *App) OfficeList(use, short string, list func(context.Context, *office.Service, ledger.PartyID) (Result, error)) *cobra.Command {
	var association ledger.PartyID
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Long:  short + ".\n\nIt needs a governance key, or the key of one of the node's readers.",
		RunE: With(a.Office, func(cmd *cobra.Command, s *office.Service, _ []string) error {
			return a.Show(list(cmd.Context(), s, association))
		}),
	}
	Parsed(cmd, &association, a.AssociationID, "association", "only those of the association with this `name`")
	return KeepsIDs(cmd)
}

// AssociationID finds an association by its name or party id.
func (a *App) AssociationID(text string) (ledger.PartyID, error) {
	association, err := a.Association(a.Context(), text)
	return association.ID, err
}

// MemberList makes a command that lists members. q may be bound to flags.
func (a *App) MemberList(short string, q *office.MemberQuery) *cobra.Command {
	return a.OfficeList("list", short, func(ctx context.Context, s *office.Service, association ledger.PartyID) (Result, error) {
		q.Association = association
		members, err := office.All(ctx, s.Members, *q)
		return Members{members}, err
	})
}

// Members is a list of members as a result.
type Members struct {
	Parties []office.Member `json:"parties"`
}

// Text prints one line for each member.
func (l Members) Text(w io.Writer) {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, m := range l.Parties {
		line := fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%s", m.Party, m.Name, m.Role, m.Country, m.State, m.SponsorNames())
		if a := m.Accreditation; a != nil {
			line += fmt.Sprintf("; accredited as %q for %s by %s", a.Name, telling.List(a.Kinds, "and"), telling.List(a.Associations, "and"))
		}
		if m.Activity != nil {
			line += "; " + m.Activity.String()
		}
		fmt.Fprintln(table, line)
	}
	table.Flush()
	fmt.Fprintf(w, "%s%s.\n", telling.Count(len(l.Parties), "member"), words.AsOneNodeSays(w))
}
