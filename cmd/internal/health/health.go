// Package health turns what the nodes report into the cluster's health. `custodyd status`, `custodyd doctor`,
// `custody health` and the association app all word this one result.
//
// [Ask] collects the reports, [Assess] judges them, and words.go has the sentences. Everything here is the nodes'
// word, and none of it is proven.
package health

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// State says whether a node serves and, if not, why.
type State string

// The states of a node.
const (
	Serving     State = "serving"
	CatchingUp  State = "catching-up"
	Waiting     State = "waiting" // for Node.WaitsFor
	NoLeader    State = "no-leader"
	Replaced    State = "replaced" // a restored or rejoined copy has its vote
	Forked      State = "forked"
	OldCopy     State = "old-copy"  // it has stopped, because it once signed more than its data folder holds
	Removed     State = "removed"   // it was voted out, or is not voted in yet
	NotReady    State = "not-ready" // for another reason, which Node.Reasons gives
	Unreachable State = "unreachable"
)

// Finality says whether new entries become final and, if not, why.
type Finality string

// The verdicts on finality.
const (
	FinalityWorks   Finality = "works"
	FinalityUnknown Finality = "unknown" // too few nodes can be asked from here
	Halted          Finality = "halted"  // nothing can be recorded
	TooFewSigners   Finality = "too-few-signers"
	FinalityLate    Finality = "late" // although enough nodes serve
	EntriesLost     Finality = "entries-lost"
)

// Restart says whether a node may be restarted now.
type Restart string

// The verdicts on a restart.
const (
	RestartSafe Restart = "safe"
	// RestartWouldPause means that trade stops during the restart, because Node.RestartNeeds are away, and then resumes.
	RestartWouldPause Restart = "would-pause"
	// RestartWouldWait means that the start would wait for Node.RestartNeeds, or may, if the node does not answer.
	RestartWouldWait Restart = "would-wait"
	// RestartWouldHalt means that the other nodes cannot go on without this one before Node.RestartNeeds serve again.
	RestartWouldHalt Restart = "would-halt"
	// RestartRefused means that the node must not run on its data folder again.
	RestartRefused Restart = "refused"
)

// Cluster is the health of the nodes that were asked.
type Cluster struct {
	Nodes []Node
	// Finality is empty unless every member was asked.
	Finality Finality
	// Signers is the number of members whose nodes serve and sign, and Quorum the number that must.
	Signers, Quorum int
	// ToCall has the associations whose operators must act. It is empty unless every member was asked.
	ToCall []string
}

// Node is the health of one node. Texts from the node are printable and bounded.
type Node struct {
	ID          string   `json:"node"`
	Address     string   `json:"address"`
	Association string   `json:"association,omitempty"` // empty unless the node is a member's
	State       State    `json:"condition"`
	WaitsFor    []string `json:"waits_for,omitempty"`
	Reasons     []string `json:"reasons,omitempty"`
	FinalSize   uint64   `json:"final_size,omitempty"`
	// Restart is empty unless every member was asked.
	Restart      Restart  `json:"restart,omitempty"`
	RestartNeeds []string `json:"restart_needs,omitempty"`

	// Alarms are the node's alarms, without those that only repeat the states of other nodes.
	Alarms []Alarm `json:"-"`
	// HeardByPeers is set for an unreachable node that another node does reach.
	HeardByPeers bool `json:"-"`
	// HasCopy is set if another server of the same node is in the cluster's list too.
	HasCopy bool   `json:"-"`
	Report  Report `json:"-"`
}

// Alarm is an alarm of a node, with its kind from the runbook.
type Alarm struct{ Kind, Text string }

// Assess judges the reports of some or all nodes of a ledger. The result has one node for each report, in their order.
func Assess(members ledger.Policy, reports []Report) Cluster {
	c := Cluster{Quorum: int(members.Quorum)}
	for _, report := range reports {
		c.Nodes = append(c.Nodes, assessNode(members, report))
	}
	for i := range c.Nodes {
		node := &c.Nodes[i]
		node.HasCopy = slices.ContainsFunc(reports, func(r Report) bool { return r.Node == node.ID && r.Address != node.Report.Address })
		node.HeardByPeers = node.State == Unreachable && !node.HasCopy && slices.ContainsFunc(reports, func(r Report) bool { return r.hears(node.ID) })
		if c.explainsSilence(node.Report) {
			node.Alarms = slices.DeleteFunc(node.Alarms, func(a Alarm) bool { return a.Kind == "member_silent" })
		}
	}
	wasNotAsked := func(member ledger.PolicyNode) bool { return c.Node(member.ID) == nil }
	if slices.ContainsFunc(members.Nodes, wasNotAsked) {
		return c
	}
	c.Signers = len(c.members(c.signsNow))
	c.Finality = c.finality()
	c.ToCall = c.toCall()
	for i := range c.Nodes {
		node := &c.Nodes[i]
		node.Restart, node.RestartNeeds = c.restart(*node, int(max(members.Majority(), members.Quorum)))
	}
	return c
}

