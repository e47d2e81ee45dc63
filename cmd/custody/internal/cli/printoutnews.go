package cli

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
)

// AddNews adds a node's news to a printout, or warns that it cannot.
func (a *App) AddNews(ctx context.Context, p *papers.Printout) {
	s, err := a.Shop()
	if err == nil {
		err = p.AddNews(ctx, s.Client)
	}
	if err != nil {
		a.Warn(fmt.Errorf("recalls, thefts and repairs after a sale could not be checked: %w", err))
	}
}

// WarnOfHistory prints papers.HistoryWarnings for a history that was fetched from a node.
func (a *App) WarnOfHistory() {
	if c, err := a.Client(); err == nil {
		a.Advise(papers.HistoryWarnings(a.Context(), c))
	}
}
