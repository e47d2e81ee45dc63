package oversight

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// EndsLinks is the code of the warning that printed or shared links stop working.
const EndsLinks fault.Code = "ends-links"

// StopsTrade is the code of the warning that a suspended business cannot trade.
const StopsTrade fault.Code = "stops-trade"

// Suspension ends an association's sponsorship of a party.
type Suspension struct {
	Party  ledger.PartyID
	Reason custodyv1.SuspendReason
}

// PlanSuspension plans a suspension. It blocks the party only if no other association sponsors it.
func (s *Service) PlanSuspension(_ context.Context, r Suspension) (*planning.Plan, error) {
	if r.Reason == 0 {
		return nil, fault.New(fault.Missing, "reason", "say why the member is suspended")
	}
	body := &custodyv1.PartySuspend{Party: r.Party[:], Reason: r.Reason}
	p := planning.NewPlan(body)
	p.SayOf("Suspend", "Suspended", s.core.PartyName(r.Party)+" ("+vocabulary.Word(r.Reason)+")")
	p.Warn(business.Warning{Code: StopsTrade, Routine: true, Message: "Unless another association sponsors it, the business can " +
		"no longer record, buy or sell goods. It can only return goods, decline and withdraw offers."})
	p.Warn(business.Warning{Code: EndsLinks, Routine: true, Message: format.LinksEnded(body)})
	return p, nil
}
