package cli

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
)

// Printout returns the printout of goods without the book. Unless the goods are from a file, it adds a node's news or
// warns that it cannot, and adds the goods whose entries are confidential.
func (a *App) Printout(ctx context.Context, goods Goods) (*papers.Printout, error) {
	p := papers.NewPrintout(goods.Record)
	if goods.IsFile {
		return p, nil
	}
	s, shopErr := a.Shop()
	if shopErr != nil && len(goods.Confidential) > 0 {
		return nil, shopErr
	}
	err := shopErr
	if err == nil {
		err = p.AddNews(ctx, s.Client)
	}
	if err != nil {
		a.Warn(fmt.Errorf("recalls, thefts and repairs after a sale could not be checked: %w", err))
	}
	if shopErr != nil {
		return p, nil
	}
	return p, s.Papers.AddSeen(ctx, p, goods.Confidential)
}

// AddInputs adds to a printout what its confidential goods were made of, for their lineages.
func (a *App) AddInputs(ctx context.Context, p *papers.Printout, goods Goods) error {
	if len(goods.Confidential) == 0 {
		return nil
	}
	s, err := a.Shop()
	if err != nil {
		return err
	}
	return s.Papers.AddSeenInputs(ctx, p)
}

// WarnOfHistory prints papers.HistoryWarnings for a history that was fetched from a node.
func (a *App) WarnOfHistory(goods Goods) {
	if goods.IsFile {
		return
	}
	if c, err := a.Client(); err == nil {
		a.Advise(papers.HistoryWarnings(a.Context(), c))
	}
}
