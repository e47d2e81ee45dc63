package trade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Show is 'custody show'.
func Show(a *cli.App) *cobra.Command {
	var final, details bool
	cmd := &cobra.Command{
		Use:   "show ITEM|PARTY [--details] [--final]",
		Short: "Show an item or a party as the ledger has it now",
		Long: `Show an item or a party as the ledger has it now, which one node says. An item that
you had is shown as it was when it left you. --details adds its entries and checkpoints.

With --final an item is shown as it is under the last final checkpoint, and nothing
of it rests on one node: enough associations have signed that this is its state, and
their signatures are verified here.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if party, err := cli.ParseParty(args[0]); err == nil && !final {
				return cli.ShowParty(cmd.Context(), a, party)
			}
			item, itemErr := a.Item(args[0])
			switch {
			case itemErr == nil && final:
				return showFinal(cmd.Context(), a, item, details)
			case itemErr == nil:
				return showItem(cmd.Context(), a, item, details)
			case final:
				return fmt.Errorf("%w; --final shows an item", itemErr)
			}
			party, err := a.Party(args[0])
			if !errors.Is(itemErr, business.ErrUnknown) || errors.Is(err, business.ErrUnknown) {
				return itemErr
			}
			if err != nil {
				return err
			}
			return cli.ShowParty(cmd.Context(), a, party)
		},
	}
	cmd.Flags().BoolVar(&details, "details", false, "also show an item's entries, and what was checked")
	cmd.Flags().BoolVar(&final, "final", false, "an item as enough associations state it, verified")
	return cmd
}

func showItem(ctx context.Context, a *cli.App, item ledger.ItemID, details bool) error {
	s, err := a.Shop()
	if err != nil {
		return err
	}
	if outage := a.Outage(); outage != nil {
		return showFromBook(a, s, item, outage)
	}
	response, last, err := s.Client.ProveItem(ctx, item, client.Linearizable)
	if errors.Is(err, client.ErrUnreachable) {
		return showFromBook(a, s, item, err)
	}
	if err != nil {
		return err
	}
	r, err := newShownItem(ctx, s, response.Item)
	if err != nil {
		return err
	}
	if err := r.followPiece(ctx, s, response.Item); err != nil {
		return err
	}
	r.AsOfIndex = response.AsOfIndex
	at := format.NewReadAt(response.ReadAt, response.Item.LastIndex)
	r.ReadAt = &at
	if last != nil {
		r.Proven = &format.ProvenAt{Event: ledger.SignedEvent{Event: response.Last.Event}.ID().String(), FinalAt: format.NewFinalAt(last.Final)}
	}
	r.details = details || a.ShowsIDs()
	return a.Print(r)
}

// showFromBook shows the book's copy of an item, and ends with the error of the outage.
func showFromBook(a *cli.App, s *shop.Service, item ledger.ItemID, outage error) error {
	line, err := s.Item(item)
	if err != nil {
		return outage
	}
	a.MarksOldJSON = true
	if err := a.MakeDoWithBook(outage); err != nil {
		return err
	}
	if err := s.Describe(line); err != nil {
		return err
	}
	r, err := shownItemOf(s, line)
	return a.Show(r, err)
}

// showFinal shows an item as several associations state it.
func showFinal(ctx context.Context, a *cli.App, item ledger.ItemID, details bool) error {
	s, err := a.Shop()
	if err != nil {
		return err
	}
	stated, err := s.Client.FinalItem(ctx, item)
	if err != nil {
		return err
	}
	now, _ := s.Client.GetItem(ctx, item, client.Linearizable) // it only adds to what is proven
	if err := proof.AddParts(ctx, s.Client, item, stated, now.GetItem()); err != nil {
		return err
	}
	r, err := newShownItem(ctx, s, stated.Item)
	if err != nil {
		return err
	}
	if err := r.followPiece(ctx, s, stated.Item); err != nil {
		return err
	}
	if len(now.GetItem().GetStolenNumbers()) > 0 {
		a.Warn(errors.New(a.Reader().Choose("one node says that goods with the same number are reported stolen; call your association",
			"goods with the same number are reported stolen")))
	}
	if len(stated.Item.Within) > 0 && stated.Summary == nil {
		a.Warn(errors.New("the item is set in a piece, whose holder and owner are reported by one node without proof; --final on the piece proves them"))
	}
	if stated.MayBeRestated {
		a.Warn(errors.New("the nodes gave no signed summary, so later changes of the description are reported by one node without proof"))
	}
	if stated.Summary != nil {
		a.Warn(errors.New("trade is confidential: the associations signed what the goods are; who holds and owns them is reported by one node without proof"))
	}
	r.Stated = &format.StatedAt{By: stated.By, Size: stated.Note.Size, Root: stated.Note.Root.String(), LedgerTime: stated.Statement.At}
	r.details = details || a.ShowsIDs()
	return a.Print(r)
}

type shownItem struct {
	listedItem
	Duplicates []records.Duplicate     `json:"duplicates,omitempty"`
	Reported   []origin.ReportedOrigin `json:"reported_origins,omitempty"`
	CostShare  string                  `json:"cost_share,omitempty"`
	Unmatched  string                  `json:"unmatched_news,omitempty"`
	// NotWitnessed warns that the receipt of the goods lacks a witness that this computer demands.
	NotWitnessed string `json:"not_witnessed,omitempty"`
	// KeptInReturn marks the pieces that a customer kept while returning others of the same sale.
	KeptInReturn bool `json:"kept_in_return,omitempty"`

	item       *stock.Item
	trades     []book.Trade
	inherited  *book.Trade
	what       string
	details    bool
	material   custodyv1.Material
	isSplitOff bool
	word       stock.SupplierWord
}

func newShownItem(ctx context.Context, s *shop.Service, view *custodyv1.ItemView) (*shownItem, error) {
	line, duplicates, err := s.Look(ctx, view)
	if err != nil {
		return nil, err
	}
	r, err := shownItemOf(s, line)
	if err != nil {
		return nil, err
	}
	r.Duplicates = duplicates
	r.isSplitOff = records.IsSplitOff(ctx, s.Client, view)
	if r.FromLot = records.LotOf(ctx, s.Client, view); r.FromLot != nil && len(r.trades) == 1 {
		if first := r.trades[0]; first.Purchase && r.RegisteredBy == r.Owner {
			r.FromLot.Seller = words.OneLine(first.Name)
		}
	}
	return r, nil
}

// shownItemOf adds to an item what the book knows of it. It asks no node.
func shownItemOf(s *shop.Service, line *stock.Item) (*shownItem, error) {
	said, err := s.SupplierWords(line)
	if err != nil {
		return nil, err
	}
	unmatched, err := s.UnmatchedWarning(line.ID)
	if err != nil {
		return nil, err
	}
	wasKept, err := s.WasKeptInReturn(line.ID)
	if err != nil {
		return nil, err
	}
	var notWitnessed string
	if warning, err := s.WitnessWarning(line.ID); err != nil {
		return nil, err
	} else if warning != nil {
		notWitnessed = warning.Message
	}
	picture, _, pictureErr := s.Files.Picture(line.ID)
	line.HasPicture = picture != nil
	trades, err := s.TradesOf(line.ID, book.AllTrades)
	inherited, inheritedErr := s.InheritedPurchase(line.ID)
	cost, costErr := s.Workshop.CostOf(line.ID)
	reported := origin.ReportedOrigins(line.ID, line.Summary)
	what := line.What()
	if line.Goods.GetForm() == 0 { // a final statement has only the weight and the count
		what = words.OneLine(line.Name)
	}
	listed := newListedItem(line, s.Contacts())
	line.AddEvidence(listed.ItemReport)
	return &shownItem{
		listedItem: listed, Reported: reported, CostShare: cost.ShareOf(line.ID).String(), trades: trades, inherited: inherited,
		Unmatched: unmatched, NotWitnessed: notWitnessed, KeptInReturn: wasKept, item: line,
		word: said[line.ID], what: what, material: line.Goods.GetMaterial(),
	}, cmp.Or(pictureErr, err, inheritedErr, costErr)
}

// followPiece shows a part in the state of its outermost piece, as far as the reader may see that.
func (r *shownItem) followPiece(ctx context.Context, s *shop.Service, view *custodyv1.ItemView) error {
	piece, err := s.OutermostPiece(ctx, view)
	if piece != nil {
		r.SetIn(piece)
	}
	return err
}

func (r *shownItem) Text(w io.Writer) {
	item := *r.ItemReport
	if r.isSplitOff { // whoever divides a lot has not made the goods
		item.Begins = format.PartOfDividedLot
	}
	if r.details {
		item.Text(w)
	} else {
		item.BriefText(w, r.what)
	}
	for _, d := range r.Duplicates {
		fmt.Fprintln(w, d.Text)
	}
	var steps []string
	for _, c := range item.Concerns {
		if remark := r.word.Remark(c.Concern); remark != "" {
			fmt.Fprintf(w, "About the %s %q: %s\n", c.Rank, telling.Label(c.Concern), remark)
		}
		if step := r.item.NextStep(r.word, c.Concern); step != "" && !slices.Contains(steps, step) {
			steps = append(steps, step)
			fmt.Fprintln(w, "What to do:", step)
		}
	}
	if r.Unmatched != "" {
		fmt.Fprintln(w, "Attention:", r.Unmatched)
	}
	if r.NotWitnessed != "" {
		fmt.Fprintln(w, "Attention:", r.NotWitnessed)
	}
	if r.KeptInReturn {
		fmt.Fprintln(w, retail.KeptInReturn)
	}
	var private strings.Builder
	line := func(name, value string) {
		if value != "" {
			fmt.Fprintf(&private, "  %-14s %s\n", words.OneLine(name), words.OneLine(value))
		}
	}
	line("stock number", r.Stock)
	if r.SaleLost {
		line("lost sale", r.Standing+"; see 'custody book lost'")
	}
	line("name", r.Name)
	line("price", r.Price)
	for _, name := range slices.Sorted(maps.Keys(r.Details)) {
		label := name
		if r.isRevised {
			label = stocklist.AsListed(name)
		}
		line(label, r.Details[name])
	}
	if r.Picture {
		line("picture", "kept for your printouts")
	}
	for _, o := range r.Reported {
		what := o.Material
		if o.Part != (ledger.ItemID{}) {
			what += fmt.Sprintf(", part %.8s", o.Part)
		}
		if o.Line > 0 {
			what += fmt.Sprintf(", line %d", o.Line)
		}
		line("reported", what+": "+o.Origin)
	}
	if p := r.inherited; p != nil { // without the price, which is that of the whole
		line("bought", words.Join(", ", format.ISODay(p.At), p.Name, "before it was split off"))
		line("invoice", p.Invoice)
	}
	line("share of cost", r.CostShare)
	for _, trade := range r.trades {
		side := "sold"
		if trade.Purchase {
			side = "bought"
		}
		var quantity string
		if trade.Part > 0 {
			quantity = telling.TagWeight(trade.Part, r.material)
		} else if trade.ReturnedPieces > 0 {
			quantity = telling.Count(int(trade.ReturnedPieces), "piece")
		}
		text := words.Join(", ", format.ISODay(trade.At), quantity, trade.Name, trade.Price.String(), trade.Note)
		if trade.Lost {
			text += " (NOT on the ledger; see 'custody book lost')"
		}
		line(side, text)
		line("invoice", trade.Invoice)
		for _, p := range trade.Payments {
			line("paid", words.Join(", ", p.At.Format(time.DateOnly), p.Means, p.Amount.String(), p.Note))
		}
		if !trade.TakenBack.IsZero() {
			line("taken back", trade.TakenBack.Format(time.DateOnly))
		}
	}
	if private.Len() > 0 {
		fmt.Fprint(w, "In your private book\n", &private)
	}
}
