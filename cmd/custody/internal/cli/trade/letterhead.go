package trade

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// private is what the private book adds to a printout.
type private struct {
	self         ledger.PartyID
	letterhead   look.Letterhead
	pieces       map[ledger.ItemID]string // the shop's names for them
	stockNumbers map[ledger.ItemID]string
	sale         book.Trade // of the first subject, if a customer has it
}

// readPrivate looks up the subjects of a graph and their parts. Without a book, a printout has blanks.
func readPrivate(a *cli.App, g *provenance.Graph) private {
	p := private{pieces: map[ledger.ItemID]string{}, stockNumbers: map[ledger.ItemID]string{}}
	if a.BookPath() == "" || len(g.Subjects) == 0 {
		return p
	}
	s, err := a.Shop()
	if err == nil {
		err = p.read(s.Book, g)
	}
	if err != nil {
		a.Warn(fmt.Errorf("going on without your own numbers and names: %w", err))
	}
	return p
}

func (p *private) read(b *book.Book, g *provenance.Graph) error {
	own, err := b.Business()
	if err != nil {
		return err
	}
	p.self = b.Party
	p.letterhead = look.Letterhead{Name: own.Name, Address: own.Address, Telephone: own.Telephone}
	for _, subject := range g.Subjects {
		for _, item := range append([]*provenance.Item{subject}, subject.Children...) {
			label, err := b.PrivateOf(item.ID)
			if err != nil {
				return err
			}
			p.stockNumbers[item.ID] = cmp.Or(label.Stock, p.stockNumbers[subject.ID])
			if item.Matter.Form == custodyv1.Form_FORM_PIECE {
				p.pieces[item.ID] = words.OneLine(label.Name)
			}
		}
	}
	sales, err := b.TradesOf(g.Subjects[0].ID, book.CustomerSales)
	for _, sale := range sales {
		if e, outside := g.Event(sale.Event), g.Subjects[0].Owner().Outside; e != nil && outside != nil && e.Index == outside.Since {
			p.sale = sale
		}
	}
	return err
}

// lineage is one for a drawing, with the reader's names.
func (p *private) lineage(a *cli.App, g *provenance.Graph, item *provenance.Item) *report.Lineage {
	l := report.NewLineage(g, item, a.Names())
	l.NamePieces(g, p.pieces)
	return l
}
