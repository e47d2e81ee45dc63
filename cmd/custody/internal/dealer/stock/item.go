package stock

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// State is where an item stands for the shop.
type State string

// The states.
const (
	InStock  State = "in-stock"
	Waiting  State = "waiting"  // for the shop's answer
	Sent     State = "sent"     // and not answered yet
	Out      State = "out"      // another has it on memo, for service, to carry or on loan
	Borrowed State = "borrowed" // the shop has it like that
	InRepair State = "repair"   // the shop has a piece that it sold, which stays the customer's
	Gone     State = "gone"
)

// States lists them.
var States = []State{InStock, Waiting, Sent, Out, Borrowed, InRepair, Gone}

// Item is an item as the shop sees it.
type Item struct {
	book.Row
	Label  string // what to call it and type for it: stock number, else report number, else the start of its id
	State  State
	Status string         // in words: "on memo with North Gems until 30 December 2026"
	With   ledger.PartyID // the other party, if there is one
	Offer  ledger.EventID // of an item that is Waiting or Sent
	// IsPurchase says that accepting that offer buys the goods.
	IsPurchase bool
	Due        time.Time // of the answer or the return; zero if nothing is due
	Late       bool
	// Concerns include the private ones. Lists may lack notes; see Describe.
	Concerns summary.Concerns
	Route    summary.Route
	// Repair marks a customer's piece that the shop has taken in, wherever it is now. It is no stock.
	Repair bool
	// SaleWaits says that a sale to a customer waits in the book. Of memo goods, only Inbox and MarkWaitingSales set it.
	SaleWaits bool
	SoldTo    string // the customer of that sale
	// Queued counts the pieces whose sale waits for a node. If that is all of them, the line is Gone.
	Queued uint32
	// Outgoing is the line of an invoice, memo or return on which a non-member has the goods, or nil.
	Outgoing *book.Outgoing
	// Describe sets Summary and Treatments. Lists have them only for what is Waiting.
	Summary    *records.Summary
	Treatments string
	// Record is the item in its verified graph, if that was just read.
	Record *provenance.Item

	fetched *records.Record  // nil for a line from the book
	worded  wordedGoods      // as they were copied, if nothing is set in them
	home    string           // the business's country, if the goods are Waiting
	left    bool             // see hasLeft
	toTell  []ledger.PartyID // see membersToTell; only if the book corrects or contradicts the record
}

// MayWork reports whether the shop may set or change the goods: they are its own, or with it for service.
func (l *Item) MayWork() bool {
	return l.State == InStock || l.State == Borrowed && wire.LastTerm(l.View).GetMode() == custodyv1.Mode_MODE_SERVICE
}

// OnMemo reports whether the shop holds another's goods on memo.
func (l *Item) OnMemo() bool {
	return l.State == Borrowed && wire.LastTerm(l.View).GetMode() == custodyv1.Mode_MODE_MEMO
}

// Item gives one line of the book's copy.
func (s *Service) Item(id ledger.ItemID) (*Item, error) {
	lines, err := s.Items(book.WithID(id))
	if err != nil || len(lines) == 0 {
		return nil, cmp.Or[error](err, fault.New(business.UnknownItem, "", "%w: %s is not among your goods", business.ErrUnknown, id))
	}
	return lines[0], nil
}

// Look gives an item as a node has just shown it, with its record if the reader gets that, and what else has its report number.
func (s *Service) Look(ctx context.Context, view *custodyv1.ItemView) (*Item, []records.Duplicate, error) {
	f, err := s.records.Fetch(ctx, wire.ItemID(view.Item), view, 0)
	if err != nil {
		return nil, nil, err
	}
	l, err := s.ItemOf(f)
	if err != nil {
		return nil, nil, err
	}
	duplicates, err := s.records.DuplicatesOf(ctx, f)
	if err != nil {
		return l, duplicates, err
	}
	return l, duplicates, s.refresh(ctx, []*Item{l}, wholeRecords)
}

// ItemOf returns the described line of a fetched item.
func (s *Service) ItemOf(f *records.Record) (*Item, error) {
	private, err := s.Book.PrivateOf(f.ID)
	n := s.Builder()
	n.queued = nil // a plan needs the ledger's state
	l := n.Item(&book.Row{Copy: f.Copy, Private: private})
	l.Label = s.RowLabel(&l.Row)
	l.fetched = f
	l.Summary = nil
	if err != nil {
		return l, err
	}
	return l, s.Describe(l)
}

