package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Computer is 'custody computer'.
func Computer(a *cli.App) *cobra.Command {
	cmd := cli.Group("computer", "Let a second computer or a clerk in, with its own key and rights",
		inviteComputerCommand(a),
		a.ShopCommand("admit FILE", "Let an invited computer in, by the answer that 'custody join' wrote there", admitComputer),
		a.ShopCommand("list", "List the keys that sign for your business", listComputers),
		removeComputerCommand(a),
	)
	cmd.Aliases = []string{"clerk"}
	return cli.Everyday(cmd)
}

func admitComputer(ctx context.Context, a *cli.App, s *dealer.Service, args []string) error {
	path := args[0]
	e, kept, answer, err := findExpected(a, path)
	if err != nil {
		return err
	}
	d, event, err := dealer.DecodeDraft(ledger.RulesVersionNewest, answer)
	if err != nil {
		return err
	}
	// The other computer wrote the event, and must get no more than it was invited to.
	body, _ := event.Body.(*custodyv1.KeyAdd)
	added, err := sign.ParsePublicKey(body.GetKey())
	if err != nil || ledger.Scopes(body.Scopes) != e.Scopes || event.Party != s.Book.Party || event.Ledger != s.Book.Ledger {
		return fmt.Errorf("%s asks for more than the invitation allows, so nothing was signed; make a new invitation", path)
	}
	key, err := a.OpenKey()
	if err != nil {
		return err
	}
	signed, err := finish(d, key.Private)
	if err = cmp.Or(err, s.Book.SetNote(book.ComputerName, ledger.KeyIDText(added.ID()), e.Name)); err != nil {
		return err
	}
	if _, err := s.Client.Append(ctx, signed); err != nil {
		return err
	}
	return cmp.Or(os.Remove(kept), a.Say("%s may now: %s.\n'custody book merge FILE', run on each computer in turn, keeps the private books alike.", e.Name, e.Scopes))
}

// findExpected finds the open invitation whose code opens an answer, and the file that it is kept in.
func findExpected(a *cli.App, path string) (e expected, kept string, answer []byte, err error) {
	folder, err := a.Home()
	if err != nil {
		return e, "", nil, err
	}
	entries, _ := os.ReadDir(expectedDir(folder))
	for _, entry := range entries {
		kept = filepath.Join(expectedDir(folder), entry.Name())
		if content, err := os.ReadFile(kept); err != nil || json.Unmarshal(content, &e) != nil || a.Now().After(e.Expires) {
			continue
		}
		if err := readSealed(path, e.Code, &answer); !errors.Is(err, errCode) {
			return e, kept, answer, err
		}
	}
	return e, "", nil, fmt.Errorf("%s answers no open invitation of this computer, each of which counts once; 'custody computer list' shows who is in, and 'custody computer invite' makes a new one", path)
}

type computer struct {
	Name string `json:"name,omitempty"`
	Key  string `json:"key_id"`
	May  string `json:"scopes"`
	This bool   `json:"this_computer,omitempty"`
	id   sign.KeyID
}

type computers []computer

func (all computers) Text(w io.Writer) {
	for _, c := range all {
		if c.This {
			c.Name = words.Join(", ", c.Name, "this computer")
		}
		fmt.Fprintf(w, "%s  %s may: %s\n", c.Key[:keyDigits], cmp.Or(c.Name, "another computer"), c.May)
	}
}

func readComputers(ctx context.Context, a *cli.App, s *dealer.Service) (all computers, err error) {
	own, err := a.KeyFile()
	if err != nil {
		return nil, err
	}
	response, err := s.Client.GetParty(ctx, s.Book.Party, client.Linearizable)
	for _, k := range response.GetParty().GetKeys() {
		c := computer{May: ledger.Scopes(k.Scopes).String()}
		if copy(c.id[:], k.KeyId); !k.Recovery && err == nil {
			c.Key, c.This = ledger.KeyIDText(c.id), c.id == own.Public.ID()
			c.Name, err = s.Book.Note(book.ComputerName, c.Key)
			all = append(all, c)
		}
	}
	return all, err
}

func listComputers(ctx context.Context, a *cli.App, s *dealer.Service, _ []string) error {
	return a.Show(readComputers(ctx, a, s))
}

const mergeFirst = `Prices and customers entered on that computer are in its own private book. If you still have it,
merge that first: run 'custody book merge FILE' there, then here.`

func removeComputerCommand(a *cli.App) *cobra.Command {
	r := &revocation{}
	cmd := a.ShopCommand("remove NAME", "Revoke the key of a computer or a clerk", r.removeComputer)
	cmd.Long = cmd.Short + ".\n\n" + mergeFirst + "\n\n" + revocationHelp
	r.addFlags(cmd)
	return cmd
}

func (r *revocation) removeComputer(ctx context.Context, a *cli.App, s *dealer.Service, args []string) error {
	name := args[0]
	all, err := readComputers(ctx, a, s)
	all = slices.DeleteFunc(all, func(c computer) bool {
		return c.This || name == "" || !strings.EqualFold(c.Name, name) && !namesKey(name, c.id)
	})
	if err != nil || len(all) != 1 {
		return cmp.Or(err, fmt.Errorf("%q fits %s; give a name or key of 'custody computer list'", name, telling.Count(len(all), "other computer")))
	}
	fmt.Fprintln(a.Err, mergeFirst)
	reason, err := r.confirm(a, custodyv1.RevokeReason_REVOKE_REASON_LEFT, "Remove "+name+"?")
	if err != nil {
		return err
	}
	if _, err := a.Submit(&custodyv1.KeyRevoke{KeyId: all[0].id[:], Reason: reason}, ""); err != nil {
		return err
	}
	return a.Say("%s can no longer sign or read for you. It still has its copy of the private book.", name)
}
