package registry

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Crossing is an item's passage over a border.
type Crossing struct {
	From, To    string // countries, by name or code
	Certificate []byte // id of the event that filed the Kimberley certificate; may be nil
	HSCode      string
}

// PlanBorder plans a border crossing.
func (s *Reports) PlanBorder(ctx context.Context, t stock.Target, c Crossing) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	to := p.Country("to", c.To)
	from := p.Country("from", c.From)
	code := parse.TariffCode(c.HSCode)
	if code != "" && vocabulary.HSWords(code) == "" {
		p.Refuse(ledger.HSCodeInvalid, fault.New(fault.Invalid, "hs",
			"%.40q is not a tariff code for stones or jewelry: copy it from the customs form, such as 7102.39", c.HSCode))
	}
	p.Say("Record the border crossing of", "Recorded the border crossing of", "from", from, "to", to)
	p.SetBody(&custodyv1.BorderCross{Item: p.Ref(), From: from, To: to, Certificate: c.Certificate, HsCode: code})
	return p, nil
}
