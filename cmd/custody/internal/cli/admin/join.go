package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type joinFlags struct {
	name, country, sheet string
	code                 string
	cards                []dealer.Card // that came with the invitation
	role                 custodyv1.Role
	noWait               bool
	workFactor           int
}

// Join is 'custody join'.
func Join(a *cli.App) *cobra.Command {
	var f joinFlags
	cmd := &cobra.Command{
		Use:   "join [LINK or FILE]",
		Short: "Join a ledger with the invitation that your association sent",
		Long: `Join a ledger with the invitation that your association sent: its link, or a file
with the e-mail. You are asked for your legal name, your country and a new
passphrase. Then your association compares four words with you by telephone, and
admits you. No other command needs to know more.

If you are interrupted, 'custody join' goes on, with the same keys.

A second computer joins with the file that 'custody computer invite' wrote on the first.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return join(a, cmd, strings.Join(args, " "), f) },
	}
	cmd.Flags().StringVar(&f.name, "name", "", "your legal name, as in the trade register")
	cmd.Flags().StringVar(&f.country, "country", "", "where you are registered, such as Belgium or BE")
	cmd.Flags().StringVar(&f.sheet, "sheet", "", "`file` for your recovery sheet; default: recovery-NAME.txt in this folder")
	cmd.Flags().BoolVar(&f.noWait, "no-wait", false, "do not wait until you are admitted")
	cmd.Flags().StringVar(&f.code, "code", "", "for a second computer: the eight `words` that the first one showed; default: ask")
	cli.WorkFactorFlag(cmd, &f.workFactor)
	cli.Choice(cmd, &f.role, "role", "what you do in the trade, by default as invited or else dealer")
	return cmd
}

func join(a *cli.App, cmd *cobra.Command, argument string, f joinFlags) error {
	folder, err := a.Home()
	if err != nil {
		return err
	}
	if isSealed(argument) {
		return joinComputer(a, folder, argument, f)
	}
	f.cards = cli.ReadCards(argument)
	known, err := all(folder)
	if err != nil {
		return err
	}
	var p *pending
	if argument == "" {
		p, err = only(cmd, known)
	} else {
		p, err = pendingFor(cmd.Context(), a, folder, argument, known, f)
	}
	if err != nil {
		return err
	}
	if err = goOn(cmd.Context(), a, folder, p, f); err != nil && cmd.Context().Err() != nil {
		return &cli.ExitError{Code: cli.ExitLocal, Err: errors.New("stopped before you were admitted"), Hint: "Nothing is lost: 'custody join' goes on."}
	}
	return err
}

// only gives the business that 'custody join' alone goes on with.
func only(cmd *cobra.Command, known []*pending) (*pending, error) {
	switch len(known) {
	case 0:
		return nil, cli.Usage(cmd, "which invitation? Give its link, which begins with custody-join:, or the file that your association sent")
	case 1:
		return known[0], nil
	}
	var names []string
	for _, p := range known {
		names = append(names, p.request.LegalName.Value)
	}
	return nil, cli.Usage(cmd, "several businesses are joining here: %s; give the invitation of the one that you mean", telling.List(names, "and"))
}

// pendingFor goes on with the business of an invitation, or begins with a new one.
func pendingFor(ctx context.Context, a *cli.App, folder, argument string, known []*pending, f joinFlags) (*pending, error) {
	i, err := readInvitation(argument)
	if err != nil {
		return nil, err
	}
	for _, p := range known {
		if p.invitation.Code == i.Code {
			return p, nil
		}
	}
	return begin(ctx, a, folder, i, known, f)
}

// readInvitation takes a link, or a file with one.
func readInvitation(argument string) (*enroll.Invitation, error) {
	i, err := enroll.ReadInvitation(argument)
	if !errors.Is(err, enroll.ErrNoInvitation) {
		return i, err
	}
	text, fileErr := keyfile.ReadLimited(argument, parse.EmailBytesMax)
	switch {
	case errors.Is(fileErr, os.ErrNotExist):
		return nil, fmt.Errorf("%.80q is neither an invitation, whose link begins with custody-join:, nor a file", argument)
	case fileErr != nil:
		return nil, fileErr
	}
	if i, err = enroll.ReadInvitation(string(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", argument, err)
	}
	return i, nil
}

func nodeOf(a *cli.App, i *enroll.Invitation) (*client.JoinNode, error) {
	return client.NewJoinNode(client.JoinConfig{TLSKey: i.TLSKey, Addresses: i.Addresses, Patience: a.Timeout, UserAgent: "custody"})
}

// joined is what became of it.
type joined struct {
	State       string `json:"state"` // requested or admitted
	Name        string `json:"name"`
	Party       string `json:"party"`
	Association string `json:"association"`
	Words       string `json:"words,omitempty"`
	Profile     string `json:"profile"`
	Sheet       string `json:"sheet"`
	RecoveryKey string `json:"recovery_key,omitempty"` // shown until it was once
	several     bool
}

func (r *joined) Text(w io.Writer) {
	if r.State == "admitted" {
		fmt.Fprintf(w, "%s is admitted by %s. Your party id is %s.\n", r.Name, r.Association, r.Party)
		if r.several {
			fmt.Fprintf(w, "Several businesses use this computer; 'custody profile use %s' has commands act for this one.\n", r.Profile)
		}
		fmt.Fprintln(w, "Next: 'custody import LIST.csv' or 'custody register' puts your stock on the ledger.")
		fmt.Fprintln(w, "'custody card' prints a line for your partners, so that they can call you by name.")
		return
	}
	fmt.Fprintf(w, `
%s has your request. Read these four words to it by telephone, on a number
that you know from elsewhere:

    %s

It admits you if it sees the same words.
`, r.Association, r.Words)
}

// goOn does what is left, all of it again if need be.
func goOn(ctx context.Context, a *cli.App, folder string, p *pending, f joinFlags) error {
	if f.sheet != "" && p.Recovery != "" {
		p.Sheet = f.sheet
	}
	own, err := settle(folder, p)
	if err != nil {
		return err
	}
	result := &joined{
		State: "requested", Name: p.request.LegalName.Value, Party: p.request.Party.String(), Association: p.association(),
		Profile: p.Profile, Sheet: p.Sheet, RecoveryKey: p.Recovery,
	}
	if err := showSheet(a, p); err != nil {
		return err
	}
	a.Use(own)
	if err := fillBook(a, p); err != nil {
		return err
	}
	if p.key != nil {
		a.KeepOpen(*p.key)
	}
	w, err := newWait(a, p)
	if err != nil {
		return err
	}
	defer w.node.Close()
	admitted, err := w.admitted(ctx)
	if err != nil && !errors.Is(err, client.ErrUnreachable) {
		return err
	}
	if !admitted {
		if result.Words, err = ask(ctx, w.node, p); err != nil {
			return err
		}
		if a.Output == "text" || f.noWait {
			if err := a.Print(result); err != nil {
				return err
			}
		} else {
			fmt.Fprintf(a.Err, "The four words: %s\n", result.Words)
		}
		if f.noWait {
			if a.Output == "text" {
				fmt.Fprintln(a.Out, "After that, every command works. 'custody join' tells whether you are admitted.")
			}
			return nil
		}
		fmt.Fprintln(a.Err, "Waiting until you are admitted. You may stop this with Ctrl-C: 'custody join' goes on.")
		if err := w.until(ctx); err != nil {
			return err
		}
	}
	own.Party = p.request.Party
	if err := errors.Join(own.Save(), os.Remove(p.path)); err != nil {
		return err
	}
	others, err := account.ListProfiles(folder)
	result.State, result.several = "admitted", len(others) > 1 && p.DiscreetOf == ""
	return errors.Join(err, a.Print(result))
}

// ask hands the request over, and gives the words.
func ask(ctx context.Context, n *client.JoinNode, p *pending) (string, error) {
	if p.NodeRandom == nil {
		said, err := n.Bind(ctx, p.invitation.Code[:], client.JoinCommitment(p.Request, p.random()))
		if err != nil {
			return "", err
		}
		p.NodeRandom = said[:]
		if err := p.save(); err != nil {
			return "", err
		}
	}
	if err := n.Use(ctx, p.invitation.Code[:], p.Request, p.random()); err != nil {
		return "", err
	}
	found, err := n.Invitation(ctx, p.invitation.Code[:])
	if err != nil {
		return "", err
	}
	if err := refused(found); err != nil {
		return "", err
	}
	return enroll.SpokenWords(client.JoinHash(p.Request, p.random(), [client.JoinRandomBytes]byte(p.NodeRandom))), nil
}
