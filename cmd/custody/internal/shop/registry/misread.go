package registry

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/recheck"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Codes of the warnings of PlanMisread. Each item has one of the first three. OriginWaits is also the error if all wait.
const (
	OriginAmended fault.Code = "origin-amended"
	OriginUnsure  fault.Code = "origin-unsure"
	OriginWaits   fault.Code = "origin-waits"
	OriginStays   fault.Code = "origin-stays"
)

// amendmentsMax keeps one step well within a group of events.
const amendmentsMax = 200

// Misread settles origins that an earlier release misread.
type Misread struct {
	Items []ledger.ItemID // without any, all that are surely misread
	Right bool            // the owner knows that the recorded origins are true
}

// Proposer plans to tell the buyers of an item of the right values, and reports whether all of the item is sold
// to members, so that the business cannot fix its record.
type Proposer func(item ledger.ItemID, right typedgoods.Values) (isSold bool, _ error)

// PlanMisread plans to correct each record on the ledger. An item whose record cannot be corrected now stays listed.
// It syncs first.
func (s *Service) PlanMisread(ctx context.Context, request Misread, propose Proposer) (*planning.Batch, error) {
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	misread, err := s.core.Unrecorded.Misreadings()
	if err != nil {
		return nil, err
	}
	items := request.Items
	if at := slices.IndexFunc(items, func(item ledger.ItemID) bool { return misread[item] == nil }); at >= 0 {
		return nil, fault.New(NothingToFix, "", "%s has no doubtful origin for you to confirm, so nothing needs to be done", s.core.ItemName(items[at]))
	}
	if items == nil {
		items = slices.Collect(maps.Keys(misread))
	}
	items, err = s.withMisreadParts(items, misread)
	if err != nil {
		return nil, err
	}
	lines, linesErr := s.core.Stock.Items(book.WithID(items...))
	sales, err := s.core.Lineage.Trades(book.Sales)
	if err := cmp.Or(linesErr, err); err != nil {
		return nil, err
	}
	slices.SortFunc(lines, stock.ByNumber)
	x := &misreadPlan{Service: s, sales: sales, propose: propose}
	for _, l := range lines {
		found := misread[l.ID]
		switch {
		case request.Right:
			x.confirm(l, found)
		case request.Items == nil && slices.ContainsFunc(found, func(m recheck.Misreading) bool { return m.Unsure }):
			x.warn(OriginUnsure, l, found, "You may have given that country yourself, so it was not changed; check this item by itself.")
			x.unsure = append(x.unsure, l.Label)
		case len(x.amended) == amendmentsMax:
			x.left++
		default:
			if err := x.correct(ctx, l, found); err != nil {
				return nil, err
			}
		}
	}
	return x.batch(request.Right)
}

// withMisreadParts adds the misread items that are set in some pieces, since the wrong country is on their records.
func (s *Service) withMisreadParts(items []ledger.ItemID, misread map[ledger.ItemID][]recheck.Misreading) ([]ledger.ItemID, error) {
	items = slices.Clone(items)
	for at := 0; at < len(items); at++ {
		piece, err := s.core.Stock.Item(items[at])
		if err != nil {
			return nil, err
		}
		for _, part := range piece.SetItems() {
			if misread[part] != nil && !slices.Contains(items, part) {
				items = append(items, part)
			}
		}
	}
	return items, nil
}

type misreadPlan struct {
	*Service
	propose Proposer
	sales   []book.Trade
	fixed   []*record

	plans                                []*planning.Plan
	notes                                []book.Note
	warnings                             []business.Warning
	amended, proposed, confirmed, unsure []string // labels
	waiting                              []business.Warning
	listed                               []string // the names of corrected countries that built-in rules list
	left                                 int
}

func (x *misreadPlan) correct(ctx context.Context, l *stock.Item, found []recheck.Misreading) error {
	l = l.WithGoods()
	right := rightOrigins(l, found)
	if len(right) == 0 && l.HasSetItems() { // the items that are set in it are corrected by themselves
		return nil
	}
	isSold, err := x.propose(l.ID, right)
	var plans []*planning.Plan
	if err == nil && !isSold {
		plans, err = x.amend(ctx, l, right)
	}
	switch code := fault.CodeOf(err); {
	case err != nil && (code == "" || code == planning.GoodsNotChecked || records.IsUnavailable(err)):
		return err
	case err != nil:
		x.warn(OriginWaits, l, found, "Its record cannot be corrected yet, so it stays listed: "+err.Error()+".")
		if l.State == stock.Sent {
			x.warnings[len(x.warnings)-1].Values = map[string]string{"variant": "offer", "item": l.Label}
		}
		x.waiting = append(x.waiting, x.warnings[len(x.warnings)-1])
	case isSold:
		x.proposed = append(x.proposed, l.Label)
		x.warn(OriginAmended, l, found, "It is sold, so its buyer gets the correction as a proposal.")
	default:
		x.plans = append(x.plans, plans...)
		x.amended = append(x.amended, l.Label)
		x.warn(OriginAmended, l, found, "Its record can be corrected.")
		x.noteListed(found)
	}
	if (l.State == stock.Sent || l.State == stock.Out) && l.With != (ledger.PartyID{}) {
		x.warnings = append(x.warnings, business.Warning{
			Code: TellBuyer, Routine: true, Message: "Tell " + x.core.PartyName(l.With) + ", to whom you sent " + l.Label + ".",
		})
	}
	for _, sale := range x.sales {
		if sale.Item == l.ID && sale.TakenBack.IsZero() && !sale.WithMember() { // a member gets the proposal
			x.warnings = append(x.warnings, x.tellBuyer(sale, l.Label, ""))
		}
	}
	return nil
}

