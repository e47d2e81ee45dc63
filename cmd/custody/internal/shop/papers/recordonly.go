package papers

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// A link, a QR code, a bundle and a summary file show only the record. This file refuses them where the book knows more.

// Codes of the refusal of an output that shows only the record.
const (
	AnswerNotFiled = records.AnswerNotFiled
	LinkOverstates = records.LinkOverstates
)

// gate decides what may leave the shop, and with which news.
type gate struct{ *Service }

// recordOnlyObstacle returns why an output that shows only the record would mislead, or nil. It asks no node.
// The obstacle's message is a clause that does not name the goods.
func (s gate) recordOnlyObstacle(item ledger.ItemID) (obstacle, err error) {
	news, err := s.core.Stock.NewsForPapers(item)
	if err != nil || len(news) == 0 {
		return nil, err
	}
	const onlyRecord = ", and a link or proof file would show only the record"
	switch {
	case slices.ContainsFunc(news, unrecorded.IsOfRepairPart):
		return fault.New(LinkOverstates, "", "a part that a repair has set has bad news"+onlyRecord), nil
	case slices.ContainsFunc(news, func(c summary.Concern) bool { return c.IsContraryAnswer() && !format.IsMention(c) }):
		return fault.New(AnswerNotFiled, "", "a supplier's answer contradicts the record"+onlyRecord), nil
	case slices.ContainsFunc(news, format.IsMention):
		return fault.New(LinkOverstates, "", "a supplier's answer mentions a listed country or firm"+onlyRecord+
			" until a new answer gives that name as the origin, or the answer is undone before a sale with that warning"), nil
	}
	return fault.New(LinkOverstates, "", "your book corrects the record"+onlyRecord+" until you put the correction on the record"), nil
}

// refusalOf words an obstacle for one item and the output that it does not get.
func (s gate) refusalOf(item ledger.ItemID, output string, obstacle error) error {
	return fault.New(fault.CodeOf(obstacle), "", "%s gets no %s, because %s; give a certificate or a declaration of origin, which says so",
		s.core.ItemName(item), output, obstacle.Error())
}

// WithoutProofFile returns those of some items that must not be in a bundle or a summary file.
func (s *Service) WithoutProofFile(ctx context.Context, items ...ledger.ItemID) (records.Omissions, error) {
	if err := s.core.SyncForPaper(ctx); err != nil {
		return nil, err
	}
	var refused []proof.Omission
	var others []ledger.ItemID
	for _, item := range items {
		switch obstacle, err := (gate{s}).recordOnlyObstacle(item); {
		case fault.CodeOf(err) == business.CarriedOver:
			refused = append(refused, proof.Omission{Item: item, Err: err})
		case err != nil:
			return nil, err
		case obstacle != nil:
			refused = append(refused, proof.Omission{Item: item, Err: gate{s}.refusalOf(item, "proof file", obstacle)})
		default:
			others = append(others, item)
		}
	}
	mixed, err := s.Undeclarable(ctx, others)
	if err != nil {
		return nil, err
	}
	return records.NameOmissions(append(refused, mixed...), s.core.ItemName), nil
}

// CheckProofFile returns the refusal of the first item that is WithoutProofFile.
func (s *Service) CheckProofFile(ctx context.Context, items ...ledger.ItemID) error {
	refused, err := s.WithoutProofFile(ctx, items...)
	if err != nil {
		return err
	}
	return refused.Err()
}
