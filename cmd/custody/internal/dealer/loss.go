package dealer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of warnings about entries that a recovery of the ledger lost.
const (
	EntriesLost fault.Code = "entries-lost"
	SoldBefore  fault.Code = "sold-before"
	// LedgerChanged says that the ledger has lost entries, and has no record of a recovery.
	LedgerChanged fault.Code = "ledger-changed"
	// LostInRecovery is the error for an item that the ledger does not have, and may have lost.
	LostInRecovery fault.Code = "lost-in-recovery"
)

// Loss is something that the business recorded, and that a recovery of the ledger lost.
type Loss struct {
	Event ledger.EventID `json:"event"`
	Item  ledger.ItemID  `json:"item"`
	Text  string         `json:"text"` // Sell AL-101 (round diamond 1.01 ct), of 2027-01-31
	// Needs says what must happen instead of PlanAgain, if that cannot record it.
	Needs string `json:"needs,omitempty"`
	// Joint marks a decision of two associations, which PlanJointAgain plans in spite of Needs.
	Joint bool `json:"-"`
	// Revocation marks the removal of a computer, which cannot be dismissed.
	Revocation bool `json:"revocation,omitempty"`
	// Lines are the entries of a shipment or an imported list, if it has several. Event is then made up.
	Lines []Loss `json:"-"`
	// Group is the Event of the loss that this one is a line of.
	Group string `json:"group,omitempty"`
}

// LostEntries returns the losses with each shipment and list replaced by its lines.
func LostEntries(losses []Loss) []Loss {
	entries := []Loss{}
	for _, l := range losses {
		if l.Lines == nil {
			entries = append(entries, l)
		}
		entries = append(entries, l.Lines...)
	}
	return entries
}

// Losses returns the losses that are neither recorded again nor dismissed: changes of keys, then the others,
// oldest first. A shipment or an imported list is one loss. It asks no node.
func (s *Service) Losses() (open []Loss, err error) {
	for _, c := range s.Mail.KeyLog().Lost() {
		open = append(open, s.describeKeyLoss(c))
	}
	groups, err := s.lossGroups()
	for _, g := range groups {
		open = append(open, s.describeGroup(g))
	}
	return open, err
}

// FindLosses is Losses after comparing the book with the ledger. A computer whose own key is lost learns of its
// other entries once that is recorded again.
func (s *Service) FindLosses(ctx context.Context) ([]Loss, error) {
	s.syncing.Lock()
	defer s.syncing.Unlock()
	if err := s.findLosses(ctx); err != nil && !IsKeyLost(err) {
		return nil, err
	}
	return s.Losses()
}

func (s *Service) describeLoss(l book.Loss) Loss {
	told := Loss{Event: l.Event, Item: l.Item, Text: l.Title + ", of " + format.ISODay(l.At)}
	switch event := book.LostEvent(l); {
	case l.Imported:
		told.Needs = "Import its list again."
	case event.GetPartyAdmit() != nil:
		told.Text = s.Named(told.Text)
		if s.resendable(s.Book.SignedEvent(l)) == nil {
			told.Needs = "Send the business a new invitation. It keeps its party id and its book."
		}
	case isVote(event):
		told.Needs = "A recovery ends all open proposals. If this vote is still needed, cast it again, then take it off the list."
	case len(event.Signers) > 1:
		told.Needs = "Others signed it too. Prepare it again with them."
		told.Joint = s.otherAssociation(event) != ledger.PartyID{}
	}
	return told
}

func isVote(event *custodyv1.Event) bool {
	switch wire.Body(event).(type) {
	case *custodyv1.PolicyPropose, *custodyv1.MembersPropose, *custodyv1.PolicyApprove, *custodyv1.ProposalWithdraw:
		return true
	}
	return false
}

