package dealer

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Crossing is an item's passage over a border.
type Crossing struct {
	From, To    string // countries, by name or code
	Certificate []byte // id of the event that filed the Kimberley certificate; may be nil
	HSCode      string
}

// PlanBorder plans a border crossing.
func (s *Service) PlanBorder(ctx context.Context, t Target, c Crossing) (*Plan, error) {
	p, err := s.newPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	to := p.country("to", c.To)
	from := p.country("from", c.From)
	p.say("Record the border crossing of", "Recorded the border crossing of", "from", from, "to", to)
	p.body = &custodyv1.BorderCross{Item: p.ref, From: from, To: to, Certificate: c.Certificate, HsCode: c.HSCode}
	return p, nil
}
