package proposals

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// subject is the book's copy of an item that a person wants to fix.
type subject struct {
	item      ledger.ItemID
	goods     *custodyv1.ItemRegister
	outermost *book.Row
	setItems  []*custodyv1.Mass
	splits    book.Splits
	// sales are those of the item itself, and of the parts that were sold out of it. ofLot has the lot's other sales.
	sales, ofLot []saleOf
	// isSold says that members have bought the goods, and that the business has no record of them left to fix.
	isSold bool
}

// saleOf is a sale with the item of the lot that was sold, or that was set in what was sold.
type saleOf struct {
	unrecorded.Outgoing
	member ledger.ItemID
}

func (sale saleOf) isToMember() bool { return sale.To != ledger.PartyID{} }

// readSubject returns a subject without sales for an item that the book lacks.
func (s *Service) readSubject(ctx context.Context, item ledger.ItemID) (*subject, error) {
	x := &subject{item: item}
	var err error
	if x.goods, x.outermost, err = s.core.Unrecorded.LastRecord(item); err != nil || x.goods == nil {
		return x, err
	}
	if x.splits, err = s.book.Splits(); err != nil {
		return nil, err
	}
	rows, err := s.book.Rows(book.WithID(x.splits.From(x.splits.LotOf(item))...))
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if err := s.addSales(x, row); err != nil {
			return nil, err
		}
		if row.ID != item {
			continue
		}
		whole, err := s.core.Records.WithParts(row.Copy, 0)
		if err != nil {
			return nil, err
		}
		for _, part := range whole.Parts {
			mass := part.Goods.GetMass()
			if mass.GetMicrograms() == 0 {
				mass = nil
			}
			x.setItems = append(x.setItems, mass)
		}
	}
	x.isSold = !s.isOwn(x.outermost) && slices.ContainsFunc(x.sales, saleOf.isToMember)
	return x, nil
}

// isOwn reports whether the business owns goods that are not set in anything, or has sold them out of the ledger.
func (s *Service) isOwn(row *book.Row) bool {
	return row.Place != book.Gone && s.core.Owns(row.View) || s.core.IsCustomers(row.View)
}

// addSales adds the sales of one item of the lot.
func (s *Service) addSales(x *subject, member *book.Row) (err error) {
	outermost := member
	if len(member.View.GetWithin()) > 0 {
		if _, outermost, err = s.core.Unrecorded.LastRecord(member.ID); err != nil || outermost == nil {
			return err
		}
	}
	trades, err := s.book.TradesAbout([]ledger.ItemID{member.ID, outermost.ID}, book.Sales)
	if err != nil {
		return err
	}
	outside := outermost.View.GetTitle().GetManagingOwner().GetOutside()
	isConsumers := outside.GetReason() == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER
	isAncestor := slices.ContainsFunc(x.splits.Of(x.item), func(split book.Split) bool { return split.From == member.ID })
	wasSplitOffToBeSent, err := s.core.Holdings.WasSentFrom(member.Stock, x.outermost.Stock)
	if err != nil {
		return err
	}
	for i, trade := range trades {
		sale := saleOf{member: member.ID, Outgoing: unrecorded.Outgoing{
			Sale: trade.Event, Item: trade.Item, Entry: trade.Entry, To: trade.Partner, IsPart: isPart(trade, x.splits),
		}}
		cameBack := i < len(trades)-1 || trade.WithMember() && s.isOwn(outermost)
		switch {
		case !trade.TakenBack.IsZero(), cameBack && !sale.IsPart, isConsumers && !trade.WithMember():
		case member.ID == x.item, isAncestor && sale.IsPart, wasSplitOffToBeSent && trade.WithMember():
			x.sales = append(x.sales, sale)
		default:
			x.ofLot = append(x.ofLot, sale)
		}
	}
	return nil
}

func (s *Service) buyersOf(sales []saleOf) (names []string) {
	for _, sale := range sales {
		if sale.isToMember() {
			names = words.AppendOnce(names, s.core.PartyName(sale.To))
		}
	}
	return names
}

// IsSold reports whether a fix of an item would only be proposed to its buyers.
func (s *Service) IsSold(ctx context.Context, item ledger.ItemID) (bool, error) {
	x, err := s.readSubject(ctx, item)
	return err == nil && x.isSold, err
}

