package api

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// Gap is a material of unknown origin.
type Gap struct {
	Item     string    `json:"item" doc:"The loose goods, or the outermost piece."`
	Stock    string    `json:"stock"`
	Material string    `json:"material" example:"gold"`
	Quantity string    `json:"quantity"`
	Line     uint32    `json:"line,omitempty" doc:"Of the piece's bill."`
	Concerns []Concern `json:"concerns"`
	Supplier string    `json:"supplier,omitempty" doc:"Needs the scope prices, like invoice."`
	Invoice  string    `json:"invoice,omitempty"`
	Asked    string    `json:"asked,omitempty" format:"date" doc:"When the supplier was last asked."`
}

// GapList is a page of gaps. Its limit counts items, which may have several.
type GapList struct {
	Gaps []Gap `json:"gaps"`
	Continued
}

func listGaps(c *call, in *Page) (list GapList, err error) {
	after, err := in.afterItem()
	if err != nil {
		return list, err
	}
	suppliers, err := c.shop.Supplier.GapsIn("", "")
	byItem := map[ledger.ItemID][]Gap{}
	for _, g := range suppliers {
		for _, m := range g.Gaps {
			if id := m.Item.String(); bytes.Compare(m.Item[:], after[:]) > 0 && !m.RestIsListed {
				byItem[m.Item] = append(byItem[m.Item], Gap{
					id, m.Stock, m.Name, m.Quantity, m.Line, c.concernsOf(id, m.Concerns), private(c, g.Supplier), private(c, m.Invoice), g.Asked,
				})
			}
		}
	}
	items := slices.SortedFunc(maps.Keys(byItem), func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	if len(items) > in.Limit {
		items = items[:in.Limit]
		list.NextCursor = items[in.Limit-1].String()
	}
	list.Gaps = []Gap{}
	for _, item := range items {
		list.Gaps = append(list.Gaps, byItem[item]...)
	}
	return list, err
}

// AnswerRequest records a supplier's answer: typed in, or as the file that it sent back.
type AnswerRequest struct {
	Envelope
	File        *Attachment `json:"file,omitempty" doc:"Without material: a filled-in request, a reply, a declaration, or an e-mail or mailbox with any number of them. With material: the letter that says so."`
	SkipBadRows bool        `json:"skip_bad_rows,omitempty"`
	Supplier    string      `json:"supplier,omitempty" maxLength:"200"`
	Invoice     string      `json:"invoice,omitempty" maxLength:"200" doc:"It is only about this invoice."`
	Material    string      `json:"material,omitempty" maxLength:"60" example:"gold" doc:"As in gaps. The following fields need it."`
	Items       []string    `json:"items,omitempty" maxItems:"1000" doc:"Default: all from the supplier whose origin is unknown, sold goods too."`
	Goods       string      `json:"goods,omitempty" enum:"all,unknown" doc:"Without items and invoice: whether it is also about goods with another origin on record. A listed country or name needs this (which-goods)."`
	Source      string      `json:"source,omitempty" enum:"mined,recycled,laboratory-grown,farmed,unknown"`
	Countries   string      `json:"countries,omitempty" maxLength:"300" example:"BW/ZA" doc:"Every possible mining country."`
	GrownIn     string      `json:"grown_in,omitempty" maxLength:"300"`
	Producer    string      `json:"producer,omitempty" maxLength:"200"`
	Refiner     string      `json:"refiner,omitempty" maxLength:"200"`
	RefinerID   string      `json:"refiner_id,omitempty" maxLength:"20"`
	ByPhone     bool        `json:"by_phone,omitempty" doc:"It was said by word of mouth. A note of the call is filed as the document."`
	OtherFirm   bool        `json:"other_firm,omitempty" doc:"The producer or refiner is not the supplier, although their names are alike. Otherwise such a name stays private (says-own-name)."`
	FileFinding bool        `json:"file_finding,omitempty" doc:"File the supplier's earlier answers that contradict the record (says-contrary, says-grown) as findings, for good. It takes only supplier and items."`
	Matches     []Match     `json:"matches,omitempty" maxItems:"10000" doc:"Answers to the questions of a reply or declaration. In theirs, put commas between several numbers, or say none."`
	Further     bool        `json:"further_goods,omitempty" doc:"The lines that stay unmatched are further goods or, in a reply, none of the business's."`
	Labels      string      `json:"labels,omitempty" enum:"own,supplier" doc:"Whose stock numbers and names new goods get. Default: as last time, or own."`
}

// AnswerResult is what an answer changed, or would.
type AnswerResult struct {
	Outcome
	Recorded   int             `json:"recorded" doc:"Origins; of a reply or declaration, the items with news."`
	Registered int             `json:"registered,omitempty" doc:"Goods of a declaration that are new to the business."`
	Unchanged  int             `json:"unchanged"`
	Sold       int             `json:"reaches_sold_items"`
	Withheld   []Withheld      `json:"withheld,omitempty" doc:"What is not recorded, and needs a person."`
	BadRows    []int           `json:"bad_rows,omitempty"`
	Questions  []MatchQuestion `json:"questions,omitempty" doc:"Send the file again with matches to answer them."`
}

// Withheld is a statement that is not recorded.
type Withheld struct {
	Stock    string     `json:"stock"`
	Material string     `json:"material,omitempty"`
	Code     fault.Code `json:"code"`
}

func recordAnswer(c *call, in AnswerRequest) (r AnswerResult, err error) {
	items, err := c.currentItems(in.Items)
	if err != nil {
		return r, err
	}
	if err := c.shop.Sync(c.ctx); err != nil {
		return r, err
	}
	t := origin.TypedAnswer{
		Items: items, Supplier: in.Supplier, Material: in.Material, Invoice: in.Invoice, Goods: in.Goods, ByPhone: in.ByPhone, OtherFirm: in.OtherFirm,
		Reply: inquiry.Reply{Source: in.Source, Countries: in.Countries, GrownIn: in.GrownIn, Producer: in.Producer, Refiner: in.Refiner, RefinerID: in.RefinerID},
	}
	if in.File != nil {
		t.File = in.File.file()
	}
	if in.FileFinding {
		return fileFindings(c, t, in)
	}
	if in.Material == "" {
		if in.File == nil || t.Reply != (inquiry.Reply{}) || len(in.Items) > 0 {
			return r, invalid("material", errors.New("name the material, or send only the supplier's file"))
		}
		return takeAnswerFile(c, in)
	}
	answer, err := c.shop.Supplier.PlanTypedAnswer(c.ctx, t)
	if err != nil {
		return r, err
	}
	if err := exactly(origin.UnknownSupplier, "supplier", in.Supplier, answer.Supplier); err != nil {
		return r, err
	}
	return takeAnswer(c, answer, in)
}

// fileFindings files the contrary answers that the book keeps. Like any finding, they stop until the caller accepts them.
func fileFindings(c *call, t origin.TypedAnswer, in AnswerRequest) (AnswerResult, error) {
	hasAnswer := in.File != nil || t.Reply != (inquiry.Reply{})
	if hasAnswer || in.Material+in.Invoice != "" {
		return AnswerResult{}, invalid("file_finding", errors.New("it takes only supplier and items; record the answer first"))
	}
	answer, err := c.shop.Supplier.PlanFindings(c.ctx, in.Supplier, t.Items...)
	if err != nil {
		return AnswerResult{}, err
	}
	if err := exactly(origin.UnknownSupplier, "supplier", in.Supplier, answer.Supplier); err != nil {
		return AnswerResult{}, err
	}
	return takeAnswer(c, answer, in)
}

// takeAnswer records a planned answer, unless it has a warning that the caller has not accepted.
func takeAnswer(c *call, answer *origin.Answer, in AnswerRequest) (_ AnswerResult, err error) {
	doubts := answer.Doubts()
	if err = c.decide(doubts); err == nil {
		err = c.shop.Supplier.CommitAnswer(c.ctx, answer, in.SkipBadRows)
	} else if keepErr := c.shop.Supplier.KeepRefused(c.ctx, answer); keepErr != nil {
		return AnswerResult{}, keepErr
	}
	if text := answer.LotReach(); text != "" {
		doubts = append(doubts, business.Warning{Code: registry.OwnersTold, Routine: true, Message: text})
	}
	return AnswerResult{
		Outcome: Outcome{Warnings: c.warnings(doubts)}, Recorded: len(answer.Changes), Unchanged: answer.Unchanged, Sold: answer.Sold,
		Withheld: mapped(answer.Withheld, func(w origin.Withheld) Withheld { return Withheld{w.Stock, w.Name, w.Code} }),
		BadRows:  mapped(answer.Errors, func(e origin.RowError) int { return e.Row }),
	}, err
}

var errNoRequest = errors.New("this is no request for origins, and no answer to one")

// readRequest returns the one request in a customer's file.
func readRequest(f book.File) (*origin.Returned, error) {
	enclosures := transfer.ReadContents(f, "").Enclosures
	for _, e := range enclosures {
		if e.Err != nil {
			return nil, e.Err
		}
	}
	if len(enclosures) == 0 || enclosures[0].Returned == nil {
		return nil, invalid("file", errNoRequest)
	}
	if len(enclosures) > 1 {
		return nil, invalid("file", errors.New("the file has several requests; send each workbook by itself"))
	}
	return enclosures[0].Returned, nil
}

func takeDeclaration(c *call, d *transfer.Declaration, in AnswerRequest) (r AnswerResult, err error) {
	typed := request.Declaration{File: d, Bought: origin.Bought{Supplier: in.Supplier, Invoice: in.Invoice}}
	typed.Decision = transfer.Decision{Further: in.Further, Same: mapped(in.Matches, func(m Match) transfer.Match { return transfer.Match(m) })}
	if in.Labels != "" {
		typed.Decision.KeepLabels = new(in.Labels == "supplier")
	}
	var doubts []business.Warning
	isReviewed := false
	p, err := request.ImportDeclaration(c.ctx, c.shop, typed, func(p *transfer.Purchase) (request.Verdict, error) {
		doubts, isReviewed = p.Doubts(), true
		if in.SkipBadRows {
			return request.SignTheRest, c.decide(doubts)
		}
		return request.Sign, c.decide(doubts)
	})
	if !isReviewed {
		return r, err
	}
	r = AnswerResult{
		Outcome: Outcome{Warnings: c.warnings(doubts)}, Sold: p.Sold, Unchanged: p.Count(transfer.Known) + p.Count(transfer.Unchanged),
		Recorded: p.Count(transfer.Updated) + p.Count(transfer.ToUpdate), Registered: p.Count(transfer.Registered) + p.Count(transfer.ToRegister),
	}
	for _, l := range p.Lines {
		if l.Outcome == transfer.Refused || l.Outcome == transfer.Absent || l.Outcome == transfer.Outdated {
			r.Withheld = append(r.Withheld, Withheld{Stock: l.Stock, Code: cmp.Or(l.Code, fault.Code(l.Outcome))})
		}
	}
	r.Questions = questionsOfPurchase(p)
	if err != nil && p.Undecided() > 0 {
		problem := c.problemOf(err)
		problem.MatchQuestions = r.Questions
		return r, problem
	}
	return r, err
}

// AskRequest writes a request to a supplier. The caller sends it, unless the result says that it was mailed.
type AskRequest struct {
	Envelope
	Supplier string `json:"supplier" minLength:"1" maxLength:"200"`
	Email    string `json:"email,omitempty" maxLength:"300" doc:"It is remembered."`
}

func askSupplier(c *call, in AskRequest) (r Paper, err error) {
	gaps, err := c.shop.Supplier.GapsOf(in.Supplier)
	if err == nil {
		err = exactly(origin.UnknownSupplier, "supplier", in.Supplier, gaps.Supplier)
	}
	if err != nil {
		return r, err
	}
	asked, err := request.AskSupplier(c.ctx, c.shop, gaps, in.Email)
	q := asked.Inquiry
	if err != nil || q == nil {
		return Paper{Files: []string{}, Items: gaps.Items, Mailed: !c.shop.DryRun}, err
	}
	r, err = c.keepFiles("supplier-requests", true, q.Items, map[string][]byte{"request.eml": q.Draft, "request.xlsx": q.Workbook})
	if err != nil || c.shop.DryRun {
		return r, err
	}
	if asked.HasLeft {
		r.Warnings = c.warnings([]business.Warning{{Code: origin.SupplierLeft, Routine: true, Message: origin.LeftText(gaps.Supplier)}})
	}
	return r, c.shop.Supplier.KeepInquiries(q)
}

// Customer is one that has asked for origins, or has yet to hear some news.
type Customer struct {
	Customer  string          `json:"customer"`
	Due       bool            `json:"due" doc:"A reply would tell it something."`
	Member    bool            `json:"member,omitempty" doc:"It sees origins by itself."`
	Asked     time.Time       `json:"asked,omitzero"`
	Replied   time.Time       `json:"replied,omitzero"`
	Materials map[string]int  `json:"materials,omitempty" doc:"Counts those that it has asked about, by their state."`
	News      int             `json:"news" doc:"Counts its goods whose origin or concerns have changed."`
	BadNews   int             `json:"bad_news"`
	Questions []MatchQuestion `json:"questions,omitempty" doc:"On the first of its goods that fit no sale, or were matched by hand."`
}

// CustomerList is a page of customers, by name.
type CustomerList struct {
	Customers []Customer `json:"customers"`
	Continued
}

func statesOf(c *relay.Customer) map[string]int {
	states := map[string]int{}
	for state, count := range c.Lines {
		states[string(state)] = count
	}
	return states
}

func listCustomers(c *call, in *Page) (list CustomerList, err error) {
	all, err := c.shop.Relay.Customers(c.ctx)
	all = slices.DeleteFunc(slices.Clone(all), func(c *relay.Customer) bool { return c.Name <= in.Cursor })
	slices.SortFunc(all, func(a, b *relay.Customer) int { return strings.Compare(a.Name, b.Name) })
	if len(all) > in.Limit {
		all = all[:in.Limit]
		list.NextCursor = all[in.Limit-1].Name
	}
	list.Customers = mapped(all, func(c *relay.Customer) Customer {
		return Customer{c.Name, c.IsDue(), c.Member, c.Asked.UTC(), c.Replied.UTC(), statesOf(c), c.News, c.Bad, questionsOfCustomer(c)}
	})
	return list, err
}

// OpenRequest takes in a customer's request for origins.
type OpenRequest struct {
	Envelope
	File     Attachment `json:"file" doc:"Its workbook, or the e-mail."`
	Customer string     `json:"customer" minLength:"1" maxLength:"200" doc:"As the business's sales name it."`
}

// Opened is a request compared with the sales to its customer. What is unknown is now among the gaps.
type Opened struct {
	Outcome
	Materials map[string]int  `json:"materials,omitempty" doc:"Counts those that it asks about, by their state. A dry run lacks it."`
	Unmatched []string        `json:"unmatched,omitempty" doc:"The customer's numbers of the first goods that fit no sale."`
	Questions []MatchQuestion `json:"questions,omitempty" doc:"Answer them at /customer-requests/matches."`
}

func openRequest(c *call, in OpenRequest) (r Opened, err error) {
	returned, err := readRequest(in.File.file())
	if err != nil {
		return r, err
	}
	customer, err := c.shop.Relay.Open(c.ctx, returned.Table, in.Customer)
	if err != nil {
		return r, err
	}
	r = newOpened(c, customer)
	r.Warnings = c.warnings(relay.LeftOut(returned.Table))
	return r, nil
}

func newOpened(c *call, customer *relay.Customer) Opened {
	r := Opened{Questions: questionsOfCustomer(customer), Unmatched: mapped(customer.Unmatched, func(u relay.Unmatched) string { return u.Number })}
	if !c.shop.DryRun {
		r.Materials = statesOf(customer)
	}
	return r
}

// ReplyRequest writes a reply to a customer, which the caller sends.
type ReplyRequest struct {
	Envelope
	Customer string `json:"customer" minLength:"1" maxLength:"200"`
	Email    string `json:"email,omitempty" maxLength:"300" doc:"It is remembered."`
}

func reply(c *call, in ReplyRequest) (r Paper, err error) {
	planned, err := c.shop.Relay.PlanReply(c.ctx, in.Customer, in.Email)
	if err != nil {
		return r, err
	}
	notes := mapped(planned.Warnings, func(text string) business.Warning { return business.Warning{Code: PaperNote, Message: text} })
	if err := c.decide(notes); err != nil {
		return r, err
	}
	r, err = c.keepFiles("replies", true, planned.Items, map[string][]byte{"reply.eml": planned.Draft, "reply.zip": planned.Archive})
	if r.Warnings = c.warnings(notes); err != nil || c.shop.DryRun {
		return r, err
	}
	return r, c.shop.Relay.Sent(planned)
}
