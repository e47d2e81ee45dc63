package papers

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// CertificateRequest asks for the page that a customer gets with a piece.
type CertificateRequest struct {
	Item  ledger.ItemID
	Buyer string // empty to print no name
	LinkTerms
}

// Certificate returns the certificate of an item, with a signed link as its QR code.
func (s *Service) Certificate(ctx context.Context, r CertificateRequest) (*certificate.Certificate, []dealer.Warning, error) {
	link, err := s.linkTo(ctx, r.Item, r.LinkTerms)
	if err != nil {
		return nil, nil, err
	}
	p := link.printout
	warnings := link.warnings
	d := certificate.Details{
		Ledger: p.graph.Ledger, Letterhead: p.letterhead, Name: p.pieces[r.Item], StockNumber: p.stockNumbers[r.Item], Buyer: words.OneLine(r.Buyer),
		Link: link.url, LinkExpires: uint64(r.Until.UnixMilli()), Country: string(p.locale),
	}
	if !p.sale.At.IsZero() {
		d.SoldOn = p.locale.Day(p.sale.At)
	}
	if d.Letterhead.Name == "" || d.Letterhead.Address == "" {
		warnings = append(warnings, dealer.Warning{Code: dealer.NoLetterhead, Message: "the certificate lacks your name or address"})
	}
	image, mediaType, err := s.core.Book.Picture(r.Item)
	if err != nil {
		return nil, nil, err
	}
	var shown bool
	if d.Photo, shown = look.Photo(image, mediaType); !shown && len(image) > 0 {
		warnings = append(warnings, dealer.Warning{Code: UnusablePhoto, Message: "a drawing stands in for the photo"})
	}
	described := s.unsealed(p.graph.Subjects[0])
	d.Summary = p.summaries[r.Item]
	d.Summary.Numbers = provenance.Part{Item: described}.Numbers()
	for i, part := range described.Parts() {
		d.Summary.Parts[i].Description = part.Description()
		d.Summary.Parts[i].Numbers = part.Numbers()
	}
	c := certificate.New(described, d)
	c.Warnings = append(c.Warnings, p.repairs...)
	return c, warnings, nil
}

// unsealed returns a copy of an item with the descriptions and numbers that were kept off the ledger.
func (s *Service) unsealed(item *provenance.Item) *provenance.Item {
	open := *item
	open.Children = nil
	for _, child := range item.Children {
		open.Children = append(open.Children, s.unsealed(child))
	}
	sealed, _ := s.core.Book.Note(book.Sealed, item.ID.String())
	if line, err := s.core.Item(item.ID); sealed != "" && err == nil {
		open.Description, open.OutsideIDs = line.Goods.GetDescription(), nil
		for _, id := range line.Goods.GetOutsideIds() {
			number := rules.OutsideID{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number}
			open.OutsideIDs = append(open.OutsideIDs, provenance.OutsideID{OutsideID: number})
		}
	}
	return &open
}

// labelsMax is fifty sheets; browsers are slow to print more.
const labelsMax = 1050

// LabelsRequest asks for labels of some items or, without any, of the stock that has all words of Search.
type LabelsRequest struct {
	Items  []ledger.ItemID
	Search string
	LinkTerms
}

// Labels returns labels for certificate.Labels, from the book's copy of the ledger, and the stops and warnings
// of their goods.
func (s *Service) Labels(ctx context.Context, r LabelsRequest) ([]certificate.Label, []Unprinted, error) {
	terms, err := s.completeTerms(ctx, r.LinkTerms)
	if err != nil {
		return nil, nil, err
	}
	lines, err := s.linesToLabel(r)
	if err != nil {
		return nil, nil, err
	}
	signer, err := s.core.Signer()
	if err != nil {
		return nil, nil, err
	}
	labels := make([]certificate.Label, len(lines))
	ids := make([]ledger.ItemID, len(lines))
	public := map[ledger.ItemID]summary.Concerns{}
	for i, l := range lines {
		ids[i] = l.ID
		public[l.ID] = l.Concerns
		labels[i] = certificate.Label{StockNumber: l.Stock, Name: l.What(), Report: l.Report}
		// Without names, the code has larger dots.
		if labels[i].Link, err = s.signLink(signer, terms, ledger.ShareLink{Item: l.ID}); err != nil {
			return nil, nil, err
		}
	}
	concerns, err := s.PrivateConcerns(ctx, PrivateQuery{Items: ids, Offline: true, public: public})
	return labels, concerns, err
}

func (s *Service) linesToLabel(r LabelsRequest) (lines []*dealer.Line, err error) {
	for _, id := range r.Items {
		l, err := s.core.Item(id)
		if err != nil {
			return nil, err
		}
		if (l.State == dealer.Borrowed || l.State == dealer.Waiting) && !l.Repair {
			return nil, fault.New(NeverOwned, "", "%s is not yours, so your code would show nothing; ask its owner for a label", l.Title())
		}
		lines = append(lines, l)
	}
	if lines != nil {
		return lines, nil
	}
	found, err := s.core.Stock(dealer.Query{Text: r.Search, State: dealer.InStock, Limit: labelsMax, Brief: true})
	if err != nil {
		return nil, err
	}
	if count := found.Totals.Count; count == 0 || count > labelsMax {
		return nil, fault.New(LabelCount, "search", "that makes %d labels: expected 1 to %d", count, labelsMax)
	}
	return found.Lines, nil
}
