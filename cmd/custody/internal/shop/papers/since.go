package papers

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AddNews takes the concerns from signed summaries. Without those, it adds one node's word.
func (p *Printout) AddNews(ctx context.Context, c *client.Client) error {
	found, err := proof.SignedSummaries(ctx, c, slices.Collect(maps.Keys(p.summaries))...)
	for _, item := range p.record.Graph.Subjects {
		s := p.summaries[item.ID]
		if err != nil {
			s.Concerns = s.Concerns.With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoNews})
			continue
		}
		today := found[item.ID]
		if today == nil {
			err = p.addNodeNews(ctx, c, item, s, false)
			continue
		}
		both := &proof.Summarized{Item: item.ID, Summary: today.Body, Signed: today, Entries: item}
		hasLaterFix := both.EntriesLackFix()
		err = p.addNodeNews(ctx, c, item, s, hasLaterFix)
		p.summaries[item.ID] = both.Joined()
		if hasLaterFix {
			const text = "Its record was corrected after the last entry shown here, so some of these values are wrong. " +
				"A certificate or a declaration has the right ones."
			p.Since = append(p.Since, report.Flag{Code: report.FlagRestated, Item: item.ID.String(), Text: text})
		}
	}
	return err
}

// addNodeNews adds what a node knows of goods whose entries end early, as at a sale, or lack their advisories.
func (p *Printout) addNodeNews(ctx context.Context, c *client.Client, item *provenance.Item, s *summary.Summary, hasLaterFix bool) error {
	sold := item.Outermost().Owner().Outside != nil
	if item.Stated && !sold && !s.Concerns.Has(summary.NotChecked) {
		return nil
	}
	now, news, err := records.FetchNews(ctx, c, item.ID)
	if sold && news.Has(summary.Recalled) && !s.Concerns.Has(summary.Recalled) {
		p.addSinceSale(item, telling.Sentence(summary.Concern{Code: summary.Recalled}))
	}
	s.Concerns = s.Concerns.WithView(news)
	if err != nil || item.Owner().Outside == nil {
		return err
	}
	repaired, err := repairedAfter(ctx, c, item.ID, item.Events[len(item.Events)-1].Index)
	if repaired {
		p.addRepair(item, now, hasLaterFix)
	}
	return err
}

func (p *Printout) addRepair(item *provenance.Item, now *custodyv1.ItemView, hasLaterFix bool) {
	text := "It is described as it was sold, and was taken in for repair since."
	if hasLaterFix {
		text = "It was taken in for repair after its sale."
	}
	if m := now.Matter; m.GetMicrograms() != item.Matter.Mass && m.GetMicrograms() != 0 {
		text += " It now weighs " + telling.TagWeight(m.Micrograms, m.Material) + "."
	}
	p.repairs = append(p.repairs, text)
	p.addSinceSale(item, text)
}

func (p *Printout) addSinceSale(item *provenance.Item, text string) {
	if !selfkept.Is(item.Graph().Name) {
		text += " One node says so."
	}
	p.Since = append(p.Since, report.Flag{Code: report.FlagSinceSale, Item: item.ID.String(), Text: text})
}

func repairedAfter(ctx context.Context, c *client.Client, item ledger.ItemID, index uint64) (bool, error) {
	for entry, err := range c.History(ctx, item, client.Linearizable) {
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
