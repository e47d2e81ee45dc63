package trade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/importer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// readAndAsk reads the list again after each round of answers, since one may raise or settle others.
func (i *listImport) readAndAsk(ctx context.Context, file *stocklist.File) (err error) {
	i.passed = map[string]bool{}
	i.asked = map[string]*stocklist.Question{}
	for again := true; again; {
		if i.list, err = i.readList(file); err != nil || !i.asks {
			return err
		}
		again, err = i.askRound(ctx, i.list.Preview.Questions)
		if err == nil && !again && i.refusal() == nil {
			again, err = i.askAssumptions(ctx)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// askRound asks the questions that were not passed, and reports whether the answers changed.
func (i *listImport) askRound(ctx context.Context, questions []*stocklist.Question) (changed bool, err error) {
	for _, q := range questions {
		if i.passed[q.Key] {
			continue
		}
		if before := i.asked[q.Key]; before != nil {
			fmt.Fprintf(i.app.Err, "%q was not understood.\n", i.answers[q.Key])
			delete(i.answers, q.Key)
			q = before
			changed = true
		}
		i.asked[q.Key] = q
		answer, err := i.askAbout(ctx, q)
		if err != nil {
			return false, err
		}
		if answer == "" {
			i.passed[q.Key] = true
			continue
		}
		i.answers[q.Key] = answer
		changed = true
		if q.Header != "" || q.Key == stocklist.KeySpecies { // the remaining questions may no longer apply
			break
		}
	}
	return changed, nil
}

// askAssumptions asks about what the list gives no evidence for, if it has anything to register.
func (i *listImport) askAssumptions(ctx context.Context) (changed bool, err error) {
	var questions []*stocklist.Question
	for _, a := range i.list.Preview.Assumptions {
		if a.Question != nil && !i.passed[a.Question.Key] {
			questions = append(questions, a.Question)
		}
	}
	first := true
	if i.book != nil && len(questions) > 0 {
		plan, err := importer.Compare(i.list, i.book, nil)
		if err != nil || !plan.MayRegister() {
			return false, err
		}
		first = plan.IsFirst()
	}
	if first && !i.list.HasPurchases() { // a member's first list is the stock that it joined with
		questions = slices.DeleteFunc(questions, func(q *stocklist.Question) bool { return q.Key == stocklist.KeyAcquired })
	}
	return i.askRound(ctx, questions)
}

// askAbout gives "" if the dealer passes.
func (i *listImport) askAbout(ctx context.Context, q *stocklist.Question) (string, error) {
	fmt.Fprintln(i.app.Err, q.Text)
	for n, choice := range q.Choices {
		fmt.Fprintf(i.app.Err, "  %d  %s\n", n+1, words.OneLine(q.Label(choice)))
	}
	prompt := "Number"
	if q.Open {
		prompt = "Number, or your own answer"
	}
	for {
		answer, err := i.app.AskUntil(ctx, prompt+" (Enter to pass)", "")
		if err != nil || answer == "" {
			return "", err
		}
		for n, choice := range q.Choices {
			if answer == strconv.Itoa(n+1) || strings.EqualFold(answer, choice) || strings.EqualFold(answer, q.Label(choice)) {
				return choice, nil
			}
		}
		if _, notNumber := strconv.Atoi(answer); q.Open && notNumber != nil && (stocklist.Answers{q.Key: answer}).Validate() == nil {
			return answer, nil
		}
	}
}

func questionText(q *stocklist.Question) string {
	if q.Key == stocklist.KeyWeight {
		return fmt.Sprintf("%s Say --column 'carat=HEADER'; the list has %s.", q.Text, telling.List(q.Choices, "and"))
	}
	var flags []string
	for _, choice := range q.Choices[:min(len(q.Choices), 8)] {
		flags = append(flags, flagFor(q, choice))
	}
	if q.Open || len(flags) < len(q.Choices) {
		flags = append(flags, "the like")
	}
	return q.Text + " Say " + telling.List(flags, "or") + "."
}

var updateQuestions = map[importer.Update]string{
	importer.Correct:  "Record a correction on the ledger for %s?",
	importer.Reweigh:  "Record the new weight on the ledger for %s?",
	importer.Reprice:  "Change the price in your private book for %s?",
	importer.Renumber: "Change the stock number in your private book for %s?",
}

// decide settles doubts and updates by flags or questions, and has the dealer confirm what is signed.
func (i *listImport) decide(ctx context.Context, c *client.Client) (err error) {
	plan := i.report.Plan
	if err := i.decideDoubts(ctx); err != nil {
		return err
	}
	for _, update := range importer.Updates {
		wanted := slices.Contains(i.flags.updates, string(update)) || slices.Contains(i.flags.updates, "all")
		if count := plan.Offered(update); count > 0 && i.asks && i.flags.updates == nil {
			if wanted, err = i.app.Agrees(ctx, fmt.Sprintf(updateQuestions[update], telling.Count(count, "line"))); err != nil {
				return err
			}
		}
		if wanted {
			plan.Updates = append(plan.Updates, update)
		}
	}
	if plan.ToRegister() > 0 {
		i.show(i.report.writeAssumptions)
		i.warnOfThefts(ctx, c)
	}
	if count := plan.ToRegister(); i.asks && count > 0 {
		if yes, err := i.app.Agrees(ctx, fmt.Sprintf("Register %s? The ledger keeps them for good.", telling.Count(count, "new line"))); !yes {
			return cmp.Or(err, errors.New("not confirmed; nothing was signed or sent"))
		}
	}
	return nil
}

func (i *listImport) decideDoubts(ctx context.Context) error {
	forAll := importer.Decision(i.flags.onDoubt)
	for _, c := range i.report.Changes() {
		if c.Doubt == "" {
			continue
		}
		for c.Decision = forAll; c.Decision == "" && i.asks; {
			answer, err := i.app.AskUntil(ctx, changeText(c)+"\nIs it the same stone or a new one? (same, new or skip; 'all new' and so on for the rest)", "skip")
			if err != nil {
				return err
			}
			word, all := strings.CutPrefix(strings.ToLower(answer), "all ")
			if d := importer.Decision(word); d == importer.Same || d == importer.Another || d == importer.Skip {
				if c.Decision = d; all {
					forAll = d
				}
			}
		}
	}
	return nil
}
