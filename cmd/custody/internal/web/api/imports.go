package api

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// ImportRequest registers the new rows of a stock list. Nothing is registered twice.
type ImportRequest struct {
	Envelope
	File             Attachment        `json:"file" doc:"A text table or an .xlsx workbook."`
	Answers          map[string]string `json:"answers,omitempty" maxProperties:"10000" doc:"To the list's questions, by their keys."`
	ConfirmMaterials bool              `json:"confirm_materials,omitempty" doc:"Sign the materials as the proposals give them."`
	SkipBadLines     bool              `json:"skip_bad_lines,omitempty"`
	OnDoubt          string            `json:"on_doubt,omitempty" enum:"same,new,skip" doc:"What a row is that may be known goods. Default: it is held back."`
	Deliveries       bool              `json:"deliveries,omitempty" doc:"Pieces beyond the stock of a known number are a further delivery."`
	UpdatePrices     bool              `json:"update_prices,omitempty"`
	Sold             []string          `json:"sold,omitempty" maxItems:"10000" doc:"The item ids of those missing goods to record as sold today, without customer or price. Others are ignored."`
}

// ImportResult is what became of a list, or would.
type ImportResult struct {
	Outcome
	Lines      int            `json:"lines"`
	Registered int            `json:"registered" doc:"Of a dry run: to be registered."`
	Known      int            `json:"known" doc:"Rows that were there already."`
	Outdated   int            `json:"outdated,omitempty" doc:"Known rows whose goods were sold or corrected since. The record stays."`
	Skipped    int            `json:"skipped,omitempty" doc:"Rows beside lines that are no goods in stock: totals, notes, sold goods, counts below 1."`
	Complete   bool           `json:"complete" doc:"Every one of lines is on record as it stands, or outdated."`
	LeftOut    []LeftOut      `json:"left_out,omitempty" doc:"The first 1,000."`
	Missing    []MissingGoods `json:"missing,omitempty" doc:"Goods in stock that the list lacks, or has fewer of."`

	GoneUnknown bool `json:"gone_unknown,omitempty" doc:"Missing leaves out the goods that the list lacks, because a bad line may be any of them."`

	Questions   []Question `json:"questions,omitempty" doc:"Only of a dry run or a refused list, like the following."`
	Proposals   []Proposal `json:"proposals,omitempty"`
	Assumptions []string   `json:"assumptions,omitempty"`
}

// LeftOut is a row that was not recorded as it stands.
type LeftOut struct {
	Sheet string `json:"sheet,omitempty"`
	Line  int    `json:"line"`
	Why   string `json:"why" doc:"bad-line, doubtful, refused, or differs: the record says something else, apart from a price that was updated."`
	Text  string `json:"text,omitempty" doc:"Only of a dry run or a refused list."`
}

// MissingGoods are goods in stock that a list lacks, or has fewer of.
type MissingGoods struct {
	Item   string `json:"item"`
	Stock  string `json:"stock,omitempty"`
	Name   string `json:"name,omitempty" doc:"Only of a dry run."`
	Pieces uint32 `json:"pieces" doc:"How many pieces or stones are missing."`
	Listed uint32 `json:"listed,omitempty" doc:"How many the list still has."`
	Sold   bool   `json:"sold,omitempty" doc:"Of a dry run: to be recorded as sold."`
	Error  string `json:"error,omitempty" doc:"The code of why the sale was not recorded."`
}

// Question is something that only the business can say of its list.
type Question struct {
	Key      string   `json:"key"`
	Text     string   `json:"text"`
	Choices  []string `json:"choices"`
	Open     bool     `json:"open,omitempty" doc:"Other answers are possible."`
	Optional bool     `json:"optional,omitempty"`
}

// Proposal is the materials that the names of some rows suggest. An answer to its key replaces them.
type Proposal struct {
	Key       string   `json:"key"`
	Materials string   `json:"materials"`
	Lines     int      `json:"lines"`
	Examples  []string `json:"examples"`
}

