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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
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
	review := &listReview{t: t, list: i, locks: t.server.Locks.Load()}
	result, err := request.ImportList(t.Ctx, t.Shop, request.List{Import: i}, review)
	if result == nil {
		return err
	}
	return t.showImport(*result, err)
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
	}.Read(t.Shop.Intake)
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

// listReview asks a person the questions of an import.
type listReview struct {
	t     *task
	list  *stockimport.Import
	locks uint64 // how often the key was locked before the list was planned

	// agreed is the plan that the person has confirmed together with a last answer, for which the list is planned again.
	agreed *stockimport.Plan
}

// Choose implements request.ListReviewer. It asks about the rows that differ from the stock.
func (r *listReview) Choose() error {
	t, i := r.t, r.list
	if r.agreed != nil && i.Plan.Adopt(r.agreed) {
		return nil
	}
	r.agreed = nil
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

// Review implements request.ListReviewer.
func (r *listReview) Review(planned request.ListPreview) (verdict request.Verdict, err error) {
	verdict = request.Sign
	if r.agreed == nil {
		verdict, err = r.ask(planned)
	}
	if verdict == request.Sign && r.t.server.Locks.Load() != r.locks { // planning had opened the key
		r.t.Account.CloseKey()
	}
	return verdict, err
}

// ask shows the preview, and applies the person's answer.
func (r *listReview) ask(planned request.ListPreview) (request.Verdict, error) {
	t, i := r.t, r.list
	preview := newImportPreview(i, planned.Corrections)
	preview.Thefts = planned.Thefts
	answer, err := t.ask(t.Ctx, prompt{Preview: preview})
	if n, err := strconv.Atoi(answer.Get("remedy")); err == nil && n >= 0 && n < len(preview.Remedies) {
		return request.PlanAgain, i.Apply(preview.Remedies[n])
	}
	switch choice := answer.Get("choice"); {
	case choice == "edit" && preview.MayEdit:
		return request.PlanAgain, t.reviewRows(i)
	case choice == "columns":
		if err := t.confirmColumns(i); err != nil || !i.NeedsReview() {
			return request.PlanAgain, err
		}
		return request.PlanAgain, t.reviewRows(i)
	case choice == "outdated" && preview.MayChooseOutdated:
		return request.ShowAgain, t.askChoices(i.Plan, choosableOutdated(i.Plan))
	case choice == "skip":
		i.SkipBadLines = true
		return request.PlanAgain, nil
	case choice == "yes" && i.Plan != nil:
		for _, update := range answer["update"] {
			i.Plan.Updates = append(i.Plan.Updates, stockimport.Update(update))
		}
		if preview.Acquisition != nil {
			return request.PlanAgain, r.addAcquisition(answer.Get("acquired"))
		}
		return request.Sign, nil
	}
	return 0, cmp.Or(err, site.ErrDeclined)
}

// addAcquisition adds the answer that came with the signature. If the plan stays the same, it is not shown again.
func (r *listReview) addAcquisition(how string) error {
	shown := r.list.Plan
	err := r.list.Change(dialog.Answers{dialog.KeyAcquired: how})
	if how != "" && r.list.Refusal() == nil {
		r.agreed = shown
	}
	return err
}

// showImport words the result of an import that has ended with err.
func (t *task) showImport(result stockimport.ImportResult, err error) error {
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
