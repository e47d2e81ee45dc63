package office

import (
	"strings"
	"testing"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/node/client"
)

func TestHealthClaimsOnlyWhatTheNodeReports(t *testing.T) {
	const now, minute, day = 1_800_000_000_000, 60_000, 86_400_000
	type status = custodyv1.GetStatusResponse
	led := &status{LeaderNodeId: "a", RulesVersion: 3}
	nodes := func(second *custodyv1.NodeProgress) *custodyv1.GetProgressResponse {
		return &custodyv1.GetProgressResponse{Nodes: []*custodyv1.NodeProgress{{NodeId: "a"}, second}}
	}
	alone := &custodyv1.GetProgressResponse{Nodes: []*custodyv1.NodeProgress{{NodeId: "a"}}}
	withClock := func(nodeMs uint64) HealthCheck {
		return checkNodes(led, alone, compareClocks(&status{TimeMs: nodeMs}, time.UnixMilli(now)))
	}
	loginEnded := &client.Refused{Reason: client.ReasonLoginEnded, Message: "the login ended at noon"}
	for _, c := range []struct {
		got   HealthCheck
		state HealthState
		says  string
	}{
		{checkNodes(led, nodes(&custodyv1.NodeProgress{NodeId: "b"}), ""), HealthGood, "All 2"},
		{checkNodes(led, nodes(&custodyv1.NodeProgress{NodeId: "b", SilentMs: 1}), ""), HealthProblem, "Node b does not answer"},
		{checkNodes(led, nodes(&custodyv1.NodeProgress{NodeId: "b", RulesVersion: 2}), ""), HealthProblem, "Node b stands still"},
		{checkNodes(led, nil, ""), HealthUnknown, "does not tell"},
		{checkNodes(&status{}, nil, ""), HealthProblem, "No node leads"},
		{checkNodes(&status{LeaderNodeId: "a", Alarms: []string{"one\ntwo"}}, nil, ""), HealthProblem, "one two"},
		{checkFinality(&status{Size: 9, FinalSize: 9, TimeMs: now, FinalReceivedMs: now - day}), HealthGood, "final"},
		{checkFinality(&status{Size: 9, FinalSize: 8, TimeMs: now, FinalReceivedMs: now - 1}), HealthGood, "final"},
		{checkFinality(&status{Size: 9, FinalSize: 8, TimeMs: now, FinalReceivedMs: now - 2*minute}), HealthProblem, "since"},
		{checkBackups(nil), HealthOff, "no backups"},
		{checkBackups(&custodyv1.BackupState{}), HealthUnknown, "no good backup yet"},
		{checkBackups(&custodyv1.BackupState{GoodMs: now}), HealthGood, "2027"},
		{checkBackups(&custodyv1.BackupState{GoodMs: now, Problem: "disk full"}), HealthProblem, "disk full"},
		{checkBackups(&custodyv1.BackupState{Overdue: true}), HealthProblem, "overdue"},
		{checkSite(nil, now), HealthOff, "no public address"},
		{checkSite(&custodyv1.SiteState{}, now), HealthUnknown, "not tried"},
		{checkSite(&custodyv1.SiteState{CheckedMs: now, Problem: "refused"}, now), HealthProblem, "refused"},
		{checkSite(&custodyv1.SiteState{CheckedMs: now, CertificateExpiresMs: now + day}, now), HealthProblem, "certificate"},
		{checkSite(&custodyv1.SiteState{CheckedMs: now, CertificateExpiresMs: now + 30*day}, now), HealthGood, "can open"},
		{checkEmail(&custodyv1.EmailState{Problem: "550"}), HealthProblem, "550"},
		{operationChecks(nil, nil)[0], HealthUnknown, "older release"},
		{operationChecks(nil, &client.Unreachable{})[0], HealthUnknown, "does not answer"},
		{operationChecks(nil, loginEnded)[0], HealthUnknown, loginEnded.Message},
		{checkNodes(led, alone, loginProblem(loginEnded)), HealthProblem, "clock"},
		{checkNodes(led, alone, loginProblem(&client.Unreachable{})), HealthGood, "only node"},
		{withClock(now + day), HealthProblem, "clock"},
		{withClock(now - day), HealthProblem, "clock"},
		{withClock(now + minute), HealthGood, "only node"},
		{withClock(0), HealthGood, "only node"}, // an earlier release does not tell its time
	} {
		if c.got.State != c.state || !strings.Contains(c.got.Text, c.says) {
			t.Errorf("got %+v, want %s with %q", c.got, c.state, c.says)
		}
	}
}