// ListRemark is the code of something odd about a list that stops nothing.
const ListRemark fault.Code = "list-remark"

const leftOutMax = 1000

func importList(c *call, in ImportRequest) (r ImportResult, err error) {
	a := c.account.Fork(account.NoPrompt) // an account keeps every client that it makes
	defer a.Close()
	i, err := c.readList(a, in)
	if err != nil {
		return r, err
	}
	defer i.Close()
	if err := i.Refusal(); err != nil {
		p := c.problemOf(err)
		p.Import = new(previewOf(i))
		return r, p
	}
	review := &listReview{c: c, in: in, list: i}
	done, err := request.ImportList(c.ctx, c.shop, request.List{Import: i}, review)
	if r = review.result; done == nil {
		return r, err
	}
	r.noteUnsold(done.NotSold)
	for at := range r.Missing {
		r.Missing[at].Name = "" // the result is stored, and a name may be a customer's
	}
	if done.Unconfirmed > 0 {
		err = errors.Join(client.ErrOutcomeUnknown, err)
	}
	r.Registered, r.Questions, r.Proposals, r.Assumptions = done.Registered, nil, nil, nil
	for _, refused := range done.Refused {
		r.leaveOut(refused.Place, "refused", "")
	}
	for at := range r.LeftOut {
		r.LeftOut[at].Text = "" // it quotes cells
	}
	if slices.ContainsFunc(done.Claims, func(claim format.Claim) bool { return claim.Stolen }) {
		r.Warnings = append(r.Warnings, Warning{Code: string(planning.StolenNumber)})
	} else if len(done.Claims) > 0 {
		r.Warnings = append(r.Warnings, Warning{Code: string(planning.DuplicateNumber)})
	}
	return r, err
}

// listReview answers the questions of an import from its request.
type listReview struct {
	c      *call
	in     ImportRequest
	list   *stockimport.Import
	result ImportResult // the preview
}

// Choose implements request.ListReviewer.
func (r *listReview) Choose() error {
	plan := r.list.Plan
	for _, change := range slices.Concat(plan.Changed, plan.Doubtful) {
		if change.Doubt != "" {
			change.Decision = stockimport.Decision(r.in.OnDoubt)
		}
	}
	for _, m := range plan.Missing() {
		if slices.Contains(r.in.Sold, m.Item) {
			m.Sell()
		}
	}
	if r.in.Deliveries {
		plan.ChooseForAll(stockimport.Delivery)
	}
	if r.in.UpdatePrices {
		plan.Updates = []stockimport.Update{stockimport.Reprice}
	}
	return nil
}

// Review implements request.ListReviewer.
func (r *listReview) Review(preview request.ListPreview) (request.Verdict, error) {
	doubts := append(listRemarks(r.list), preview.Warnings...)
	r.result = previewOf(r.list)
	r.result.noteUnsold(preview.Corrections.Unsold)
	r.result.Warnings = r.c.warnings(doubts)
	return request.Sign, r.c.decide(doubts)
}

// readList also compares the list with the book, for a dry run.
func (c *call) readList(a *account.Account, in ImportRequest) (*stockimport.Import, error) {
	answers := dialog.Answers{}
	if maps.Copy(answers, in.Answers); in.ConfirmMaterials || c.shop.DryRun {
		answers[dialog.KeyConfirm] = "all"
	}
	if err := answers.Validate(); err != nil {
		return nil, invalid("answers", err)
	}
	file, err := stocklist.Open(in.File.Name, in.File.Content, answers)
	if err != nil {
		return nil, invalid("file", err)
	}
	stockimport.UseAccount(c.ctx, file, a)
	i, closeBook, err := stockimport.OpenImport(a, stockimport.ImportRequest{File: file, Answers: answers, SkipBadLines: in.SkipBadLines})
	if err != nil {
		return nil, err
	}
	defer closeBook()
	if c.shop.DryRun && i.Refusal() == nil {
		if err = i.Compare(); err == nil {
			err = c.shop.Intake.WarnOfListed(i)
		}
	}
	return i, err
}

