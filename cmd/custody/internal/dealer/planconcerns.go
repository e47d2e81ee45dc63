package dealer

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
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

// ItemConcern is a concern in a list that covers several items.
type ItemConcern struct {
	Item string `json:"item"`
	telling.Concern
}

// ItemConcerns returns the line's concerns. The result is never nil.
func (l *Line) ItemConcerns() []ItemConcern {
	all := []ItemConcern{}
	for _, c := range l.Concerns {
		all = append(all, NewItemConcern(l.ID.String(), c))
	}
	return all
}

// NewItemConcern words a concern without a supplier's name: results are stored, and would keep one that was deleted.
func NewItemConcern(item string, c summary.Concern) ItemConcern {
	if c.Code == summary.SupplierListed {
		c.Detail = ""
	}
	return ItemConcern{item, telling.Concern{Concern: c, Text: telling.Sentence(c)}}
}

// Stopped is the error of Strict. It wraps a *fault.Error.
type Stopped struct {
	error
	Concerns []ItemConcern
}

func (e *Stopped) Unwrap() error { return e.error }

// Strict returns a *Stopped if one of the concerns is a stop, or says that stops could not be checked.
func (s *Service) Strict(concerns []ItemConcern) error {
	code := GoodsStopped
	at := slices.IndexFunc(concerns, func(c ItemConcern) bool { return c.Rank == summary.Stop })
	if at < 0 {
		code = GoodsNotChecked
		at = slices.IndexFunc(concerns, func(c ItemConcern) bool { return c.Code == summary.NotChecked })
	}
	if at < 0 {
		return nil
	}
	c := concerns[at]
	item, _ := ledger.ParseItemID(c.Item)
	return &Stopped{fault.New(code, "", "%s: %s.", s.ItemName(item), format.Ranked(c.Concern.Concern)), concerns}
}

// CheckGoods adds today's concerns of the plan's item, and of other goods that go into it.
func (s *Service) CheckGoods(ctx context.Context, p *Plan, others ...*Line) error {
	lines := append([]*Line{p.Line}, others...)
	if p.item == nil {
		p.Line.Concerns = summary.List(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	}
	if p.item == nil || p.Obstacle != nil {
		p.Concerns = p.Line.ItemConcerns()
		return nil
	}
	err := s.Refresh(ctx, lines...)
	s.WarnOfConcerns(p, lines...)
	return err
}

// CheckTrade is CheckInputs for goods that change hands. It also warns of listed countries and names.
func (s *Service) CheckTrade(ctx context.Context, p *Plan, others ...ledger.ItemID) error {
	if p.item != nil && p.Obstacle == nil {
		s.warnOfLostSale(ctx, p)
	}
	lines, err := s.fetchLines(ctx, others)
	if err != nil {
		return err
	}
	if err = s.CheckGoods(ctx, p, lines...); p.item != nil && p.Obstacle == nil {
		s.learnOwnRecord(ctx)
		s.WarnOfListed(p, append(lines, p.Line)...)
	}
	return err
}

// CheckCopy gives a line from the book today's concerns or, if no node answers, says that it is not checked.
func (s *Service) CheckCopy(ctx context.Context, l *Line) error {
	var f *Fetched
	err := awaitNews(ctx, s.Book, func(ctx context.Context) (err error) {
		f, err = s.Fetch(ctx, l.ID, nil, 0)
		return err
	})
	if err != nil {
		l.Concerns = l.Concerns.With(advisoriesUnchecked)
		return ctx.Err()
	}
	now, err := s.LineOf(f)
	if err != nil {
		return err
	}
	err = s.refresh(ctx, []*Line{now}, changedSummaries)
	l.Concerns = now.Concerns
	return err
}

// WarnOfConcerns adds concerns to a plan. Its warnings are routine: a person is asked, and a script goes on.
func (s *Service) WarnOfConcerns(p *Plan, lines ...*Line) {
	p.Concerns = []ItemConcern{}
	var warnings []Warning
	for _, l := range lines {
		p.Concerns = append(p.Concerns, l.ItemConcerns()...)
		for _, c := range l.Concerns.Adverse() {
			if c.Code == summary.NotChecked && c.Ground == summary.NoRecord &&
				(s.hasLeft(l.Copy) || s.onlyHolds(l.Copy) && l.View.Details == nil) {
				continue // true of all memo goods on an open ledger whose nodes sign no summaries
			}
			tell := ""
			_, isOffer := p.body.(*custodyv1.Offer)
			if isOffer && c.IsContraryAnswer() {
				tell = " The receiver sees only the record, until you file that answer as a finding."
			}
			if isOffer && c.Corrects() {
				if tell = " The receiver sees only the record: tell them."; IsFigure(c.Changes[0]) {
					tell = " It goes along with the invoice. A receiver with an earlier release, or without mail, sees only the record."
				}
			}
			warnings = append(warnings, Warning{
				Code: GoodsInDoubt, Routine: true, Concern: &c, Message: l.Title() + ": " + format.Ranked(c) + "." + tell,
			})
		}
	}
	p.Warnings = WithWarnings(p.Warnings, warnings)
}

// WithWarnings appends warnings, and puts stops first. It says only once that goods are not checked.
func WithWarnings(all, more []Warning) []Warning {
	isStop := func(w Warning) bool { return w.Concern != nil && w.Concern.Rank == summary.Stop }
	isUnchecked := func(w Warning) bool { return w.Concern != nil && w.Concern.Code == summary.NotChecked }
	for _, w := range more {
		same := slices.IndexFunc(all, func(v Warning) bool {
			return isUnchecked(v) && isUnchecked(w) && v.Concern.Ground == w.Concern.Ground
		})
		switch firstOther := slices.IndexFunc(all, func(v Warning) bool { return !isStop(v) }); {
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
func (s *Service) CheckInputs(ctx context.Context, p *Plan, others []ledger.ItemID) error {
	lines, err := s.fetchLines(ctx, others)
	if err != nil {
		return err
	}
	return s.CheckGoods(ctx, p, lines...)
}

func (s *Service) fetchLines(ctx context.Context, items []ledger.ItemID) ([]*Line, error) {
	found, err := fetchEach(ctx, items, func(ctx context.Context, id ledger.ItemID) (*Fetched, error) { return s.Fetch(ctx, id, nil, 0) })
	lines := make([]*Line, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		lines[i], err = s.LineOf(found[i])
	}
	return lines, err
}
