package registry

import (
	"context"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ParseIncident parses a kind of incident; "found" means recovered.
func ParseIncident(text string) (custodyv1.IncidentKind, error) {
	if strings.EqualFold(text, "found") {
		text = "recovered"
	}
	return words.Parse[custodyv1.IncidentKind](text)
}

// PlanIncident plans a report of what happened to an item.
func (s *Reports) PlanIncident(ctx context.Context, t stock.Target, kind custodyv1.IncidentKind) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Report", "Reported", words.Of(kind))
	p.Text = p.Goods.Title() + " is reported " + words.Of(kind) + "."
	p.SetBody(&custodyv1.Incident{Item: p.Ref(), Kind: kind})
	return p, nil
}
