package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Kinds of alarms, beside those of package cosign.
const (
	alarmDiskLow  = "disk_low"
	alarmDiskFull = "disk_full"
	alarmStuck    = "stuck"
)

// healthPause is short enough that the fastest load takes only a small part of the disk's
// reserve between two looks.
const healthPause = 200 * time.Millisecond

// checkHealth measures the disk and keeps the node's own alarms up to date.
func (n *Node) checkHealth() {
	n.disk.measure()
	var full string
	if err := n.disk.check(); err != nil {
		full = err.Error()
	}
	cosigner := n.cosigner.Load()
	cosigner.SetAlarm(alarmDiskLow, n.disk.warning())
	cosigner.SetAlarm(alarmDiskFull, full)
	cosigner.SetAlarm(alarmStuck, n.Replica().Stuck())
}

// Kinds of alarms about members.
const (
	alarmMemberSilent     = "member_silent"
	alarmVoterUnreachable = "voter_unreachable"
	alarmChangeStuck      = "change_stuck"
	alarmNotMember        = "not_member"
)

const (
	// silentAfter is longer than a restart takes.
	silentAfter = 10 * time.Second
	// unreachableAfter is how long a node may answer while its voting server does not.
	unreachableAfter = 5 * time.Second
	// stuckAfter is how long a change may wait for the same step.
	stuckAfter = 10 * time.Minute
)

func isSilent(n *custodyv1.NodeProgress) bool { return n.SilentMs > uint64(silentAfter.Milliseconds()) }

// watchMembers raises the alarms about members, at every node.
func (n *Node) watchMembers(clock func() time.Time) {
	var waitsFor []string
	var since time.Time
	var lastAllReached time.Time
	n.every(time.Second, func() {
		cosigner := n.cosigner.Load()
		if cosigner.HasJustWoken() {
			return
		}
		progress := n.Replica().Progress()
		var silent, unreachable []string
		silentVoters := n.Replica().SilentVoters(silentAfter)
		for _, node := range progress.Nodes {
			if isSilent(node) {
				last := clock().Add(-time.Duration(node.SilentMs) * time.Millisecond).UTC()
				silent = append(silent, fmt.Sprintf("node %s has not answered since %s, or longer", node.NodeId, last.Format("2006-01-02 15:04 MST")))
			} else if node.RulesVersion > 0 && node.RulesVersion < progress.RulesVersion {
				silent = append(silent, fmt.Sprintf("node %s stands still until it is upgraded to a release that knows rules version %d",
					node.NodeId, progress.RulesVersion))
			} else if node.SilentMs == 0 && slices.Contains(silentVoters, node.NodeId) {
				unreachable = append(unreachable, fmt.Sprintf("node %s answers, but the leader cannot reach the server that holds its vote, "+
					"so the ledger has one working voter fewer; /readyz at that node says why", node.NodeId))
			}
		}
		// A node that has just returned answers questions a moment before its Raft server does.
		if len(unreachable) == 0 {
			lastAllReached = time.Now()
		} else if time.Since(lastAllReached) < unreachableAfter {
			unreachable = nil
		}
		if !slices.Equal(waitsFor, progress.WaitsFor) {
			waitsFor, since = progress.WaitsFor, clock()
		}
		var stuck string
		if len(waitsFor) > 0 && clock().Sub(since) > stuckAfter {
			stuck = "a change of members is stuck: " + strings.Join(waitsFor, "; ")
		}
		if len(silent) > 0 {
			silent = append(silent, "ask `custodyd status --check-restart` before you restart this node")
		}
		cosigner.SetAlarm(alarmMemberSilent, strings.Join(silent, "; "))
		cosigner.SetAlarm(alarmVoterUnreachable, strings.Join(unreachable, "; "))
		cosigner.SetAlarm(alarmChangeStuck, stuck)
		cosigner.SetAlarm(alarmNotMember, n.notMember())
	})
}

func (n *Node) notMember() string {
	if _, ok := n.own(); ok {
		return ""
	}
	return "this node is not among today's members; keep it running for 90 days, so that dealers can fetch the backups of their books"
}
