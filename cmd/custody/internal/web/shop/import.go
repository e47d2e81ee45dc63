package shop

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// importResult is what became of a list.
type importResult struct {
	stockimport.ImportResult
	Refusals                site.Excerpt[string]
	SoldNames, MissingNames site.Excerpt[string]
}

func importList(t *task) error {
	if taken, err := t.takeOriginFile("list"); taken {
		return err
	}
	i, err := t.readList()
	if err != nil {
		return fault.At("list", err)
	}
	defer i.Close()
	if err := t.confirmReading(i); err != nil {
		return err
	}
	locks := t.server.Locks.Load()
	for confirmed := false; !confirmed; {
		if err := t.planImport(i); err != nil {
			return err
		}
		if confirmed, err = t.reviewImport(i); err != nil {
			return err
		}
	}
	if t.server.Locks.Load() != locks { // planning had opened the key
		t.Account.CloseKey()
	}
	return t.commitImport(i)
}

func (t *task) readList() (*stockimport.Import, error) {
	answers := dialog.Answers{dialog.KeyConfirm: "all"} // the grid shows the proposals
	if how := t.Values["acquired"]; how != "" {
		answers[dialog.KeyAcquired] = how
	}
	file, err := stocklist.Open(t.Values["list"], t.Upload, answers)
	if err != nil {
		return nil, err
	}
	file.Reviewed = true
	stockimport.UseAccount(t.Ctx, file, t.Account)
	return stockimport.ImportRequest{
		File: file, Answers: answers, Attended: true, Recall: t.Values["ask-again"] != "true",
	}.Read(t.Dealer.Intake)
}

// confirmReading shows the first two screens, as far as the list needs them. A list with remembered headers and no new
// doubts needs neither.
func (t *task) confirmReading(i *stockimport.Import) error {
	isFirst := i.List.Mapping == nil
	isNew, err := i.ProposeMapping()
	if err != nil {
		return fault.At("list", err)
	}
	if isNew || i.NeedsAnswers() {
		if err := t.confirmColumns(i); err != nil {
			return err
		}
	}
	if i.NeedsReview() || isFirst && stockimport.NeedsGrid(i.List) {
		return t.reviewRows(i)
	}
	return nil
}

// planImport plans the list unless it is refused, and asks about the rows that differ from the stock.
func (t *task) planImport(i *stockimport.Import) error {
	if i.Refusal() != nil {
		return nil
	}
	if err := t.Dealer.Intake.PlanImport(t.Ctx, i, stockimport.ImportOptions{}); err != nil {
		return err
	}
	if err := t.askDoubts(i.Plan); err != nil {
		return err
	}
	if err := t.askSales(i.Plan); err != nil {
		return err
	}
	return t.askChoices(i.Plan, i.Plan.ToAsk())
}

func (t *task) askDoubts(plan *stockimport.Plan) (err error) {
	var answer url.Values
	for _, c := range plan.Changes() {
		if c.Doubt == "" {
			continue
		}
		if !answer.Has("all") {
			if answer, err = t.ask(t.Ctx, prompt{Doubt: c}); err != nil {
				return err
			}
		}
		c.Decision = stockimport.Decision(answer.Get("choice")) // an unknown one skips the row
	}
	return nil
}

// reviewImport shows the preview. Unless that is confirmed, the import must be planned again.
func (t *task) reviewImport(i *stockimport.Import) (confirmed bool, err error) {
	var corrections *stockimport.Corrections
	if i.Refusal() == nil {
		if corrections, err = t.Dealer.Intake.PlanCorrections(t.Ctx, i); err != nil {
			return false, err
		}
	}
	preview := newImportPreview(i, corrections)
	if preview.ToRegister > 0 {
		preview.Thefts = t.Dealer.Intake.CheckThefts(t.Ctx, i)
	}
	answer, err := t.ask(t.Ctx, prompt{Preview: preview})
	if n, err := strconv.Atoi(answer.Get("remedy")); err == nil && n >= 0 && n < len(preview.Remedies) {
		return false, i.Apply(preview.Remedies[n])
	}
	switch choice := answer.Get("choice"); {
	case choice == "edit" && preview.MayEdit:
		return false, t.reviewRows(i)
	case choice == "columns":
		if err := t.confirmColumns(i); err != nil || !i.NeedsReview() {
			return false, err
		}
		return false, t.reviewRows(i)
	case choice == "outdated" && preview.MayChooseOutdated:
		if err := t.askChoices(i.Plan, choosableOutdated(i.Plan)); err != nil {
			return false, err
		}
		return t.reviewImport(i)
	case choice == "skip":
		i.SkipBadLines = true
		return false, nil
	case choice == "yes" && i.Plan != nil:
		for _, update := range answer["update"] {
			i.Plan.Updates = append(i.Plan.Updates, stockimport.Update(update))
		}
		if preview.Acquisition != nil {
			return t.planWithAcquisition(i, answer.Get("acquired"))
		}
		return true, nil
	}
	return false, cmp.Or(err, site.ErrDeclined)
}

// planWithAcquisition adds the answer that came with the signature, and reports whether the plan is still the one shown.
func (t *task) planWithAcquisition(i *stockimport.Import, how string) (isSame bool, err error) {
	shown := i.Plan
	if err := i.Change(dialog.Answers{dialog.KeyAcquired: how}); err != nil || how == "" || i.Refusal() != nil {
		return false, err
	}
	if err := t.Dealer.Intake.PlanImport(t.Ctx, i, stockimport.ImportOptions{}); err != nil || !i.Plan.Adopt(shown) {
		return false, err
	}
	_, err = t.Dealer.Intake.PlanCorrections(t.Ctx, i)
	return err == nil, err
}

func (t *task) commitImport(i *stockimport.Import) error {
	result, err := t.Dealer.Intake.CommitImport(t.Ctx, i, stockimport.ImportOptions{})
	if err != nil && result.Registered+result.Unconfirmed == 0 && !errors.Is(err, client.ErrOutcomeUnknown) {
		return err
	}
	var refusals []string
	for _, r := range result.Refused {
		refusals = append(refusals, words.Join(" ", r.Place.String(), r.Stock)+": "+site.ReasonText(t.server.Reader(), r.Reason))
	}
	t.Imported = &importResult{result, site.FirstOf(refusals, listedMax), namesOfMissing(result.Sold), namesOfMissing(result.Missing)}
	switch {
	case errors.Is(err, client.ErrTampered), book.IsFull(err):
		return err
	case err != nil: // not wrapped: unlike other requests, an import is not sent again by itself
		return errors.New("the import stopped early. Nothing is lost: import the same list again, and it goes on with the lines that are left")
	case refusals != nil:
		return fmt.Errorf("the ledger refused %s; the others are done", telling.Count(len(refusals), "line"))
	}
	t.proposeStanding()
	return nil
}

// sendBlankList sends an empty stock list with fixed columns.
func (v *visit) sendBlankList() error {
	var workbook bytes.Buffer
	if err := stocklist.WriteBlank(&workbook); err != nil {
		return err
	}
	return v.Download(stocklist.BlankFile, tableTypes["xlsx"], workbook.Bytes())
}