func assessNode(members ledger.Policy, report Report) Node {
	member, _ := members.Node(report.Node)
	status := report.Status
	node := Node{ID: report.Node, Address: Printable(report.Address), Association: member.Association, State: stateOf(report), FinalSize: status.GetFinalSize(), Report: report}
	switch node.State {
	case Waiting:
		node.WaitsFor = printableAll(status.WaitsFor)
	case NotReady, CatchingUp:
		node.Reasons = printableAll(status.NotReady)
	}
	for _, alarm := range printableAll(status.GetAlarms()) {
		kind, _, _ := strings.Cut(alarm, ":")
		node.Alarms = append(node.Alarms, Alarm{Kind: kind, Text: alarm})
	}
	return node
}

func stateOf(report Report) State {
	status := report.Status
	switch hindrance := status.GetHindrance(); {
	case report.Files != nil && report.Files.State != "":
		return report.Files.State
	case hindrance == custodyv1.Hindrance_HINDRANCE_FORKED:
		return Forked
	case status == nil:
		return Unreachable
	case hindrance == custodyv1.Hindrance_HINDRANCE_WAITING:
		return Waiting
	case hindrance == custodyv1.Hindrance_HINDRANCE_REPLACED:
		return Replaced
	case report.Err != nil: // it is starting
		return NotReady
	case status.State == custodyv1.NodeState_NODE_STATE_READ_ONLY:
		return Serving
	case status.State == custodyv1.NodeState_NODE_STATE_CATCHING_UP:
		return CatchingUp
	case status.LeaderNodeId == "":
		return NoLeader
	case !hasVote(status):
		return CatchingUp
	case len(status.NotReady) > 0:
		return NotReady
	}
	return Serving
}

func hasVote(status *custodyv1.GetStatusResponse) bool {
	return slices.ContainsFunc(status.Members, func(m *custodyv1.MemberStatus) bool { return m.ServerId == status.ServerId && m.Voter })
}

// Node returns the first node with an id, or nil.
func (c Cluster) Node(id string) *Node {
	if at := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.ID == id }); at >= 0 {
		return &c.Nodes[at]
	}
	return nil
}