// Values is registry.Service.Values that also takes goods which a member has bought.
func (s *Service) Values(ctx context.Context, t stock.Target) (typedgoods.Values, error) {
	x, err := s.readSubject(ctx, t.Item)
	if err != nil {
		return nil, err
	}
	if x.isSold {
		return typedgoods.ValuesOf(x.goods), nil
	}
	return s.registry.Values(ctx, t)
}

// Fixable is like Values for registry.Service.Fixable. It also names the members that only registry.Fix.Sold reaches.
func (s *Service) Fixable(ctx context.Context, t stock.Target) (*registry.Fixable, []string, error) {
	x, err := s.readSubject(ctx, t.Item)
	if err != nil {
		return nil, nil, err
	}
	if x.isSold {
		hint := "These goods are sold, so your fix goes to " + words.Some(s.buyersOf(x.sales), labelsMax, "and") + " as a proposal."
		return &registry.Fixable{Values: typedgoods.ValuesOf(x.goods), Hint: hint}, s.buyersOf(x.ofLot), nil
	}
	fixable, err := s.registry.Fixable(ctx, t)
	return fixable, s.buyersOf(x.ofLot), err
}

// PlanFix is registry.Service.PlanFix that also proposes the fix to the buyers of the item, and of the parts that were
// sold out of it. With f.Sold, all buyers of its lot get the proposal. It syncs first.
func (s *Service) PlanFix(ctx context.Context, t stock.Target, f registry.Fix) (*planning.Batch, error) {
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	x, err := s.readSubject(ctx, t.Item)
	if err != nil {
		return nil, err
	}
	sales := x.sales
	if f.Sold {
		sales = slices.Concat(sales, x.ofLot)
	}
	if len(sales) == 0 {
		return s.registry.PlanFix(ctx, t, f)
	}

	// Fix the business's own records. They may be right already, while those of the buyers are not.
	for _, sale := range sales {
		if sale.isToMember() {
			f.Proposed = append(f.Proposed, sale.Sale)
		}
	}
	b := planning.OfNotes("", "")
	if !x.isSold {
		own, err := s.registry.PlanFix(ctx, t, f)
		if err != nil && fault.CodeOf(err) != registry.NothingToFix {
			return nil, err
		}
		b = cmp.Or(own, b)
		// The page sends only changed values. Without any, the buyers are told of the earlier fixes.
		if len(f.Values) == 0 {
			if f.Values, err = registry.FixedValues(s.book, t.Item, x.goods); err != nil {
				return nil, err
			}
		}
		if f.Values, err = s.registry.WithKeptValues(ctx, t.Item, f.Values); err != nil {
			return nil, err
		}
	}

	changes, err := s.changesOf(x, f.Values)
	if err != nil {
		return nil, err
	}
	drafts, err := s.draft(nil, x, sales, changes, b)
	if err != nil {
		return nil, err
	}
	if len(drafts) == 0 && b.Action.Text == "" {
		return nil, fault.New(registry.NothingToFix, "",
			"the record of %s, or your proposal to its buyer, says that already; change what is wrong, or withdraw the proposal",
			s.core.ItemName(x.item))
	}
	if x.isSold {
		if err := s.declareLate(ctx, b, x, f.Sold, drafts); err != nil {
			return nil, err
		}
		if err := s.warnOfRest(b, x, f.Sold); err != nil {
			return nil, err
		}
	}
	return b, s.addDrafts(b, drafts)
}

// changesOf compares typed values with the record or, if the business has fixed that already, with an earlier record.
func (s *Service) changesOf(x *subject, typed typedgoods.Values) ([]proposal.Change, error) {
	changes, err := proposal.Of(x.goods, typed, x.setItems)
	if err != nil {
		return nil, err
	}
	if x.isSold {
		return changes, registry.CheckValues(x.goods, typed, x.setItems)
	}
	if len(changes) > 0 {
		return changes, nil
	}
	earlier, err := s.book.WrongGoods()
	if err != nil {
		return nil, err
	}
	for _, goods := range slices.Backward(earlier[x.item]) {
		changes, err := proposal.Of(goods, typed, x.setItems)
		if err == nil && len(changes) > 0 && len(goods.Bill) == len(x.goods.Bill) {
			return changes, nil
		}
	}
	return nil, nil
}

// draft is the business's own proposal on one sale, before and after a fix.
type draft struct {
	before, after unrecorded.Outgoing
	isFiled       bool // the fix also files all of the proposal, which only fills in sources
}

