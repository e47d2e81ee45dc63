package checkpoint

import (
	"fmt"
	"slices"
)

// Demanding gives a policy that asks for all of some witnesses beside p's quorum.
func (p *Policy) Demanding(witnesses ...Key) *Policy {
	if len(witnesses) == 0 {
		return p
	}
	all := GroupLine{Name: "witnessed", Threshold: 1 + len(witnesses), Members: []string{p.Quorum}}
	lines := slices.Clone(p.Witnesses)
	for i, key := range witnesses {
		name := fmt.Sprintf("outside/%d", i+1)
		lines, all.Members = append(lines, WitnessLine{Name: name, Key: key}), append(all.Members, name)
	}
	return &Policy{Logs: p.Logs, Witnesses: lines, Groups: append(slices.Clone(p.Groups), all), Quorum: all.Name}
}

// Split divides a policy whose quorum is all of one named group and something else. The rest
// names no log, so it holds whichever keys the log has later. Any other policy is given back
// whole, without a rest.
func (p *Policy) Split(group string) (named, rest *Policy) {
	for i, g := range p.Groups {
		at := slices.Index(g.Members, group)
		if g.Name != p.Quorum || at < 0 || g.Threshold != len(g.Members) || g.Threshold == 1 {
			continue
		}
		rest = &Policy{Witnesses: p.Witnesses, Groups: slices.Clone(p.Groups), Quorum: p.Quorum}
		rest.Groups[i] = GroupLine{Name: g.Name, Threshold: g.Threshold - 1, Members: slices.Concat(g.Members[:at], g.Members[at+1:])}
		return &Policy{Logs: p.Logs, Witnesses: p.Witnesses, Groups: p.Groups, Quorum: group}, rest
	}
	return p, nil
}
