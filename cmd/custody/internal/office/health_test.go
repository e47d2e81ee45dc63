package office

import (
	"strings"
	"testing"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestHealthClaimsOnlyWhatTheNodeReports(t *testing.T) {
	const now, minute, day = 1_800_000_000_000, 60_000, 86_400_000
	type status = custodyv1.GetStatusResponse
	node := func(state health.State, alarms ...health.Alarm) health.Node {
		return health.Node{ID: "b", State: state, Alarms: alarms, Report: health.Report{Status: &status{}}}
	}
	beside := func(second health.Node) health.Cluster {
		return health.Cluster{Nodes: []health.Node{node(health.Serving), second}}
	}
	alone := health.Cluster{Nodes: []health.Node{node(health.Serving)}}
	withClock := func(nodeMs uint64) HealthCheck {
		return checkNodes(alone, compareClocks(&status{TimeMs: nodeMs}, time.UnixMilli(now)))
	}
	loginEnded := &client.Refused{Reason: client.ReasonLoginEnded, Message: "the login ended at noon"}
	for _, c := range []struct {
		got   HealthCheck
		state HealthState
		says  string
	}{
		{checkNodes(beside(node(health.Serving)), ""), HealthGood, "All 2"},
		{checkNodes(beside(node(health.Unreachable)), ""), HealthProblem, "Node b does not answer"},
		{checkNodes(beside(node(health.Serving, health.Alarm{Kind: "disk_low", Text: "disk_low: 1 MiB"})), ""), HealthProblem, "1 MiB"},
		{checkFinality(health.Cluster{Finality: health.FinalityWorks}), HealthGood, "final"},
		{checkFinality(health.Cluster{Finality: health.FinalityUnknown}), HealthUnknown, "final"},
		{checkFinality(health.Cluster{Finality: health.Halted}), HealthProblem, "No node leads"},
		{checkFinality(health.Cluster{Finality: health.FinalityLate}), HealthProblem, "final"},
		{operationChecks(nil, ownNodeCannotTell{node(health.NoLeader)})[0], HealthUnknown, "without a leader"},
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
		{operationChecks(nil, &client.Unreachable{})[0], HealthUnknown, "does not answer"},
		{operationChecks(nil, loginEnded)[0], HealthUnknown, loginEnded.Message},
		{checkNodes(alone, loginProblem(loginEnded)), HealthProblem, "clock"},
		{checkNodes(alone, loginProblem(&client.Unreachable{})), HealthGood, "only node"},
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