// noteListed notes the countries that a correction takes off, and that screening will still see.
func (x *misreadPlan) noteListed(found []recheck.Misreading) {
	for _, m := range found {
		for _, code := range without(strings.Fields(m.Was), strings.Fields(m.Now)) {
			named := mentions{countries: []string{code}}
			for _, policy := range watchlist.BuiltIn() {
				if name := named.listedBy(policy, false); name != "" {
					x.listed = words.AppendOnce(x.listed, name)
				}
			}
		}
	}
}

// rightOrigins returns the values that take the misread countries off an item's own record.
func rightOrigins(l *stock.Item, found []recheck.Misreading) typedgoods.Values {
	right := typedgoods.Values{}
	for _, m := range found {
		for _, n := range unrecorded.LinesWith(l.Raw().Goods, m.Change) {
			name := "origin"
			if n > 0 {
				name = typedgoods.LinePrefix(n) + name
			}
			right[name] = strings.ReplaceAll(m.Now, " ", "/")
		}
	}
	return right
}

// amend returns an error with a code if the ledger does not let the business change the item now.
func (x *misreadPlan) amend(ctx context.Context, l *stock.Item, right typedgoods.Values) ([]*planning.Plan, error) {
	if len(right) == 0 {
		return nil, fault.New(NotFixable, "", "it is a mix of several origins; fix it by itself, and give the origin of each share")
	}
	r, err := x.readRecord(ctx, stock.Target{Item: l.ID})
	if err != nil {
		return nil, err
	}
	if r.sharesPieceWith(x.fixed) {
		return nil, errSamePiece
	}
	lot, err := x.LotOf(l.ID)
	if err != nil {
		return nil, err
	}
	plans, err := x.revise(ctx, r, Fix{Values: right}, lot)
	if err != nil {
		return nil, err
	}
	for _, p := range plans {
		if p.Obstacle != nil {
			return nil, fault.New(NotFixable, "", "%v", p.Obstacle)
		}
	}
	x.fixed = append(x.fixed, r)
	for _, p := range plans { // the rest only repeats that the origin is misread
		p.Warnings = slices.DeleteFunc(p.Warnings, func(w business.Warning) bool {
			return w.Code != LastingWarning && w.Code != DocumentsLapse && w.Code != GoodsRestated
		})
		p.Concerns = slices.DeleteFunc(p.Concerns, func(c stock.ItemConcern) bool { return c.Code == summary.OriginMisread })
	}
	return plans, nil
}

// confirm has the book note that the recorded origins are true.
func (x *misreadPlan) confirm(l *stock.Item, found []recheck.Misreading) {
	for _, m := range found {
		m.Now = m.Was
		x.notes = append(x.notes, book.Correction{Change: m.Change, Size: x.core.Synced()}.Note(l.ID))
	}
	x.confirmed = append(x.confirmed, l.Label)
}

func (x *misreadPlan) warn(code fault.Code, l *stock.Item, found []recheck.Misreading, outcome string) {
	text := l.Label + ":"
	for _, m := range found {
		source := "and your book has no text that says so"
		if m.Text != "" {
			source = fmt.Sprintf("from the words %.100q", m.Text)
		}
		text += fmt.Sprintf(" the %s is recorded as mined in %s, %s.", m.Of, telling.Names{InWords: true}.Countries(m.Was, "or"), source)
		if m.Now != "" {
			text += " They say " + telling.Names{InWords: true}.Countries(m.Now, "or") + "."
		}
	}
	x.warnings = append(x.warnings, business.Warning{Code: code, Routine: true, Message: text + " " + outcome})
}

func (x *misreadPlan) batch(isRight bool) (*planning.Batch, error) {
	some := func(labels []string) string { return words.Some(labels, labelsMax, "and") }
	count := len(x.amended) + len(x.proposed) + len(x.confirmed)
	switch {
	case count == 0 && x.waiting != nil:
		first, more := x.waiting[0], ""
		if len(x.waiting) > 1 {
			more = " Also waiting: " + telling.Count(len(x.waiting)-1, "more item") + "."
		}
		err := fault.New(OriginWaits, "", "%s%s", first.Message, more)
		err.Values = first.Values
		return nil, err
	case count == 0 && x.unsure != nil:
		return nil, fault.New(NothingToFix, "", "you may have given the origin of %s yourself; check each by itself", some(x.unsure))
	case count == 0:
		return nil, fault.New(NothingToFix, "", "there is no doubtful origin for you to confirm, so nothing needs to be done")
	}
	b, err := planning.Several(x.plans, nil)
	b.Warnings = append(x.warnings, b.Warnings...)
	b.Action = planning.NotesAction(x.notes...)
	if isRight {
		b.Action.Question = "Keep the recorded origin of " + some(x.confirmed) + "?"
		b.Action.Text = "The origin of " + some(x.confirmed) + " stays as it is recorded."
		return b, err
	}
	if x.plans != nil {
		b.Warnings = append(b.Warnings, planning.ForGood)
		b.Action.Text = "Corrected the origin of " + some(x.amended) + "."
	}
	if x.listed != nil {
		text := "The history keeps " + telling.List(x.listed, "and") + ", which sanctions rules list; no correction removes that. " +
			"Declarations will still name it, and screening may not be clear. Ask your supplier for a document of the true origin."
		b.Warnings = append(b.Warnings, business.Warning{Code: OriginStays, Routine: true, Message: text})
		b.Action.Text += " " + text
	}
	if x.waiting != nil {
		b.Action.Text += " Not corrected yet: " + telling.Count(len(x.waiting), "item") + "."
	}
	if x.left > 0 {
		b.Action.Text += fmt.Sprintf(" Do this again for %d more.", x.left)
	}
	b.Action.Question = "Correct the origin of " + telling.Count(count, "item") + "?"
	return b, err
}
