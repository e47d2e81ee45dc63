package dealer

import "context"

func (i ScreenedItem) Position() int { return i.position }

func (s *Service) ScreenLines(ctx context.Context, with *Screener, lines []*Line, names []string) (*Screening, error) {
	return s.screenLines(ctx, with, lines, names)
}
