package admin

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/login"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// recovery is one run of 'custody recover'. It saves the new key, adds it, installs it, and revokes the others
// last, so it may stop anywhere. The next run revokes the key that this one added.
type recovery struct {
	*cli.App
	revocation
	keep       []string
	workFactor int

	sheet   Sheet
	key     sign.PrivateKey // from the sheet
	party   ledger.PartyID
	genesis []byte
	client  *client.Client
	author  *client.Author // with the recovery key
}

// Recover is 'custody recover'.
func Recover(a *cli.App) *cobra.Command {
	r := &recovery{App: a}
	cmd := &cobra.Command{
		Use:   "recover [SHEET]",
		Short: "Trade again after a forgotten passphrase or a lost computer, with the recovery sheet",
		Long: `Get your business back with the recovery sheet. Type in what it asks for from the sheet, or
name a file with the sheet's text. You choose a new passphrase, this computer gets a new
key, and all your other keys are revoked, so that a lost computer can neither sign nor read.
The sheet stays valid. A separate party id has a sheet of its own: recover it second, with --discreet.

Your goods are on the ledger. Prices, names and pictures were in the private book: it
stays if it is on this computer, and 'custody book merge FILE' brings a copy back.

` + revocationHelp,
		RunE: func(cmd *cobra.Command, args []string) error { return r.run(cmd.Context(), args) },
	}
	cmd.Flags().StringSliceVar(&r.keep, "keep", nil, "`key` ids of computers that you still have, as 'custody computer list' shows them there")
	r.addFlags(cmd)
	cli.WorkFactorFlag(cmd, &r.workFactor)
	return cli.Everyday(cmd)
}

func (r *recovery) run(ctx context.Context, args []string) error {
	if err := r.readSheet(args); err != nil {
		return err
	}
	if err := r.findLedger(ctx); err != nil {
		return err
	}
	reason, err := r.confirm(r.App, custodyv1.RevokeReason_REVOKE_REASON_LOST,
		"This makes a new key here, and revokes those of all your computers that --keep does not name. Go on?")
	if err != nil {
		return err
	}
	key, file, err := newKey(r.App, r.party, keyfile.ReferenceSecretOf(r.key), r.workFactor)
	if err != nil {
		return err
	}
	if err := r.connect(key.Private); err != nil {
		return err
	}
	defer r.client.Close()
	staged, err := r.stage(file)
	if err != nil {
		return unfinished(err, "The new key could not be saved, so nothing has changed. Make room or allow writing there.")
	}
	if err := r.addKey(ctx, key.Private); err != nil {
		_ = os.Remove(staged) // the next run overwrites it otherwise
		return err
	}
	result := &recovered{Party: r.party.String(), Key: ledger.KeyIDText(key.Private.Public().ID())}
	r.keep = append(r.keep, result.Key)
	view, _, err := r.lostKeys(ctx)
	if err == nil {
		err = r.install(view, file, result)
	}
	if err != nil {
		return unfinished(err, "The recovery is not finished, and no key was revoked.")
	}
	_ = os.Remove(staged) // only a copy by now
	r.KeepOpen(key)
	if err := r.revokeOthers(ctx, reason, result); err != nil {
		return unfinished(err, "The new key is saved, but old keys may still work.")
	}
	return r.Print(result)
}

func unfinished(err error, state string) error {
	return &cli.ExitError{Code: cli.ExitCode(err), Err: err, Hint: state + " Run the same 'custody recover' again; that is always safe."}
}

// stage saves the new key before the ledger learns of it, and returns the path. The old key file stays in place
// until the new key works.
func (r *recovery) stage(keyFile []byte) (string, error) {
	path := r.KeyPath
	if !r.keepsNamedFile() && (r.Profile == nil || r.Profile.Party != r.party) {
		folder, err := r.Home()
		if err != nil {
			return "", err
		}
		path = filepath.Join(folder, r.party.String()+".key")
	}
	path += ".recovering"
	return path, account.SaveFile(path, keyFile)
}