// draft adds to some drafts the proposals that a fix changes. b has the fixes of the business's own records.
func (s *Service) draft(drafts []*draft, x *subject, sales []saleOf, changes []proposal.Change, b *planning.Batch) ([]*draft, error) {
	for _, sale := range sales {
		// A buyer outside the ledger is told what the seller's record says, so that record must get the fix.
		isFixed := slices.ContainsFunc(b.Plans, func(p *planning.Plan) bool { return p.Item == sale.member })
		if !sale.isToMember() && !isFixed {
			continue
		}
		at := slices.IndexFunc(drafts, func(d *draft) bool { return d.after.Sale == sale.Sale })
		if at < 0 {
			stored := sale.Outgoing
			if _, err := unrecorded.OutgoingProposals.Read(s.book, stored.Note().Subject, &stored); err != nil {
				return nil, err
			}
			at = len(drafts)
			drafts = append(drafts, &draft{before: stored, after: stored})
		}
		after := &drafts[at].after
		for _, c := range changes {
			if c.Item = sale.member; c.Item != x.item {
				c = c.ForPart()
			}
			after.Changes = proposal.Merge(after.Changes, []proposal.Change{forBuyer(c, sale.Outgoing)})
		}
		if err := proposal.Check(after.Changes); err != nil {
			return nil, fault.New(fault.Invalid, "", "this cannot be proposed to the buyer: %v", err)
		}
	}
	return slices.DeleteFunc(drafts, func(d *draft) bool {
		return len(d.before.Changes)+len(d.after.Changes) == 0 || d.before.Note() == d.after.Note()
	}), nil
}

// addDrafts has a batch store its proposals, and say so. Undoing its events withdraws them.
func (s *Service) addDrafts(b *planning.Batch, drafts []*draft) error {
	var buyers []string
	for _, d := range drafts {
		b.Action.Notes = append(b.Action.Notes, d.after.Note())
		if len(b.Plans) > 0 {
			at := slices.IndexFunc(b.Plans, func(p *planning.Plan) bool { return p.Item == d.after.Item })
			b.Plans[max(at, 0)].NoteUntilUndone(d.after.Note(), d.before.Note().Value)
		}
		if d.after.To == (ledger.PartyID{}) {
			continue
		}
		buyer := s.core.PartyName(d.after.To)
		changes, err := s.changesText(d.after.Changes)
		if err != nil {
			return err
		}
		what := fmt.Sprintf("to %s, for %s: %s", buyer, s.soldAs(d.after),
			cmp.Or(changes, "the record was right as it was sold"))
		if d.isFiled {
			b.Action.Question = words.Join(" ", b.Action.Question, "Give the origin "+what+"?")
			b.Action.Text = words.Join("\n", b.Action.Text, "Gave the origin "+what+".")
			continue
		}
		buyers = words.AppendOnce(buyers, buyer)
		b.Action.Question = words.Join(" ", b.Action.Question, "Propose "+what+"?")
		b.Action.Text = words.Join("\n", b.Action.Text, "Proposed "+what+".")
	}
	if buyers == nil {
		return nil
	}
	warn(b, Proposed, "The record of what you sold to "+words.Some(buyers, labelsMax, "and")+
		" changes only when its owner adopts your proposal. Later buyers get it too, without your name.")
	return s.core.Mail.CheckWrite()
}

func (s *Service) soldAs(sale unrecorded.Outgoing) string {
	if sale.IsPart {
		return "a part of " + s.core.ItemName(sale.Item)
	}
	return s.core.ItemName(sale.Item)
}

// warnOfRest names the goods of the lot that a fix of sold goods leaves as they are.
func (s *Service) warnOfRest(b *planning.Batch, x *subject, reachesAllBuyers bool) error {
	lot, err := s.registry.LotOf(x.item)
	if err != nil {
		return err
	}
	if own := slices.Concat(lot.Unsold, lot.WithCustomers); len(own) > 0 {
		warn(b, registry.LotNotFixed, "A proposal does not fix your own records of the same lot. Make the same fix on "+
			words.Some(stock.Labels(own), labelsMax, "and")+".")
	}
	if others := s.buyersOf(x.ofLot); others != nil && !reachesAllBuyers {
		warn(b, registry.TellBuyer, "Other goods of this lot went to "+words.Some(others, labelsMax, "and")+
			". To propose it for those too, make the same fix for the sold pieces of the lot.")
	}
	return nil
}
