package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

func eraseCommand() *cobra.Command {
	var request offline.EraseRequest
	var yes bool
	var output string
	command := &cobra.Command{
		Use:   "erase [PARTY]",
		Short: "Erase a member's personal data from this node, and say what remains where",
		Long: `Erases a party's invitation, request for admission, e-mail address, and the name
beside its entry. Then it lists every place that may still have the name, and how
it goes from there. Entries, proofs and the membership stay as they are.

Stop the node first, and run this as the node's user. It cannot be undone, and is
safe to interrupt and to repeat. 'custody party requests --all' shows party ids
and the numbers of invitations.`,
		Example: `  custodyd erase PARTY --mail --config custodyd.yaml
  custodyd erase --invitation 7 --config custodyd.yaml`,
		Args: cobra.MaximumNArgs(1),
	}
	flags := command.Flags()
	flags.Uint64Var(&request.Invitation, "invitation", 0, "`number` of an invitation in place of PARTY, also of one that admitted nobody")
	flags.BoolVar(&request.Mail, "mail", false, "also delete the party's encrypted mail and the backup of its book")
	flags.BoolVar(&yes, "yes", false, "do not ask")
	flags.StringVarP(&output, "output", "o", "table", "table or json")
	return withConfig(command, func(command *cobra.Command, config config.Config, args []string) (err error) {
		if err := checkOutput(output); err != nil {
			return err
		}
		if (len(args) == 1) == flags.Changed("invitation") {
			return errors.New("name either a party id or --invitation NUMBER; `custody party requests --all` shows both")
		}
		if len(args) == 1 {
			if request.Party, err = ledger.ParsePartyID(args[0]); err != nil {
				return fmt.Errorf("%w; `custody party list` and `custody party requests --all` show whole party ids", err)
			}
		}
		if !yes {
			request.Confirm = func(e *offline.Erasure) error {
				return confirmErasure(command.ErrOrStderr(), terminalAsker(command), e)
			}
		}
		request.Now = time.Now()
		e, err := offline.Erase(command.Context(), config, request)
		if err != nil {
			return err
		}
		if output == "json" {
			return printJSON(command.OutOrStdout(), erasureJSON(e))
		}
		printErasure(command.OutOrStdout(), e)
		return nil
	})
}

// confirmErasure shows the names, which the result leaves out so that it can be filed.
func confirmErasure(w io.Writer, ask asker, e *offline.Erasure) error {
	for _, name := range e.Names {
		fmt.Fprintf(w, "Name: %.200q\n", name)
	}
	printErased(w, "To erase from this node:", e)
	if ask == nil {
		return errors.New("nothing was erased; add --yes to erase without a terminal")
	}
	answer, err := ask("This cannot be undone. Erase? [y/N]")
	if err == nil && answer != "y" && answer != "yes" {
		return errors.New("nothing was erased")
	}
	return err
}

func printErased(w io.Writer, title string, e *offline.Erasure) {
	fmt.Fprintln(w, title)
	for _, number := range e.Invitations {
		fmt.Fprintf(w, "  invitation %d, with its request if one came\n", number)
	}
	for _, index := range e.Opened {
		fmt.Fprintf(w, "  the private values beside entry %d\n", index)
	}
	if e.Address {
		fmt.Fprintln(w, "  the address for e-mail notices")
	}
	if e.Activity {
		fmt.Fprintln(w, "  the last contact, the releases in use, and any name that a clerk gave")
	}
	if e.MailFiles > 0 {
		fmt.Fprintf(w, "  encrypted mail and the backup of the book (files: %d)\n", e.MailFiles)
	}
	if len(e.Invitations)+len(e.Opened)+e.MailFiles == 0 && !e.Address && !e.Activity {
		fmt.Fprintln(w, "  nothing: it was erased before, or never here")
	}
	if e.Active {
		fmt.Fprintln(w, "This party is still an active member, and can trade without a name. `custody party suspend` ends that.")
	}
}

func printErasure(w io.Writer, e *offline.Erasure) {
	printErased(w, "Erased from this node:", e)
	fmt.Fprintln(w, "\nWhat remains:")
	for _, r := range e.Remains {
		fmt.Fprintf(w, "- %s\n", r.What)
		for _, path := range r.Paths {
			fmt.Fprintf(w, "    %s\n", path)
		}
		fmt.Fprintf(w, "  Removal: %s\n", r.Removal)
	}
	fmt.Fprintln(w, "\nStart the node again.")
}

func erasureJSON(e *offline.Erasure) any {
	result := struct {
		Party       string              `json:"party,omitempty"`
		Active      bool                `json:"active"`
		Invitations []uint64            `json:"invitations"`
		Entries     []uint64            `json:"entries"`
		Address     bool                `json:"email_address"`
		Activity    bool                `json:"activity"`
		MailFiles   int                 `json:"mail_files"`
		Remains     []offline.Remainder `json:"remains"`
	}{"", e.Active, append([]uint64{}, e.Invitations...), append([]uint64{}, e.Opened...), e.Address, e.Activity, e.MailFiles, e.Remains}
	if e.Party != (ledger.PartyID{}) {
		result.Party = e.Party.String()
	}
	return result
}
