package office

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Takeover is the plan to sponsor many members.
type Takeover struct {
	New     []Member
	Already []Member
	// LeftOut each need a decision of their own: auditors, businesses with a successor, and members that any
	// association has suspended.
	LeftOut []Member
}

// PlanTakeover looks up the wanted members, of which it reads only Party and Name. One unknown party refuses the plan.
func (s *Service) PlanTakeover(ctx context.Context, wanted []Member) (*Takeover, error) {
	all, err := All(ctx, s.Members, MemberQuery{})
	if err != nil {
		return nil, err
	}
	onLedger := map[ledger.PartyID]Member{}
	for _, m := range all {
		onLedger[m.Party] = m
	}
	plan := &Takeover{}
	seen := map[ledger.PartyID]string{}
	for _, w := range wanted {
		m, known := onLedger[w.Party]
		if !known {
			return nil, fault.New(fault.Invalid, "", "this ledger has no member %s, so nobody was sponsored; check the id", w.Party)
		}
		if name, repeated := seen[w.Party]; repeated {
			if name != w.Name {
				return nil, fault.New(fault.Invalid, "", "member %s is listed as both %q and %q; keep one of them", w.Party, name, w.Name)
			}
			continue
		}
		seen[w.Party] = w.Name
		sponsored := slices.ContainsFunc(m.Sponsors, func(by Sponsor) bool { return by.Association == s.Association() && !by.Suspended })
		if sponsored { // another association's list does not rename an own member
			m.Name = cmp.Or(m.Name, w.Name)
			plan.Already = append(plan.Already, m)
			continue
		}
		m.Name = cmp.Or(w.Name, m.Name)
		suspended := slices.ContainsFunc(m.Sponsors, func(by Sponsor) bool { return by.Suspended })
		if suspended || m.State == MemberSucceeded || m.Role == words.Of(custodyv1.Role_ROLE_AUDITOR) {
			plan.LeftOut = append(plan.LeftOut, m)
		} else {
			plan.New = append(plan.New, m)
		}
	}
	return plan, nil
}
