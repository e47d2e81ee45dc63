package registry

import (
	"cmp"
	"context"
	"errors"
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

// Codes of the warnings of PlanMisread. Each item has one of the first four. OriginWaits is also the error if all wait.
const (
	OriginAmended fault.Code = "origin-amended"
	KeptInBook    fault.Code = "kept-in-book"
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

// PlanMisread plans to correct each record on the ledger or, where the rules allow no amendment, in the book. It syncs first.
func (s *Service) PlanMisread(ctx context.Context, request Misread) (*planning.Batch, error) {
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
	lines, linesErr := s.core.Stock.Items(book.WithID(items...))
	sales, err := s.core.Lineage.Trades(book.Sales)
	if err := cmp.Or(linesErr, err); err != nil {
		return nil, err
	}
	slices.SortFunc(lines, stock.ByNumber)
	x := &misreadPlan{Service: s, sales: sales}
	for _, l := range lines {
		found := misread[l.ID]
		switch {
		case request.Right:
			x.keep(l, found, true)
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

type misreadPlan struct {
	*Service
	sales []book.Trade
	fixed []*record

	plans                 []*planning.Plan
	notes                 []book.Note
	warnings              []business.Warning
	amended, kept, unsure []string // labels
	waiting               []business.Warning
	listed                []string // the names of corrected countries that built-in rules list
	left                  int
}

func (x *misreadPlan) correct(ctx context.Context, l *stock.Item, found []recheck.Misreading) error {
	obstacle, err := x.obstacle(ctx, l, found)
	var plans []*planning.Plan
	if err == nil && obstacle == "" {
		plans, err = x.amend(ctx, l, found)
	}
	switch {
	case err != nil:
		return err
	case obstacle != "":
		x.warn(OriginWaits, l, found, "Its record cannot be corrected yet, so it stays listed: "+obstacle+", then correct it again.")
		if l.State == stock.Sent {
			x.warnings[len(x.warnings)-1].Values = map[string]string{"variant": "offer", "item": l.Label}
		}
		x.waiting = append(x.waiting, x.warnings[len(x.warnings)-1])
	case plans == nil:
		x.keep(l, found, false)
		x.warn(KeptInBook, l, found, "Its record cannot be changed, so your book keeps the correction, and your papers give it.")
	default:
		x.plans = append(x.plans, plans...)
		x.amended = append(x.amended, l.Label)
		x.warn(OriginAmended, l, found, "Its record can be corrected.")
	}
	if obstacle == "" {
		x.noteListed(found)
	}
	if (l.State == stock.Sent || l.State == stock.Out) && l.With != (ledger.PartyID{}) {
		x.warnings = append(x.warnings, business.Warning{
			Code: TellBuyer, Routine: true, Message: "Tell " + x.core.PartyName(l.With) + ", to whom you sent " + l.Label + ".",
		})
	}
	for _, sale := range x.sales {
		if sale.Item == l.ID && sale.TakenBack.IsZero() {
			x.warnings = append(x.warnings, x.tellBuyer(sale, l.Label, ""))
		}
	}
	return nil
}

// obstacle says how to remove a passing obstacle, if nothing else prevents the amendment.
func (x *misreadPlan) obstacle(ctx context.Context, l *stock.Item, found []recheck.Misreading) (text string, _ error) {
	switch {
	case slices.ContainsFunc(found, func(m recheck.Misreading) bool { return !x.core.Unrecorded.IsAmendable(l.Raw().Copy, m.Change) }):
		return "", nil
	case l.State == stock.Sent:
		text = "withdraw your offer to " + x.core.PartyName(l.With)
	case l.State == stock.InStock && records.Blocked(l.Raw().View, records.Altering) != "":
		text = "wait until its hold or dispute has ended"
	default:
		return "", nil
	}
	return text, nil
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

// amend returns nil if the ledger does not let the business change the item.
func (x *misreadPlan) amend(ctx context.Context, l *stock.Item, found []recheck.Misreading) ([]*planning.Plan, error) {
	r, err := x.readRecord(ctx, stock.Target{Item: l.ID})
	if err != nil {
		return nil, err
	}
	if r.sharesPieceWith(x.fixed) {
		return nil, nil
	}
	fix := Fix{Values: typedgoods.Values{}}
	for _, m := range found {
		numbers := unrecorded.LinesWith(r.goods, m.Change)
		if numbers == nil { // it is in an item that is set in this one
			return nil, nil
		}
		for _, n := range numbers {
			name := "origin"
			if n > 0 {
				name = typedgoods.LinePrefix(n) + name
			}
			fix.Values[name] = strings.ReplaceAll(m.Now, " ", "/")
		}
	}
	lot, err := x.LotOf(l.ID)
	if err != nil {
		return nil, err
	}
	plans, err := x.revise(ctx, r, fix, lot)
	refusal, _ := errors.AsType[*fault.Error](err)
	if slices.ContainsFunc(plans, func(p *planning.Plan) bool { return p.Obstacle != nil }) ||
		refusal != nil && refusal.Code != planning.GoodsNotChecked && !records.IsUnavailable(err) {
		return nil, nil
	}
	x.fixed = append(x.fixed, r)
	for _, p := range plans { // the rest only repeats that the origin is misread
		p.Warnings = slices.DeleteFunc(p.Warnings, func(w business.Warning) bool {
			return w.Code != LastingWarning && w.Code != DocumentsLapse && w.Code != GoodsRestated
		})
		p.Concerns = slices.DeleteFunc(p.Concerns, func(c stock.ItemConcern) bool { return c.Code == summary.OriginMisread })
	}
	return plans, err
}

func (x *misreadPlan) keep(l *stock.Item, found []recheck.Misreading, isRight bool) {
	for _, m := range found {
		if isRight {
			m.Now = m.Was
		}
		x.notes = append(x.notes, book.Correction{Change: m.Change, Size: x.core.Synced()}.Note(l.ID))
	}
	x.kept = append(x.kept, l.Label)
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
	count := len(x.amended) + len(x.kept)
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
		b.Action.Question = "Keep the recorded origin of " + some(x.kept) + "?"
		b.Action.Text = "The origin of " + some(x.kept) + " stays as it is recorded."
		return b, err
	}
	if x.plans != nil {
		b.Warnings = append(b.Warnings, planning.ForGood)
		b.Action.Text = "Corrected the origin of " + some(x.amended) + "."
	}
	if x.kept != nil {
		b.Action.Text = words.Join(" ", b.Action.Text, "Your book keeps the correction of "+some(x.kept)+".")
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