// ExplainLoss turns the refusal of an item as not found into a *Refusal that names a recovery of the ledger as its
// cause, or as a possible one. On a ledger without a recovery, and for any other error, it returns err.
func (s *Service) ExplainLoss(item ledger.ItemID, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if _, done := errors.AsType[*Refusal](err); !ok || done || refused.EarlierSendUnknown ||
		refused.Reason != contract.ReasonNotFound && refused.Reason != ledger.UnknownItem {
		return err
	}
	losses, _ := s.Losses() // without them the cause is only possible
	if slices.ContainsFunc(LostEntries(losses), func(l Loss) bool { return l.Item == item }) {
		return newRefusal(refused, LostInRecovery, "The ledger was restored after a breakdown, and has lost your entries on "+s.ItemName(item)+".")
	}
	if !s.wasRestored() {
		return err
	}
	return newRefusal(refused, LostInRecovery, "The ledger does not have "+s.ItemName(item)+", or does not show it to you. "+
		"It was restored after a breakdown, and may have lost the entries then.")
}

// DismissLoss stops naming a loss, on all computers. The book keeps what it has on it.
func (s *Service) DismissLoss(event ledger.EventID) error {
	for _, c := range s.Mail.KeyLog().Lost() {
		switch {
		case keyLossID(c) != event:
		case c.Revoked:
			return fault.New(fault.Invalid, "", "a removed key stays out; record the removal again, then invite the computer anew")
		default:
			return s.Mail.KeyLog().ForgetAddition(c.Key)
		}
	}
	g, err := s.lossGroup(event)
	if g == nil {
		return err
	}
	return s.Book.Update(func(t *book.Tx) error {
		for _, l := range g.lines {
			t.DismissLoss(l.Event)
		}
		return nil
	})
}

// settleLosses finds the losses that ordinary work has made good: imported and received goods that are in stock again.
func (s *Service) settleLosses() error {
	if err := s.settleAnswers(); err != nil {
		return err
	}
	all, err := s.Book.Losses()
	var changes []func(*book.Tx)
	for _, l := range all {
		var change func(*book.Tx)
		switch {
		case l.Settled || err != nil:
		case l.Imported:
			change, err = s.importedAgain(l)
		case book.LostEvent(l).GetAccept() != nil:
			change, err = s.receivedAgain(l)
		}
		if change != nil {
			changes = append(changes, change)
		}
	}
	if len(changes) == 0 || err != nil {
		return err
	}
	return s.Book.Update(func(t *book.Tx) error {
		for _, change := range changes {
			change(t)
		}
		return nil
	})
}

func (s *Service) importedAgain(l book.Loss) (func(*book.Tx), error) {
	private, err := s.Book.PrivateOf(l.Item)
	if private.Stock == "" {
		return nil, err
	}
	rows, err := s.Book.Rows(book.WithStock(private.Stock))
	for _, row := range rows {
		if row.ID != l.Item && row.Place != book.Gone {
			return func(t *book.Tx) { t.ReplaceImport(l, row.ID, row.Entry) }, nil
		}
	}
	return nil, err
}

func (s *Service) receivedAgain(l book.Loss) (func(*book.Tx), error) {
	rows, err := s.Book.Rows(book.WithID(l.Item))
	if len(rows) == 0 || rows[0].Place == book.Gone || rows[0].Place == book.Offered || !s.holds(rows[0].View) ||
		slices.ContainsFunc(rows[0].View.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.isMe(o.To) }) {
		return nil, err
	}
	purchases, err := s.Book.TradesOf(l.Item, book.Purchases)
	var offer ledger.EventID
	copy(offer[:], book.LostEvent(l).GetAccept().Offer)
	old := slices.IndexFunc(purchases, func(t book.Trade) bool { return t.Event == offer })
	if old >= 0 && !s.owns(rows[0].View) { // it is still on memo
		return nil, err
	}
	return func(t *book.Tx) {
		t.DismissLoss(l.Event)
		for _, p := range purchases {
			if old >= 0 && p.Event != offer && p.Partner == purchases[old].Partner && p.At.After(l.At) {
				t.MoveTrade(offer, p.Event, l.Item, p.Entry)
				return
			}
		}
	}, err
}

