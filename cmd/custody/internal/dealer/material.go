package dealer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Material is one metal or stone in the business's own goods: a line of a bill, a set stone, or loose goods.
type Material struct {
	Item     ledger.ItemID `json:"item"`          // the loose goods, or the outermost piece
	Part     ledger.ItemID `json:"part,omitzero"` // an item set in the piece
	Line     uint32        `json:"line,omitzero"` // of the bill, from 1
	Stock    string        `json:"stock"`         // the item's label
	Name     string        `json:"material"`      // gold, diamond, ruby
	Quantity string        `json:"quantity"`      // 8 stones, 1.00 ct
	Supplier string        `json:"-"`
	Invoice  string        `json:"invoice,omitzero"`
	Day      string        `json:"date,omitzero"`
	// SupplierStock is the supplier's own number.
	SupplierStock string `json:"supplier_stock,omitzero"`
	// Said is why the supplier's last answer left the origin open, if one did.
	Said string `json:"supplier_said,omitzero"`

	goods      string // describes the item
	subject    documentSubject
	splits     []book.Split   // that led to the item, the latest first
	registered uint64         // the item's first entry
	unknown    bool           // as recorded
	reported   inquiry.Origin // by later documents
}

// What a supplier's answer can say in place of an origin.
const (
	saidUnknown  = "does not know"
	saidGrown    = "laboratory-grown"
	saidContrary = "contradicts the record"
)

// materialID identifies a material wherever it is set.
type materialID struct {
	Item ledger.ItemID `json:"item"`
	Line uint32        `json:"line,omitzero"`
}

func (id materialID) String() string { return fmt.Sprintf("%s %d", id.Item, id.Line) }

func (m *Material) id() materialID { return materialID{cmp.Or(m.Part, m.Item), m.Line} }

// isGap reports whether neither the record nor a later document gives all of it an origin.
func (m *Material) isGap() bool { return m.unknown && m.reported.Kind == 0 }

// materialsOf is like materials for some items, whoever owns them now, and leaves out their purchases.
func (s *Service) materialsOf(items ...ledger.ItemID) ([]*Material, error) {
	lines, err := s.lines(book.WithID(items...))
	if len(lines) == 0 || err != nil {
		return nil, err
	}
	return (&materialLister{Service: s}).list(lines)
}

func (l *materialLister) list(lines []*Line) ([]*Material, error) {
	slices.SortFunc(lines, byNumber)
	if err := l.load(lines); err != nil {
		return nil, err
	}
	for _, line := range lines {
		l.add(Material{Item: line.ID, Stock: line.Label, goods: cmp.Or(words.OneLine(line.Name), format.Name(line.Goods))}, &line.Row, 0)
	}
	return l.found, nil
}

type materialLister struct {
	*Service
	parts         map[ledger.ItemID]*book.Row
	purchases     map[ledger.ItemID]book.Trade
	supplierStock map[string]string
	said          map[string]string
	splits        book.Splits
	reports       map[materialID][]book.Filing
	found         []*Material
}

// load reads what the book has on lines, in a few queries.
func (l *materialLister) load(lines []*Line) error {
	var errs [4]error
	var filings []book.Filing
	l.splits, errs[0] = l.Book.Splits()
	l.supplierStock, errs[1] = l.Book.Notes(book.SupplierStock)
	l.said, errs[2] = l.Book.Notes(book.SupplierSaid)
	filings, errs[3] = l.Book.Filings()
	if err := cmp.Or(errs[:]...); err != nil {
		return err
	}
	l.reports = map[materialID][]book.Filing{}
	for _, f := range filings {
		id := materialID{cmp.Or(itemOf(f.Part), itemOf(f.Item)), f.BillLine}
		l.reports[id] = append(l.reports[id], f)
	}
	var children []ledger.ItemID
	addChildren := func(row *book.Row) {
		for _, child := range row.View.Matter.GetChildren() {
			children = append(children, itemOf(child))
		}
	}
	for _, line := range lines {
		addChildren(&line.Row)
	}
	l.parts = map[ledger.ItemID]*book.Row{}
	for depth := 0; depth < nestingMax && len(children) > 0; depth++ {
		rows, err := l.Book.Rows(book.WithID(children...))
		if err != nil {
			return err
		}
		children = nil
		for _, row := range rows {
			l.parts[row.ID] = row
			addChildren(row)
		}
	}
	return nil
}

// reportsOn returns the documents on a line of m's item, oldest first. Those on the goods that it was split off
// count up to the split, which keeps the numbers of lines.
func (l *materialLister) reportsOn(m *Material, line uint32) (all []book.Filing) {
	for _, split := range slices.Backward(m.splits) {
		for _, f := range l.reports[materialID{split.From, line}] {
			if f.Entry < split.Entry {
				all = append(all, f)
			}
		}
	}
	return append(all, l.reports[materialID{m.id().Item, line}]...)
}

