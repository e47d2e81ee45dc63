package trade

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// officeInbox is the inbox of an association. It keeps the JSON fields of a dealer's.
type officeInbox struct {
	Lines    []inboxLine `json:"inbox"`
	Warnings []string    `json:"warnings,omitempty"`
	*office.Inbox
}

func showOfficeInbox(ctx context.Context, a *cli.App, s *dealer.Service, warnings []string) error {
	in, err := office.New(&a.Account, s).Inbox(ctx)
	if err != nil {
		return err
	}
	unnumbered := s.Number(account.SessionLeader(), nil, in.Drafts...)
	return cmp.Or(a.Print(&officeInbox{[]inboxLine{}, warnings, in}), unnumbered)
}

func (r *officeInbox) Text(w io.Writer) {
	for _, warning := range append(r.Warnings, r.Incomplete...) {
		fmt.Fprintln(w, "Attention:", warning)
	}
	if len(r.Warnings)+len(r.Incomplete)+len(r.Requests)+len(r.Drafts)+len(r.Disputes)+len(r.Findings)+len(r.Thefts) == 0 {
		fmt.Fprintln(w, "Nothing is waiting for you. 'custody party list' shows the members, 'custody --help' what you can do.")
	}
	if len(r.Requests) > 0 {
		fmt.Fprintln(w, "Requests to join ('custody party requests' has their four words)")
	}
	for _, request := range r.Requests {
		name := words.OneLine(cmp.Or(request.LegalName, request.Invited))
		fmt.Fprintf(w, "     request %d: %s\n", request.Number, words.Join(", ", name, request.Country, request.Role, request.Problem))
	}
	writeDrafts(w, r.Drafts)
	for _, section := range []struct {
		heading string
		cases   []office.Case
	}{
		{"Disputes ('custody history ITEM' has the record; 'custody rule' decides)", r.Disputes},
		{"Unconfirmed findings (ask the issuer; 'custody dismiss EVENT' ends one)", r.Findings},
		{"Reported stolen", r.Thefts},
	} {
		if len(section.cases) > 0 {
			fmt.Fprintln(w, section.heading)
		}
		writeCases(w, "     ", section.cases)
	}
}