func listRemarks(i *stockimport.Import) (all []business.Warning) {
	for _, w := range i.List.Preview.Warnings {
		places := mapped(w.Examples, func(e readout.Example) string { return e.Place.String() })
		all = append(all, business.Warning{Code: cmp.Or(w.Code, ListRemark), Routine: true, Message: w.Text + words.After("; see ", strings.Join(places, ", "))})
	}
	return all
}

func previewOf(i *stockimport.Import) ImportResult {
	p := i.List.Preview
	r := ImportResult{Lines: p.Lines, Skipped: p.Skipped, Complete: !p.Blocked}
	questions := slices.Concat(p.Questions, mapped(p.Causes, func(c *readout.Cause) *dialog.Question { return c.Question }))
	r.Questions = mapped(slices.DeleteFunc(questions, (*dialog.Question).IsProposal), func(q *dialog.Question) Question {
		return Question{q.Key, q.Text, append([]string{}, q.Choices...), q.Open, q.Optional}
	})
	r.Proposals = mapped(p.Proposals, func(p *readout.Proposal) Proposal {
		return Proposal{p.Key, p.Materials, p.Lines, mapped(p.Examples, func(e readout.Example) string { return e.Found })}
	})
	r.Assumptions = mapped(p.Assumptions, func(a readout.Assumption) string {
		return fmt.Sprintf("%s: %s, for %s (%s)", a.About, a.Value, telling.Count(a.Lines, "line"), a.Why)
	})
	for _, bad := range p.Bad {
		r.leaveOut(readout.Place{Sheet: bad.Sheet, Line: bad.Line}, "bad-line", bad.Error())
	}
	if i.Plan == nil {
		return r
	}
	r.Registered, r.Known, r.Outdated = i.Plan.ToRegister(), i.Plan.Unchanged, len(i.Plan.Outdated)
	r.GoneUnknown = i.Plan.GoneUnknown
	r.Missing = mapped(i.Plan.Missing(), func(m *stockimport.Missing) MissingGoods {
		return MissingGoods{Item: m.Item, Stock: m.Stock, Name: m.Name, Pieces: m.Pieces, Listed: m.Listed, Sold: m.IsSale}
	})
	for _, c := range slices.Concat(i.Plan.Changed, i.Plan.Doubtful) {
		if c.IsItem() && c.Choice == "" {
			r.Known++
		}
		left := slices.DeleteFunc(slices.Clone(c.Differences), func(d stockimport.Difference) bool {
			return slices.Contains(i.Plan.Updates, d.Update) || c.IsSettledBySale(d)
		})
		if c.Doubt != "" && (c.Decision == "" || c.Decision == stockimport.Skip) {
			r.leaveOut(c.Place, "doubtful", c.Doubt)
		} else if len(left) > 0 && c.Choice == "" && c.Decision != stockimport.Another {
			r.leaveOut(c.Place, "differs", fmt.Sprintf("%s: the record has %s, and the row %s", left[0].Field, left[0].Was, left[0].Now))
		}
	}
	return r
}

func (r *ImportResult) noteUnsold(all []stockimport.Unsold) {
	for _, unsold := range all {
		m := &r.Missing[slices.IndexFunc(r.Missing, func(m MissingGoods) bool { return m.Item == unsold.Item })]
		m.Sold, m.Error, r.Complete = false, string(unsold.Code), false
	}
}

func (r *ImportResult) leaveOut(at readout.Place, why, text string) {
	if r.Complete = false; len(r.LeftOut) < leftOutMax {
		r.LeftOut = append(r.LeftOut, LeftOut{at.Sheet, at.Line, why, text})
	}
}
