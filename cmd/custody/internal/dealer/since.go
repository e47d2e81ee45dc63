package dealer

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FlagsSince returns the recalls and repairs of those subjects of a graph that were sold to a non-member.
// The record that their seller can prove ends at the sale, so these are one node's word.
func (s *Service) FlagsSince(ctx context.Context, g *provenance.Graph) (flags []report.Flag, err error) {
	for _, item := range g.Subjects {
		if item.Outermost().Owner().Outside == nil {
			continue
		}
		since, err := s.since(ctx, item)
		if err != nil {
			return nil, err
		}
		for _, text := range since {
			flags = append(flags, report.Flag{Code: report.FlagSinceSale, Item: item.ID.String(), Text: text + " One node says so."})
		}
	}
	return flags, nil
}

// since returns a sentence for each thing that a node knows of an item and that its record lacks.
func (s *Service) since(ctx context.Context, item *provenance.Item) ([]string, error) {
	now, err := s.Client.GetItem(ctx, item.ID, client.Linearizable)
	if err != nil {
		return nil, err
	}
	var since []string
	isRecall := func(w provenance.Warning) bool { return w.Code == provenance.WarningRecalled }
	if now.Item.Recalled && !slices.ContainsFunc(provenance.Warnings(provenance.Origins(item)...), isRecall) {
		since = append(since, telling.Sentence(summary.Concern{Code: summary.Recalled}))
	}
	if item.Owner().Outside == nil {
		return since, nil
	}
	repaired, err := s.repairedAfter(ctx, item.ID, item.Events[len(item.Events)-1].Index)
	if repaired {
		text := "It is described as it was sold, and was taken in for repair since."
		if m := now.Item.Matter; m.GetMicrograms() != item.Matter.Mass && m.GetMicrograms() != 0 {
			text += " It now weighs " + telling.TagWeight(m.Micrograms, m.Material) + "."
		}
		since = append(since, text)
	}
	return since, err
}

func (s *Service) repairedAfter(ctx context.Context, item ledger.ItemID, index uint64) (bool, error) {
	for entry, err := range s.Client.History(ctx, item, client.Linearizable) {
		if _, partial := errors.AsType[*client.PartialHistory](err); partial {
			break
		}
		if err != nil {
			return false, err
		}
		if _, ok := entry.Event.Body.(*custodyv1.Repair); ok && entry.Index > index {
			return true, nil
		}
	}
	return false, nil
}
