package trade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

var draftReference = lazyregexp.New(`^([0-9]{1,5}|[0-9a-fA-F]{6,64})$`)

// isPostedDraft reports whether an argument is an inbox number or an id. A file of that name comes first.
func isPostedDraft(text string) bool {
	_, err := os.Stat(text)
	return draftReference.MatchString(text) && errors.Is(err, os.ErrNotExist)
}

// countersignPosted shows and signs a posted draft. If others have yet to sign, it returns no plan.
func countersignPosted(ctx context.Context, a *cli.App, s *shop.Service, which string, yes bool) ([]*planning.Plan, error) {
	d, err := s.Drafts.FindDraft(ctx, account.SessionLeader(), which)
	if err != nil {
		return nil, err
	}
	if err := d.Check(); err != nil {
		return nil, err
	}
	if err := confirmDraft(a, s, d.Received, yes); err != nil {
		return nil, err
	}
	plan, posting, err := s.Drafts.SignPosted(ctx, d.ID)
	if plan != nil || err != nil {
		return []*planning.Plan{plan}, err
	}
	return nil, a.PrintPosting(posting)
}

func postedDraftCommands(a *cli.App) []*cobra.Command {
	const note = " A signature that you gave stays valid until the draft expires, but no inbox offers the draft any more."
	decline := a.ShopCommand("decline NUMBER|ID", "Decline a draft that waits for your signature", closeDraft)
	withdraw := a.ShopCommand("withdraw NUMBER|ID", "Association: withdraw a draft that you posted", closeDraft)
	withdraw.Long = withdraw.Short + "." + note
	return []*cobra.Command{
		a.ShopCommand("list", "List the posted drafts that name you, and what became of them", listDrafts),
		a.ShopCommand("show NUMBER|ID", "Show all that a posted draft says, without signing it", showDraft),
		decline, withdraw,
	}
}

func closeDraft(ctx context.Context, a *cli.App, s *shop.Service, args []string) error {
	d, err := s.Drafts.FindDraft(ctx, account.SessionLeader(), args[0])
	if err != nil {
		return err
	}
	posting, err := s.Drafts.CloseDraft(ctx, d.ID)
	if err != nil {
		return err
	}
	return a.PrintPosting(posting)
}

func showDraft(ctx context.Context, a *cli.App, s *shop.Service, args []string) error {
	d, err := s.Drafts.FindDraft(ctx, account.SessionLeader(), args[0])
	return a.Show(shownDraft{d}, err)
}

type shownDraft struct{ *outbox.PostedDraft }

func (d shownDraft) Text(w io.Writer) {
	fmt.Fprintf(w, "%s: %s. All that it says:\n\n%s", d.What, d.Status, d.Fields)
}

func listDrafts(ctx context.Context, a *cli.App, s *shop.Service, _ []string) error {
	drafts, warnings, err := s.Drafts.PostedDrafts(ctx)
	for _, warning := range cli.Advised(warnings) {
		a.Warn(errors.New(warning))
	}
	return a.Show(draftList{append([]*outbox.PostedDraft{}, drafts...)}, err)
}

type draftList struct {
	Drafts []*outbox.PostedDraft `json:"drafts"`
}

func (l draftList) Text(w io.Writer) {
	if writeDrafts(w, l.Drafts); len(l.Drafts) == 0 {
		fmt.Fprintln(w, "No posted draft names you.")
	}
}

// draftHeadings have %s for the section's first number. Other states share one heading.
var draftHeadings = map[outbox.DraftState]string{
	outbox.DraftToSign:  "Waiting for your signature ('custody countersign %s' or 'custody countersign decline %s')",
	outbox.DraftWaiting: "Signed by you, waiting for others ('custody countersign withdraw %s')",
	outbox.DraftStale:   "Drafts that can no longer be recorded ('custody countersign decline %s' removes one)",
}

// draftIDDigits is how much of its id stands for a draft without a number.
const draftIDDigits = 12

func writeDrafts(w io.Writer, drafts []*outbox.PostedDraft) {
	for i, d := range drafts {
		name := strconv.Itoa(d.Number)
		if d.Number == 0 {
			name = d.ID.String()[:draftIDDigits]
		}
		heading, open := draftHeadings[d.State]
		switch {
		case i > 0 && draftHeadings[drafts[i-1].State] == heading:
		case open:
			fmt.Fprintln(w, strings.ReplaceAll(heading, "%s", name))
		default:
			fmt.Fprintln(w, "Drafts that have ended")
		}
		fmt.Fprintf(w, "%3s  %s: %s\n", name, d.What, d.Status)
	}
}