// connect logs in with the new key: nodes take no login of a recovery key.
func (r *recovery) connect(key sign.PrivateKey) error {
	certificate, err := login.New(ledger.GenesisID(r.genesis), r.party, key, r.Now().Add(time.Hour), r.Random)
	if err != nil {
		return err
	}
	members, err := r.FindMembers(r.Context(), r.genesis, withNodesOf(r.MembersOf(r.genesis), slices.Concat(r.Nodes, r.sheet.Nodes)))
	if err != nil {
		return err
	}
	addresses := r.Nodes
	if len(addresses) == 0 {
		addresses = withNodesOf(members, r.sheet.Nodes)
	}
	r.client, err = client.New(client.Config{
		Genesis: r.genesis, Members: members.Proof, Addresses: addresses, Patience: r.Timeout,
		Login: func(context.Context) (*tls.Certificate, error) { return &certificate, nil },
	})
	return err
}

// lostKeys gives the keys to revoke.
func (r *recovery) lostKeys(ctx context.Context) (view *custodyv1.PartyView, lost []sign.KeyID, err error) {
	response, err := r.client.GetParty(ctx, r.party, client.Linearizable)
	if err != nil {
		return nil, nil, err
	}
	kept := 0
	for _, k := range response.Party.Keys {
		var id sign.KeyID
		copy(id[:], k.KeyId)
		if slices.ContainsFunc(r.keep, func(typed string) bool { return namesKey(typed, id) }) {
			kept++
		} else if !k.Recovery {
			lost = append(lost, id)
		}
	}
	if kept != len(r.keep) {
		return nil, nil, errors.New("a key that is to be kept is not one of your business; check --keep with 'custody computer list' on the other computer")
	}
	return response.Party, lost, nil
}

// revokeRoundsMax ends a race with a thief who goes on adding keys.
const revokeRoundsMax = 10

func (r *recovery) revokeOthers(ctx context.Context, reason custodyv1.RevokeReason, result *recovered) error {
	for range revokeRoundsMax {
		_, lost, err := r.lostKeys(ctx)
		if len(lost) == 0 {
			return err
		}
		for _, id := range lost {
			event, err := r.author.KeyRevoke(id, reason)
			if err == nil {
				_, err = r.client.Append(ctx, event)
			}
			if err != nil && !errors.Is(err, &client.Refused{Reason: ledger.KeyRevokedAlready}) {
				return err
			}
			result.Revoked = append(result.Revoked, ledger.KeyIDText(id))
		}
	}
	return errors.New("somebody keeps adding keys to your business; call your association at once")
}

func (r *recovery) addKey(ctx context.Context, key sign.PrivateKey) (err error) {
	r.author, err = client.NewAuthor(client.AuthorConfig{Ledger: r.client.LedgerID(), Party: r.party, Key: r.key, Now: r.Now, Random: r.Random})
	if err != nil {
		return err
	}
	unsigned, err := r.author.KeyAdd(key.Public(), ledger.ScopesAll)
	if err != nil {
		return err
	}
	event, err := finish(unsigned, key)
	if err != nil {
		return err
	}
	if _, err = r.client.Append(ctx, event); err == nil {
		_, _ = r.client.Status(ctx) // it tells where the nodes are now
	}
	if errors.Is(err, client.ErrRefused) {
		return &cli.ExitError{Code: cli.ExitRefused, Err: err, Hint: "Check that recovery key and party id are from the same sheet. If they are, call your association."}
	}
	return err
}

// install puts the key where commands will look for it, and sets the old file aside.
func (r *recovery) install(view *custodyv1.PartyView, keyFile []byte, result *recovered) error {
	if err := r.choosePlace(view); err != nil {
		return err
	}
	if err := backUpKey(r.KeyPath); err != nil {
		return err
	}
	if err := account.SaveFile(r.KeyPath, keyFile); err != nil {
		return err
	}
	if err := r.selectProfile(); err != nil {
		return err
	}
	result.KeyFile, result.BookKept = r.KeyPath, r.BookPath() != ""
	if result.BookKept {
		return nil
	}
	b, err := r.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	return b.SetBusiness(book.Business{Name: r.sheet.Business, Country: view.Country})
}

