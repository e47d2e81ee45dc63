package admin

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// takeover is a request to replace all keys of a party through its association.
type takeover struct {
	*cli.App
	association, draft, newKey string
	business                   string
	with                       []string
	workFactor                 int
}

func (t *takeover) addFlags(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&t.association, "association", "", "`name` of an association that sponsors the party, or of any if those have left")
	cmd.Flags().StringVar(&t.newKey, "new-key", "", "new `file` for the party's new key")
	cli.DraftFlags(cmd, &t.draft, &t.with)
	cli.WorkFactorFlag(cmd, &t.workFactor)
	cli.Require(cmd, "association", "new-key", "draft")
	return cli.KeepsIDs(cmd)
}

func recoverCommand(a *cli.App) *cobra.Command {
	t := &takeover{App: a}
	cmd := t.addFlags(&cobra.Command{
		Use:   "recover PARTY --association NAME --new-key FILE --draft FILE",
		Short: "Ask your association for new keys, when computer and recovery sheet are both lost",
		Long: `Make a new key and recovery sheet, and two files for your association. It checks who you are
and countersigns the first, which gives notice. If nobody objects within 14 days, it
countersigns the second, and your new key replaces all old ones. On a new computer,
'custody open' then opens your shop.

If you still have your recovery sheet, 'custody recover' works at once.
A shop on its own has no association to ask: it replaces a lost sheet with 'custody recover --new-sheet FILE'.`,
		RunE: cli.On(a.Party, func(cmd *cobra.Command, party ledger.PartyID, _ []string) error {
			return t.regain(cmd, party)
		}),
	})
	cmd.Flags().StringVar(&t.business, "name", "", "your business's `name`, for the new sheet and your papers; without it you are asked")
	return cmd
}

func succeedCommand(a *cli.App) *cobra.Command {
	t, succession := &takeover{App: a}, &custodyv1.Succession{}
	cmd := &cobra.Command{
		Use:   "succeed PARTY --ground GROUND --association NAME --new-key FILE --draft FILE",
		Short: "Take over a business after a merger, bankruptcy or death",
		Long: `Ask to become the successor of a business. You get a key of that party, with which you send
its goods on; it takes no new ones. Its association countersigns, with 14 days' notice
unless the business agrees.`,
		RunE: cli.On(a.Party, func(cmd *cobra.Command, party ledger.PartyID, _ []string) error {
			s, err := a.Session()
			if err != nil {
				return err
			}
			r := enroll.KeyRequest{Party: party, Succession: succession, AtHand: []sign.PrivateKey{s.Key.Private}}
			if succession.Agreed {
				if r.Awaited, err = outbox.Countersigners(cmd.Context(), s.Client, ledger.ScopeAdminister, t.with, party); err != nil {
					return err
				}
			}
			own := s.Author.Party()
			succession.Successor = own[:]
			_, next, err := t.request(cmd, r)
			if err != nil {
				return err
			}
			return t.Say("%s\nFrom then on --key %s signs for the party. Print the recovery sheet %s, and delete that file.", next, t.newKey, t.sheetPath())
		}),
	}
	cli.Choice(cmd, &succession.Ground, "ground", "why")
	cmd.Flags().BoolVar(&succession.Agreed, "agreed", false, "the business countersigns too, so that no notice is needed")
	cli.Require(cmd, "ground")
	return t.addFlags(cmd)
}

func (t *takeover) sheetPath() string { return t.newKey + ".sheet.txt" }

// regain asks for new keys of the dealer's own business, and says how its shop opens once they are in force.
func (t *takeover) regain(cmd *cobra.Command, party ledger.PartyID) (err error) {
	if t.business == "" && t.Interactive() {
		if t.business, err = t.Ask("The name of your business", ""); err != nil {
			return err
		}
	}
	key, next, err := t.request(cmd, enroll.KeyRequest{Party: party, Business: words.OneLine(t.business)})
	if err != nil {
		return err
	}
	own, err := enroll.AwaitKey(&t.Account, key)
	if err != nil { // the files are written, and the sheet sets the business up too
		t.Warn(fmt.Errorf("the business could not be set up on this computer: %w", err))
	}
	then := "Then run 'custody recover' here with the new sheet, which keeps the private book that this computer has."
	if own != nil {
		then = "From then on 'custody open' opens your shop. If this computer has other businesses, add --profile " + own.Name + ".\n" +
			business.LostWithTheKeys
	}
	return t.Say("%s\n%s\nPrint the recovery sheet %s, and delete that file.", next, then, t.sheetPath())
}

// request writes the new key, its sheet and the drafts, and returns what is to be done with the drafts.
func (t *takeover) request(cmd *cobra.Command, r enroll.KeyRequest) (k *enroll.AwaitedKey, next string, err error) {
	paths, sheet := []string{t.draft, t.draft + ".complete"}, t.sheetPath()
	if err := t.NeedVersion2(t.Context(), cmd.CommandPath()); err != nil {
		return nil, "", err
	}
	if err := cmp.Or(cli.MustBeNew(paths[0]), cli.MustBeNew(paths[1]), cli.MustBeNew(sheet), cli.MustBeNew(t.newKey)); err != nil {
		return nil, "", err
	}
	if r.Association, err = t.Association(t.Context(), t.association); err != nil {
		return nil, "", err
	}
	if r.Genesis, _, err = t.Genesis(); err != nil {
		return nil, "", err
	}
	r.Key.WorkFactor = t.workFactor
	r.Awaited = append(r.Awaited, cli.GovernanceKey(r.Association, t.with))
	fmt.Fprintln(t.Err, format.LinksEnded(&custodyv1.PartyRecover{Succession: r.Succession}))
	if k, err = enroll.RequestKey(&t.Account, r); err != nil {
		return nil, "", err
	}
	if err := keyfile.WriteNew(t.newKey, k.KeyFile, 0o600); err != nil {
		return nil, "", err
	}
	err = errors.Join(keyfile.WriteNew(sheet, []byte(businessSheetText(k.Sheet)), 0o600), keyfile.Write(t.newKey+account.GenesisSuffix, r.Genesis, 0o644))
	for i := 0; i < len(k.Files) && err == nil; i++ {
		err = cli.WriteNew(paths[i], k.Files[i])
	}
	if r.Succession.GetAgreed() {
		return k, fmt.Sprintf("The business and %s each run 'custody countersign %s'.", r.Association.Name, t.draft), err
	}
	return k, fmt.Sprintf("Send %s and %s to %s. It runs 'custody countersign' on the first now, and on the second 14 days later.",
		paths[0], paths[1], r.Association.Name), err
}

func objectCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "object [PARTY]",
		Short: "Stop a replacement of your keys that you did not ask for; an association names the party",
		RunE: func(cmd *cobra.Command, args []string) error {
			party, err := a.PartyOf(args)
			if err = cmp.Or(err, a.NeedVersion2(a.Context(), cmd.CommandPath())); err != nil {
				return err
			}
			return a.Show(a.Submit(&custodyv1.PartyObject{Party: party[:]}, "The notice has ended, and the keys stay as they are."))
		},
	}
	a.RecordsOne(cmd)
	return cmd
}
