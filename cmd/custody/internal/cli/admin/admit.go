package admin

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type admitFlags struct {
	yes, shareName bool
	words          string
	role           custodyv1.Role
}

func admitCommand(a *cli.App) *cobra.Command {
	var flags admitFlags
	cmd := &cobra.Command{
		Use:   "admit NAME-OR-NUMBER --key GOVERNANCE_KEY",
		Short: "Association: admit a dealer that asked by an invitation, or by a request file",
		Long: `Show what a dealer asks, countersign it with a governance key of your association
and send it.

'custody party requests' lists who asks. Call the dealer on a number that you know
from elsewhere, and admit it only if it reads the same four words to you: somebody
else may have used its invitation.

A request file, as 'custody party request' makes it, is admitted by its name.
Compare the eight words of its party id then: whoever could swap the file could swap the keys in it.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if info, err := os.Stat(args[0]); err == nil && !info.IsDir() {
				return admitFile(a, cmd, args[0], flags)
			}
			if filepath.Ext(args[0]) == ".request" {
				return fmt.Errorf("there is no file %s; check its name and folder", args[0])
			}
			return admitAsked(a, cmd, args[0], flags)
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "of a request file: do not ask before signing")
	cmd.Flags().StringVar(&flags.words, "words", "", "the four `words` as the dealer said them; without them you are asked")
	cmd.Flags().BoolVar(&flags.shareName, "share-name", false, "let every association's node keep the legal name; otherwise only you know it")
	cli.Choice(cmd, &flags.role, "role", "refuse a request for any other role than this")
	a.RecordsOne(cmd)
	return cmd
}

// admission shows what the association is about to sign.
type admission struct {
	Party      string       `json:"party"`
	PartyWords string       `json:"party_words"`
	LegalName  string       `json:"legal_name"`
	Country    string       `json:"country"`
	Role       string       `json:"role"`
	FirstKey   string       `json:"first_key"`
	Scopes     string       `json:"scopes"`
	Recovery   string       `json:"recovery_key"`
	NotAfter   uint64       `json:"not_after_ms"`
	Written    *cli.Written `json:"written,omitempty"`

	// Of a request that came by an invitation.
	Number    uint64   `json:"number,omitempty"`
	Words     string   `json:"words,omitempty"`
	Namesakes []string `json:"same_name_as,omitempty"`
}

func (r *admission) Text(w io.Writer) {
	if r.Written != nil {
		r.Written.Text(w)
		if r.Words != "" {
			return
		}
		fmt.Fprintln(w, "Keep the request: it shows the name that the ledger holds as a hash only.")
		return
	}
	fmt.Fprintf(w, `This admits to the ledger, in the name of your association:

  legal name     %s
  country, role  %s, %s
  party id       %s
  first key      %s, which may: %s
  recovery key   %s
  valid until    %s

`, r.LegalName, r.Country, r.Role, r.Party, r.FirstKey, r.Scopes, r.Recovery, telling.Moment(r.NotAfter))
	if r.Words != "" {
		fmt.Fprintf(w, "  four words     %s\n\n", r.Words)
	} else {
		fmt.Fprintf(w, "  id in words    %s\n\n", r.PartyWords)
	}
	if len(r.Namesakes) > 0 {
		fmt.Fprintf(w, "Request %s has the same name. Both can be admitted, if they are two businesses.\n\n", strings.Join(r.Namesakes, ", "))
	}
}

func newAdmission(r *enroll.Request) *admission {
	return &admission{
		Party: r.Party.String(), LegalName: r.LegalName.Value, Country: r.Admit.Country, Role: words.Of(r.Admit.Role),
		FirstKey: ledger.KeyIDText(r.First.ID()), Scopes: ledger.Scopes(r.Admit.Scopes).String(),
		Recovery: ledger.KeyIDText(r.Recovery.ID()), NotAfter: r.NotAfter, PartyWords: enroll.PartyWords(r.Party),
	}
}

func admitFile(a *cli.App, cmd *cobra.Command, path string, flags admitFlags) error {
	content, err := keyfile.ReadText(path, enroll.RequestBytesMax)
	if err != nil {
		return err
	}
	if _, err := enroll.DecodeRequest(ledger.RulesVersionNewest, content); err != nil { // before the passphrase
		return fmt.Errorf("%s: %w", path, err)
	}
	s, err := a.Session()
	if err != nil {
		return err
	}
	r, err := checkRequest(s, path, content)
	if err != nil {
		return err
	}
	shown := newAdmission(r)
	if a.Output == "text" {
		if err := a.Print(shown); err != nil {
			return err
		}
	}
	if flags.words != "" && !enroll.SameWords(shown.PartyWords, flags.words) {
		return &cli.ExitError{Code: cli.ExitTampered, Err: errors.New("the words differ from those of this request"), Hint: "Nothing was signed. Ask the dealer for the file again."}
	}
	if !flags.yes {
		if err := a.Confirm("Sign and send this?"); err != nil {
			return err
		}
	}
	if err := countersign(a, cmd, s, r, shown, flags); err != nil {
		return err
	}
	return a.Print(shown)
}

// countersign signs and sends what was shown.
func countersign(a *cli.App, cmd *cobra.Command, s *account.Session, r *enroll.Request, shown *admission, flags admitFlags) error {
	if err := checkExpectedRole(flags.role, r.Admit.Role); err != nil {
		return err
	}
	if err := a.ConfirmRole(r.Admit.Role); err != nil {
		return err
	}
	if err := r.Draft.Sign(s.Key.Private); err != nil {
		return err
	}
	event, err := r.Draft.Signed()
	if err != nil {
		return err
	}
	var openings []ledger.Opening
	if flags.shareName {
		openings = append(openings, r.LegalName)
	}
	shown.Written, err = a.Record(cmd.Context(), s.Client, event, fmt.Sprintf("Party %s is admitted.", r.Party), openings...)
	if err != nil {
		return err
	}
	shown.Written.Party = r.Party.String()
	// Two members may have one name: it then fits both, and a command asks for the id.
	if own, err := a.Shop(); err == nil && !own.Book.Absent() {
		if err := own.Book.SetNote(book.PartyName, r.Party.String(), r.LegalName.Value); err != nil {
			a.Warn(fmt.Errorf("the name is not in your address book: %w", err))
		}
	}
	return nil
}

// admitAsked admits a dealer that asked by an invitation.
func admitAsked(a *cli.App, cmd *cobra.Command, name string, flags admitFlags) error {
	o, kept, err := openRequests(cmd.Context(), a)
	if err != nil {
		return err
	}
	defer o.Close()
	r, err := pick(kept, name)
	switch {
	case err != nil:
		return err
	case r.problem != nil:
		return r.problem
	case r.request == nil:
		return fmt.Errorf("invitation %d has not been used yet: nobody asks to be admitted by it", r.Number)
	}
	shown := newAdmission(r.request)
	shown.Words, shown.Number, shown.Namesakes = r.words, r.Number, namesakes(kept, r)
	if a.Output == "text" {
		if err := a.Print(shown); err != nil {
			return err
		}
	}
	if err := compared(a, r, flags); err != nil {
		return err
	}
	if err := countersign(a, cmd, o.Session, r.request, shown, flags); err != nil {
		return err
	}
	if err := o.kept.Settle(cmd.Context(), r.Number, custodyv1.InvitationState_INVITATION_STATE_ADMITTED); err != nil {
		fmt.Fprintf(a.Err, "The node could not note it, so that the request goes on being listed; admit it once more to have it noted: %v\n", err)
	}
	return a.Print(shown)
}

// compared demands that the clerk has compared the words.
func compared(a *cli.App, r *asked, flags admitFlags) error {
	switch {
	case flags.words != "" && !enroll.SameWords(r.words, flags.words):
		return &cli.ExitError{
			Code: cli.ExitTampered, Err: fmt.Errorf("the words differ: the request here has %q", r.words),
			Hint: "Nothing was signed. If the dealer read its words again and they still differ, somebody else sent this request: 'custody party refuse', and invite the dealer again.",
		}
	case flags.words != "":
		return nil
	case !a.Interactive():
		return errors.New("nobody is there to compare the words; say --words 'FOUR WORDS' as the dealer read them to you")
	}
	return a.Confirm("Did the dealer read these four words to you by telephone?")
}

// checkRequest reads a request from a place.
func checkRequest(s *account.Session, path string, b []byte) (*enroll.Request, error) {
	r, err := enroll.DecodeRequest(ledger.RulesVersionNewest, b)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", path, err)
	case r.Ledger != s.LedgerID():
		return nil, fmt.Errorf("%s asks for admission to ledger %s, the genesis file is of ledger %s; ask the dealer to use the same genesis file", path, r.Ledger, s.LedgerID())
	case r.Association != s.Author.Party():
		return nil, fmt.Errorf("%s asks association %s, your key is of %s; use that association's governance key", path, r.Association, s.Author.Party())
	case r.Governance != s.Key.Private.Public():
		return nil, fmt.Errorf("%s is to be signed by key %s, yours is %s", path, ledger.KeyIDText(r.Governance.ID()), ledger.KeyIDText(s.Key.Private.Public().ID()))
	}
	return r, nil
}
