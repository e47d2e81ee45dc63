package planning

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Plan is one checked event with its changes to the book, not signed yet.
// It is valid only while nothing else happens to its item.
type Plan struct {
	Summary
	Goods    *stock.Item // the item before the event
	Question string      // Sell AL-101 (round diamond 1.01 ct) to A Customer for 4500 EUR?
	// Warnings must be accepted by outbox.Operation.Decide.
	Warnings []business.Warning
	// Obstacle is the refusal to expect. Show it instead of the question.
	Obstacle error
	// CashReminder is the one of Notes that tells a seller to report cash, if there is one.
	CashReminder string
	// SentNames are the producers and refiners in the warnings that go with an offer.
	SentNames []string

	item    *records.Record // nil if it is new, or the node does not show it
	ref     *custodyv1.ItemRef
	body    proto.Message
	private map[custodyv1.PrivateField]string // the event carries their salted hashes
	change  Change
	inputs  []*custodyv1.ItemView // of a transformation
	splits  []*Plan               // see SplitFirst
	before  []*Plan               // see First
	then    []*Plan               // see Then

	checkNumber func() error // see ClaimNumber
	undoEdits   []book.Edit  // see NoteUntilUndone
	attachment  Attachment   // see Attach
	reserved    bool         // see UseReservation
	remarks     []string     // see Combine

	work        *book.Step           // see LogWork
	placeholder ledger.EventID       // see Output
	reads       []*custodyv1.ItemRef // the existing items of all steps; see SetSteps
	newIDs      map[string][]byte    // see NewReplay
	mayDivide   bool                 // see AllowGroups

	cosigners *cosigners     // nil if the party signs alone
	received  *ReceivedDraft // signed by all; replaces body
}

// Summary is what a Plan and its outbox.Result have in common. The book stores it as JSON.
type Summary struct {
	Title string        `json:"title"` // Sell AL-101 (round diamond 1.01 ct); names no customer
	Text  string        `json:"text"`  // Sold AL-101 (round diamond 1.01 ct) to A Customer for 4500 EUR.
	Item  ledger.ItemID `json:"item"`  // zero in the plan of a new item

	// Concerns has the goods' concerns at the time of planning. It is nil for a kind of plan that checks no concerns.
	Concerns   []stock.ItemConcern     `json:"concerns,omitzero"`
	Accepted   []business.CodedWarning `json:"accepted,omitzero"` // the warnings; set at signing
	Duplicates []records.Duplicate     `json:"duplicates,omitzero"`
	// IsAcceptance says that the event accepts an offer. It is set at signing.
	IsAcceptance bool `json:"is_acceptance,omitzero"`
	// Separates says what the new item of an acceptance is: "received" or "missing".
	Separates string `json:"separates,omitzero"`
	// Exposed says what every node still sees of a discreet registration.
	Exposed string    `json:"exposed,omitzero"`
	Due     time.Time `json:"due,omitzero"` // of the answer to an offer
	// Outputs counts the items that a transformation makes, and Lost describes what it loses.
	Outputs int      `json:"outputs,omitzero"`
	Lost    []string `json:"lost,omitzero"`
	// Products are the goods that a plan of several steps leaves, the main one first. Signing resolves placeholders.
	Products []ledger.ItemID `json:"products,omitzero"`
	// Claims describes a document's claims, with their levels.
	Claims string `json:"claims,omitzero"`
	// Notes are sentences on how the event is recorded. Text ends with these sentences.
	Notes []string `json:"notes,omitzero"`
	// Screening is the verdict on goods that are received; empty if they were not screened.
	Screening string `json:"screening,omitzero"`
	// Shipment is the id of the shipment that a signed offer belongs to.
	Shipment string `json:"shipment,omitzero"`
	Whole    *Whole `json:"whole,omitzero"`
	// IsLaterPart says that the plan is one Decision with the plan before it; see Combine.
	IsLaterPart bool `json:"is_later_part,omitzero"`
}

// Codes of warnings.
const (
	Irreversible    fault.Code = "irreversible"
	PartlyExposed   fault.Code = "partly-exposed"
	DuplicateNumber fault.Code = "duplicate-number"
	StolenNumber    fault.Code = "stolen-number"
	BuyerIsMember   fault.Code = "buyer-is-member"
	PaymentMismatch fault.Code = "payment-mismatch"
)

// ForGood is the routine warning of an event that cannot be undone.
var ForGood = business.Warning{Code: Irreversible, Message: "The ledger keeps this for good.", Routine: true}

// WarningCodes returns the codes of all warnings of the plans.
func WarningCodes(plans ...*Plan) (codes []fault.Code) {
	for _, p := range plans {
		for _, w := range p.Warnings {
			codes = append(codes, w.Code)
		}
	}
	return codes
}

// Start reads an item from a node, and starts a plan on it. With mayBeHidden, the node may refuse to show the item.
func (s *Planner) Start(ctx context.Context, t stock.Target, mayBeHidden bool) (*Plan, error) {
	p := &Plan{ref: &custodyv1.ItemRef{Item: t.Item[:], Prev: t.Prev[:]}}
	p.Item = t.Item
	f, err := s.records.Fetch(ctx, t.Item, nil, 0)
	if mayBeHidden && errors.Is(err, client.ErrRefused) {
		p.Goods = stock.Sketch(t.Item.String(), &book.Row{Copy: book.Copy{ID: t.Item, Stone: "not shown"}})
		return p, nil
	}
	if errors.Is(err, client.ErrTampered) {
		// If the node's status fails verification too, the genesis file is of another ledger.
		if _, other := s.Client.Status(ctx); errors.Is(other, client.ErrTampered) {
			return nil, &client.Refused{Reason: ledger.WrongLedger, Message: other.Error()}
		}
	}
	if err != nil {
		return nil, s.stock.Explain(ctx, t.Item, err)
	}
	if t.Prev == (ledger.EventID{}) {
		p.ref.Prev = f.View.Prev
	}
	p.item = f
	p.Goods, err = s.stock.ItemOf(f)
	return p, err
}

// Expect sets the obstacle if the item is in one of the states.
func (s *Planner) Expect(ctx context.Context, p *Plan, reason ledger.Reason, states ...stock.State) {
	if slices.Contains(states, p.Goods.State) {
		p.Obstacle = s.stock.Explain(ctx, p.Item, &client.Refused{Reason: reason, Message: p.Goods.Status()})
	}
}

// FindDuplicates warns of other goods with the numbers of a plan's item, and returns the plan.
func (s *Planner) FindDuplicates(ctx context.Context, p *Plan) (_ *Plan, err error) {
	if p.item != nil && p.Obstacle == nil {
		p.Duplicates, err = s.records.DuplicatesOf(ctx, p.item)
		p.WarnOfDuplicates()
	}
	return p, err
}

// WarnOfDuplicates adds a warning for each of the plan's Duplicates.
func (p *Plan) WarnOfDuplicates() {
	for _, d := range p.Duplicates {
		code := DuplicateNumber
		if d.Stolen {
			code = StolenNumber
		}
		p.Warn(business.Warning{Code: code, Message: d.Text})
	}
}
