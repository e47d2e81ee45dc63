package trade

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Countersign is 'custody countersign'.
func Countersign(a *cli.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "countersign FILE",
		Short: "Sign an event that another party drafted, and send it when all have signed",
		Long: `Show an event that another party drafted and signed, sign it with your key, and,
if yours was the last signature that it needs, send it. Otherwise it is written back
for the next one. Read what it says: your signature is your word.`,
		RunE: func(cmd *cobra.Command, args []string) error { return countersign(a, cmd, args[0], yes) },
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "sign without asking")
	a.RecordsOne(cmd)
	return cmd
}

func countersign(a *cli.App, cmd *cobra.Command, path string, yes bool) error {
	b, err := keyfile.ReadText(path, dealer.DraftBytesMax)
	if err != nil {
		return err
	}
	d, event, err := dealer.DecodeDraft(ledger.RulesVersionNewest, b)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var message custodyv1.Event
	if err := proto.Unmarshal(d.Event, &message); err != nil {
		return err
	}
	fmt.Fprintf(a.Err, "Party %s: %s. All that it says:\n\n", a.Named(event.Party.String()), a.Named(format.EventText(event.Body)))
	format.EventFields(a.Err, &message)
	fmt.Fprintln(a.Err, format.LinksEnded(event.Body))
	s, err := a.Session()
	if err != nil {
		return err
	}
	if event.Ledger != s.LedgerID() {
		return fmt.Errorf("%s: the event is for ledger %s, this is ledger %s", path, event.Ledger, s.LedgerID())
	}
	if !yes {
		if err := a.Confirm("Sign this?"); err != nil {
			return err
		}
	}
	if err := a.ConfirmRole(message.GetPartyAdmit().GetRole()); err != nil {
		return err
	}
	if err := d.Sign(s.Key.Private); err != nil {
		return fmt.Errorf("%s: %w; it names %d others", path, err, len(d.Signers))
	}
	if len(d.Missing()) > 0 {
		if b, err = dealer.EncodeDraft(d); err != nil {
			return err
		}
		if err := keyfile.Write(path, b, 0o644); err != nil {
			return err
		}
		return a.Print(cli.NewDrafted(path, d))
	}
	signed, err := d.Signed()
	if err != nil {
		return err
	}
	if err := a.Append(cmd.Context(), s.Client, signed, "All have signed; the event is recorded."); err != nil {
		return err
	}
	return os.Remove(path)
}
