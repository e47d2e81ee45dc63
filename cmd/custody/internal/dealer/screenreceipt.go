package dealer

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// screenTimeout bounds the wait for the record of offered goods: a trade must not hang on a warning.
const screenTimeout = 15 * time.Second

// screenReceipt screens offered goods if the business has a rule file or a list. Nothing stops the receipt, which
// may be the only true record of where the goods are.
func (s *Service) screenReceipt(ctx context.Context, p *Plan, o ScreenOptions) {
	ctx, cancel := context.WithTimeout(ctx, screenTimeout)
	defer cancel()
	with, err := s.Screener(o)
	if err == nil && !with.IsSetUp() {
		return
	}
	var r *Screening
	if err == nil {
		r, err = s.screenLines(ctx, with, []*Line{p.Line}, nil)
	}
	if err != nil {
		p.warn(notScreened(p.Line.Title(), err))
		return
	}
	item := r.Items[0]
	p.Screening = item.Verdict.String()
	text := r.sentences()
	switch max(item.Verdict, item.Loose) {
	case screen.Clear:
		p.note(text)
	case screen.Undetermined:
		p.warn(Warning{Code: GoodsUndecided, Routine: true, Message: p.Line.Title() + ". " + text})
	case screen.Flagged:
		p.warn(Warning{Code: GoodsFlagged, Routine: true, Message: p.Line.Title() + ". " + text})
	}
}

func notScreened(goods string, err error) Warning {
	cause := err.Error()
	if IsUnavailable(err) {
		cause = "too few associations answer just now; screen your stock later"
	}
	return Warning{Code: GoodsNotScreened, Routine: true, Message: fmt.Sprintf("%s could not be screened: %s.", goods, cause)}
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
	if len(r.Lists) > 0 {
		text += " Compared with " + telling.List(r.Lists, "and") + ". " + screen.OwnershipNote
	}
	return text
}
