package admin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type inviteFlags struct {
	name, country, csv, out, address string
	days                             int
	introduce                        []string
	telephone                        string
	role                             custodyv1.Role
	list                             enroll.MemberListOptions
}

func inviteCommand(a *cli.App) *cobra.Command {
	var flags inviteFlags
	cmd := &cobra.Command{
		Use:   "invite --key GOVERNANCE_KEY",
		Short: "Association: make an invitation for a dealer, or for a list of members",
		Long: `Make an invitation: a link that you send to a dealer, who joins with 'custody join
LINK'. It is for one dealer and one use. 'custody party requests' lists who used one.

--csv takes a list of members with a header, such as name, country and e-mail. It is
written again with a link in every line, for your mail program.

The dealer chooses its role unless --role fixes it. Only an invitation with
--role auditor admits an auditor, who can read the trade of all members.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if flags.days < 1 || flags.days > 90 {
				return fmt.Errorf("--days %d: expected 1 to 90", flags.days)
			}
			if flags.role == custodyv1.Role_ROLE_AUDITOR {
				if err := a.NeedVersion2(a.Context(), "the role auditor"); err != nil {
					return err
				}
			}
			if err := a.ConfirmRole(flags.role); err != nil {
				return err
			}
			if flags.csv != "" {
				return inviteList(cmd.Context(), a, flags)
			}
			return inviteOne(cmd.Context(), a, cmd, flags)
		},
	}
	f := cmd.Flags()
	f.StringVar(&flags.name, "name", "", "the dealer's name, which it may correct; default: it is asked")
	f.StringVar(&flags.country, "country", "", "the dealer's country, such as Belgium or BE; default: it is asked")
	f.StringVar(&flags.csv, "csv", "", "list of members: invite everybody in this `file`")
	f.StringVar(&flags.out, "out", "", "`file` to write to; default: none, or with --csv NAME-invitations.csv")
	f.StringArrayVar(&flags.introduce, "introduce", nil, "a `member` who agrees to be in the dealer's address book: its name, or its card; may be repeated")
	f.StringVar(&flags.telephone, "telephone", "", "the `number` that dealers call when your node is down; default: that of 'custody business'")
	f.IntVar(&flags.days, "days", 14, "for how many days the invitation holds, at most 90")
	f.StringVar(&flags.address, "address", "", "`host:port` where dealers reach your node; default: what your node tells")
	f.StringVar(&flags.list.Encoding, "encoding", "", "with --csv: its `encoding`, such as windows-1252; default: Unicode")
	f.StringVar(&flags.list.NameColumn, "name-column", "", "with --csv: `header` of the column with the legal names; default: found by itself")
	f.StringVar(&flags.list.CountryColumn, "country-column", "", "with --csv: `header` of the column with the countries; default: found by itself")
	cli.Choice(cmd, &flags.role, "role", "admit only in this role")
	return cmd
}

// invited is one invitation.
type invited struct {
	Number      uint64 `json:"number"`
	Name        string `json:"name,omitempty"`
	Link        string `json:"link"`
	Expires     uint64 `json:"expires_ms"`
	File        string `json:"file,omitempty"`
	association string
}

func (r *invited) Text(w io.Writer) {
	fmt.Fprintf(w, "Invitation %d, until %s. Send this to the dealer:\n\n%s", r.Number, telling.Moment(r.Expires), r.letter())
	if r.File != "" {
		fmt.Fprintf(w, "\nThis is in the file %s too.\n", r.File)
	}
}

// letter is what the dealer gets.
func (r *invited) letter() string {
	return fmt.Sprintf(`%s invites you to its custody ledger. On the computer with
the program custody, type this in one line:

custody join %s
`, r.association, r.Link)
}

func inviteOne(ctx context.Context, a *cli.App, cmd *cobra.Command, flags inviteFlags) error {
	code := ""
	if flags.country != "" {
		var ok bool
		if code, ok = parse.Country(flags.country); !ok {
			return cli.Usage(cmd, "--country %q: expected a country, such as Belgium or BE", flags.country)
		}
	}
	if err := cli.MustBeNew(flags.out); err != nil {
		return err
	}
	o, err := openOffice(ctx, a)
	if err != nil {
		return err
	}
	defer o.Close()
	made, err := o.invite(ctx, a, flags, []enroll.Member{{Name: strings.Join(strings.Fields(flags.name), " "), Country: code}})
	if err != nil {
		return err
	}
	if made[0].File = flags.out; flags.out != "" {
		if err := keyfile.WriteNew(flags.out, []byte(made[0].letter()), 0o600); err != nil {
			return err
		}
	}
	return a.Print(made[0])
}

type invitedList struct {
	File    string `json:"file"`
	Count   int    `json:"count"`
	Expires uint64 `json:"expires_ms"`
}

func (r *invitedList) Text(w io.Writer) {
	fmt.Fprintf(w, "%d invitations, until %s, are in %s.\nSend each member the link in its own line, and nobody else's.\n", r.Count, telling.Moment(r.Expires), r.File)
}

func inviteList(ctx context.Context, a *cli.App, flags inviteFlags) error {
	if flags.out == "" {
		flags.out = strings.TrimSuffix(flags.csv, filepath.Ext(flags.csv)) + "-invitations.csv"
	}
	if err := cli.MustBeNew(flags.out); err != nil {
		return err
	}
	content, err := keyfile.ReadLimited(flags.csv, enroll.MemberListBytesMax)
	if err != nil {
		return err
	}
	list, err := enroll.ReadMemberList(content, flags.list)
	if err != nil {
		return &cli.ExitError{Code: cli.ExitLocal, Err: fmt.Errorf("%s: %w", flags.csv, err), Hint: "Nobody was invited."}
	}
	o, err := openOffice(ctx, a)
	if err != nil {
		return err
	}
	defer o.Close()
	made, err := o.invite(ctx, a, flags, list.Members)
	if err != nil {
		return err
	}
	rows := make([][]string, len(made))
	for i, m := range made {
		rows[i] = []string{strconv.FormatUint(m.Number, 10), telling.Moment(m.Expires), m.Link}
	}
	b, err := list.With([]string{"invitation", "valid until", "link"}, rows)
	if err != nil {
		return err
	}
	if err := keyfile.WriteNew(flags.out, b, 0o600); err != nil {
		return err
	}
	return a.Print(&invitedList{File: flags.out, Count: len(made), Expires: made[0].Expires})
}

// cards gives those that follow the link: the association's own, and those of members that it introduces.
func (o *office) cards(a *cli.App, flags inviteFlags) (string, error) {
	s, err := a.Shop()
	if err != nil {
		return "", err
	}
	own, err := s.Book.Business()
	var cards []string
	if telephone := cmp.Or(flags.telephone, own.Telephone); telephone != "" {
		cards = append(cards, dealer.Card{Party: o.Author.Party(), Name: o.association.Name, Telephone: telephone}.String())
	}
	for _, member := range flags.introduce {
		given := cli.ReadCards(member)
		if given == nil {
			party, err := a.Party(member)
			if err != nil {
				return "", fmt.Errorf("--introduce: %w", err)
			}
			given = []dealer.Card{{Party: party, Name: s.PartyName(party)}}
		}
		for _, card := range given {
			cards = append(cards, card.String())
		}
	}
	return strings.Join(cards, ","), err
}

// invite has the node keep an invitation for each member. The codes are drawn here, and the
// node gets their hashes only.
func (o *office) invite(ctx context.Context, a *cli.App, flags inviteFlags, to []enroll.Member) ([]*invited, error) {
	cards, err := o.cards(a, flags)
	if err != nil {
		return nil, err
	}
	i := enroll.Invitation{Ledger: o.LedgerID(), TLSKey: o.node.TLSKey, Governance: o.governance, Addresses: []string{o.address}}
	if flags.address != "" {
		i.Addresses = []string{flags.address}
	}
	made, kept := make([]*invited, len(to)), make([]*custodyv1.NewInvitation, len(to))
	for at, m := range to {
		if _, err := io.ReadFull(a.Random, i.Code[:]); err != nil {
			return nil, err
		}
		link, err := i.Link()
		if err != nil {
			return nil, err
		}
		hash := client.InvitationCodeHash(i.Code[:])
		made[at] = &invited{Name: m.Name, Link: words.Join(",", link, cards), association: o.association.Name}
		kept[at] = &custodyv1.NewInvitation{CodeHash: hash[:], Name: m.Name, Country: m.Country, Role: flags.role}
	}
	response, err := o.kept.Invite(ctx, kept, time.Duration(flags.days)*24*time.Hour)
	if err != nil {
		return nil, err
	}
	if err := o.checkRoleStored(ctx, i.Code[:], flags.role); err != nil {
		return nil, err
	}
	for at, number := range response.Numbers {
		made[at].Number, made[at].Expires = number, response.ExpiresMs
	}
	return made, nil
}