func (s *Service) lossWarnings() (warnings []Warning, err error) {
	const shownMax = 10
	for _, text := range s.SignedAfterRemoval(100) {
		warnings = append(warnings, Warning{Code: KeyMisused, Message: text})
	}
	if at := s.lossNoticed(); s.Now().Sub(at) < recoveryNews && len(s.RecentRecoveries()) == 0 {
		warnings = append(warnings, Warning{Code: LedgerChanged, Message: "On " + format.ISODay(at) + " this computer found that " +
			"the ledger has lost entries, and has no record of why. Tell your association, and check your last trades."})
	}
	losses, err := s.Losses()
	if len(losses) == 0 {
		return warnings, err
	}
	var texts []string
	for _, l := range losses[:min(len(losses), shownMax)] {
		texts = append(texts, l.Text)
	}
	if more := len(losses) - shownMax; more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	message := fmt.Sprintf("The ledger has lost %d of your entries: %s.", len(LostEntries(losses)), strings.Join(texts, "; "))
	return append(warnings, Warning{Code: EntriesLost, Message: message}), err
}

// formerIDs returns the ids that goods had before the ledger lost them.
func (s *Service) formerIDs(goods *Line, losses []book.Loss) (items []ledger.ItemID) {
	if len(losses) == 0 {
		return nil
	}
	for old, id := range s.replacedIDs(losses) {
		if slices.Equal(id, goods.ID[:]) {
			items = append(items, wire.ItemID([]byte(old)))
		}
	}
	for _, l := range losses { // only the next sync settles a list that was just imported again
		if !l.Settled && l.Imported && l.Item != goods.ID && goods.Stock != "" {
			if private, _ := s.Book.PrivateOf(l.Item); private.Stock == goods.Stock {
				items = append(items, l.Item)
			}
		}
	}
	return items
}

// warnOfLostSale warns before goods leave the stock that the book has sold already, by an entry that the ledger lacks.
func (s *Service) warnOfLostSale(ctx context.Context, p *Plan) {
	if p.item == nil || p.Obstacle != nil || !s.owns(p.item.View) && !p.Line.OnMemo() {
		return
	}
	sales, _ := s.Book.TradesOf(p.Item, book.Sales) // a book that cannot be read fails the commit
	losses, _ := s.Book.Losses()
	for _, item := range s.formerIDs(p.Line, losses) {
		earlier, _ := s.Book.TradesOf(item, book.Sales)
		sales = append(sales, earlier...)
	}
	for _, sale := range sales {
		recorded := slices.ContainsFunc(p.item.history, func(e client.Entry) bool {
			accept, _ := e.Event.Body.(*custodyv1.Accept)
			return !sale.WithMember() && e.Event.ID == sale.Event || slices.Equal(accept.GetOffer(), sale.Event[:])
		})
		settled := slices.ContainsFunc(losses, func(l book.Loss) bool { return l.Event == sale.Event && l.Settled })
		if recorded || settled || !sale.TakenBack.IsZero() || sale.Part > 0 {
			continue
		}
		// Unless the history has the offer without its acceptance, ask: a node may show only a part of a history.
		if !slices.ContainsFunc(p.item.history, func(e client.Entry) bool { return e.Event.ID == sale.Event }) {
			if receipt, _, err := s.Client.Receipt(ctx, sale.Event, client.Linearizable); receipt != nil || err != nil {
				continue
			}
		}
		to := cmp.Or(words.OneLine(sale.Name), s.Contacts()[sale.Partner], "a buyer")
		p.warn(Warning{Code: SoldBefore, Message: fmt.Sprintf(
			"Your book says that %s was sold to %s on %s, but the ledger has lost that sale.", p.Line.Title(), to, format.ISODay(sale.At))})
	}
}
