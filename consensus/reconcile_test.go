package consensus

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// From every state of four nodes beside the leader, steps never lose a working majority, give
// votes only as the ledger says, and come to an end; with all nodes up, at what it wants.
func TestStepsAreSafeAndEnd(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	const states = 3 * 3 * 3 // in raft, on the ledger, and what answers
	leader := ServerID{Node: "leader"}
	for code := range states * states * states * states {
		servers, seats := []Member{{leader, true}}, []Seat{{Node: "leader", Votes: true}}
		works, wanted, allUp := map[ServerID]bool{leader: true}, map[Member]bool{{leader, true}: true}, true
		for i, rest := 0, code; i < 4; i, rest = i+1, rest/states {
			id, inRaft, onLedger, answer := ServerID{Node: "abcd"[i : i+1]}, rest%3, rest/3%3, rest/9%3
			if inRaft > 0 {
				servers = append(servers, Member{id, inRaft == 2})
			}
			if onLedger == 0 {
				continue
			}
			seat := Seat{Node: id.Node, Votes: onLedger == 2 || inRaft == 2, CaughtUp: answer == 2}
			if works[id] = answer > 0; works[id] {
				seat.Server = id
			}
			seats, wanted[Member{id, seat.Votes}], allUp = append(seats, seat), true, allUp && seat.CaughtUp
		}
		majority := func() (margin int) {
			for _, m := range servers {
				if m.Voter && works[m.Server] {
					margin++
				} else if m.Voter {
					margin--
				}
			}
			return margin
		}
		if majority() <= 0 {
			continue
		}
		for steps := 0; ; steps++ {
			step, due := NextStep(leader, servers, seats)
			if !due {
				break
			}
			servers = slices.DeleteFunc(servers, func(m Member) bool { return m.Server == step.Server })
			if step.Kind != StepRemove {
				servers = append(servers, Member{step.Server, step.Kind == StepPromote})
			}
			if majority() <= 0 || steps > 8 || step.Kind == StepPromote && !wanted[Member{step.Server, true}] {
				t.Fatalf("step %d, %v, leads to %v for %v", steps, step, servers, seats)
			}
		}
		if allUp && (len(servers) != len(wanted) || slices.ContainsFunc(servers, func(m Member) bool { return !wanted[m] })) {
			t.Fatalf("ends at %v for %v", servers, seats)
		}
	}
}
