package trade

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// recordSale is the value of --record for goods that the list lacks.
const recordSale stockimport.Choice = "sale"

// parseRecord splits a value of --record: CHOICE, STOCK=CHOICE or line:N=CHOICE.
func parseRecord(text string) (row string, _ stockimport.Choice, _ error) {
	at := strings.LastIndex(text, "=")
	choice := stockimport.Choice(text[at+1:])
	if !slices.Contains(stockimport.Choices, choice) && choice != recordSale || at == 0 {
		return "", "", fmt.Errorf("--record %q: expected correction, delivery, addition, sale or nothing, alone or as in P-6=delivery", text)
	}
	return text[:max(at, 0)], choice, nil
}

// chooseByFlags applies --record. A row that differs in nothing may be named, so that a command can be repeated.
func (i *listImport) chooseByFlags() error {
	var forAll []stockimport.Choice
	kept := map[*stockimport.Missing]bool{}
	for _, text := range i.flags.record {
		name, choice, _ := parseRecord(text) // validate has checked it
		if name == "" {
			forAll = append(forAll, choice)
			continue
		}
		names := func(stock string, line int) bool {
			return strings.EqualFold(name, stock) || name == fmt.Sprint("line:", line)
		}
		found := choice == stockimport.Nothing
		for _, c := range i.Plan.Choosable() {
			found = names(c.Stock, c.Line) && c.Choose(choice) || found
		}
		listed := false
		for _, m := range i.Plan.Missing() {
			if !names(m.Stock, 0) && name != m.Item {
				continue
			}
			if listed = true; choice == recordSale {
				m.Sell()
				found = true
			}
			kept[m] = choice == stockimport.Nothing
		}
		for row := range i.List.Rows() {
			if listed = listed || names(row.Stock, row.Line); listed {
				break
			}
		}
		if !listed && choice != recordSale { // goods that were sold are neither listed nor missing
			return fmt.Errorf("--record %q: the list has no such stock number or line; nothing was sent", text)
		}
		if !found {
			i.app.Warn(fmt.Errorf("%s has no %s to record", name, choice))
		}
	}
	for _, m := range i.Plan.Missing() {
		if slices.Contains(forAll, recordSale) && !kept[m] {
			m.Sell()
		}
	}
	i.Plan.ChooseForAll(forAll...)
	return nil
}

// askSales asks about each of the goods that the list lacks.
func (i *listImport) askSales(ctx context.Context) error {
	sellsAll := false
	for _, m := range i.Plan.Missing() {
		for answered := sellsAll; !answered; {
			answer, err := i.app.AskUntil(ctx, "Missing from the list: "+words.OneLine(m.String())+
				"\nRecord a sale, without customer or price? (sale or nothing; 'all sale' or 'all nothing' for the rest)", string(stockimport.Nothing))
			word, all := strings.CutPrefix(strings.ToLower(answer), "all ")
			choice := stockimport.Choice(word)
			if err != nil || all && choice == stockimport.Nothing {
				return err
			}
			if answered = choice == recordSale || choice == stockimport.Nothing; choice == recordSale {
				m.Sell()
				sellsAll = all
			}
		}
		if sellsAll {
			m.Sell()
		}
	}
	return nil
}

func (i *listImport) askChoices(ctx context.Context) error {
	if err := i.askSales(ctx); err != nil {
		return err
	}
	for _, c := range i.Plan.ToAsk() {
		for c.Choice == "" {
			answer, err := i.app.AskUntil(ctx, changeText(c)+"\nRecord it as? ('all delivery' and so on for the rest)", string(stockimport.Nothing))
			if err != nil {
				return err
			}
			word, all := strings.CutPrefix(strings.ToLower(answer), "all ")
			if choice := stockimport.Choice(word); c.Choose(choice) && all {
				if choice == stockimport.Nothing {
					return nil
				}
				i.Plan.ChooseForAll(choice)
			}
		}
	}
	return nil
}

// confirmCorrections has the planned corrections and sales confirmed.
func (i *listImport) confirmCorrections(planned *stockimport.Corrections) error {
	i.app.Advise(planned.Warnings)
	if !i.asks || len(planned.Questions)+len(planned.Sales) == 0 {
		return nil
	}
	var text strings.Builder
	writeFirst(&text, &i.report, changesShown, "To be corrected:", planned.Questions, words.OneLine)
	writeSection(&text, &i.report, "To be recorded as sold:", planned.Sales, missingText)
	what := "corrections"
	if planned.Sales != nil {
		what = "changes"
	}
	return i.app.Confirm(text.String() + "Sign these " + what + "? The ledger keeps them for good.")
}

func missingText(m *stockimport.Missing) string { return words.OneLine(m.String()) }

// choicesText says how a row can be recorded.
func choicesText(c *stockimport.Change) string {
	var ways []string
	for _, choice := range c.Choices {
		ways = append(ways, fmt.Sprintf("%s (%s)", choice, c.Label(choice)))
	}
	switch {
	case c.Choice != "":
		return "\n    chosen: " + c.Label(c.Choice)
	case ways == nil:
		return ""
	}
	return "\n    --record " + rowName(c) + "=" + telling.List(ways, "or")
}

// rowName returns what --record calls a row.
func rowName(c *stockimport.Change) string {
	return cmp.Or(words.OneLine(c.Stock), fmt.Sprint("line:", c.Line))
}

func (r *importReport) writeChoices(w io.Writer) {
	if r.Delivered+r.Corrected+len(r.NotCorrected) > 0 {
		fmt.Fprintf(w, "deliveries %d, corrected %d, not corrected %d\n", r.Delivered, r.Corrected, len(r.NotCorrected))
	}
	for _, l := range r.NotCorrected {
		fmt.Fprintf(w, "  %s: %s\n", l.Place, words.OneLine(l.Message))
	}
	if len(r.Sold)+len(r.NotSold) > 0 {
		fmt.Fprintf(w, "recorded as sold %d, not recorded %d\n", len(r.Sold), len(r.NotSold))
	}
	for _, l := range r.NotSold {
		fmt.Fprintf(w, "  %s: %s\n", words.OneLine(l.Title()), words.OneLine(l.Message))
	}
	if kept := slices.DeleteFunc(r.Missing(), func(m *stockimport.Missing) bool { return m.IsSale }); len(kept) > 0 {
		fmt.Fprintf(w, "gone from the list or fewer, and still in your stock: %d; --record sale records them as sold\n", len(kept))
	}
	if r.GoneUnknown {
		fmt.Fprintln(w, "gone from the list: not known until you correct the bad lines")
	}
}
