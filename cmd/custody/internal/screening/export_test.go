package screening

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
)

func (i ScreenedItem) Position() int { return i.position }

func (s *Service) ScreenLines(ctx context.Context, with *Screener, lines []*dealer.Line, names []string) (*Screening, error) {
	return s.screenLines(ctx, with, lines, names)
}
