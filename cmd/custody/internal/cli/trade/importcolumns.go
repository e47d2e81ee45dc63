package trade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

const columnsHelp = `Change a column with its number and a meaning, a unit or both, and then any stone group:
  5 gross-weight dwt     7 carat ct-each side     9 note     12 none
Change the kind of rows with: rows pieces, stones, parcels, metal or mixed
State a fact for rows that lack it with KEY=VALUE, such as species=ruby. ? lists the meanings and facts.`

// confirmColumns shows how a list with new headers is read, and takes changes until the person accepts the table.
func (i *listImport) confirmColumns(ctx context.Context) error {
	isNew, err := i.ProposeMapping()
	if err != nil {
		return err
	}
	// The sheet decides which columns there are.
	for _, q := range i.ListQuestions() {
		if q.Key != dialog.KeySheet {
			continue
		}
		if err := i.ask(ctx, &stockimport.ImportQuestion{Question: q.Question}); err != nil {
			return err
		}
		if answer := i.Answers[q.Key]; answer != "" {
			if err := i.Change(dialog.Answers{q.Key: answer}); err != nil {
				return err
			}
			isNew = i.List.Mapping != nil && !i.List.IsKnownExport()
		}
	}
	if i.WasUndone {
		fmt.Fprintln(i.app.Err, stockimport.UndoneNotice)
	}
	for isChanged := true; isNew; {
		if isChanged {
			i.writeColumnTable(i.app.Err)
		}
		line, err := i.app.AskUntil(ctx, "A change, or Enter if the columns are right", "")
		if err != nil || line == "" {
			return err
		}
		if isChanged = false; line == "?" {
			i.writeMeanings(i.app.Err)
			continue
		}
		changes, err := parseColumnChange(line)
		if err == nil {
			err = i.Change(changes)
		}
		if isChanged = err == nil; err != nil {
			fmt.Fprintf(i.app.Err, "%v.\n", err)
		}
	}
	return nil
}

// parseColumnChange reads one of the lines that columnsHelp describes.
func parseColumnChange(line string) (dialog.Answers, error) {
	if key, value, ok := strings.Cut(line, "="); ok {
		return dialog.Answers{strings.TrimSpace(key): strings.TrimSpace(value)}, nil
	}
	first, rest, _ := strings.Cut(words.OneLine(line), " ")
	if first == dialog.KeyRows && rest != "" {
		return dialog.Answers{dialog.KeyRows: rest}, nil
	}
	number, err := strconv.Atoi(first)
	if err != nil || rest == "" {
		return nil, errors.New("expected a column's number and its meaning, such as 5 gross-weight; ? lists the meanings")
	}
	changes := dialog.Answers{}
	for _, key := range []string{dialog.MeaningKey(number), dialog.UnitKey(number)} {
		word, after, _ := strings.Cut(rest, " ")
		if word != "" && (dialog.Answers{key: word}).Validate() == nil {
			changes[key], rest = word, after
		}
	}
	if len(changes) == 0 {
		return nil, fmt.Errorf("%.40q is no meaning or unit of column %d; ? lists the meanings", rest, number)
	}
	meaning := changes[dialog.MeaningKey(number)]
	if rest != "" && !dialog.IsOfStones(meaning) {
		return nil, fmt.Errorf("%.40q is no unit, and a stone group needs a meaning about stones before it", rest)
	}
	if meaning != "" {
		changes[dialog.GroupKey(number)] = strings.ToLower(rest)
	}
	return changes, nil
}

func (i *listImport) writeColumnTable(w io.Writer) {
	if i.List.Mapping == nil {
		return
	}
	fmt.Fprintf(w, "\nRows: %s%s\n", i.List.Mapping.Rows, words.After("; they look like ", stocklist.CountKinds(i.List.Tally.Looks)))
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "No.\tColumn\tMeaning\tUnit\tStone group\tSamples")
	for _, c := range i.List.MappedColumns() {
		var samples []string
		for _, s := range c.Samples {
			samples = append(samples, fmt.Sprintf("%.24s%.32s", s.Text, words.After(" → ", s.Reading)))
		}
		fmt.Fprintf(table, "%d\t%.30s\t%s\t%s\t%s\t%s\n", c.Number, c.Header, c.Meaning, c.UsedUnit, c.Group, strings.Join(samples, " | "))
	}
	table.Flush()
	trials, _ := i.Trials()
	for _, row := range trials {
		fmt.Fprintf(w, "A %s, %s\n", row.Kind.Noun(), rowText(row.ImportRow))
	}
	fmt.Fprintln(w, columnsHelp)
}

func (i *listImport) writeMeanings(w io.Writer) {
	fmt.Fprintf(w, "Meanings:\n  %s, %s\nFacts:\n", columnNames(), dialog.LeftOut)
	for _, q := range i.List.FactsOfList() {
		fmt.Fprintf(w, "  %s=%s (%s)\n", q.Key, answerHint(q), q.Text)
	}
}

// decideColumns asks about the columns whose proposed meaning is doubtful, unless the person has changed them.
func (i *listImport) decideColumns(ctx context.Context) error {
	changes := dialog.Answers{}
	for _, q := range i.ListQuestions() {
		if !q.IsDue() || q.Key != dialog.MeaningKey(q.Column) {
			continue
		}
		fmt.Fprintf(i.app.Err, "Column %d. ", q.Column)
		if err := i.ask(ctx, &stockimport.ImportQuestion{Question: q.Question}); err != nil {
			return err
		}
		changes[q.Key] = i.Answers[q.Key]
	}
	return i.Change(changes)
}