// add lists the materials of an item. m has what it inherits from the piece around it.
func (l *materialLister) add(m Material, row *book.Row, depth int) {
	m.splits = l.splits.Of(row.ID)
	if p, ok := l.purchases[row.ID]; ok && !isTradeIn(row) {
		m.Supplier = p.Name
		m.Invoice = words.OneLine(p.Invoice)
		m.Day = day(p.At)
		m.SupplierStock = words.OneLine(cmp.Or(l.supplierStock[row.ID.String()], l.supplierStock[p.Item.String()]))
		m.registered = p.Entry
	}
	g := row.Goods
	children := row.View.Matter.GetChildren()
	whole := l.reportsOn(&m, 0)
	if g.Form != custodyv1.Form_FORM_PIECE {
		l.addLine(m, &custodyv1.BillLine{
			Material: g.Material, Nature: g.Nature, Mass: g.Mass, Count: g.Count,
			Description: g.Description, Composition: g.Composition, Origin: g.Origin,
		}, whole)
	}
	if len(g.Bill) != 1 || len(children) > 0 || g.BillIncomplete {
		whole = nil // a document about a whole ring does not say which part it means
	}
	for i, line := range g.Bill {
		m := m
		m.Line = uint32(i + 1)
		l.addLine(m, line, slices.Concat(whole, l.reportsOn(&m, m.Line)))
	}
	for _, child := range children {
		if part := l.parts[itemOf(child)]; part != nil && depth < nestingMax {
			m.Part = part.ID
			l.add(m, part, depth+1)
		}
	}
}

func (l *materialLister) addLine(m Material, line *custodyv1.BillLine, reports []book.Filing) {
	m.Name = format.Materials(&custodyv1.ItemRegister{Bill: []*custodyv1.BillLine{line}})[0]
	if !hasMine(line, m.Name) {
		return
	}
	m.Quantity = quantityOf(line)
	m.Said = l.said[m.id().String()]
	for _, split := range m.splits {
		m.Said = cmp.Or(m.Said, l.said[materialID{split.From, m.Line}.String()])
	}
	// Nobody is asked about the rest of an alloy.
	main := slices.DeleteFunc(slices.Clone(line.Origin), func(c *custodyv1.OriginComponent) bool {
		return c.Metal != 0 && words.Of(c.Metal) != m.Name
	})
	m.subject = documentSubject{material: line.Material, nature: line.Nature, origin: main}
	m.unknown = len(main) == 0 || slices.ContainsFunc(main, func(c *custodyv1.OriginComponent) bool {
		return c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
	})
	for _, report := range reports {
		if m.subject.contradiction(report.Attest) == "" {
			m.reported = completed(originOf(report.Attest), m.reported)
		}
	}
	l.found = append(l.found, &m)
}

// hasMine reports whether a line is precious and may have come from the ground or the sea.
func hasMine(line *custodyv1.BillLine, name string) bool {
	switch line.Material {
	case custodyv1.Material_MATERIAL_METAL:
		return name != "base metal"
	case custodyv1.Material_MATERIAL_PEARL:
		return line.Nature == custodyv1.Nature_NATURE_NATURAL
	case custodyv1.Material_MATERIAL_DIAMOND, custodyv1.Material_MATERIAL_GEM:
		return line.Nature != custodyv1.Nature_NATURE_LAB_GROWN && line.Nature != custodyv1.Nature_NATURE_IMITATION
	}
	return false
}

func quantityOf(line *custodyv1.BillLine) string {
	count := ""
	if line.Count > 1 && telling.IsStone(line.Material) {
		count = telling.Count(int(line.Count), "stone")
	}
	weight := telling.WeightUnknown
	if micrograms := line.Mass.GetMicrograms(); micrograms > 0 {
		weight = telling.Weight(micrograms, line.Material)
	}
	return words.Join(", ", count, weight)
}

// contradiction describes how a document's origin differs from the record; "" if it does not.
func (s documentSubject) contradiction(body *custodyv1.Attest) string {
	return words.Join("; ", s.otherSource(body), s.otherKind(body), s.otherRefiner(body))
}

func originOf(a *custodyv1.Attest) inquiry.Origin {
	o := inquiry.Origin{Kind: a.OriginKind, Countries: a.Countries, Producer: a.Producer, Refiner: a.Refiner, RefinerID: a.RefinerId}
	switch {
	case o.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
		o.Kind = 0
	case o.Kind == 0 && len(o.Countries) > 0:
		o.Kind = custodyv1.OriginKind_ORIGIN_KIND_MINED
	}
	return o
}

// completed returns a later report with what only the earlier one says.
func completed(later, earlier inquiry.Origin) inquiry.Origin {
	if later.Kind == 0 {
		later.Kind = earlier.Kind
		later.Countries = earlier.Countries
	}
	later.Producer = cmp.Or(later.Producer, earlier.Producer)
	if later.Refiner == "" {
		later.Refiner = earlier.Refiner
		later.RefinerID = earlier.RefinerID
	}
	return later
}

// keepFilings copies the documents on origin that the business or an earlier owner filed. A stranger's close no gap.
func (s *Service) keepFilings(t *book.Tx, f *fetched) {
	owners := map[ledger.PartyID]bool{s.Book.Party: true}
	for _, entry := range f.history {
		if offer, ok := entry.Event.Body.(*custodyv1.Offer); ok && movesTitle(offer.Mode) {
			owners[entry.Event.Party] = true
		}
	}
	for _, entry := range f.history {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Attest:
			if owners[entry.Event.Party] && !originOf(body).IsZero() {
				t.AddFiling(entry.Event.ID, entry.Index, body)
			}
		case *custodyv1.AttestWithdraw:
			t.WithdrawFiling(ledger.EventID(body.Attestation))
		}
	}
}
