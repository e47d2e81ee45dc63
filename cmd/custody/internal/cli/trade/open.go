package trade

import (
	"context"
	"fmt"
	"io"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// Open is 'custody open'.
func Open(a *cli.App) *cobra.Command {
	var o web.Options
	var noBrowser bool
	cmd := &cobra.Command{
		Use:   "open",
		Short: "Open the shop app or association app in your browser",
		Long: `Open your shop's page: what is waiting, what is out, your stock and your sales, with
buttons to sell, send, import and print. It runs on this computer until you quit it
there or press Ctrl-C. Without a business yet, it offers to join or to recover one. Its
address is new each time and works like a password. Your key never leaves the computer.

With an association's governance key it opens the association's page: its inbox, members,
votes and cases. A key of the node's readers opens that page without signing.

With --lan, a QR code lets your phone in over the shop's Wi-Fi. The phone can look and
prepare; whatever is signed or changed, you confirm on this computer.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.Launched = a.Launched || o.Launched
			o.Launched = a.Launched
			return openPage(cmd.Context(), a, o, noBrowser)
		},
	}
	cmd.Flags().Uint16Var(&o.Port, "port", 0, "`port` to serve on; default: any free one")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only print the address")
	cmd.Flags().BoolVar(&o.Launched, "launch", false, "as a double-click does: use the app that is running, and keep an error on the screen")
	cmd.Flags().StringVar(&o.LAN, "lan", "", "let your phone in; --lan=`IP` chooses among this computer's addresses")
	cmd.Flags().Lookup("lan").NoOptDefVal = site.AnyLAN
	return cmd
}

func openPage(ctx context.Context, a *cli.App, o web.Options, noBrowser bool) error {
	browser.Stdout = nil
	browser.Stderr = nil
	return web.Serve(ctx, &a.Account, o, func(at site.Addresses) error {
		if err := a.Print(pageAddresses(at)); err != nil || noBrowser {
			return err
		}
		if !at.Reused {
			go browser.OpenURL(at.Ticket) // it may last as long as the browser; if it fails, the address is printed
		} else if err := browser.OpenURL(at.Ticket); err != nil {
			return fmt.Errorf("no browser opened (%w); copy the address above into one", err)
		}
		return nil
	})
}

type pageAddresses site.Addresses

func (r pageAddresses) Text(w io.Writer) {
	fmt.Fprintf(w, "Your app: %s\n", r.Computer)
	if r.Reused {
		fmt.Fprintln(w, "It was running already.")
		return
	}
	if code, err := look.QRText(r.Phone); r.Phone != "" && err == nil {
		fmt.Fprintf(w, "For your phone: %s\n%s", r.Phone, code)
		fmt.Fprintf(w, "The phone will warn of an unknown certificate. Go on only if its SHA-256 is\n  %s\n", r.Fingerprint)
	} else {
		fmt.Fprintln(w, "To let your phone in, start it with 'custody open --lan'.")
	}
	fmt.Fprintln(w, "Leave this window open. Quit, under Settings, or Ctrl-C closes the app.")
}
