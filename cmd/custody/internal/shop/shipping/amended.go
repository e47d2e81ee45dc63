package shipping

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// noteAmendment sets Amended on a line that describes its goods as they were sent. item may be nil.
func (l *ShipmentLine) noteAmendment(item *stock.Item) {
	if item == nil || item.ID != l.now() || !item.IsRestated() {
		return
	}
	if isOfferedPart := l.Part != "" && item.ID == l.Item; isOfferedPart {
		return
	}
	if item.Description != l.Goods || item.Report != l.Report || item.Treatments() != l.Treatments {
		l.Amended = words.Join(", ", item.Description, item.Report, item.Treatments())
	}
}

// AmendmentNotices tells the holder of memo goods that their owner has fixed the record since it sent them.
// It asks no node.
func (s *Shipments) AmendmentNotices() (notices []string, _ error) {
	items, err := s.core.Stock.Items(book.In(book.Busy))
	if err != nil {
		return nil, err
	}
	items = slices.DeleteFunc(items, func(item *stock.Item) bool { return !item.OnMemo() })
	if err := s.core.Stock.Describe(items...); err != nil {
		return nil, err
	}
	var restated []stock.Notice
	for _, item := range items {
		if item.IsRestated() {
			restated = append(restated, stock.Notice{Item: item})
		}
	}
	memos, err := s.OpenShipments(restated)
	if err != nil {
		return nil, err
	}
	for _, memo := range memos {
		var labels []string
		for _, line := range memo.In(LineHeld, LineKept) {
			if memo.Incoming && line.Amended != "" {
				labels = append(labels, line.Label)
			}
		}
		if labels != nil {
			notices = append(notices, fmt.Sprintf("The owner has fixed the record of %s, on %s. Print any tags and papers again.",
				words.Some(labels, 5, "and"), memo.Title()))
		}
	}
	return notices, nil
}

// reachesSoldPart reports whether a concern of the rest of a lot can also be true of the line's part, which has left it.
func (l *ShipmentLine) reachesSoldPart(c summary.Concern) bool {
	if c.Via != "" || c.Past || c.Scope != "" {
		return true
	}
	wouldHaveBlocked := slices.Contains([]summary.Code{summary.Stolen, summary.Lost, summary.Held, summary.DisputeOpen}, c.Code)
	isOfLaterFix := l.Proposed != "" && c.Code == summary.Upgraded && c.Ground == summary.AfterSale && c.RevisedMonth() != 0
	return !wouldHaveBlocked && !isOfLaterFix
}

// proposedTexts words the standing proposals on the business's sales and purchases, by the id of the proposal.
func (s *Shipments) proposedTexts() (map[string]string, error) {
	sent, err := s.core.Unrecorded.ProposalsBySale()
	if err != nil {
		return nil, err
	}
	received, err := unrecorded.ReceivedProposals.All(s.book)
	if err != nil {
		return nil, err
	}
	standing := func(changes []proposal.Change) string {
		return proposal.Text(slices.DeleteFunc(changes, func(c proposal.Change) bool { return c.Reverts }))
	}
	texts := map[string]string{}
	for sale, one := range sent {
		texts[unrecorded.ProposalID(sale)] = standing(one.Changes)
	}
	for id, one := range received {
		texts[id] = standing(one.Changes)
	}
	return texts, nil
}
