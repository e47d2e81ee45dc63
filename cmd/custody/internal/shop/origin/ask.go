package origin

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Inquiry is a request to one supplier, ready to be sent by the user.
type Inquiry struct {
	Supplier string
	Items    int
	FileName string // without an extension
	Draft    []byte // an .eml file with the workbook attached
	Workbook []byte

	id     string
	email  string
	stored storedRequest
}

// storedRequest says what each row of a request was about. The book stores it as JSON.
type storedRequest struct {
	Supplier string         `json:"supplier"`
	Asked    time.Time      `json:"asked"`
	Rows     []storedRow    `json:"rows"`
	Size     uint64         `json:"ledger_size,omitzero"` // that the book knew of when it was asked
	Mailed   bool           `json:"mailed,omitzero"`      // to a member, through the ledger's mail
	Member   ledger.PartyID `json:"member,omitzero"`      // that it was mailed to
	AskedBy  string         `json:"asked_by,omitzero"`    // the self-kept party, if the request was carried over
}

// id is the same for the same question, so that asking again stores nothing more.
func (r storedRequest) id() string {
	question := book.JSONText(storedRequest{Supplier: r.Supplier, Rows: r.Rows})
	return fmt.Sprintf("%X", sha256.Sum256([]byte(question)))[:inquiry.RequestChars]
}

// shopCode returns the code in the request's references, given the business's own.
func (r storedRequest) shopCode(own string) string {
	return cmp.Or(r.AskedBy[:min(len(r.AskedBy), inquiry.ShopChars)], own)
}

// storedRow is about one material, or about all that follow it up to the next such row.
type storedRow struct {
	About    records.PartPlace `json:"about,omitzero"` // zero for a whole invoice
	Material string            `json:"material"`
	Invoice  string            `json:"invoice,omitzero"`
	Stock    string            `json:"stock,omitzero"`
	Sale     SaleID            `json:"sale,omitzero"` // only in a request that was mailed
	// Purchase is set if the row shows a purchase as it was delivered, in place of the goods that came of it.
	Purchase *storedPurchase `json:"purchase,omitzero"`
}

type storedPurchase struct {
	Item     ledger.ItemID       `json:"item"`
	Quantity string              `json:"quantity"`        // as the row gives it
	Others   []records.PartPlace `json:"others,omitzero"` // the materials that the row stands for, besides About
}

// places returns the materials that an answer in the row counts for.
func (r storedRow) places() []records.PartPlace {
	if r.Purchase == nil {
		return []records.PartPlace{r.About}
	}
	return append([]records.PartPlace{r.About}, r.Purchase.Others...)
}

type supplierEmail struct {
	Supplier string `json:"supplier"`
	Address  string `json:"address"`
}

// ParseEmail returns nil for "".
func ParseEmail(text string) (*mail.Address, error) {
	if text == "" {
		return nil, nil
	}
	address, err := mail.ParseAddress(text)
	if err != nil {
		return nil, fault.New(fault.Invalid, "to", "%.60q: expected one e-mail address, such as sales@example.org", text)
	}
	return address, nil
}

// EmailOf returns the address that the book has for a supplier or customer, or "".
func (s *Suppliers) EmailOf(business string) (string, error) {
	var noted supplierEmail
	_, err := emailNote.Read(s.book, book.SupplierID(business), &noted)
	return noted.Address, err
}

// EmailNote returns the note that remembers such an address.
func EmailNote(business, address string) book.Note {
	return emailNote.Note(book.SupplierID(business), supplierEmail{business, address})
}

// PlanInquiry writes the request for one supplier's gaps. email may be empty, for the remembered address or none.
// An answer can be imported only after KeepInquiries.
func (s *Suppliers) PlanInquiry(g *SupplierGaps, email string) (*Inquiry, error) {
	if g.Supplier == "" {
		return nil, fault.New(fault.Missing, "supplier", "these goods have no supplier to ask; note from whom you bought them first")
	}
	q := &Inquiry{Supplier: g.Supplier, email: cmp.Or(email, g.Email)}
	to, toErr := ParseEmail(q.email)
	own, err := s.book.Business()
	if err := cmp.Or(toErr, err); err != nil {
		return nil, err
	}
	request := inquiry.Request{Shop: words.OneLine(own.Name), Supplier: g.Supplier}
	q.stored = storedRequest{Supplier: g.Supplier}
	gaps, err := s.hideWork(s.oncePerPurchase(g.Gaps))
	if err != nil {
		return nil, err
	}
	items := map[ledger.ItemID]bool{}
	for _, m := range gaps {
		items[m.Item] = true
	}
	q.Items = len(items)
	request.Rows, q.stored.Rows = requestRows(gaps)
	q.id = q.stored.id()
	for i := range request.Rows {
		request.Rows[i].Reference = inquiry.Reference{Shop: s.shopCode(), Request: q.id, Row: i + 1}
	}
	if q.Workbook, err = request.Workbook(); err != nil {
		return nil, err
	}
	q.FileName = request.FileName()
	q.Draft = request.Draft(to, q.Workbook, nil)
	return q, nil
}