// members returns the ids of the members' nodes that meet a condition, each once.
func (c Cluster) members(meets func(Node) bool) (ids []string) {
	for _, node := range c.Nodes {
		if node.Association != "" && meets(node) && !slices.Contains(ids, node.ID) {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

// explainsSilence reports whether a node's alarm member_silent adds nothing to the states of the other nodes.
func (c Cluster) explainsSilence(report Report) bool {
	isNews := func(peer *custodyv1.NodeProgress) bool {
		node := c.Node(peer.NodeId)
		isKnownSilent := node != nil && node.Report.Err != nil
		needsUpgrade := peer.RulesVersion > 0 && peer.RulesVersion < report.Progress.RulesVersion
		return peer.SilentMs > 0 && !isKnownSilent || needsUpgrade
	}
	return report.Progress != nil && !slices.ContainsFunc(report.Progress.Nodes, isNews)
}

func (n Node) hasAlarm(kinds ...string) bool {
	return slices.ContainsFunc(n.Alarms, func(a Alarm) bool { return slices.Contains(kinds, a.Kind) })
}

func (n Node) serves() bool { return n.State == Serving }

func (n Node) refusesToSign() bool {
	return n.hasAlarm("recall", "not_signing", "head_blocks") || n.lacksHolder()
}

// lacksHolder reports whether a running node reaches no holder of its tickets. Its alarm follows only some seconds later.
func (n Node) lacksHolder() bool {
	peers := n.Report.Status.GetPeers()
	isReached := func(holder string) bool { return !slices.Contains(peers.GetUnreachable(), holder) }
	return n.hasAlarm("holder_silent") || len(peers.GetBoundTo()) > 0 && !slices.ContainsFunc(peers.GetBoundTo(), isReached)
}

// neededPeers returns those of WaitsFor whose answers can end the wait. A node with tickets needs only their holders.
func (n Node) neededPeers() []string {
	isNoHolder := func(peer string) bool { return !slices.Contains(n.Report.Status.GetPeers().GetTicketHolders(), peer) }
	if holders := slices.DeleteFunc(slices.Clone(n.WaitsFor), isNoHolder); len(holders) > 0 {
		return holders
	}
	return n.WaitsFor
}

func (n Node) signs() bool { return n.serves() && !n.refusesToSign() }

// MayRestart reports whether the node would come back by itself, and no moment soon would be better for its restart.
func (n Node) MayRestart() bool { return n.Restart == RestartSafe || n.Restart == RestartWouldPause }

// signsNow also counts a follower that only cannot call its leader: that leader still sends it entries and requests.
func (c Cluster) signsNow(n Node) bool {
	leader := c.Node(n.Report.Status.GetLeaderNodeId())
	followsServingLeader := n.State == NotReady && leader != nil && leader.serves()
	canSign := !n.refusesToSign() && !n.hasAlarm("stuck", "disk_full")
	return n.signs() || followsServingLeader && canSign
}

func (c Cluster) finality() Finality {
	anyNode := func(meets func(Node) bool) bool { return len(c.members(meets)) > 0 }
	// A leader that other nodes follow may be out of reach from here only.
	maySign := c.members(func(n Node) bool { return c.signsNow(n) || n.HeardByPeers })
	switch {
	case anyNode(func(n Node) bool { return n.hasAlarm("entries_lost") }):
		return EntriesLost
	case !anyNode(func(n Node) bool { return n.State != Unreachable }):
		return FinalityUnknown
	case !anyNode(func(n Node) bool { return n.serves() || n.Report.Status.GetLeaderNodeId() != "" }):
		return Halted
	case len(maySign) < c.Quorum:
		return TooFewSigners
	case anyNode(func(n Node) bool { return n.serves() && n.hasAlarm("final_late") }):
		return FinalityLate
	case c.Signers < c.Quorum:
		return FinalityUnknown
	}
	return FinalityWorks
}

// toCall returns the associations whose nodes cause trouble. A node that only lacks its peers is not among them.
func (c Cluster) toCall() (associations []string) {
	if len(c.members(func(n Node) bool { return n.State != Unreachable })) == 0 {
		return nil // the cause may be this computer's connection
	}
	for _, id := range c.members(c.needsOperator) {
		associations = append(associations, c.Node(id).Association)
	}
	return associations
}

func (c Cluster) needsOperator(n Node) bool {
	isDown := func(id string) bool {
		peer := c.Node(id)
		return peer != nil && peer.State == Unreachable && !peer.HeardByPeers
	}
	switch n.State {
	case Unreachable:
		return !n.HeardByPeers
	case Waiting: // for a peer that is down, or else behind a broken line
		return !slices.ContainsFunc(n.WaitsFor, isDown)
	case NoLeader, CatchingUp:
		return n.hasAlarm("stuck", "disk_full")
	case Serving:
		return n.hasAlarm("not_signing", "head_blocks", "stuck", "disk_full")
	}
	return true
}

// restart judges a restart of one node. needed is the number of nodes that record entries and make them final.
func (c Cluster) restart(node Node, needed int) (verdict Restart, needs []string) {
	if node.State == Forked || node.State == OldCopy || node.State == Replaced {
		return RestartRefused, nil
	}
	if node.Association == "" { // a follower, or a node that was voted out
		return RestartSafe, nil
	}
	others := func(meets func(Node) bool) []string {
		return c.members(func(n Node) bool { return n.ID != node.ID && meets(n) })
	}
	peers := node.Report.Status.GetPeers()
	absent := others(func(n Node) bool {
		return n.State == Unreachable || n.State == Forked || slices.Contains(peers.GetUnreachable(), n.ID)
	})
	present := others(func(n Node) bool { return !slices.Contains(absent, n.ID) })
	if len(absent) > 0 && !startsWith(peers, present) {
		return RestartWouldWait, absent
	}
	// A ledger that needs all its nodes pauses during any restart, so for that ledger no later moment is safer.
	missing := others(func(n Node) bool { return !n.signs() })
	signers := len(others(Node.signs))
	switch {
	case !node.serves() || len(missing) == 0 || signers >= needed:
		return RestartSafe, nil
	case slices.Equal(missing, absent) && signers+1 >= needed:
		return RestartWouldPause, absent
	}
	return RestartWouldHalt, missing
}

// startsWith reports whether the answers of some of its peers are enough for a node's start. A node that does not
// describe its peers may need all of them.
func startsWith(peers *custodyv1.PeerState, present []string) bool {
	if peers == nil {
		return false
	}
	isAbsent := func(holder string) bool { return !slices.Contains(present, holder) }
	hasAllHolders := len(peers.TicketHolders) > 0 && !slices.ContainsFunc(peers.TicketHolders, isAbsent)
	return hasAllHolders || len(present) >= int(peers.Needed)
}
