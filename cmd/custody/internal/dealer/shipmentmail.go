package dealer

import (
	"context"
	"time"
)

const fileBytesMax = 25 << 20

// posting is a message that its receiver has not confirmed. The book stores it as JSON.
type posting struct {
	Since time.Time `json:"since"`
}

func (p posting) reason() string { return "" }

func (s *Service) post(context.Context) {}

func (n namer) mailNotices() ([]string, error) { return nil, nil }

func (s *Service) syncShipments(ctx context.Context) error {
	if !s.mailing.TryLock() {
		return nil
	}
	defer s.mailing.Unlock()
	if signed, _ := s.finishKept(ctx); signed {
		return s.syncLedger(ctx)
	}
	return s.fillAccepted()
}
