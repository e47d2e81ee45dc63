package trade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
)

// checkSite is the note of the last --site.
const checkSite book.Kind = "check site"

// ShareLink is 'custody share-link'.
func ShareLink(a *cli.App) *cobra.Command {
	var flags linkFlags
	cmd := &cobra.Command{
		Use:   "share-link ITEM [--until DAY]",
		Short: "Make a link with which anybody can check a piece in a browser",
		Long: `Make a link to the record of a piece that you own or have sold. Whoever has the link
sees its history, your name, and whether it has been reported lost, stolen or disputed since.

` + format.LinkReveals + `

Nothing is recorded, and nobody keeps a list of links. So a link cannot be taken
back: it works until its last day. Once your key or membership has ended, only the links of
pieces sold to customers before then still work. A key revoked as compromised ends those too.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			links, g, err := flags.forItem(a, cmd, args[0])
			if err != nil {
				return err
			}
			link, err := links.named(g.Subjects[0].ID, readPrivate(a, g))
			if err != nil {
				return err
			}
			return a.Print(linkResult{link, g.Subjects[0].ID.String(), links.expires.UnixMilli()})
		},
	}
	flags.add(cmd, "90d")
	return cli.KeepsIDs(cmd)
}

type linkResult struct {
	Link    string `json:"link"`
	Item    string `json:"item"`
	Expires int64  `json:"expires_ms"`
}

func (r linkResult) Text(w io.Writer) { fmt.Fprintln(w, r.Link) }

type linkFlags struct{ until, site string }

func (f *linkFlags) add(cmd *cobra.Command, until string) {
	cmd.Flags().StringVar(&f.until, "until", until, "last `day` of the link, such as 2030-12-31, or a number of days")
	cmd.Flags().StringVar(&f.site, "site", "", "web `address` that answers links; it is remembered. Default: https:// and your association's name")
}

// linker signs share links.
type linker struct {
	app     *cli.App
	shop    *dealer.Service
	site    string
	expires time.Time
}

func (f *linkFlags) linker(ctx context.Context, a *cli.App) (l *linker, err error) {
	l = &linker{app: a}
	if l.expires, err = cli.Deadline(a.Now(), f.until); err != nil {
		return nil, fmt.Errorf("--until: %w", err)
	}
	if !l.expires.After(a.Now()) || l.expires.Unix() > math.MaxUint32 {
		return nil, fmt.Errorf("--until %s: expected a day between today and 2105", f.until)
	}
	if l.shop, err = a.OwnShop(); err != nil {
		return nil, err
	}
	fmt.Fprintln(a.Err, strings.ReplaceAll(format.LinkReveals, "\n", " "))
	if f.site != "" {
		l.site, err = rememberSite(l.shop.Book, f.site)
	} else if l.site, err = l.shop.Book.Note(checkSite, ""); err == nil && l.site == "" {
		l.site, err = l.associationSite(ctx)
	}
	return l, err
}

// forItem also gives the item's graph, and refuses an item whose link would show nothing.
func (f *linkFlags) forItem(a *cli.App, cmd *cobra.Command, item string) (*linker, *provenance.Graph, error) {
	l, err := f.linker(cmd.Context(), a)
	if err != nil {
		return nil, nil, err
	}
	g, err := proof.ItemGraph(a, cmd, []string{item}, "")
	if err != nil {
		return nil, nil, err
	}
	me := func(share rules.Share) bool { return share.Owner.Is(l.shop.Book.Party) }
	if !slices.ContainsFunc(g.Holders(g.Subjects[0]), func(span provenance.Span) bool { return slices.ContainsFunc(span.Title, me) }) {
		return nil, nil, fmt.Errorf("you have never owned %s; ask its owner for a link", item)
	}
	if own, err := l.shop.Client.GetParty(cmd.Context(), l.shop.Book.Party, client.Linearizable); err == nil && own.Party.Suspended {
		a.Warn(errors.New("you are suspended, so only links of pieces sold to customers work; ask your association"))
	}
	return l, g, nil
}

func rememberSite(b *book.Book, text string) (string, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" || strings.ContainsAny(text, "?#@ ") {
		return "", fmt.Errorf("--site %.80q: expected a web address, such as https://guild-a.example.org", text)
	}
	site := strings.TrimSuffix(strings.TrimRight(u.String(), "/"), strings.TrimSuffix(ledger.ShareLinkPath, "/"))
	if b.Absent() {
		return site, nil
	}
	return site, b.SetNote(checkSite, "", site)
}

func (l *linker) associationSite(ctx context.Context) (string, error) {
	members, err := l.shop.Client.AskMembers(ctx)
	if err != nil {
		return "", err
	}
	own, err := l.shop.Client.GetParty(ctx, l.shop.Book.Party, client.Linearizable)
	if err != nil {
		return "", err
	}
	for _, m := range own.GetParty().GetMemberships() {
		if association, ok := members.Association(format.Party(m.Association)); ok && association.Left == 0 && !m.Suspended {
			return "https://" + association.Name, nil
		}
	}
	return "", errors.New("you are a member of no association just now; say which one answers your links with --site")
}

// named signs a link that tells who signed it and what the piece is called.
func (l *linker) named(item ledger.ItemID, p private) (string, error) {
	return l.sign(ledger.ShareLink{Item: item, Shop: linkName(p.letterhead.Name), Piece: linkName(p.pieces[item])})
}

func (l *linker) sign(link ledger.ShareLink) (string, error) {
	key, err := l.app.OpenKey()
	if err != nil {
		return "", err
	}
	link.Expires = uint32(l.expires.Unix())
	token, err := link.Sign(l.shop.Book.Ledger, key.Private)
	return l.site + ledger.ShareLinkPath + token, err
}

// linkName cuts a name to what a link holds, between words if it can.
func linkName(name string) string {
	name = words.OneLine(strings.ReplaceAll(strings.ToValidUTF8(name, ""), "\ufffd", ""))
	if len(name) <= ledger.ShareLinkNameBytesMax {
		return name
	}
	name = strings.ToValidUTF8(name[:ledger.ShareLinkNameBytesMax], "")
	if space := strings.LastIndex(name, " "); space > 0 {
		return name[:space]
	}
	return name
}
