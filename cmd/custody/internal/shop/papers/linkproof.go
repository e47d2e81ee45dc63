package papers

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// readLinked reads what the ledger and the book have on an item today, and checks that the business may link to it.
func (s *Service) readLinked(ctx context.Context, item ledger.ItemID) (link itemLink, err error) {
	if err := s.core.SyncForPaper(ctx); err != nil {
		return link, err
	}
	if link.record, err = s.core.Records.FreshSummary(ctx, nil, item); err != nil {
		return link, err
	}
	goods, err := s.core.Records.Fetch(ctx, item, nil, 0)
	if err != nil {
		return link, err
	}
	if link.line, err = s.core.Stock.ItemOf(goods); err != nil {
		return link, err
	}
	if link.record.Signed == nil {
		var p Printout
		if err := p.addNodeNews(ctx, s.core.Client, link.record.Entries, link.record.Summary, link.record.EntriesLackFix()); err != nil {
			return link, err
		}
		link.repairs = p.repairs
	}
	if link.record.Summary.Matter.Form == custodyv1.Form_FORM_PIECE {
		link.piece = words.OneLine(link.line.NameWithoutOldSize())
	}
	link.business, err = s.book.Business()
	if err != nil {
		return link, err
	}
	if err := s.core.Stock.AddRecord(link.line, link.record); err != nil {
		return link, err
	}
	if link.summary, err = s.core.Stock.SummaryOf(item, link.record.Summary); err != nil {
		return link, err
	}
	return link, s.checkOwned(ctx, goods)
}

// checkOwned refuses goods that the business has a summary of, but has never owned.
func (s *Service) checkOwned(ctx context.Context, goods *records.Record) error {
	if len(goods.View.Within) == 0 && s.core.Owns(goods.View) || s.core.IsCustomers(goods.View) {
		return nil
	}
	var owned bool
	switch _, g, err := proof.UpstreamGraph(ctx, s.core.Client, goods.ID); {
	case err == nil:
		mine := func(share rules.Share) bool { return share.Owner.Is(s.book.Party) }
		owned = slices.ContainsFunc(g.Holders(g.Subjects[0]), func(span provenance.Span) bool { return slices.ContainsFunc(span.Title, mine) })
	case proof.IsConfidential(err):
		piece, pieceErr := s.core.Records.FetchWhole(ctx, goods.ID, goods.View)
		trades, err := s.book.TradesOf(goods.ID, book.AllTrades)
		if err := cmp.Or(pieceErr, err); err != nil {
			return err
		}
		owned = s.core.Owns(piece.View) || piece.Place == book.Gone || len(trades) > 0 // a former holder gets no summary
	default:
		return err
	}
	if !owned {
		owner := "its owner"
		if party := goods.View.GetTitle().GetManagingOwner().GetParty(); len(party) > 0 {
			owner += ", " + s.core.PartyName(wire.PartyID(party)) + ","
		}
		return fault.New(NeverOwned, "", "you have never owned %s; ask %s for a link", s.core.ItemName(goods.ID), owner)
	}
	return nil
}