// Items returns the selected lines of the book's copy.
func (s *Service) Items(selection book.Selection) ([]*Item, error) {
	rows, err := s.Book.Rows(selection)
	return s.ItemsOf(rows), err
}

// ReadableItems reads items in one batch. It omits those that the book lacks or cannot read.
func (s *Service) ReadableItems(ids []ledger.ItemID) map[ledger.ItemID]*Item {
	if len(ids) == 0 {
		return nil
	}
	byID := make(map[ledger.ItemID]*Item, len(ids))
	for _, l := range s.ItemsOf(slices.Collect(maps.Values(s.records.ReadableRows(ids)))) {
		byID[l.ID] = l
	}
	return byID
}

// ItemsOf returns the lines of rows.
func (s *Service) ItemsOf(rows []*book.Row) []*Item {
	n, lines := s.Builder(), make([]*Item, len(rows))
	for i, row := range rows {
		lines[i] = n.Item(row)
		lines[i].Label = s.RowLabel(row)
	}
	return lines
}

// Item works out how an item stands now. The label is left to the caller, since it may take a query.
func (n Builder) Item(row *book.Row) *Item {
	l := n.placed(row)
	n.addConcerns(l)
	l = n.lessQueued(l)
	if l.State == Waiting {
		l.home = n.home()
		_ = n.stock.Describe(l) // the plan of a receipt reports a damaged book
	}
	return l
}

func (n Builder) addConcerns(l *Item) {
	l.Concerns = n.stock.records.ConcernsOf(&l.Row)
	l.left = n.stock.records.HasLeft(l.Copy)
	if l.Cached.Route != nil {
		l.Route = *l.Cached.Route
	}
	if n.private != nil {
		noted, _ := n.private() // lists and plans report the error
		l.Concerns = l.Concerns.With(noted[l.ID]...)
		repairs, _ := n.repaired() // likewise
		n.stock.addRepairConcerns(l, repairs, noted)
	}
	if slices.ContainsFunc(l.Concerns, isNewsToMembers) {
		l.toTell = n.membersToTell(l)
	}
	if slices.ContainsFunc(l.Concerns, summary.Concern.Corrects) {
		n.addFigures(l)
	}
}

func (n Builder) placed(row *book.Row) *Item {
	l := &Item{Row: *row, State: InStock, Status: "in stock"}
	if row.View != nil && len(row.View.Matter.GetChildren()) == 0 {
		l.worded = wordedGoods{row.Goods, row.Stone}
	}
	if row.Place != book.Gone && n.IsSelfKept() && n.carried() {
		if to, _ := n.Book.Note(book.CarriedTo, row.ID.String()); to != "" { // signing reports the error
			defer func() { l.Status = "moved to " + to }()
		}
	}
	if row.Place == book.Shelf {
		return l
	}
	l.Outgoing, _ = n.Book.OutgoingOf(row.Copy) // the status holds without it
	if row.Place != book.Busy {
		l.State, l.Status, l.With = Gone, n.whereGone(l), wire.PartyID(row.View.GetCustody().GetParty())
	}
	if row.Place == book.Gone {
		return l
	}
	if row.Place == book.Busy {
		n.addTerm(l)
	}
	for _, offer := range row.View.OpenOffers {
		if l.State != Waiting {
			n.addOffer(l, offer)
		}
	}
	return l
}

func (n Builder) addTerm(l *Item) {
	v := l.View
	term := n.LendingTerm(v)
	l.Repair = n.IsRepairing(v)
	switch outside := v.Custody.GetOutside(); {
	case l.Repair && n.Holds(v):
		l.State = InRepair
		l.Status = "here for repair; belongs to " + n.CustomerOf(l.ID)
	case outside != nil:
		l.State = Out
		l.Status = fmt.Sprintf("out (%s) with %s in %s", words.Of(outside.Reason), n.addOutwork(l), telling.Country(outside.Country))
		if !l.Due.IsZero() {
			l.Status += " until " + n.Deadline(l.Due)
		}
	case !n.Holds(v):
		l.State, l.With = Out, wire.PartyID(v.Custody.GetParty())
		l.Status = cmp.Or(business.ModeTexts[term.GetMode()], "out") + " with " + n.PartyName(l.With)
		if l.Repair {
			l.Status = "a customer's repair, " + l.Status
		}
	case !n.Owns(v):
		l.State, l.With = Borrowed, wire.PartyID(v.GetTitle().GetManagingOwner().GetParty())
		if len(v.Terms) > 0 {
			term = v.Terms[len(v.Terms)-1]
			l.With = wire.PartyID(term.From)
		}
		l.Status = cmp.Or(business.ModeTexts[term.GetMode()], "borrowed") + " from " + n.PartyName(l.With)
	}
	if term.GetUntilMs() != 0 {
		l.Due = time.UnixMilli(int64(term.UntilMs))
		l.Late = l.Due.Before(n.At)
		l.Status += " until " + n.Deadline(l.Due)
	}
}

