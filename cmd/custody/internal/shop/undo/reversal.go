package undo

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Outcome is what becomes of a line.
type Outcome string

// The outcomes.
const (
	ToUndo       Outcome = "to-undo"
	Undone       Outcome = "undone"
	UndoneBefore Outcome = "already-undone"
	Stays        Outcome = "stays"
)

// NeverLeft is what a person states before a sale is voided.
const NeverLeft = "The goods never left the shop."

// Reversal is the undoing of an action: a preview after Plan, a report after Commit.
type Reversal struct {
	Action *Action `json:"action"`
	Lines  []*Line `json:"lines"`
	// VoidsSales says that Commit needs the statement NeverLeft.
	VoidsSales bool `json:"voids_sales"`

	bookkeeping []*Line // not worth showing
}

// Line is the reversal of one step.
type Line struct {
	Item    ledger.ItemID  `json:"item,omitzero"`
	Stock   string         `json:"stock,omitzero"`
	Was     book.Verb      `json:"was"`
	Event   ledger.EventID `json:"event,omitzero"` // that is reversed
	Outcome Outcome        `json:"outcome"`
	Code    fault.Code     `json:"code,omitzero"`   // why it stays
	Text    string         `json:"text,omitzero"`   // what is done; or why it stays, and what to do
	Caveat  string         `json:"caveat,omitzero"` // what will not be as before
	// StolenNumbers are the numbers of stolen goods that the undo takes off the record, or puts back on it.
	StolenNumbers []string `json:"stolen_numbers,omitempty"`

	step  book.Step
	mark  string         // the subject of the note that its edits are restored
	plan  *planning.Plan // nil if only the book changes, or the line waits
	notes []book.Note    // to write if there is no plan
	waits bool           // for other lines
	// hasNextRound means that the plan is only the first part of what Text says.
	hasNextRound bool
}

func (l *Line) will(text string, p *planning.Plan) {
	l.Outcome = ToUndo
	l.Text = text
	l.plan = p
}

func (l *Line) fail(err error) {
	l.Outcome = Stays
	l.Code = cmp.Or(fault.CodeOf(err), NoReversal)
	l.Text = err.Error()
}

// stay gives the line an error that concerns it alone, and returns any other.
func (l *Line) stay(reader words.Reader, err error) error {
	general := errors.Is(err, client.ErrOutcomeUnknown) || errors.Is(err, client.ErrUnreachable) || errors.Is(err, client.ErrTampered)
	refused, isRefusal := errors.AsType[*client.Refused](err)
	if general || !isRefusal && fault.CodeOf(err) == "" {
		return err
	}
	l.fail(err)
	if isRefusal && fault.CodeOf(err) == "" {
		l.Text = cmp.Or(reader.Sentence(refused.Reason), l.Text)
	}
	l.Caveat = ""
	l.plan = nil
	return nil
}

// Count returns the number of lines with an outcome.
func (r *Reversal) Count(outcome Outcome) (count int) {
	for _, l := range r.Lines {
		if l.Outcome == outcome {
			count++
		}
	}
	return count
}

// Summary counts the lines by outcome, as a sentence.
func (r *Reversal) Summary() string {
	names := map[Outcome]string{ToUndo: "to undo", Undone: "undone", UndoneBefore: "undone before", Stays: "cannot be undone"}
	var parts []string
	for _, outcome := range []Outcome{ToUndo, Undone, UndoneBefore, Stays} {
		count := r.Count(outcome)
		pieces := 0
		for _, l := range r.Lines {
			if l.Outcome == outcome && (l.Was == book.Assembled || l.Was == book.Worked) {
				pieces++
			}
		}
		if pieces > 0 { // the other lines put their parts back
			parts = append(parts, telling.Count(pieces, "piece")+" "+names[outcome])
		} else if count > 0 {
			parts = append(parts, telling.Count(count, "line")+" "+names[outcome])
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "No goods are concerned") + "."
}

// Texts words the lines that have an outcome. Lines with the same text share a sentence, which names them all.
func (r *Reversal) Texts(outcome Outcome) []string {
	return r.group(func(l *Line) (string, bool) { return l.Text, l.Outcome == outcome })
}

// Caveats is like Texts for what will not be as before.
func (r *Reversal) Caveats() []string {
	return r.group(func(l *Line) (string, bool) { return l.Caveat, l.Caveat != "" })
}

func (r *Reversal) group(textOf func(*Line) (string, bool)) (texts []string) {
	stocks := map[string][]string{}
	isOfSale := map[string]bool{} // such a text has the price of one line
	for _, l := range r.Lines {
		if text, ok := textOf(l); ok {
			isOfSale[text] = l.Was == book.Sold && text == l.Text && l.Outcome != Stays
			if stocks[text] == nil {
				texts = append(texts, text)
			}
			stocks[text] = append(stocks[text], l.Stock)
		}
	}
	for i, text := range texts {
		lines := len(stocks[text])
		distinct := slices.Compact(slices.Sorted(slices.Values(stocks[text])))
		named := words.Join(", ", ranges(distinct)...)
		if r.Action.Kind == book.RestateAction && lines > len(distinct) { // a lot and its sold pieces share a stock number
			named += " (" + telling.Count(lines, "line") + ")"
		}
		if isOfSale[text] && lines > 1 {
			named += " (each)"
		}
		texts[i] = words.OneLine(words.Join(": ", named, telling.Capital(strings.TrimSuffix(text, "."))+"."))
	}
	return texts
}

// ranges sorts stock numbers, and joins three or more in a row.
func ranges(stocks []string) (all []string) {
	prefix := func(stock string) string { return strings.TrimRight(stock, "0123456789") }
	slices.SortFunc(stocks, func(a, b string) int {
		return cmp.Or(cmp.Compare(prefix(a), prefix(b)), len(a)-len(b), cmp.Compare(a, b))
	})
	follows := func(a, b string) bool {
		digits := a[len(prefix(a)):]
		n, err := strconv.ParseUint(digits, 10, 63)
		return err == nil && b == fmt.Sprintf("%s%0*d", prefix(a), len(digits), n+1)
	}
	for stocks = slices.Compact(stocks); len(stocks) > 0; {
		n := 1
		for n < len(stocks) && follows(stocks[n-1], stocks[n]) {
			n++
		}
		if n < 3 {
			all = append(all, stocks[:n]...)
		} else {
			all = append(all, stocks[0]+" to "+stocks[n-1])
		}
		stocks = stocks[n:]
	}
	return all
}

// Err returns an error if lines stay.
func (r *Reversal) Err() error {
	if count := r.Count(Stays); count > 0 {
		return fault.New(NotAllUndone, "", "%s cannot be undone; each is listed with what to do", telling.Count(count, "line"))
	}
	return nil
}
