package shipping

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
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
func (s *Service) AmendmentNotices() (notices []string, _ error) {
	if s.core.Client.Members().RulesVersion() < ledger.RulesVersion5 {
		return nil, nil
	}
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