// GapsOf is Gaps for one supplier, and fails if it has none.
func (s *Suppliers) GapsOf(supplier string) (*SupplierGaps, error) {
	if supplier == "" {
		return nil, fault.New(fault.Missing, "supplier", "expected the supplier's name")
	}
	all, err := s.Gaps(supplier)
	if err != nil {
		return nil, err
	}
	if len(all) > 0 {
		return all[0], nil
	}
	if err := s.checkFullCircle(supplier); err != nil {
		return nil, err
	}
	return nil, fault.New(NoGaps, "", "every material that you have in stock from %.60q has an origin", supplier)
}

// KeepInquiries notes that suppliers are asked, and remembers their addresses.
func (s *Suppliers) KeepInquiries(all ...*Inquiry) error {
	size, err := s.book.Synced()
	if err != nil {
		return err
	}
	return s.book.Update(func(tx *book.Tx) error {
		for _, q := range all {
			q.stored.Asked = s.core.Now()
			q.stored.Size = max(size, s.core.Synced()) // the book forgets its size when an item is invalidated
			requestNote.Put(tx, q.id, q.stored)
			if q.email != "" {
				EmailNote(q.Supplier, q.email).Write(tx, q.stored.Asked)
			}
		}
		return nil
	})
}

func (s *Suppliers) shopCode() string { return s.book.Party.String()[:inquiry.ShopChars] }

// oncePerPurchase leaves out the parts of a lot that is asked about as a whole, since its answer reaches them too.
// Nothing can be filed on a divided lot from a member, so that lot is left out instead; see linkToResoldLots.
func (s *Suppliers) oncePerPurchase(gaps []*Material) []*Material {
	whole := map[records.PartPlace]bool{}
	hasListedRest := map[records.PartPlace]bool{}
	for _, m := range gaps {
		if m.member != (ledger.PartyID{}) && m.isSplitOffPurchase() {
			hasListedRest[records.PartPlace{Item: m.purchased, Line: m.stableLine}] = true
		}
		whole[m.id()] = (m.ForCustomer || m.Gone) && m.member == ledger.PartyID{}
	}
	return slices.DeleteFunc(slices.Clone(gaps), func(m *Material) bool {
		if m.ForCustomer && hasListedRest[m.id()] {
			return true
		}
		return slices.ContainsFunc(m.splits, func(split book.Split) bool { return whole[records.PartPlace{Item: split.From, Line: m.stableLine}] })
	})
}

// requestRows puts before the gaps of each invoice and material a row that answers for them all.
func requestRows(gaps []askedGap) (rows []inquiry.Row, stored []storedRow) {
	order := func(a, b askedGap) int {
		return cmp.Or(strings.Compare(parse.InvoiceKey(a.Invoice), parse.InvoiceKey(b.Invoice)),
			strings.Compare(a.invoiceDate(), b.invoiceDate()), strings.Compare(a.Name, b.Name))
	}
	for gaps = slices.SortedStableFunc(slices.Values(gaps), order); len(gaps) > 0; {
		first := gaps[0]
		count := slices.IndexFunc(gaps, func(m askedGap) bool { return order(first, m) != 0 })
		if count < 0 {
			count = len(gaps)
		}
		rows = append(rows, inquiry.Row{Invoice: first.Invoice, Goods: first.invoiceGoods(), Material: first.Name, Quantity: telling.Count(count, "row")})
		stored = append(stored, storedRow{Material: first.Name, Invoice: first.Invoice})
		for _, m := range gaps[:count] {
			rows = append(rows, inquiry.Row{
				Invoice: m.Invoice, Date: m.Day, SupplierStock: m.SupplierStock, Stock: m.Stock,
				Goods: m.askedGoods(), Material: m.Name, Quantity: m.Quantity,
			})
			stored = append(stored, storedRow{About: m.about, Material: m.Name, Invoice: m.Invoice, Stock: m.Stock, Purchase: m.purchase})
		}
		gaps = gaps[count:]
	}
	return rows, stored
}

// invoiceGoods describes the row of a request that stands for this material on the whole invoice.
func (m *Material) invoiceGoods() string {
	if m.Invoice == "" {
		return "Goods without an invoice number: all " + m.Name
	}
	return inquiry.WholeInvoice + ": all " + m.Name
}

// askedGoods describes the material's item in a request. It marks stones that were bought loose, so that the supplier
// does not take them for the stones of a piece.
func (m *Material) askedGoods() string {
	isWholeItem := m.Part == ledger.ItemID{} && m.stableLine == 0
	isAsBought := m.purchased == m.Item || m.isSplitOffPurchase()
	if isWholeItem && isAsBought && !matching.ParseRow(m.Name, "").IsMetal {
		return inquiry.LooseGoods(m.goods)
	}
	return m.goods
}
