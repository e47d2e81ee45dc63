// Package web is 'custody open': the shop's day in a browser. It shows the private book,
// and turns each form into a command line that the program's own commands run. See docs/dealer/page.md.
package web

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// startPatience is how long the start waits for a node if the book has a copy to show.
const startPatience = 2 * time.Second

type options struct {
	port      uint16
	lan       string
	noBrowser bool
}

// Command is 'custody open'. commands gives all commands of the program.
func Command(a *cli.App, commands func(*cli.App) []*cobra.Command) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "open",
		Short: "Open your shop's page in the browser",
		Long: `Open your shop's page: what is waiting, what is out, your stock and your sales, with
buttons to sell, send, import and print. It runs on this computer until Ctrl-C. Its
address is new each time and works like a password. Your key never leaves the computer.

With --lan, a QR code lets your phone in over the shop's Wi-Fi. The phone can look and
prepare; whatever is signed or changed, you confirm on this computer.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return open(cmd.Context(), a, o, newRunner(a, cmd.InheritedFlags(), commands))
		},
	}
	cmd.Flags().Uint16Var(&o.port, "port", 0, "`port` to serve on; default: any free one")
	cmd.Flags().BoolVar(&o.noBrowser, "no-browser", false, "only print the address")
	cmd.Flags().StringVar(&o.lan, "lan", "", "let your phone in; --lan=`IP` chooses among this computer's addresses")
	cmd.Flags().Lookup("lan").NoOptDefVal = anyLAN
	return cli.Everyday(cmd)
}

// newRunner runs command lines for the same business as this command, each with an App of its own.
func newRunner(a *cli.App, global *pflag.FlagSet, commands func(*cli.App) []*cobra.Command) runner {
	var flags []string
	global.VisitAll(func(f *pflag.Flag) {
		if f.Changed && f.Name != "output" && f.Name != "node" {
			flags = append(flags, "--"+f.Name+"="+f.Value.String())
		}
	})
	for _, node := range a.Nodes {
		flags = append(flags, "--node="+node)
	}
	if a.Profile != nil && !a.Discreet { // another one may become the default while the page is open
		flags = append(flags, "--profile="+a.Profile.Name)
	}
	return func(ctx context.Context, j *job, args []string) int {
		own := &cli.App{
			In: strings.NewReader(""), Out: j, Err: j, Asker: j.askText,
			Account: account.Account{
				Now: a.Now, Random: a.Random, Env: a.Env, AgentCommand: a.AgentCommand,
				Prompt: func(string) ([]byte, error) { return j.askPassphrase(ctx) },
			},
		}
		return own.Run(ctx, slices.Concat(flags, args), commands(own)...)
	}
}

func open(ctx context.Context, a *cli.App, o options, run runner) error {
	own, err := openShop(ctx, a)
	if err != nil {
		return err
	}
	s := newServer(ctx, a, own, run)
	defer s.close()
	computer, err := s.listen(netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), o.port), nil)
	if err != nil {
		return err
	}
	s.addresses.Computer = computer.address()
	if o.lan != "" {
		if err := s.listenForPhone(o.lan, o.port); err != nil {
			return err
		}
	}
	if err := a.Print(s.addresses); err != nil {
		return err
	}
	s.serve()
	if !o.noBrowser {
		browser.Stdout, browser.Stderr = nil, nil
		go browser.OpenURL(computer.origin + computer.ticket) // it may last as long as the browser; if it fails, the address is printed
	}
	<-ctx.Done()
	return nil
}

// openShop asks on the terminal for a passphrase, if reading needs one. Later, only the page asks.
func openShop(ctx context.Context, a *cli.App) (*dealer.Service, error) {
	s, err := a.OwnShop()
	if err != nil {
		return nil, err
	}
	size, err := s.Book.Synced()
	if err != nil {
		return nil, err
	}
	if size > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, startPatience)
		defer cancel()
	}
	_ = s.Sync(ctx) // the page tries again, and says what is wrong
	a.Prompt = func(string) ([]byte, error) { return nil, keyfile.ErrNoTerminal }
	_, err = s.Stock(dealer.Query{Limit: 1}) // so that the first page finds the stock in memory
	return s, err
}

// addresses is what the command prints.
type addresses struct {
	Computer    string `json:"address"`
	Phone       string `json:"phone_address,omitempty"`
	Fingerprint string `json:"certificate_sha256,omitempty"`
}

func (r addresses) Text(w io.Writer) {
	fmt.Fprintf(w, "Your page: %s\n", r.Computer)
	if code, err := look.QRText(r.Phone); r.Phone != "" && err == nil {
		fmt.Fprintf(w, "For your phone: %s\n%s", r.Phone, code)
		fmt.Fprintf(w, "The phone will warn of an unknown certificate. Go on only if its SHA-256 is\n  %s\n", r.Fingerprint)
	}
	fmt.Fprintln(w, "Leave this window open. Ctrl-C closes the page.")
}
