package documents

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *Service) CheckFinding(ctx context.Context, p *dealer.Plan, body *custodyv1.Attest) error {
	return s.checkFinding(ctx, p, body)
}
