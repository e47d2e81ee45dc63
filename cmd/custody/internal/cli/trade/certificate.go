package trade

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func certificateCommand(a *cli.App) *cobra.Command {
	var flags linkFlags
	var html, buyer string
	cmd := &cobra.Command{
		Use:   "certificate ITEM --html FILE",
		Short: "One page for a customer, with a picture and a QR code that checks the piece",
		Long: `Write the certificate of a piece, before or after its sale. Open the file in a browser to
print it or save it as PDF. Its QR code is a link as 'custody share-link' makes it.

Your name and address come from 'custody business'. The photo, and a word for the
piece such as "ring", come from 'custody label'.

` + format.LinkReveals,
		RunE: func(cmd *cobra.Command, args []string) error {
			links, g, err := flags.forItem(a, cmd, args[0])
			if err != nil {
				return err
			}
			c, err := links.certificate(g, words.OneLine(buyer))
			if err == nil && html != "" {
				err = keyfile.StreamNew(html, 0o644, c.HTML)
			}
			if err != nil {
				return err
			}
			return a.Print(c)
		},
	}
	flags.add(cmd, "3653d")
	cmd.Flags().StringVar(&html, "html", "", "`file` for the page; it must not exist yet")
	cmd.Flags().StringVar(&buyer, "to", "", "the buyer's `name`, if it is to be on the certificate")
	cli.FlagAliases(cmd, "to", "buyer", "customer")
	return cli.KeepsIDs(cmd)
}

func (l *linker) certificate(g *provenance.Graph, buyer string) (*certificate.Certificate, error) {
	item, p := g.Subjects[0], readPrivate(l.app, g)
	d := certificate.Details{
		Letterhead: p.letterhead, Name: p.pieces[item.ID], StockNumber: p.stockNumbers[item.ID], Buyer: buyer,
		LinkExpires: uint64(l.expires.UnixMilli()),
	}
	if d.Letterhead.Name == "" || d.Letterhead.Address == "" {
		l.app.Warn(errors.New("the certificate lacks your name or address; set them with 'custody business --name NAME --address ADDRESS'"))
	}
	image, mediaType, err := l.shop.Book.Picture(item.ID)
	if err != nil {
		return nil, err
	}
	var shown bool
	if d.Photo, shown = look.Photo(image, mediaType); !shown && len(image) > 0 {
		l.app.Warn(errors.New("a drawing stands in for the photo; give a JPEG or PNG with 'custody label --photo'"))
	}
	// The record ends at the sale, and knows nothing of other goods.
	now, err := l.shop.Client.GetItem(l.app.Context(), item.ID, client.Linearizable)
	if err != nil {
		return nil, err
	}
	described := l.unsealed(item)
	described.Lost = described.Lost || now.Item.Lost
	described.Stolen = described.Stolen || now.Item.Stolen
	d.Link, err = l.named(item.ID, p)
	c := certificate.New(described, d)
	if len(now.Item.StolenNumbers) > 0 {
		c.Warnings = append(c.Warnings, "Goods with the same number are reported stolen.")
	}
	return c, err
}

// unsealed gives a copy of an item with the descriptions and numbers that --discreet kept off the ledger.
func (l *linker) unsealed(item *provenance.Item) *provenance.Item {
	open := *item
	open.Children = nil
	for _, child := range item.Children {
		open.Children = append(open.Children, l.unsealed(child))
	}
	sealed, _ := l.shop.Book.Note(book.Sealed, item.ID.String())
	if line, err := l.shop.Item(item.ID); sealed != "" && err == nil {
		open.Description, open.OutsideIDs = line.Goods.GetDescription(), nil
		for _, id := range line.Goods.GetOutsideIds() {
			number := rules.OutsideID{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number}
			open.OutsideIDs = append(open.OutsideIDs, provenance.OutsideID{OutsideID: number})
		}
	}
	return &open
}
