package lostentries

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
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
	// SoldTwice marks a sale or an offer of goods that the ledger shows as sold by another entry. Needs names both.
	SoldTwice bool `json:"sold_twice,omitempty"`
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
	for _, c := range s.core.Mail.KeyLog().Lost() {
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
	if err := s.core.Syncer.LossCheck.CheckLedger(ctx); err != nil {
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
		told.Text = s.core.Named(told.Text)
		if s.resendable(s.book.SignedEvent(l)) == nil {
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

// DismissLoss stops naming a loss, on all computers. A lost sale is voided in the book, since it no longer holds:
// otherwise payments and undos could reach it instead of a later sale of the same goods.
func (s *Service) DismissLoss(event ledger.EventID) error {
	for _, c := range s.core.Mail.KeyLog().Lost() {
		switch {
		case keyLossID(c) != event:
		case c.Revoked:
			return fault.New(fault.Invalid, "", "a removed key stays out; record the removal again, then invite the computer anew")
		default:
			return s.core.Mail.KeyLog().ForgetAddition(c.Key)
		}
	}
	g, err := s.lossGroup(event)
	if g == nil {
		return err
	}
	sales, err := s.book.Trades(book.Sales)
	if err != nil {
		return err
	}
	isSale := map[ledger.EventID]bool{}
	for _, sale := range sales {
		isSale[sale.Event] = true
	}
	return s.book.Update(func(t *book.Tx) error {
		for _, l := range g.lines {
			t.DismissLoss(l.Event)
			if isSale[l.Event] {
				t.VoidSale(l.Event)
			}
		}
		return nil
	})
}

// SettleLosses finds the losses that ordinary work has made good: imported and received goods that are in stock again.
func (s *Service) SettleLosses() error {
	if err := s.receiving.SettleAnswers(); err != nil {
		return err
	}
	all, err := s.book.Losses()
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
	return s.book.Update(func(t *book.Tx) error {
		for _, change := range changes {
			change(t)
		}
		return nil
	})
}

func (s *Service) importedAgain(l book.Loss) (func(*book.Tx), error) {
	private, err := s.book.PrivateOf(l.Item)
	if private.Stock == "" {
		return nil, err
	}
	rows, err := s.book.Rows(book.WithStock(private.Stock))
	for _, row := range rows {
		if row.ID != l.Item && row.Place != book.Gone {
			return func(t *book.Tx) { t.ReplaceImport(l, row.ID, row.Entry) }, nil
		}
	}
	return nil, err
}

func (s *Service) receivedAgain(l book.Loss) (func(*book.Tx), error) {
	rows, err := s.book.Rows(book.WithID(l.Item))
	if len(rows) == 0 || rows[0].Place == book.Gone || rows[0].Place == book.Offered || !s.core.Holds(rows[0].View) ||
		slices.ContainsFunc(rows[0].View.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.core.IsMe(o.To) }) {
		return nil, err
	}
	purchases, err := s.book.TradesOf(l.Item, book.Purchases)
	var offer ledger.EventID
	copy(offer[:], book.LostEvent(l).GetAccept().Offer)
	old := slices.IndexFunc(purchases, func(t book.Trade) bool { return t.Event == offer })
	if old >= 0 && !s.core.Owns(rows[0].View) { // it is still on memo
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

// LossWarnings names the open losses.
func (s *Service) LossWarnings() ([]business.Warning, error) {
	const shownMax = 10
	losses, err := s.Losses()
	if len(losses) == 0 {
		return nil, err
	}
	var texts []string
	for _, l := range losses[:min(len(losses), shownMax)] {
		if l.SoldTwice {
			l.Text += " (sold twice: the ledger has another sale of these goods)"
		}
		texts = append(texts, l.Text)
	}
	if more := len(losses) - shownMax; more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	message := fmt.Sprintf("The ledger has lost %d of your entries: %s.", len(LostEntries(losses)), strings.Join(texts, "; "))
	warning := business.Warning{Code: business.EntriesLost, Message: message}
	if canRecordSome := slices.ContainsFunc(losses, func(l Loss) bool { return l.Needs == "" }); !canRecordSome {
		warning.Values = map[string]string{"variant": "other-step"}
	}
	return []business.Warning{warning}, err
}
