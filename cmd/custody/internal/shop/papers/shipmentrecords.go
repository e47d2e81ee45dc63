package papers

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A printout waits this long for the records of its lines before it makes do with the book.
const (
	recordsWait     = 15 * time.Second
	recordsWaitEach = 100 * time.Millisecond
)

// readRecords gives each line the summary of its own goods. A node cuts that summary off where the business's sight
// ends, so a seller learns nothing from it about later owners.
func (s *Service) readRecords(ctx context.Context, lines []*printedLine) error {
	limited, cancel := context.WithTimeout(ctx, recordsWait+time.Duration(len(lines))*recordsWaitEach)
	defer cancel()
	found, err := s.summariesOfLines(limited, lines)
	if errors.Is(err, client.ErrTampered) || ctx.Err() != nil {
		return cmp.Or(ctx.Err(), err)
	}

	var toCheck []*printedLine
	for _, line := range lines {
		today := found[line.Subject]
		isOfLine := today != nil && today.Portion == line.IsOpenPart && (!today.Portion || today.CutOff == line.Entry)
		if !isOfLine {
			err = s.useBook(line)
		} else {
			err = s.useSigned(line, today)
		}
		if err != nil {
			return err
		}
		if line.mayHaveChanged() {
			toCheck = append(toCheck, line)
		}
	}

	// A piece keeps its id when a stone is replaced, so today's record may be of other materials than were sent.
	return meter.Each(ctx, "Checking the records of the goods", len(toCheck), func(ctx context.Context, i int) error {
		err := s.findAlterations(limited, toCheck[i])
		if errors.Is(err, client.ErrTampered) {
			return err
		}
		if err != nil {
			toCheck[i].record = nil
			toCheck[i].IsStale = true
		}
		return ctx.Err()
	})
}

func (line *printedLine) isPiece() bool { return line.record.Matter.Form == custodyv1.Form_FORM_PIECE }

// mayHaveChanged reports whether work after the shipment may show in the record. Loose goods keep their id only
// when they are treated.
func (line *printedLine) mayHaveChanged() bool {
	if line.record == nil || line.cutOff <= line.Entry {
		return false
	}
	return line.isPiece() || telling.Treatments(line.record.Summary) != line.Treatments
}

// summariesOfLines asks for parts of lots by their offers, and for all other goods by their ids.
func (s *Service) summariesOfLines(ctx context.Context, lines []*printedLine) (map[ledger.ItemID]*signed.Summary, error) {
	offers := map[ledger.ItemID]uint64{}
	for _, line := range lines {
		offers[line.Subject] = 0
		if line.IsOpenPart || line.IsSentPart {
			offers[line.Subject] = line.Entry
		}
	}
	return s.core.Client.PartSummaries(ctx, offers)
}

func (s *Service) useSigned(line *printedLine, today *signed.Summary) error {
	// What a supplier has said against a lot also holds for a part that was sold out of it.
	notedUnder := line.Subject
	hasOwnNotes, err := s.core.Stock.KnowsBetter(line.Subject)
	if err != nil {
		return err
	}
	if line.IsSentPart && !hasOwnNotes {
		notedUnder = line.Item
	}
	line.cutOff = today.CutOff
	line.record, err = s.core.Stock.SummaryOf(notedUnder, today.Body)
	return err
}

// useBook takes the last summary that the book has of the line's goods. The rest of a lot never stands in for a part.
func (s *Service) useBook(line *printedLine) error {
	line.IsStale = true
	if line.item == nil || line.item.ID != line.Subject {
		return nil
	}
	last, err := s.core.Stock.LastSummaries([]*stock.Item{line.item})
	if err != nil {
		return err
	}
	line.record = last[line.Subject]
	if !line.IsOpenPart {
		line.cutOff = line.item.Entry
	}
	return nil
}

// findAlterations reads the entries on goods between their shipment and the cut-off of their record.
func (s *Service) findAlterations(ctx context.Context, line *printedLine) error {
	var lastMode custodyv1.Mode // of the latest offer after the line's own
	cameBack := false
	for entry, err := range s.core.Client.History(ctx, line.Subject, client.Linearizable) {
		if partial, isPartial := errors.AsType[*client.PartialHistory](err); isPartial {
			// What another owner did to the piece in between is hidden.
			line.IsAltered = line.IsAltered || cameBack && partial.Gaps && line.isPiece()
			return nil
		}
		if err != nil {
			return err
		}
		if entry.Index <= line.Entry || entry.Index > line.cutOff {
			continue
		}
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Offer:
			lastMode = body.Mode
		case *custodyv1.Accept:
			endsMemo := lastMode == custodyv1.Mode_MODE_RETURN || lastMode == custodyv1.Mode_MODE_MEMO_TO_SALE
			staysInSight := endsMemo || bytes.Equal(body.Offer, line.Offer[:])
			cameBack = cameBack || entry.Event.Party == s.book.Party && !staysInSight
		case *custodyv1.Transform:
			switch {
			case !line.isPiece():
				line.wasTreated = line.wasTreated || body.Process == custodyv1.Process_PROCESS_TREAT
			case body.Process == custodyv1.Process_PROCESS_SPLIT:
			case onlyTakesMetalOff(body):
				line.wasSized = true
			default:
				line.IsAltered = true
			}
		}
	}
	return nil
}

func onlyTakesMetalOff(t *custodyv1.Transform) bool {
	losesMetal := t.LineLoss != nil || len(t.Filings) > 0
	return losesMetal && len(t.Inputs) == 1 && len(t.Additions) == 0 && len(t.Removed) == 0 && t.LineRemoval == nil
}