// lapsedShown is for how long a sender is reminded of an offer that nobody answered.
const lapsedShown = 7 * 24 * time.Hour

func (n Builder) addOffer(l *Item, o *custodyv1.OpenOffer) {
	due := time.UnixMilli(int64(o.ExpiresAtMs))
	over := o.Expired || due.Before(n.At)
	before := l.Status
	terms := n.Terms(o.Mode, time.UnixMilli(int64(o.UntilMs)), o.Part, l.View.GetMatter())
	switch {
	case over && !o.GoodsLeft:
		if n.IsMe(o.From) && n.At.Sub(due) < lapsedShown {
			l.Late, l.Status = true, fmt.Sprintf("%s; %s did not answer by %s", l.Status, n.PartyName(wire.PartyID(o.To)), n.Deadline(due))
		}
		return
	case n.IsMe(o.To) && !o.Declined:
		l.State, l.With = Waiting, wire.PartyID(o.From)
		l.IsPurchase = o.Mode == custodyv1.Mode_MODE_SALE || o.Mode == custodyv1.Mode_MODE_MEMO_TO_SALE || o.Mode == custodyv1.Mode_MODE_TITLE
		l.Status = fmt.Sprintf("from %s %s; answer by %s", n.PartyName(l.With), terms, n.Deadline(due))
	case !n.IsMe(o.From):
		return
	case o.Declined:
		l.State, l.With = Sent, wire.PartyID(o.To)
		l.Status = fmt.Sprintf("declined by %s; withdraw it when the goods are back", n.PartyName(l.With))
	default:
		l.State, l.With = Sent, wire.PartyID(o.To)
		l.Status = fmt.Sprintf("sent to %s %s; answer due by %s", n.PartyName(l.With), terms, n.Deadline(due))
	}
	if l.Late {
		l.Status = before + "; now " + l.Status
	}
	copy(l.Offer[:], o.EventId)
	l.Due, l.Late = due, l.Late || over
}

func (n Builder) whereGone(l *Item) string {
	switch v := l.View; {
	case v.Status == custodyv1.ItemStatus_ITEM_STATUS_VOID:
		return "registration taken back"
	case v.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED:
		return "used up to make other goods"
	case v.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE:
		return "destroyed"
	case len(v.Within) > 0:
		return "set in " + n.ItemName(wire.ItemID(v.Within))
	case n.IsMe(v.Custody.GetOutside().GetReleasedBy()):
		return n.whereReleased(l)
	case v.Custody.GetOutside() != nil:
		return "with another business"
	default:
		return "last seen with " + n.PartyName(wire.PartyID(v.Custody.GetParty()))
	}
}

// LookUnproven returns an item as a node describes it, with today's advisories. It reads no record.
func (s *Service) LookUnproven(ctx context.Context, item ledger.ItemID) (*Item, *records.Record, error) {
	f, err := s.records.Fetch(ctx, item, nil, 0)
	if err != nil {
		return nil, nil, s.Explain(ctx, item, err)
	}
	l, err := s.ItemOf(f)
	if err != nil {
		return l, f, err
	}
	return l, f, s.refresh(ctx, []*Item{l}, advisoriesOnly)
}

// Raw returns the record as the ledger has it, without the book's corrections, or nil for a nil item.
func (l *Item) Raw() *book.Row {
	if l == nil {
		return nil
	}
	return &l.Row
}

// MarkUnchecked adds the concern that no node was asked for news of the goods.
func (l *Item) MarkUnchecked() { l.Concerns = l.Concerns.With(advisoriesUnchecked) }

// LacksNews reports whether a concern is the one that MarkUnchecked adds.
func LacksNews(c summary.Concern) bool {
	return c.Code == advisoriesUnchecked.Code && c.Ground == advisoriesUnchecked.Ground
}

// MaySell reports whether a list offers to sell the goods.
func (l *Item) MaySell() bool {
	return l.State == InStock && !l.IsStopped() && records.Blocked(l.View, records.Selling) == ""
}
