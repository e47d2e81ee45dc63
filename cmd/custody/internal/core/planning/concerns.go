package planning

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about the concerns of goods in a plan.
const (
	GoodsInDoubt    fault.Code = "goods-in-doubt"    // a warning: the goods have a stop or a warning
	GoodsStopped    fault.Code = "goods-stopped"     // an error of Strict
	GoodsNotChecked fault.Code = "goods-not-checked" // an error of Strict: no stop is known, but there may be one
)

// Stopped is the error of Strict. It wraps a *fault.Error.
type Stopped struct {
	error
	Concerns []stock.ItemConcern
}

// Unwrap returns the *fault.Error.
func (e *Stopped) Unwrap() error { return e.error }

// Strict returns a *Stopped if one of the concerns is a stop, taints a melt, or says that stops could not be checked.
func (s *Planner) Strict(concerns []stock.ItemConcern) error {
	code := GoodsStopped
	at := slices.IndexFunc(concerns, func(c stock.ItemConcern) bool { return c.Rank == summary.Stop && !c.HasEnded || c.TaintsMelt() })
	if at < 0 {
		code = GoodsNotChecked
		at = slices.IndexFunc(concerns, func(c stock.ItemConcern) bool { return c.Code == summary.NotChecked })
	}
	if at < 0 {
		return nil
	}
	c := concerns[at]
	item, _ := ledger.ParseItemID(c.Item)
	return &Stopped{fault.New(code, "", "%s: %s.", s.ItemName(item), format.Ranked(c.Concern.Concern)), concerns}
}

