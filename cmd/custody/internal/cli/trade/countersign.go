package trade

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Countersign is 'custody countersign'.
func Countersign(a *cli.App) *cobra.Command {
	var action cli.Action
	var post bool
	cmd := &cobra.Command{
		Use:   "countersign NUMBER|ID|FILE",
		Short: "Sign an event that another party drafted, and send it when all have signed",
		Long: `Show an event that another party drafted and signed, sign it with your key, and,
if yours was the last signature that it needs, send it. Otherwise it goes on to the
next signer. Read what it says: by signing, you agree to it.

Name a draft by its number in 'custody inbox', by its id, or as a file. A file is written
back for the next signer, unless an association says --post.`,
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			if isPostedDraft(args[0]) {
				action.Print = func(r *outbox.Result) error { return a.Print(a.Executed(r, r.Text)) }
				return action.Commit(a, func(s *shop.Service) (request.Request, error) {
					return request.Signing(countersignPosted(cmd.Context(), a, s, args[0], action.Yes))
				})
			}
			action.Print = func(r *outbox.Result) error { return finishDraft(a, s, args[0], r) }
			return action.Commit(a, func(s *shop.Service) (request.Request, error) {
				return request.Signing(countersign(a, s, args[0], action.Yes, post))
			})
		}),
	}
	cmd.Flags().BoolVar(&action.Yes, "yes", false, "sign without asking")
	cmd.Flags().BoolVar(&post, "post", false, "association: post the file's draft to the inboxes of those who have yet to sign")
	cmd.AddCommand(postedDraftCommands(a)...)
	return action.AddRequestFlags(a, cmd)
}

func readDraft(s *shop.Service, path string) (*planning.ReceivedDraft, error) {
	content, err := keyfile.ReadText(path, business.DraftBytesMax)
	if err != nil {
		return nil, err
	}
	d, err := s.Drafts.ReadDraft(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return d, nil
}

// confirmDraft shows all that a draft says, and asks whether to sign it.
func confirmDraft(a *cli.App, s *shop.Service, d *planning.ReceivedDraft, yes bool) error {
	if err := s.Oversight.CheckDraft(a.Context(), d.Event); err != nil {
		return err
	}
	fmt.Fprintf(a.Err, "Party %s: %s. All that it says:\n\n", a.Named(d.Event.Party.String()), a.Named(format.EventText(d.Event.Body)))
	format.EventFields(a.Err, d.Message)
	if text := s.Drafts.Dismisses(a.Context(), d); text != "" {
		fmt.Fprintf(a.Err, "\nIt lifts %s.\n", text)
	}
	if desk := office.New(&a.Account, s); desk.IsClerk() {
		if label, text := desk.Subject(a.Context(), d.Event.Body); text != "" {
			fmt.Fprintf(a.Err, "\n%s: %s\n", label, text)
		}
	}
	fmt.Fprintln(a.Err, format.LinksEnded(d.Event.Body))
	if a.DryRun && a.Interactive() {
		return nil
	}
	if !yes {
		if err := a.Confirm("Sign this?"); err != nil {
			return err
		}
	}
	return a.ConfirmRole(d.Message.GetPartyAdmit().GetRole())
}

// countersign shows and signs a draft. If others have yet to sign, it writes the draft back and returns no plan.
func countersign(a *cli.App, s *shop.Service, path string, yes, post bool) ([]*planning.Plan, error) {
	d, err := readDraft(s, path)
	if err != nil {
		return nil, err
	}
	if err := confirmDraft(a, s, d, yes); err != nil {
		return nil, err
	}
	if plan, err := s.Drafts.Countersign(d); plan != nil || err != nil {
		return []*planning.Plan{plan}, err
	}
	if post {
		posting, err := s.Drafts.PostDraft(a.Context(), d.Draft)
		if err != nil {
			return nil, err
		}
		return nil, a.PrintPosting(posting)
	}
	content, err := business.EncodeDraft(d.Draft)
	if err != nil {
		return nil, err
	}
	if err := keyfile.Write(path, content, 0o644); err != nil {
		return nil, err
	}
	return nil, a.Print(cli.NewDrafted(path, d.Draft))
}

// finishDraft prints the result and removes the file. On a repeat the file may be gone, or hold another draft.
func finishDraft(a *cli.App, s *shop.Service, path string, r *outbox.Result) error {
	d, err := readDraft(s, path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if d != nil && d.Event.ID != r.Receipt.Event {
		return fmt.Errorf("an earlier draft named %s is recorded, and this one is not signed; run the command again, with a new --request-id if you gave one", path)
	}
	if err := a.Print(a.Executed(r, r.Text)); err != nil || d == nil {
		return err
	}
	return os.Remove(path)
}
