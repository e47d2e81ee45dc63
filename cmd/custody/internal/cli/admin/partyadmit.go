package admin

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

type admitFlags struct {
	enroll.AdmissionOptions
	yes bool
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
		RunE: func(_ *cobra.Command, args []string) error {
			if info, err := os.Stat(args[0]); err == nil && !info.IsDir() {
				return admitFile(a, args[0], flags)
			}
			if filepath.Ext(args[0]) == ".request" {
				return fmt.Errorf("there is no file %s; check its name and folder", args[0])
			}
			return admitInvited(a, args[0], flags)
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "of a request file: do not ask before signing")
	cmd.Flags().StringVar(&flags.Words, "words", "", "the four `words` as the dealer said them; without them you are asked")
	cmd.Flags().BoolVar(&flags.ShareName, "share-name", false, "let every association's node keep the legal name; otherwise only you know it")
	cli.Choice(cmd, &flags.Role, "role", "refuse a request for any other role than this; a script needs it to admit an auditor's request file")
	a.RecordsOne(cmd)
	return cmd
}

func admitFile(a *cli.App, path string, flags admitFlags) error {
	content, err := keyfile.ReadText(path, enroll.RequestBytesMax)
	if err != nil {
		return err
	}
	plan, err := enroll.PlanFileAdmission(&a.Account, path, content, flags.AdmissionOptions)
	if err != nil {
		return err
	}
	return admit(a, plan, newAdmission(plan.Request), func() error {
		// The applicant chose the role, and in a script nobody is asked about an auditor.
		if role := plan.Request.Admit.Role; !a.Interactive() && !enroll.Admits(flags.Role, role) {
			return fault.New(enroll.RoleNotAdmitted, "",
				"this request asks for the role %[1]s, which can read all trade; if you agree, add --role %[1]s", words.Of(role))
		}
		if flags.yes {
			return nil
		}
		return a.Confirm("Sign and send this?")
	})
}

func admitInvited(a *cli.App, which string, flags admitFlags) error {
	o, err := enroll.OpenOffice(a.Context(), &a.Account)
	if err != nil {
		return err
	}
	defer o.Close()
	plan, err := o.PlanAdmission(a.Context(), which, flags.AdmissionOptions)
	if err != nil {
		return err
	}
	shown := newAdmission(plan.Request)
	shown.Words = plan.Words
	shown.Number = plan.Number
	shown.Namesakes = plan.Namesakes
	return admit(a, plan, shown, func() error {
		switch {
		case flags.Words != "":
			return nil
		case !a.Interactive():
			return errors.New(`nobody is there to compare the words; say --words "FOUR WORDS" as the dealer read them to you`)
		}
		return a.Confirm("Did the dealer read these four words to you by telephone?")
	})
}

// admit shows a plan, and commits it once it is confirmed.
func admit(a *cli.App, plan *enroll.AdmissionPlan, shown *admission, confirm func() error) error {
	if a.Output == "text" {
		if err := a.Print(shown); err != nil {
			return err
		}
	}
	if plan.Obstacle != nil {
		return withExitCode(plan.Obstacle)
	}
	if err := confirm(); err != nil {
		return err
	}
	if err := a.ConfirmRole(plan.Request.Admit.Role); err != nil {
		return err
	}
	approval := enroll.Accept(enroll.WordsNotCompared, enroll.AuditorRole)
	result, err := plan.Commit(a.Context(), approval)
	if err != nil {
		return err
	}
	shown.Written = a.Written(result.Receipt, fmt.Sprintf("Party %s is admitted.", shown.Party))
	shown.Written.Party = shown.Party
	return a.Print(shown)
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