// CheckGoods adds today's concerns of the plan's item, and of other goods that go into it.
func (s *Planner) CheckGoods(ctx context.Context, p *Plan, others ...*stock.Item) error {
	lines := append([]*stock.Item{p.Goods}, others...)
	if p.item == nil {
		p.Goods.Concerns = summary.List(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	}
	if p.item == nil || p.Obstacle != nil {
		p.Concerns = p.Goods.ItemConcerns()
		return nil
	}
	err := s.stock.Refresh(ctx, lines...)
	s.WarnOfConcerns(p, lines...)
	if records.Blocked(p.item.View, p.Use()) != "" { // no consent would help, so the caller gets the ledger's refusal
		for i := range p.Warnings {
			p.Warnings[i].Routine = p.Warnings[i].Routine || isEnforced(p.Warnings[i].Concern)
		}
	}
	return err
}

// isEnforced reports whether the ledger itself refuses events because of a concern, which may be nil.
func isEnforced(c *summary.Concern) bool {
	return c != nil && slices.Contains([]summary.Code{summary.Stolen, summary.Lost, summary.Held, summary.DisputeOpen}, c.Code)
}

// CheckTrade is CheckInputs for goods that change hands. It also warns of listed countries and names.
func (s *Planner) CheckTrade(ctx context.Context, p *Plan, others ...ledger.ItemID) error {
	if p.item != nil && p.Obstacle == nil {
		if err := s.warnOfLostSale(ctx, p); err != nil {
			return err
		}
	}
	lines, err := s.stock.FetchItems(ctx, others)
	if err != nil {
		return err
	}
	err = s.CheckGoods(ctx, p, lines...)
	if p.item != nil && p.Obstacle == nil {
		s.LearnOwnRecord(ctx)
		if err := s.WarnOfListed(p, append(lines, p.Goods)...); err != nil {
			return err
		}
		if err := s.WarnOfUnsettled([]*Plan{p}, lines...); err != nil {
			return err
		}
	}
	return err
}

// WarnOfConcerns adds concerns to a plan. A stop or a sanction needs consent, and the other warnings are routine.
func (s *Planner) WarnOfConcerns(p *Plan, lines ...*stock.Item) {
	p.Concerns = []stock.ItemConcern{}
	var warnings []business.Warning
	for _, l := range lines {
		p.Concerns = append(p.Concerns, l.ItemConcerns()...)
		for _, c := range l.Concerns.Adverse() {
			lacksRecord := c.Code == summary.NotChecked && c.Ground == summary.NoRecord
			if lacksRecord && s.expectsNoRecord(l) || records.IsHomeFlag(c) {
				continue
			}
			tell := words.After(" ", l.NextStep(stock.SupplierWord{}, c))
			if l.HasEnded(c) {
				tell = " " + stock.StopEndedText
			}
			if offer, isOffer := p.body.(*custodyv1.Offer); isOffer && offer.Mode != custodyv1.Mode_MODE_RETURN {
				tell = cmp.Or(receiverAdvice(c, p.SentNames), tell)
			}
			warnings = append(warnings, business.Warning{
				Code: GoodsInDoubt, Routine: !ForbidsTrade(c) || l.HasEnded(c), Concern: &c, Message: l.Title() + ": " + format.Ranked(c) + "." + tell,
			})
		}
	}
	p.Warnings = WithWarnings(p.Warnings, warnings)
}

// ForbidsTrade reports whether the warning of a concern stops a script.
func ForbidsTrade(c summary.Concern) bool {
	return c.Rank == summary.Stop || records.IsFlag(c) || c.Code == summary.SupplierListed
}

// expectsNoRecord reports whether it is normal that the business cannot check the record of goods: the goods have left,
// or it only holds them, like memo goods on an open ledger whose nodes sign no summaries.
func (s *Planner) expectsNoRecord(l *stock.Item) bool {
	return s.records.HasLeft(l.Raw().Copy) || s.records.OnlyHolds(l.Raw().Copy) && l.Raw().View.Details == nil
}

// warningTravels says that a concern goes with an offer, and which of its names go with it.
func warningTravels(c summary.Concern, sentNames []string) string {
	var names []string
	for _, name := range []string{c.Found.Producer, c.Found.Refiner} {
		if slices.Contains(sentNames, name) {
			names = append(names, "with the name “"+name+"”")
		} else if name != "" {
			names = append(names, "without the name “"+name+"”")
		}
	}
	onPapers := ""
	if names == nil {
		names = []string{"without your suppliers' names"}
	} else if c.IsContraryAnswer() {
		onPapers = " Your invoice and other papers print the producer or refiner that the answer names."
	}
	return " This warning goes to the receiver, " + telling.List(names, "and") + "." + onPapers +
		" A receiver without mail sees only the record."
}

// receiverAdvice says what the receiver of an offer learns of a concern that only the book has. It returns sentences
// with a leading space, or "" for other concerns.
func receiverAdvice(c summary.Concern, sentNames []string) string {
	switch {
	case c.Corrects() && unrecorded.IsFigure(c.Changes[0]):
		return " It goes along with the invoice. A receiver without mail sees only the record."
	case c.Code == summary.SupplierListed:
		return " " + format.NextStep(c) + warningTravels(c, sentNames)
	case c.Corrects(), c.IsContraryAnswer():
		return warningTravels(c, sentNames)
	}
	return ""
}

// WithWarnings appends warnings, and puts stops first. It says only once that goods are not checked.
func WithWarnings(all, more []business.Warning) []business.Warning {
	isStop := func(w business.Warning) bool { return w.Concern != nil && w.Concern.Rank == summary.Stop }
	isUnchecked := func(w business.Warning) bool { return w.Concern != nil && w.Concern.Code == summary.NotChecked }
	for _, w := range more {
		same := slices.IndexFunc(all, func(v business.Warning) bool {
			return isUnchecked(v) && isUnchecked(w) && v.Concern.Ground == w.Concern.Ground
		})
		switch firstOther := slices.IndexFunc(all, func(v business.Warning) bool { return !isStop(v) }); {
		case same >= 0:
			all[same].Message = "Several items: " +
				telling.Clause(summary.Concern{Code: summary.NotChecked, Ground: w.Concern.Ground}) + "."
		case isStop(w) && firstOther >= 0:
			all = slices.Insert(all, firstOther, w)
		default:
			all = append(all, w)
		}
	}
	return all
}

// CheckInputs is CheckGoods for other goods that are named by their ids.
func (s *Planner) CheckInputs(ctx context.Context, p *Plan, others []ledger.ItemID) error {
	lines, err := s.stock.FetchItems(ctx, others)
	if err != nil {
		return err
	}
	return s.CheckGoods(ctx, p, lines...)
}

// WarnOfListed warns of listed countries and names in goods that change hands, unless a flag or the screening of
// a receipt already does. It also warns of bad news in a supplier's file that may be about the goods.
func (s *Planner) WarnOfListed(p *Plan, lines ...*stock.Item) error {
	w, err := s.stock.Watch()
	if err != nil {
		return err
	}
	for _, l := range lines {
		isScreenedOnReceipt := w.Chosen && l.State == stock.Waiting
		isFlag := func(c summary.Concern) bool { // only a flag says what the chosen rules come to
			return records.IsFlag(c) && !records.IsHomeFlag(c) && (!w.Chosen || c.Code == summary.ScreeningFlagged)
		}
		if l.RawSummary() != nil && !slices.ContainsFunc(l.Concerns, isFlag) && !isScreenedOnReceipt {
			if sentence := w.Summary(l.Summary); sentence != "" {
				p.Warn(business.Warning{Code: stock.GoodsListed, Routine: !w.Flags(l.Summary.Summary), Message: l.Title() + ": " + sentence})
			}
		}
		unmatched, err := s.stock.UnmatchedWarning(l.ID)
		if err != nil {
			return err
		}
		if unmatched != "" {
			p.Warn(business.Warning{Code: unrecorded.NewsUnmatched, Routine: true, Message: l.Title() + ": " + unmatched})
		}
	}
	return nil
}

// WarnOfUnsettled warns of the goods of a request's plans, and of other goods, whose receipt is not final or
// lacks a demanded witness, and of those that never arrived when they were last sent. The first plan gets the warnings.
func (s *Planner) WarnOfUnsettled(plans []*Plan, others ...*stock.Item) error {
	var goods []*stock.Item
	for _, p := range plans {
		goods = append(goods, p.Goods)
	}
	var received []ledger.ItemID
	for _, item := range append(goods, others...) {
		if item.State != stock.Waiting {
			received = append(received, item.ID)
		}
	}
	if len(received) == 0 {
		return nil
	}
	warning, err := s.syncer.WitnessWarning(received...)
	if err != nil {
		return err
	}
	if warning != nil {
		plans[0].Warn(*warning)
	}
	conditions, err := s.stock.Conditions(received...)
	for _, c := range conditions {
		isUnfinal := c.Code == business.PurchaseNotFinal && warning == nil // the other warning says that too
		if !c.HasEnded && (isUnfinal || c.Code == business.NeverArrived) {
			plans[0].Warn(c.Warning())
		}
	}
	return err
}