// backUpKey copies a key file that is about to be replaced. Moving it would leave no key if the next write failed.
func backUpKey(path string) error {
	old, err := keyfile.Read(path)
	if err != nil {
		return nil // there is no usable key to keep
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return account.SaveFile(fmt.Sprintf("%s.replaced-%.8s", path, ledger.KeyIDText(old.Public.ID())), content)
}

// keepsNamedFile reports whether the new key goes to a file that the user named, and that is no other party's.
func (r *recovery) keepsNamedFile() bool {
	if r.KeyPath == "" || r.Profile != nil || r.GenesisPath == "" {
		return false
	}
	old, err := keyfile.Read(r.KeyPath)
	return errors.Is(err, fs.ErrNotExist) || err == nil && old.Party == r.party
}

// choosePlace finds or makes the party's profile, unless the key goes to a named file.
func (r *recovery) choosePlace(view *custodyv1.PartyView) error {
	if r.keepsNamedFile() {
		return nil
	}
	folder, err := r.Home()
	if err != nil {
		return err
	}
	profiles, err := account.ListProfiles(folder)
	if err = cmp.Or(err, stayChosen(folder)); err != nil {
		return err
	}
	at := slices.IndexFunc(profiles, func(p *account.Profile) bool {
		old, err := keyfile.Read(p.KeyPath())
		return p.Party == r.party || err == nil && old.Party == r.party
	})
	own := &account.Profile{Party: r.party, Association: r.sponsor(view)}
	if r.Discreet && r.Profile != nil {
		own.DiscreetOf = cmp.Or(r.Profile.DiscreetOf, r.Profile.Name)
	}
	if at >= 0 {
		own = profiles[at]
	} else if own, err = newProfile(folder, r.sheet.Business, *own, r.genesis); err != nil {
		return err
	}
	r.Use(own)
	return nil
}

// selectProfile makes later commands use the recovered profile, which must have its key by now.
func (r *recovery) selectProfile() error {
	own := r.Profile
	if own == nil {
		return nil
	}
	folder, err := r.Home()
	if err != nil {
		return err
	}
	nodes := account.LoadNodes(folder, r.client.LedgerID())
	nodes.Known = r.client.Learned()
	err = errors.Join(account.SaveNodes(folder, r.client.LedgerID(), nodes), endJoining(folder, r.party))
	if own.DiscreetOf != "" { // the usual party stays the chosen one
		return err
	}
	return cmp.Or(err, account.UseProfile(folder, own.Name))
}

// endJoining drops what 'custody join --no-wait' left, which has the old key.
func endJoining(folder string, party ledger.PartyID) error {
	joining, err := all(folder)
	for _, p := range joining {
		if p.request.Party == party {
			err = os.Remove(p.path)
		}
	}
	return err
}

func (r *recovery) sponsor(view *custodyv1.PartyView) string {
	for _, m := range view.Memberships {
		if association, ok := r.client.Members().Association(format.Party(m.Association)); ok {
			return association.Name
		}
	}
	return ""
}

type recovered struct {
	Party    string   `json:"party"`
	Key      string   `json:"key_id"`
	KeyFile  string   `json:"key_file"`
	Revoked  []string `json:"revoked"`
	BookKept bool     `json:"book_kept"`
}

func (r *recovered) Text(w io.Writer) {
	fmt.Fprintf(w, "You can trade again. Revoked: %s. The new key is in %s.\n", telling.Count(len(r.Revoked), "old key"), r.KeyFile)
	if !r.BookKept {
		fmt.Fprintln(w, "Prices and names were in your private book: 'custody book merge FILE' brings a copy back,\nand so does importing your stock list again.")
	}
	fmt.Fprintln(w, "Check with 'custody' and 'custody list' that nobody sent anything in your name. Put the sheet back in the safe.")
}
