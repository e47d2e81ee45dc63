package admin

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func requestCommand(a *cli.App) *cobra.Command {
	flags := requestFlags{role: custodyv1.Role_ROLE_DEALER}
	cmd := &cobra.Command{
		Use:   "request FILE --name NAME --country BE --association NAME --key FILE",
		Short: "Make your keys and the request by which an association admits you",
		Long: `Make your first signing key (--key, an encrypted file) and your recovery key
(printed once, for paper), and write the request that an association of the
ledger admits you by. The ledger gets only a salted hash of your legal name; the
association that you send the request to reads it.

A key file that already exists and names no other party is used as it is.`,
		RunE: func(cmd *cobra.Command, args []string) error { return requestAdmission(a, cmd, args[0], flags) },
	}
	f := cmd.Flags()
	f.StringVar(&flags.name, "name", "", "your legal name, as in the trade register")
	f.StringVar(&flags.country, "country", "", "where you are registered, ISO 3166-1 `code` such as BE")
	f.StringVar(&flags.association, "association", "", "the association that admits you: its name or party id")
	f.StringVar(&flags.scopes, "scopes", "all", "what the first key may do; must include administer")
	f.DurationVar(&flags.validFor, "valid-for", 30*24*time.Hour, "how long the association has for its answer")
	cli.Choice(cmd, &flags.role, "role", "what you do in the trade")
	cli.Require(cmd, "name", "country", "association")
	cli.WorkFactorFlag(cmd, &flags.workFactor)
	return cmd
}

// requested is what a new dealer has to keep and to send.
type requested struct {
	Request     string `json:"request"`
	Party       string `json:"party"`
	KeyFile     string `json:"key_file"`
	KeyID       string `json:"key_id"`
	RecoveryKey string `json:"recovery_key"` // on paper; shown this once
	RecoveryID  string `json:"recovery_key_id"`
	Association string `json:"association"`
	NotAfter    uint64 `json:"not_after_ms"`
	Words       string `json:"party_words"`
	sheet       Sheet
}

func (r *requested) Text(w io.Writer) {
	fmt.Fprintf(w, `Write this recovery key on paper now. It is shown this once and stored nowhere:

    %s

It gives your party back to you when every other key is lost or stolen. Copy these lines too,
down to the nodes: 'custody recover' asks for them.

  party id       %s
%s  first key      %s in %s
  recovery key   %s
  request        %s

Send the file %s to %s. It holds your legal name and
no secret; it can be admitted until %s.
Read these words to it by telephone; they stand for your party id:

    %s
`, r.RecoveryKey, r.Party, r.sheet.Whereabouts(), r.KeyID, r.KeyFile, r.RecoveryID, r.Request, r.Request, r.Association, telling.Moment(r.NotAfter), r.Words)
}

type requestFlags struct {
	name, country, scopes, association string
	role                               custodyv1.Role
	validFor                           time.Duration
	workFactor                         int
}

func requestAdmission(a *cli.App, cmd *cobra.Command, path string, flags requestFlags) error {
	scopes, ok := ledger.ParseScopes(flags.scopes)
	switch {
	case !ok || !scopes.Has(ledger.ScopeAdminister):
		return cli.Usage(cmd, "--scopes %q: expected all, or administer and others of %s", flags.scopes, ledger.ScopesAll)
	case !ledger.IsCountry(flags.country):
		return cli.Usage(cmd, "--country %q: expected an ISO 3166-1 code of two letters such as BE", flags.country)
	case a.KeyPath == "":
		return cli.Usage(cmd, "no key file: say --key FILE, where your new key is to be kept")
	}
	genesisFile, genesis, err := a.Genesis()
	if err != nil {
		return err
	}
	if flags.role == custodyv1.Role_ROLE_AUDITOR {
		if err := a.NeedVersion2(a.Context(), "the role auditor"); err != nil {
			return err
		}
	}
	association, err := a.Association(a.Context(), flags.association)
	if err != nil {
		return err
	}
	if err := cli.MustBeNew(path); err != nil {
		return err
	}
	recovery, err := sign.GenerateKey(a.Random)
	if err != nil {
		return err
	}
	key, err := firstKey(a, keyfile.ReferenceSecretOf(recovery), flags.workFactor)
	if err != nil {
		return err
	}
	b, checked, err := enroll.NewRequest(client.AdmissionConfig{
		Ledger:      ledger.GenesisID(genesisFile),
		Association: association.ID,
		Governance:  association.Keys[0],
		Applicant:   client.Applicant{Scopes: scopes, Country: flags.country, Role: flags.role},
		Now:         a.Now(), Random: a.Random, NotAfter: flags.validFor,
	}, strings.TrimSpace(flags.name), key.Private, recovery)
	if err != nil {
		return err
	}
	if err := keyfile.WriteNew(path, b, 0o644); err != nil {
		return err
	}
	if err := rememberBusiness(a, checked, association.Name, genesisFile); err != nil {
		a.Warn(fmt.Errorf("your name and ledger could not be noted for later commands: %w", err))
	}
	return a.Print(&requested{
		Words: enroll.PartyWords(checked.Party), sheet: NewSheet(checked, "", genesis.Name, a.MembersOf(genesisFile), association.Name),
		Request: path, Party: checked.Party.String(), KeyFile: a.KeyPath, KeyID: ledger.KeyIDText(checked.First.ID()),
		RecoveryKey: enroll.EncodePaperKey(recovery), RecoveryID: ledger.KeyIDText(recovery.Public().ID()),
		Association: association.Name, NotAfter: checked.NotAfter,
	})
}

// firstKey makes the key file, or takes the one that is there. The key names the party it founds
// from the start, and a new party's secret is one that the recovery key gives back.
func firstKey(a *cli.App, secret []byte, workFactor int) (key keyfile.Key, err error) {
	var passphrase []byte
	write := keyfile.Create
	if _, err = os.Lstat(a.KeyPath); err == nil {
		write = keyfile.Replace
		key, passphrase, err = unclaimedKey(a)
	} else if key.Private, err = sign.GenerateKey(a.Random); err == nil {
		passphrase, err = keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
	}
	if err != nil {
		return key, err
	}
	if key.Party == (ledger.PartyID{}) {
		key.Party, key.ReferenceSecret = ledger.NewPartyID(key.Private.Public().ID()), secret
	}
	return key, write(a.KeyPath, key, passphrase, keyfile.Options{WorkFactor: workFactor})
}

func unclaimedKey(a *cli.App) (key keyfile.Key, passphrase []byte, err error) {
	file, err := account.ReadKeyFile(a.KeyPath)
	if err != nil {
		return key, nil, err
	}
	if file.Party != (ledger.PartyID{}) && file.Party != ledger.NewPartyID(file.Public.ID()) {
		return key, nil, fmt.Errorf("%s is a key of party %s already; name a new file", a.KeyPath, file.Party)
	}
	if passphrase, err = keyfile.Passphrase(a.PassphrasePath, a.Prompt); err == nil {
		key, err = file.Open(passphrase)
	}
	return key, passphrase, err
}

// rememberBusiness does what a profile does for those who join by an invitation.
func rememberBusiness(a *cli.App, r *enroll.Request, association string, genesis []byte) error {
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	return cmp.Or(
		b.SetBusiness(book.Business{Name: r.LegalName.Value, Country: r.Admit.Country}),
		b.SetNote(book.Association, r.Party.String(), association),
		keyfile.Write(a.KeyPath+account.GenesisSuffix, genesis, 0o644),
	)
}
