package dealer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GoodsInDoubt is the code of the warning that goods are recalled, or that a document speaks against them.
const GoodsInDoubt fault.Code = "goods-in-doubt"

// doubtTimeout bounds the wait for a bundle, which needs a quorum: a trade must not hang on a warning.
const doubtTimeout = 5 * time.Second

const notChecked = "Recalls of its sources and findings against it could not be checked; look at its report later."

// Doubts returns a sentence for each recall, contrary finding and discredited document in the verified record of an
// item, or one that says that the record could not be read. It returns nothing before rules version 3, and to
// whoever has the item without title, who gets no bundle.
func (s *Service) Doubts(ctx context.Context, view *custodyv1.ItemView) (doubts []string) {
	if view.Registration != nil && view.LastIndex == view.RegisteredIndex {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, doubtTimeout)
	defer cancel()
	if on, err := s.onVersion3(ctx); !on && err == nil {
		return nil
	}
	_, g, err := proof.UpstreamGraph(ctx, s.Client, itemOf(view.Item))
	if errors.Is(err, &client.Refused{Reason: client.ReasonNotPermitted}) {
		return nil
	}
	if err != nil {
		return []string{notChecked}
	}
	for _, w := range provenance.Warnings(provenance.Origins(g.Subjects[0])...) {
		switch w.Code {
		case provenance.WarningRecalled, provenance.WarningContrary, provenance.WarningDenied, provenance.WarningIssuerRevoked:
			if text := (telling.Names{InWords: true}).Warning(w); !slices.Contains(doubts, text) {
				doubts = append(doubts, text)
			}
		}
	}
	return doubts
}

// warnOfDoubts warns of what speaks against goods that change hands. A recall stops nothing, so scripts go on.
func (s *Service) warnOfDoubts(ctx context.Context, p *Plan) {
	if p.item == nil || p.Obstacle != nil {
		return
	}
	var doubts []string
	if p.item.mayBeInDoubt() {
		doubts = s.Doubts(ctx, p.item.View)
	}
	if p.item.View.Recalled && !format.TellsRecall(doubts) {
		doubts = append(doubts, telling.Capital(format.Recall)+".")
	}
	for _, text := range doubts {
		p.warn(Warning{Code: GoodsInDoubt, Routine: true, Message: p.Line.Title() + ": " + text})
	}
}

// mayBeInDoubt is false for goods that were registered as they are and have no document or recall. It saves their bundle.
func (f *fetched) mayBeInDoubt() bool {
	if f.View.Registration == nil || f.View.Recalled || len(f.history) == 0 {
		return true
	}
	return slices.ContainsFunc(f.history, func(entry client.Entry) bool {
		switch entry.Event.Body.(type) {
		case *custodyv1.Attest, *custodyv1.Transform:
			return true
		}
		return false
	})
}

// FlagsSince returns the recalls and repairs of those subjects of a graph that were sold to a non-member.
// The record that their seller can prove ends at the sale, so these are one node's word.
func (s *Service) FlagsSince(ctx context.Context, g *provenance.Graph) (flags []report.Flag, err error) {
	for _, item := range g.Subjects {
		piece := item
		for piece.Piece != nil {
			piece = piece.Piece
		}
		if piece.Owner().Outside == nil {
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
		since = append(since, telling.Capital(format.Recall)+".")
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
