package dealer

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *Service) CheckFinding(ctx context.Context, p *Plan, body *custodyv1.Attest) error {
	return s.checkFinding(ctx, p, body)
}
