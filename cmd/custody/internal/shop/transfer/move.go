package transfer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A Move moves the stock of a self-kept ledger to the ledger of an association.
//
//	old log → families → replayed, restated or left behind → old profile frozen → events → book → comparison
//
// A family is replayed whole, with the sales of its other members, and is one request of the outbox. The transaction
// that settles it notes which events it repeats, so an interrupted move resumes without recording anything twice.

// Codes of errors.
const (
	CannotCarry fault.Code = "cannot-carry"
	Differs     fault.Code = "carry-differs"
)

// expiryMargin keeps a document from expiring between the preview and its replay.
const expiryMargin = 24 * time.Hour

// Move is the plan of carrying stock over, and after Commit its result.
type Move struct {
	from, to *core.Core
	profile  string // of to

	size     uint64 // of the old ledger
	rows     map[ledger.ItemID]*book.Row
	openings map[ledger.EventID][]book.Opening
	replays  map[ledger.EventID]ledger.Receipt
	was, is  *custodyv1.PartyView
	numbered map[string]bool // the stock numbers that a registration claims
	units    []*unit

	remarks     []Remark
	differences []Remark
	done        bool
	repeated    bool // an earlier move has done all that this one can
}

// unit is a replayed family or a restated item.
type unit struct {
	*family
	steps    []*planning.Plan
	restated bool
	reshaped bool // it is restated, and its lines may have moved
	left     bool
	reason   string // for being restated or left
}

// PlanMove compares two profiles of a business, and signs nothing. profile is the name of the new one.
func PlanMove(ctx context.Context, from, to *core.Core, profile string) (*Move, error) {
	m := &Move{from: from, to: to, profile: profile, rows: map[ledger.ItemID]*book.Row{}, numbered: map[string]bool{"": true}}
	if err := m.load(ctx); err != nil {
		return nil, err
	}
	families, err := readFamilies(ctx, from, m.rows)
	if err != nil {
		return nil, err
	}
	for _, f := range families {
		if err := m.planFamily(ctx, f); err != nil {
			return nil, err
		}
	}
	finished, err := book.CarriedFrom.Get(to.Book, from.Book.Ledger)
	m.repeated = finished != "" && len(m.remaining(m.units...)) == 0
	if err != nil {
		return m, err
	}
	return m, m.checkNumbers(ctx)
}

func (m *Move) load(ctx context.Context) error {
	if !m.from.IsSelfKept() || m.to.IsSelfKept() {
		return fault.New(CannotCarry, "", "stock can move only from a shop on its own to an association's ledger; join an association first")
	}
	if err := m.checkTarget(); err != nil {
		return err
	}
	if err := m.from.SyncCopy(ctx); err != nil {
		return err
	}
	if err := m.to.SyncCopy(ctx); err != nil {
		return err
	}
	if err := cmp.Or(checkSettled(m.from), checkSettled(m.to)); err != nil {
		return err
	}
	old, oldErr := m.from.Client.TreeHead(ctx, 0, client.Linearizable)
	syncErr := m.from.SyncLedger(ctx)
	rulesErr := m.to.CheckTradeRules(ctx)
	was, wasErr := m.from.Client.GetParty(ctx, m.from.Book.Party, client.Linearizable)
	is, isErr := m.to.Client.GetParty(ctx, m.to.Book.Party, client.Linearizable)
	rows, rowsErr := m.from.Book.Rows(book.In(book.Shelf, book.Busy, book.Gone))
	openings, openingsErr := m.from.Book.AllOpenings()
	replays, err := m.to.Book.Replays()
	m.size = old.Size
	m.was = was.GetParty()
	m.is = is.GetParty()
	m.openings = openings
	m.replays = replays
	for _, row := range rows {
		m.rows[row.ID] = row
	}
	return cmp.Or(oldErr, syncErr, rulesErr, wasErr, isErr, rowsErr, openingsErr, err)
}

// checkTarget refuses to carry one stock to two businesses.
func (m *Move) checkTarget() error {
	by, err := book.CarriedBy.Get(m.from.Book, book.NoKey{})
	if by != "" && by != m.to.Book.FileName() {
		return m.from.CheckNotCarried(ledger.ItemID{})
	}
	return err
}

func checkSettled(s *core.Core) error {
	pending, err := s.Outbox.PendingRequests()
	if len(pending) > 0 {
		return fault.New(planning.ItemPending, "", "an earlier request is not confirmed yet (%s); wait until your inbox no longer lists it, and try again", pending[0].Title)
	}
	if err != nil || !s.IsSelfKept() {
		return err
	}
	sales, err := s.Book.WaitingSales()
	if len(sales) > 0 {
		return fault.New(CannotCarry, "", "a sale still waits in the records that you kept alone; record or cancel it there first")
	}
	return err
}

func (m *Move) isReplayed(event ledger.EventID) bool {
	_, found := m.replays[event]
	return found
}

func (m *Move) isBegun(u *unit) bool {
	return len(u.steps) > 0 && m.isReplayed(u.steps[0].Change().Repeats)
}

