package office

import (
	"cmp"
	"context"
	"time"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

const (
	// readinessTimeout keeps a node that hangs from holding up a vote.
	readinessTimeout = 15 * time.Second
	// readinessNamesMax is how many members of one group are named before a vote.
	readinessNamesMax = 25
)

// Readiness groups an association's own members by whether they could work under a rules version.
type Readiness struct {
	Ready   []Member
	Behind  []Member // at least one of their programs lacks the version
	Unknown []Member // the node has noted none of their programs
}

// ReadinessFor groups those members that have an Activity. A business that has a successor no longer counts.
func ReadinessFor(rules uint32, members []Member) (r Readiness) {
	for _, m := range members {
		switch {
		case m.Activity == nil || m.State == MemberSucceeded:
		case m.Activity.Rules() == 0:
			r.Unknown = append(r.Unknown, m)
		case m.Activity.Rules() < rules:
			r.Behind = append(r.Behind, m)
		default:
			r.Ready = append(r.Ready, m)
		}
	}
	return r
}

// LockedOut tells a voter which of the association's members a rules version would lock out, or why that is not known.
func (s *Service) LockedOut(ctx context.Context, rules uint32) (lines Sentences) {
	ctx, cancel := context.WithTimeout(ctx, readinessTimeout)
	defer cancel()
	members, err := All(ctx, s.Members, MemberQuery{Association: s.Association()})
	if err == nil {
		err = s.AddActivity(ctx, members)
	}
	if err != nil {
		return LockedOutUnknown(err)
	}
	r := ReadinessFor(rules, members)
	lines.Add("Ready for rules version %d: %d of your %s.", rules, len(r.Ready),
		telling.Count(len(r.Ready)+len(r.Behind)+len(r.Unknown), "member"))
	lines.addMembers("These members would be locked out on at least one computer until they upgrade:", r.Behind)
	lines.addMembers("These members may be locked out, because your node has not seen their programs:", r.Unknown)
	lines.Add("This does not cover other associations' members, listed readers or followers.")
	return lines
}

// LockedOutUnknown is the result of LockedOut after an error.
func LockedOutUnknown(cause error) (lines Sentences) {
	lines.Add("Ask your members whether they have upgraded. Who would be locked out is not known: %v.", cause)
	return lines
}

func (s *Sentences) addMembers(heading string, members []Member) {
	if len(members) == 0 {
		return
	}
	s.Add("%s", heading)
	for _, m := range members[:min(len(members), readinessNamesMax)] {
		s.Add("  %s, release: %s; last contact: %s", cmp.Or(m.Name, m.Party.String()), m.Activity.Releases(), m.Activity.LastContact())
	}
	if more := len(members) - readinessNamesMax; more > 0 {
		s.Add("  and %d more, whom the list of members shows", more)
	}
}
