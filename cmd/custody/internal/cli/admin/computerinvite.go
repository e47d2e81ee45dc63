package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
)

const computerInvitationValid = 7 * 24 * time.Hour

// computerInvitation is what a second computer needs to make its key. It holds none.
type computerInvitation struct {
	Name, Association, DiscreetOf string
	Genesis, Members              []byte
	Nodes                         account.Nodes
	Party                         ledger.PartyID
	Inviter                       string // the key that will countersign
	Scopes                        ledger.Scopes
	Expires                       time.Time
	Secret                        []byte // keyfile.Key.ReferenceSecret
	Book                          []byte // a copy, as 'custody book merge' writes it
}

// expected is what the first computer keeps of an invitation until it is answered.
type expected struct {
	Name, Code string
	Scopes     ledger.Scopes
	Expires    time.Time
}

func expectedDir(folder string) string { return filepath.Join(folder, "computers") }

// rights are the usual sets of scopes.
var rights = map[string]ledger.Scopes{
	"clerk":   ledger.ScopesAll &^ ledger.ScopeAdminister,
	"counter": ledger.ScopeReceive | ledger.ScopeHandOver | ledger.ScopePassTitle,
}

func inviteComputerCommand(a *cli.App) *cobra.Command {
	var may string
	cmd := &cobra.Command{
		Use:     "invite NAME FILE",
		Short:   "Write an invitation for a second computer or a clerk, with a copy of your private book",
		Example: "  custody computer invite Counter counter.invitation --may counter",
		RunE: func(cmd *cobra.Command, args []string) error {
			scopes, _ := ledger.ParseScopes(may)
			if scopes = cmp.Or(rights[may], scopes); scopes == 0 {
				return cli.Usage(cmd, "--may %q: expected clerk, counter, all, or some of %s", may, ledger.ScopesAll)
			}
			if err := cli.MustBeNew(args[1]); err != nil {
				return err
			}
			return inviteComputer(a, expected{Name: words.OneLine(args[0]), Scopes: scopes, Expires: a.Now().Add(computerInvitationValid)}, args[1])
		},
	}
	cmd.Flags().StringVar(&may, "may", "clerk", "its `rights`: clerk (all but managing keys), counter (receive, send and sell), all, or some of "+ledger.ScopesAll.String())
	cli.FlagAliases(cmd, "may", "scopes", "rights")
	return cmd
}

func inviteComputer(a *cli.App, e expected, path string) error {
	folder, err := a.Home()
	if err != nil {
		return err
	}
	i, err := newComputerInvitation(a, folder, e)
	if err != nil {
		return err
	}
	var random ledger.PartyID
	if _, err := io.ReadFull(a.Random, random[:]); err != nil {
		return err
	}
	e.Code = enroll.PartyWords(random)
	if err := account.SaveRecord(expectedDir(folder), e); err != nil {
		return err
	}
	if err := writeSealed(path, e.Code, i); err != nil {
		return err
	}
	return a.Print(computerInvited{path, e.Code})
}

func newComputerInvitation(a *cli.App, folder string, e expected) (*computerInvitation, error) {
	b, err := a.Book()
	if err != nil {
		return nil, err
	}
	defer b.Close()
	key, err := a.OpenKey()
	if err != nil {
		return nil, err
	}
	i := &computerInvitation{
		Name: e.Name, Scopes: e.Scopes, Expires: e.Expires, Nodes: account.LoadNodes(folder, b.Ledger),
		Party: b.Party, Inviter: ledger.KeyText(key.Private.Public()), Secret: key.ReferenceSecret,
	}
	if a.Profile != nil {
		i.Association, i.DiscreetOf = a.Profile.Association, a.Profile.DiscreetOf
	}
	var copied bytes.Buffer
	if err := b.WriteCopy(&copied, book.Shared(i.Secret)); err != nil {
		return nil, err
	}
	i.Book = copied.Bytes()
	if i.Genesis, _, err = a.Genesis(); err == nil {
		i.Members = a.MembersOf(i.Genesis).Proof
	}
	return i, err
}

type computerInvited struct {
	File string `json:"file"`
	Code string `json:"code"`
}

func (r computerInvited) Text(w io.Writer) {
	fmt.Fprintf(w, `Take the file to the other computer within 7 days, and type there:

    custody join %s

It asks for these words. They open your private book, so do not send them with the file:

    %s
`, words.Quote(filepath.Base(r.File)), r.Code)
}
