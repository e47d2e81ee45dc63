package papers

import (
	"cmp"
	"context"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/report/paper"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lineagesMax is the number of drawings in one page.
const lineagesMax = 20

// Printout is a verified record of goods, ready to be printed as a report, a form or a drawing.
// Without a private book, these have blanks.
type Printout struct {
	Names map[ledger.PartyID]string // printed instead of party ids
	Since []report.Flag             // see AddNews
	// Unfit says why the record of one delivery must not go to a buyer. WriteReport and Form return it.
	Unfit error

	bundle       []byte
	lists        advisory.Lists
	graph        *provenance.Graph
	summaries    summary.Known // of the subjects
	repairs      []string      // since the sale, as sentences
	self         ledger.PartyID
	letterhead   look.Letterhead
	wordings     map[paper.Kind]string
	locale       format.Locale
	pieces       map[ledger.ItemID]string // the shop's names for them
	stockNumbers map[ledger.ItemID]string
	sale         book.Trade // of the first subject, if a customer has it
}

// NewPrintout returns the printout of a verified bundle and its graph.
func NewPrintout(bundle []byte, g *provenance.Graph) *Printout {
	p := &Printout{
		bundle: bundle, graph: g, summaries: summary.Known{},
		pieces: map[ledger.ItemID]string{}, stockNumbers: map[ledger.ItemID]string{},
	}
	for _, item := range g.Subjects {
		p.summaries[item.ID] = summary.Of(item)
	}
	return p
}

// Printout fetches and verifies the record of items, and adds the private book.
func (s *Service) Printout(ctx context.Context, items ...ledger.ItemID) (*Printout, error) {
	if err := s.core.SyncForPaper(ctx); err != nil {
		return nil, err
	}
	record, err := proof.FetchRecord(ctx, s.core.Client, items...)
	if err != nil {
		return nil, err
	}
	p := NewPrintout(record.File, record.Graph)
	p.lists = record.Lists
	if p.Names, err = s.core.ReadNames(); err != nil {
		return nil, err
	}
	if err := p.AddNews(ctx, s.core.Client); err != nil {
		return nil, err
	}
	return p, p.AddBook(s)
}

// AddBook adds the business's letterhead, and its names and numbers for the goods.
func (p *Printout) AddBook(s *Service) error {
	b := s.book
	g := p.graph
	if len(g.Subjects) == 0 {
		return nil
	}
	own, err := b.Business()
	if err != nil {
		return err
	}
	settings, err := s.Settings()
	if err != nil {
		return err
	}
	p.wordings = settings.Wordings
	p.self = b.Party
	p.locale = format.Locale(own.Country)
	p.letterhead = look.Letterhead{Name: own.Name, Address: own.Address, Telephone: own.Telephone}
	if err := p.ApplyBook(s); err != nil {
		return err
	}
	var subjects []ledger.ItemID
	for _, subject := range g.Subjects {
		subjects = append(subjects, subject.ID)
		for _, item := range append([]*provenance.Item{subject}, subject.Children...) {
			label, err := b.PrivateOf(item.ID)
			if err != nil {
				return err
			}
			p.stockNumbers[item.ID] = cmp.Or(label.Stock, p.stockNumbers[subject.ID])
			if item.Matter.Form == custodyv1.Form_FORM_PIECE {
				p.pieces[item.ID] = format.PaperName(format.WithoutOldSize(label.Name, label.Details), p.summaries.Of(item))
			}
		}
	}
	p.Unfit = s.checkDeliveries(subjects...)
	sales, err := b.TradesOf(g.Subjects[0].ID, book.CustomerSales)
	for _, sale := range sales {
		if e, outside := g.Event(sale.Event), g.Subjects[0].Owner().Outside; e != nil && outside != nil && e.Index == outside.Since {
			p.sale = sale
		}
	}
	return err
}

// SyncBook makes sure that ApplyBook judges by today's records.
func (s *Service) SyncBook(ctx context.Context) error { return s.core.SyncForPaper(ctx) }

// ApplyBook gives the summaries the book's corrections and the suppliers' contrary answers. AddBook does that too.
func (p *Printout) ApplyBook(s *Service) error {
	for _, subject := range p.graph.Subjects {
		known, err := s.core.Stock.SummaryOf(subject.ID, p.summaries[subject.ID])
		if err != nil {
			return err
		}
		p.summaries[subject.ID] = known.Summary
		for _, text := range correctionTexts(known) {
			p.Since = append(p.Since, report.Flag{Code: report.FlagCorrected, Item: subject.ID.String(), Text: text})
		}
	}
	return nil
}

// Summaries returns those of the subjects.
func (p *Printout) Summaries() summary.Known { return p.summaries }

// Bundle returns the file that proves the printout.
func (p *Printout) Bundle() []byte { return p.bundle }

// Advisories returns the file that travels beside the bundle, or nil if there is none.
func (p *Printout) Advisories() ([]byte, error) {
	if len(p.lists) == 0 {
		return nil, nil
	}
	return p.lists.Encode()
}

// Lineage returns the drawing of what an item was made of.
func (p *Printout) Lineage(item *provenance.Item) *report.Lineage {
	l := report.NewLineageOf(p.graph, item, p.summaries.Of(item), p.Names)
	l.NamePieces(p.graph, p.pieces)
	return l
}

// Report returns the origin report with ids and codes. The title may be empty.
func (p *Printout) Report(title string) *report.Report {
	return report.New(p.graph, report.Options{Title: title, Bundle: p.bundle, Since: p.Since, Summaries: p.summaries})
}

// WriteReport writes the origin report as HTML. The title may be empty; attach embeds the bundle.
func (p *Printout) WriteReport(w io.Writer, title string, attach bool) error {
	if p.Unfit != nil {
		return p.Unfit
	}
	var lineages []*report.Lineage
	for _, item := range p.graph.Subjects[:min(len(p.graph.Subjects), lineagesMax)] {
		lineages = append(lineages, p.Lineage(item))
	}
	return report.New(p.graph, report.Options{
		Title: title, Bundle: p.bundle, Attach: attach, InWords: true, Names: p.Names, Pieces: p.pieces, Letterhead: p.letterhead,
		Since: p.Since, Summaries: p.summaries,
	}).HTML(w, lineages...)
}

// FormRequest asks for a form of the trade.
type FormRequest struct {
	Kind paper.Kind
	Date time.Time
	// The receiver is a member or a customer. Without either it is whoever the goods went to.
	To       ledger.PartyID
	Customer string
	InWords  bool // for a page: names instead of codes
}

// Form fills in a form.
func (p *Printout) Form(r FormRequest) (*paper.Document, error) {
	if p.Unfit != nil {
		return nil, p.Unfit
	}
	d := paper.Details{
		Self: p.self, Letterhead: p.letterhead, StockNumbers: p.stockNumbers, Names: p.Names,
		Invoice: p.sale.Invoice, Date: p.locale.Day(r.Date), InWords: r.InWords, Summaries: p.summaries,
	}
	d.To = r.To
	d.Wording = p.wordings[r.Kind]
	if r.To == (ledger.PartyID{}) {
		d.Customer = cmp.Or(words.OneLine(r.Customer), p.sale.Name)
	}
	return paper.Fill(r.Kind, p.graph, p.graph.Subjects, d)
}
