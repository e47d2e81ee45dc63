package origin

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// A supplier that uses this program reports how far it has come with each line of a request.

// MemberLine is a line of a request between members: a material of the goods of one accepted offer.
type MemberLine struct {
	Sale     SaleID        `json:"sale"`
	Material string        `json:"material"`
	State    inquiry.State `json:"state,omitzero"`
}

// SaleID is the id of an offer, with a text form.
type SaleID ledger.EventID

// MarshalText implements [encoding.TextMarshaler].
func (id SaleID) MarshalText() ([]byte, error) { return []byte(ledger.EventID(id).String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (id *SaleID) UnmarshalText(text []byte) error {
	parsed, err := ledger.ParseEventID(string(text))
	*id = SaleID(parsed)
	return err
}

// MemberOf returns the member that all of some gaps came from, or zero.
func MemberOf(gaps []*Material) (none ledger.PartyID) {
	if len(gaps) == 0 || slices.ContainsFunc(gaps, func(m *Material) bool { return m.member != gaps[0].member }) {
		return none
	}
	return gaps[0].member
}

// MemberRequest returns the lines that ask a member about gaps in its goods, and the note that it was asked.
func (s *Suppliers) MemberRequest(gaps []*Material) (lines []MemberLine, note book.Note) {
	r := storedRequest{Supplier: gaps[0].Supplier, Asked: s.core.Now(), Size: s.core.Synced(), Mailed: true, Member: MemberOf(gaps)}
	seen := map[MemberLine]bool{}
	for _, m := range gaps {
		r.Rows = append(r.Rows, storedRow{About: m.id(), Material: m.Name, Sale: SaleID(m.sale)})
		if line := (MemberLine{Sale: SaleID(m.sale), Material: m.Name}); !seen[line] {
			seen[line], lines = true, append(lines, line)
		}
	}
	return lines, requestNote.Note(r.id(), r)
}

// MemberStates returns the notes for what a member says of the requests that it was mailed.
func (s *Suppliers) MemberStates(member ledger.PartyID, lines []MemberLine) ([]book.Note, error) {
	requests, requestsErr := requestNote.All(s.book)
	purchases, err := s.book.PurchasesFrom(member)
	if err := cmp.Or(requestsErr, err); err != nil {
		return nil, err
	}
	isMembers := map[SaleID]bool{}
	for _, p := range purchases {
		isMembers[SaleID(p.Event)] = true
	}
	said := map[MemberLine]inquiry.State{}
	for _, l := range lines {
		if isMembers[l.Sale] {
			said[MemberLine{Sale: l.Sale, Material: l.Material}] = l.State
		}
	}
	states := map[records.PartPlace]inquiry.State{}
	for _, r := range requests {
		for _, row := range r.Rows {
			if state := said[MemberLine{Sale: row.Sale, Material: row.Material}]; r.Mailed && state != "" {
				states[row.About] = state
			}
		}
	}
	return s.stateNotes(s.core.PartyName(member), states)
}

// stateNotes returns the notes that states change. An objection of the supplier stays.
func (s *Suppliers) stateNotes(supplier string, states map[records.PartPlace]inquiry.State) (notes []book.Note, _ error) {
	said, saidErr := book.SupplierSaid.All(s.book)
	before, err := book.SupplierState.All(s.book)
	hasBegun := len(states) > 0 // on every line
	isReopened := false         // the supplier has taken back an answer, or another step
	for place, state := range states {
		subject, now := place.String(), ""
		if state == inquiry.StateUnknown {
			now = book.SaidUnknown
		}
		if !slices.Contains(inquiry.States, state) {
			continue
		}
		if before[subject] != string(state) {
			notes = append(notes, book.SupplierState.Note(subject, string(state)))
			isReopened = isReopened || state == inquiry.StateAsked && before[subject] != ""
		}
		if said[subject] != now && !book.IsObjection(said[subject]) {
			notes = append(notes, book.SupplierSaid.Note(subject, now))
		}
		hasBegun = hasBegun && state != inquiry.StateAsked
	}
	exchanges, exchangesErr := s.exchanges()
	if hasBegun && (notes != nil || exchanges[book.SupplierID(supplier)].answered.IsZero()) {
		notes = append(notes, s.repliedNote(supplier))
	}
	if isReopened {
		notes = append(notes, book.SupplierReplied.Deletion(book.SupplierID(supplier)))
	}
	return notes, cmp.Or(saidErr, err, exchangesErr)
}

func (s *Suppliers) repliedNote(supplier string) book.Note {
	return book.SupplierReplied.Note(book.SupplierID(supplier), strconv.FormatInt(s.core.Now().UnixMilli(), 10))
}

// Replied is what the workbook of a reply adds to its declarations.
type Replied struct {
	Supplier string // whom the requests went to; empty if the book has none of them
	// Sold has a row of each purchased item. It says under which invoice and number the supplier declares the goods.
	Sold map[ledger.ItemID]inquiry.Row
	// NoSale has the stock numbers of the goods that the supplier cannot find.
	NoSale []string
	Notes  []book.Note
}

// ReadReplied leaves out the rows that are not as the business sent them.
func (s *Suppliers) ReadReplied(rows []inquiry.Answered) (*Replied, error) {
	requests, requestsErr := requestNote.All(s.book)
	var items []ledger.ItemID
	for _, row := range rows {
		if asked := requests[row.Reference.Request].Rows; row.Reference.Row > 0 && row.Reference.Row <= len(asked) {
			items = append(items, asked[row.Reference.Row-1].About.Item)
		}
	}
	purchases, err := s.purchases.supplierPurchases(items...)
	if err := cmp.Or(requestsErr, err); err != nil {
		return nil, err
	}
	r, states := &Replied{Sold: map[ledger.ItemID]inquiry.Row{}}, map[records.PartPlace]inquiry.State{}
	for _, row := range rows {
		request := requests[row.Reference.Request]
		if row.Reference.Shop != request.shopCode(s.shopCode()) || row.Reference.Row > len(request.Rows) {
			continue
		}
		asked := request.Rows[row.Reference.Row-1]
		if r.Supplier = cmp.Or(r.Supplier, request.Supplier); !equalNames(r.Supplier, request.Supplier) || asked.Stock == "" || !asked.fits(row.Row) {
			continue
		}
		for _, place := range asked.places() {
			states[place] = row.State
		}
		if row.State == inquiry.StateNoSale {
			r.NoSale = words.AppendOnce(r.NoSale, asked.Stock)
		} else if p, ok := purchases[asked.About.Item]; ok && row.SoldAs != "" {
			r.Sold[p.Item] = row.Row
		}
	}
	r.Notes, err = s.stateNotes(r.Supplier, states)
	return r, err
}
