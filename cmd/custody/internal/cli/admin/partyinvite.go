package admin

import (
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

type inviteFlags struct {
	request   enroll.InviteRequest
	member    enroll.Member
	csv, out  string
	introduce []string
	list      enroll.MemberListOptions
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
		RunE: func(*cobra.Command, []string) error {
			if flags.csv != "" {
				return inviteList(a, flags)
			}
			return inviteOne(a, flags)
		},
	}
	f := cmd.Flags()
	f.StringVar(&flags.member.Name, "name", "", "the dealer's name, which it may correct; default: it is asked")
	f.StringVar(&flags.member.Country, "country", "", "the dealer's country, such as Belgium or BE; default: it is asked")
	f.StringVar(&flags.csv, "csv", "", "list of members: invite everybody in this `file`")
	f.StringVar(&flags.out, "out", "", "`file` to write to; default: none, or with --csv NAME-invitations.csv")
	f.StringArrayVar(&flags.introduce, "introduce", nil, "a `member` who agrees to be in the dealer's address book: its name, or its card; may be repeated")
	f.StringVar(&flags.request.Telephone, "telephone", "", "the `number` that dealers call when your node is down; default: that of 'custody business'")
	f.IntVar(&flags.request.Days, "days", 14, "for how many days the invitation holds, at most 90")
	f.StringVar(&flags.request.Address, "address", "", "`host:port` where dealers reach your node; default: what your node tells")
	f.StringVar(&flags.list.Encoding, "encoding", "", "with --csv: its `encoding`, such as windows-1252; default: Unicode")
	f.StringVar(&flags.list.NameColumn, "name-column", "", "with --csv: `header` of the column with the legal names; default: found by itself")
	f.StringVar(&flags.list.CountryColumn, "country-column", "", "with --csv: `header` of the column with the countries; default: found by itself")
	f.StringVar(&flags.request.Email, "email", "", "have your node mail the invitation to this `address`")
	cmd.MarkFlagsMutuallyExclusive("email", "csv")
	cli.Choice(cmd, &flags.request.Role, "role", "admit only in this role")
	return cmd
}

type invited struct {
	*enroll.Invited
	File string `json:"file,omitempty"`
}

func (r *invited) Text(w io.Writer) {
	next := "Send this to the dealer"
	if r.MailedTo != "" {
		next = "Your mail server took this for " + r.MailedTo
	}
	fmt.Fprintf(w, "Invitation %d, until %s. %s:\n\n%s", r.Number, telling.Moment(r.Expires), next, r.Letter())
	if r.File != "" {
		fmt.Fprintf(w, "\nThis is in the file %s too.\n", r.File)
	}
}

func inviteOne(a *cli.App, flags inviteFlags) error {
	if err := cli.MustBeNew(flags.out); err != nil {
		return err
	}
	made, err := invite(a, flags, flags.member)
	if err != nil {
		return err
	}
	result := &invited{made[0], flags.out}
	if flags.out != "" {
		if err := keyfile.WriteNew(flags.out, []byte(result.Letter()), 0o600); err != nil {
			return err
		}
	}
	if err := a.Print(result); err != nil || result.NotMailed == "" {
		return err
	}
	return &cli.ExitError{Code: cli.ExitLocal, Err: fmt.Errorf("the invitation was not mailed, or not yet: %s", result.NotMailed), Hint: "It holds all the same, so send it yourself."}
}

type invitedList struct {
	File    string `json:"file"`
	Count   int    `json:"count"`
	Expires uint64 `json:"expires_ms"`
}

func (r *invitedList) Text(w io.Writer) {
	fmt.Fprintf(w, "%d invitations, until %s, are in %s.\nSend each member the link in its own line, and nobody else's.\n", r.Count, telling.Moment(r.Expires), r.File)
}

func inviteList(a *cli.App, flags inviteFlags) error {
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
		return &cli.ExitError{Code: cli.ExitLocal, Err: fmt.Errorf("%s: %w", flags.csv, err), Hint: "Nobody was invited. Correct this, and run the command again."}
	}
	made, err := invite(a, flags, list.Members...)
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

func invite(a *cli.App, flags inviteFlags, members ...enroll.Member) ([]*enroll.Invited, error) {
	request := flags.request
	request.Members = members
	for _, member := range flags.introduce {
		cards, err := cardsOf(a, member)
		if err != nil {
			return nil, fault.At("introduce", err)
		}
		request.Introduce = append(request.Introduce, cards...)
	}
	plan, err := enroll.PlanInvitations(a.Context(), &a.Account, request)
	if err != nil {
		return nil, err
	}
	if err := a.ConfirmRole(request.Role); err != nil {
		return nil, err
	}
	return plan.Commit(a.Context(), enroll.Accept(enroll.AuditorRole))
}

// cardsOf returns the cards in an argument, or the card of the member that it names.
func cardsOf(a *cli.App, member string) ([]business.Card, error) {
	if cards := cli.ReadCards(member); cards != nil {
		return cards, nil
	}
	s, err := a.Shop()
	if err != nil {
		return nil, err
	}
	party, err := a.Party(member)
	if err != nil {
		return nil, err
	}
	return []business.Card{{Party: party, Name: s.PartyName(party)}}, nil
}