// remaining returns the steps that are still to be recorded.
func (m *Move) remaining(units ...*unit) (steps []*planning.Plan) {
	for _, u := range units {
		for _, step := range u.steps {
			if !u.left && !m.isReplayed(step.Change().Repeats) {
				steps = append(steps, step)
			}
		}
	}
	return steps
}

func (m *Move) planFamily(ctx context.Context, f *family) error {
	u := &unit{family: f}
	for _, entry := range f.entries {
		u.steps = append(u.steps, m.repeat(entry.Event))
		if !m.isReplayed(entry.Event.ID) {
			u.reason = cmp.Or(u.reason, m.obstacle(entry.Event))
		}
	}
	if slices.ContainsFunc(f.items, func(id ledger.ItemID) bool { return m.isReplayed(restatement(id, 0)) }) {
		u.reason = cmp.Or(u.reason, "its history could not be copied when the stock first moved")
	}
	if u.reason == "" || m.isBegun(u) || f.restocked { // restating would hide that deliveries are mixed
		u.left = u.reason != ""
		return m.add(u)
	}
	for _, row := range f.stock {
		restated, err := m.restate(ctx, f, row, u.reason)
		if err == nil {
			err = m.add(restated)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// add appends a unit. It stays behind if the new profile has one of its stock numbers, perhaps for the same goods.
func (m *Move) add(u *unit) error {
	m.units = append(m.units, u)
	for _, row := range u.stock {
		if row.Stock == "" || u.left || m.isBegun(u) {
			continue
		}
		others, err := m.to.Book.Rows(book.WithStock(row.Stock))
		if err != nil {
			return err
		}
		if slices.ContainsFunc(others, func(r *book.Row) bool { return r.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE }) {
			u.left = true
			u.reason = "the stock number " + row.Stock + " is already in your new records; if that is another item, give one of the two a new number and move your stock again"
		}
	}
	return nil
}

// obstacle returns why an event cannot be repeated truthfully, or "".
func (m *Move) obstacle(e *ledger.Event) string {
	document, _ := e.Body.(*custodyv1.Attest)
	switch expires := document.GetExpiresMs(); {
	case m.was.Country != m.is.Country:
		return "your business has another country at the association than in your old records"
	case e.Party != m.from.Book.Party || len(e.Signers) > 1:
		return "somebody else signed a part of its history"
	case expires != 0 && expires < uint64(m.to.Now().Add(expiryMargin).UnixMilli()):
		return "a document in its history is valid only until " + telling.Day(expires)
	case document.GetOwn() && (m.was.Role != m.is.Role || m.is.Accreditation != nil):
		return "its history has a document that you issued, and your role or accreditation is different now"
	}
	return ""
}

// repeat returns the step that says what an old event said.
func (m *Move) repeat(e *ledger.Event) *planning.Plan {
	p := newStep(proto.Clone(e.Body.(proto.Message)), e.ID, e.Touches()[0])
	for _, c := range e.Commitments {
		switch c.Field { // the rules demand these, even after the book has forgotten a name
		case custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER,
			custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER:
			p.SetPrivate(c.Field, "(deleted)")
		}
	}
	for _, o := range m.openings[e.ID] {
		if o.Value != "" {
			p.SetPrivate(o.Field, o.Value)
		}
	}
	if goods, ok := p.Body().(*custodyv1.ItemRegister); ok {
		row := m.rows[p.Item]
		if len(goods.Reference) > 0 && isOwned(m.from, row) && len(row.View.Within) == 0 && !m.numbered[row.Stock] {
			m.numbered[row.Stock] = true
			p.Change().Label.Stock = row.Stock // becomes the reference
		}
		goods.Reference = reference(e.ID)
		goods.EarlierItem = nil // an id of the old ledger
	}
	return p
}

// reference makes the ledger refuse a second registration of live goods, even if the book is lost.
func reference(event ledger.EventID) []byte {
	r := client.Reference(event[:], "carried")
	return r[:]
}

func newStep(body proto.Message, repeats ledger.EventID, item ledger.ItemID) *planning.Plan {
	p := planning.NewPlan(body)
	p.SayOf("Carry over", "Carried over", "your stock")
	p.Item = item
	p.Change().Repeats = repeats
	return p
}

// checkNumbers remarks on the report numbers that the new ledger has already.
func (m *Move) checkNumbers(ctx context.Context) error {
	sealed, err := book.Sealed.All(m.from.Book)
	if err != nil {
		return err
	}
	var rows []*book.Row
	for _, u := range m.units {
		for _, id := range u.items {
			row := m.rows[id]
			if !u.left && !m.isBegun(u) && isOwned(m.from, row) && len(row.Goods.GetOutsideIds()) > 0 && sealed[id.String()] == "" {
				rows = append(rows, row)
			}
		}
	}
	found := make([][]records.Duplicate, len(rows))
	err = meter.Each(ctx, "Checking the report numbers", len(rows), func(ctx context.Context, i int) (err error) {
		found[i], err = m.to.Records.Duplicates(ctx, ledger.ItemID{}, rows[i].Goods.OutsideIds)
		return err
	})
	for i, row := range rows {
		for _, d := range found[i] {
			m.remarks = append(m.remarks, m.remark(row, d.Text))
		}
	}
	return err
}
