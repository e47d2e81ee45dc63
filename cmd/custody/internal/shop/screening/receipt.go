package screening

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// screenTimeout bounds the wait for the record of offered goods: a trade must not hang on a warning.
const screenTimeout = 15 * time.Second

// ScreenReceipt screens offered goods if the business has a rule file or a list. Flagged goods need a person's
// consent. No verdict forbids the receipt, which may be the only true record of where the goods are.
func (s *Service) ScreenReceipt(ctx context.Context, p *planning.Plan, o ScreenOptions) {
	ctx, cancel := context.WithTimeout(ctx, screenTimeout)
	defer cancel()
	with, err := s.Screener(o)
	if err == nil && !with.IsSetUp() {
		return
	}
	var r *Screening
	if err == nil {
		r, err = s.ScreenLines(ctx, with, []*stock.Item{p.Goods}, nil)
	}
	if err != nil {
		p.Warn(notScreened(p.Goods.Title(), err))
		return
	}
	item := r.Items[0]
	p.Screening = item.Verdict.String()
	text := r.sentences()
	switch max(item.Verdict, item.Loose) {
	case screen.Clear:
		p.Note(text)
	case screen.Undetermined:
		p.Warn(business.Warning{Code: GoodsUndecided, Routine: true, Message: p.Goods.Title() + ". " + text})
	case screen.Flagged:
		p.Warn(business.Warning{Code: GoodsFlagged, Message: p.Goods.Title() + ". " + text})
	}
}

func notScreened(goods string, err error) business.Warning {
	cause := err.Error()
	if records.IsUnavailable(err) {
		cause = "the records cannot be read just now; screen your stock later"
	}
	return business.Warning{Code: GoodsNotScreened, Message: fmt.Sprintf("%s could not be screened: %s.", goods, cause)}
}

// sentences words the screening of one item.
func (r *Screening) sentences() string {
	item := r.Items[0]
	var causes []string
	for _, c := range r.Causes {
		causes = append(causes, c.String())
	}
	text := "Screening: " + words.Join(": ", strings.ToUpper(item.Verdict.String()), strings.Join(causes, "; ")) + "."
	text += words.After(" ", r.Caveat)
	text += " Origin of " + strings.Join(item.Origin(), "; ") + "."
	if r.Reviewed != "" {
		text += " Rules: " + r.Title() + "." + words.After(" ", strings.Join(r.Limits(), " "))
	}
	if len(r.Lists) > 0 {
		text += " Compared with " + telling.List(r.Lists, "and") + ". " + screen.OwnershipNote
	}
	return text
}

// Delivered is the screening of one line of a delivery. It is zero if the line was not screened.
type Delivered struct {
	Origin          []string
	OriginForPeople []string // with rounded weights
	Verdict, Caveat string
}

// ScreenDelivery screens the goods of acceptances if the business has rules or lists, or their origin is wanted.
// It returns a line for each plan, or none. Its warnings are those of ScreenReceipt.
func (s *Service) ScreenDelivery(
	ctx context.Context, plans []*planning.Plan, withOrigin bool,
) (lines []Delivered, warnings []business.Warning) {
	ctx, cancel := context.WithTimeout(ctx, screenTimeout+time.Duration(len(plans))*50*time.Millisecond)
	defer cancel()
	with, err := s.Screener(ScreenOptions{})
	if err == nil && !with.IsSetUp() && !withOrigin {
		return nil, nil
	}
	var r *Screening
	if err == nil {
		goods := make([]*stock.Item, len(plans))
		for i, line := range plans {
			goods[i] = line.Goods
		}
		r, err = s.ScreenLines(ctx, with, goods, nil)
	}
	if err != nil {
		return nil, []business.Warning{notScreened("The goods", err)}
	}
	for _, o := range r.Omitted {
		warnings = append(warnings, notScreened(o.Label, records.Omissions{o}.Err()))
	}
	lines = make([]Delivered, len(plans))
	for _, item := range r.Items {
		i := item.position
		lines[i].Origin = item.Origin()
		lines[i].OriginForPeople = item.OriginForPeople()
		if !with.IsSetUp() {
			continue
		}
		lines[i].Verdict = item.Verdict.String()
		lines[i].Caveat = words.Join(" ", item.IfLoose(), r.Caveat)
		plans[i].Screening = lines[i].Verdict
		if verdict := max(item.Verdict, item.Loose); verdict != screen.Clear {
			code := map[screen.Verdict]fault.Code{screen.Flagged: GoodsFlagged, screen.Undetermined: GoodsUndecided}[verdict]
			var causes []string
			for _, reason := range item.mainReasons() {
				causes = words.AppendOnce(causes, reason.Cause())
			}
			warnings = append(warnings, business.Warning{Code: code, Routine: verdict != screen.Flagged, Message: fmt.Sprintf("%s. %s.",
				plans[i].Goods.Title(), words.Join(": ", "Screening", telling.Capital(verdict.String()), strings.Join(causes, "; ")))})
		}
	}
	return lines, warnings
}
