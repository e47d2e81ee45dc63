package health

import (
	"errors"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// change makes the report of a serving node into that of a node in an incident.
type change func(*Report)

func serving(*Report)  {}
func silent(r *Report) { r.Status, r.Progress, r.Err = nil, nil, errors.New("connection refused") }
func leaderless(r *Report) {
	r.Status.LeaderNodeId, r.Status.NotReady = "", []string{"no leader is known"}
}
func fetching(r *Report)   { r.Status.State = custodyv1.NodeState_NODE_STATE_CATCHING_UP }
func voteless(r *Report)   { r.Status.Members[0].Voter = false }
func firewalled(r *Report) { r.Status.NotReady = []string{"cannot call leader a"} }

func diskFull(r *Report) {
	r.Status.NotReady = []string{"the disk is full"}
	alarm("disk_full")(r)
}

func earlierRelease(r *Report) { r.Status.Peers = nil }

func tickets(holders ...string) change {
	return func(r *Report) { r.Status.Peers.TicketHolders = holders }
}

func needs(peers uint32) change { return func(r *Report) { r.Status.Peers.Needed = peers } }

func cannotReach(peers ...string) change {
	return func(r *Report) { r.Status.Peers.Unreachable = peers }
}

func replaced(r *Report) {
	leaderless(r)
	r.Status.Hindrance = custodyv1.Hindrance_HINDRANCE_REPLACED
}

func refuses(hindrance custodyv1.Hindrance, waitsFor ...string) change {
	return func(r *Report) {
		r.Err, r.Progress = errors.New("refused"), nil
		r.Status = &custodyv1.GetStatusResponse{Hindrance: hindrance, WaitsFor: waitsFor}
	}
}

func alarm(kind string) change {
	return func(r *Report) { r.Status.Alarms = append(r.Status.Alarms, kind+": made up") }
}

func hears(node string, silentMs uint64) change {
	return func(r *Report) {
		r.Progress.Nodes = append(r.Progress.Nodes, &custodyv1.NodeProgress{NodeId: node, RulesVersion: 5, SilentMs: silentMs})
	}
}

func files(f Files) change { return func(r *Report) { r.Files = &f } }

func both(first, second change) change {
	return func(r *Report) {
		first(r)
		second(r)
	}
}

// assessed returns the health of a made-up ledger whose nodes are a, b and so on.
func assessed(quorum int, changes ...change) Cluster {
	var members ledger.Policy
	var reports []Report
	for i, change := range changes {
		id := string(rune('a' + i))
		members.Nodes = append(members.Nodes, ledger.PolicyNode{ID: id, Association: id + ".example.org"})
		report := Report{Node: id, Progress: &custodyv1.GetProgressResponse{RulesVersion: 5}, Status: &custodyv1.GetStatusResponse{
			NodeId: id, ServerId: id + "#1", LeaderNodeId: "a", Peers: &custodyv1.PeerState{Needed: uint32(len(changes) - 1)},
			Members: []*custodyv1.MemberStatus{{NodeId: id, ServerId: id + "#1", Voter: true}},
		}}
		change(&report)
		reports = append(reports, report)
	}
	members.Quorum = uint32(quorum)
	return Assess(members, reports)
}

func TestIncidents(t *testing.T) {
	waiting, forked := refuses(custodyv1.Hindrance_HINDRANCE_WAITING, "c"), refuses(custodyv1.Hindrance_HINDRANCE_FORKED)
	starting := refuses(custodyv1.Hindrance_HINDRANCE_UNSPECIFIED)
	for name, c := range map[string]struct {
		got          Cluster
		states       []State
		finality     Finality
		firstRestart Restart
	}{
		"all serve":             {assessed(2, serving, serving, serving), []State{Serving, Serving, Serving}, FinalityWorks, RestartSafe},
		"a single node":         {assessed(1, serving), []State{Serving}, FinalityWorks, RestartSafe},
		"all must sign":         {assessed(3, serving, serving, serving), []State{Serving, Serving, Serving}, FinalityWorks, RestartSafe},
		"one is away":           {assessed(2, serving, serving, silent), []State{Serving, Serving, Unreachable}, FinalityWorks, RestartWouldWait},
		"away, a ticket":        {assessed(2, tickets("b"), serving, silent), []State{Serving, Serving, Unreachable}, FinalityWorks, RestartWouldPause},
		"the holder is away":    {assessed(2, both(tickets("b"), alarm("holder_silent")), silent, serving), []State{Serving, Unreachable, Serving}, TooFewSigners, RestartWouldWait},
		"the holder catches up": {assessed(2, tickets("b"), fetching, silent), []State{Serving, CatchingUp, Unreachable}, TooFewSigners, RestartWouldHalt},
		"one link is broken":    {assessed(2, cannotReach("c"), serving, serving), []State{Serving, Serving, Serving}, FinalityWorks, RestartWouldWait},
		"one of four is away": {
			assessed(3, needs(2), serving, serving, silent), []State{Serving, Serving, Serving, Unreachable}, FinalityWorks, RestartWouldPause,
		},
		"away, release 0.9.0": {assessed(2, earlierRelease, serving, silent), []State{Serving, Serving, Unreachable}, FinalityWorks, RestartWouldWait},
		"away, all must sign": {assessed(3, serving, serving, silent), []State{Serving, Serving, Unreachable}, TooFewSigners, RestartWouldWait},
		"one of five is away": {
			assessed(3, tickets("b", "c", "d"), serving, serving, serving, silent), []State{Serving, Serving, Serving, Serving, Unreachable}, FinalityWorks, RestartSafe,
		},
		"one of five is away, no tickets yet": {
			assessed(3, serving, serving, serving, serving, silent),
			[]State{Serving, Serving, Serving, Serving, Unreachable}, FinalityWorks, RestartWouldWait,
		},
		"two are down":       {assessed(2, leaderless, silent, silent), []State{NoLeader, Unreachable, Unreachable}, Halted, RestartWouldWait},
		"one waits":          {assessed(2, leaderless, waiting, silent), []State{NoLeader, Waiting, Unreachable}, Halted, RestartWouldWait},
		"one starts":         {assessed(2, serving, serving, starting), []State{Serving, Serving, NotReady}, FinalityWorks, RestartWouldHalt},
		"nobody answers":     {assessed(2, silent, silent, silent), []State{Unreachable, Unreachable, Unreachable}, FinalityUnknown, RestartWouldWait},
		"one catches up":     {assessed(2, serving, serving, fetching), []State{Serving, Serving, CatchingUp}, FinalityWorks, RestartWouldHalt},
		"one has no vote":    {assessed(2, serving, serving, voteless), []State{Serving, Serving, CatchingUp}, FinalityWorks, RestartWouldHalt},
		"a full disk":        {assessed(2, diskFull, serving, serving), []State{NotReady, Serving, Serving}, FinalityWorks, RestartSafe},
		"away, a firewall":   {assessed(2, serving, firewalled, silent), []State{Serving, NotReady, Unreachable}, FinalityWorks, RestartWouldWait},
		"away, a full disk":  {assessed(2, serving, diskFull, silent), []State{Serving, NotReady, Unreachable}, TooFewSigners, RestartWouldWait},
		"a peer is replaced": {assessed(2, serving, serving, replaced), []State{Serving, Serving, Replaced}, FinalityWorks, RestartWouldHalt},
		"it is replaced":     {assessed(2, replaced, serving, serving), []State{Replaced, Serving, Serving}, FinalityWorks, RestartRefused},
		"a fork":             {assessed(2, forked, forked, forked), []State{Forked, Forked, Forked}, Halted, RestartRefused},
		"a marked folder": {
			assessed(2, both(silent, files(Files{State: Forked})), serving, serving), []State{Forked, Serving, Serving}, FinalityWorks, RestartRefused,
		},
		"two do not sign": {assessed(2, serving, alarm("recall"), alarm("not_signing")), []State{Serving, Serving, Serving}, TooFewSigners, RestartWouldHalt},
		"two are blocked": {assessed(2, serving, alarm("head_blocks"), alarm("head_blocks")), []State{Serving, Serving, Serving}, TooFewSigners, RestartWouldHalt},
		"late":            {assessed(2, serving, alarm("final_late"), serving), []State{Serving, Serving, Serving}, FinalityLate, RestartSafe},
		"a loss":          {assessed(2, serving, alarm("entries_lost"), serving), []State{Serving, Serving, Serving}, EntriesLost, RestartSafe},
		"only this computer is cut off": {
			assessed(2, both(hears("b", 0), hears("c", 0)), silent, silent), []State{Serving, Unreachable, Unreachable}, FinalityUnknown, RestartWouldWait,
		},
	} {
		var states []State
		for _, node := range c.got.Nodes {
			states = append(states, node.State)
			if (node.Problem() == "") != (node.State == Serving) || node.RestartText() == "" {
				t.Errorf("%s: %s lacks words for %s or %s", name, node.ID, node.State, node.Restart)
			}
		}
		if first := c.got.Nodes[0]; !slices.Equal(states, c.states) || c.got.Finality != c.finality || first.Restart != c.firstRestart {
			t.Errorf("%s: got %v, %s, %s; want %v, %s, %s", name, states, c.got.Finality, first.Restart, c.states, c.finality, c.firstRestart)
		}
	}
}

func TestWhetherMembersTradeAndWhomToCall(t *testing.T) {
	const callC = " Call c.example.org."
	endWait := func(who string) string {
		return " If a missing node cannot come back soon, " + who + " can end the wait for it."
	}
	boundToC := func(r *Report) { r.Status.Peers.BoundTo = []string{"c"} }
	waitingForC := refuses(custodyv1.Hindrance_HINDRANCE_WAITING, "c")
	for name, c := range map[string]struct {
		got  Cluster
		want string
	}{
		"all serve":                {assessed(2, serving, serving, serving), "Members can trade."},
		"one catches up":           {assessed(2, serving, serving, fetching), "Members can trade."},
		"one is down":              {assessed(2, serving, serving, silent), "Members can trade." + callC},
		"a full disk":              {assessed(2, serving, serving, diskFull), "Members can trade." + callC},
		"the reader's is down":     {assessed(2, silent, serving, serving), "Members can trade. Call whoever runs your node."},
		"one waits for a dead one": {assessed(2, leaderless, waitingForC, silent), "Members cannot trade." + callC + endWait("b.example.org")},
		"a broken line":            {assessed(2, serving, waitingForC, serving), "Members can trade. Call b.example.org."},
		"a silent holder":          {assessed(2, alarm("holder_silent"), serving, silent), "Members cannot trade." + callC + endWait("whoever runs your node")},
		"a holder has just gone":   {assessed(2, serving, both(boundToC, cannotReach("c")), silent), "Members cannot trade." + callC + endWait("b.example.org")},
		"two are down": {
			assessed(2, leaderless, silent, silent), "Members cannot trade. Call b.example.org and c.example.org.",
		},
		"an election": {
			assessed(2, leaderless, leaderless, leaderless), "Members cannot trade. If that lasts a minute, call whoever runs your node.",
		},
		"only this computer misses one": {assessed(2, hears("c", 0), serving, silent), "Members can trade."},
		"nobody answers": {
			assessed(2, silent, silent, silent),
			"This computer cannot tell whether members can trade. Check this computer's connection, and then call whoever runs your node.",
		},
	} {
		if got := c.got.TradeText("a.example.org"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestWaitingNodeWithATicketNamesOnlyItsHolder(t *testing.T) {
	withTicket := func(r *Report) { r.Status.Peers = &custodyv1.PeerState{TicketHolders: []string{"b"}} }
	node := assessed(2, both(refuses(custodyv1.Hindrance_HINDRANCE_WAITING, "b", "c"), withTicket), silent, silent).Nodes[0]
	if node.Label() != "waiting for b" || !slices.Equal(node.WaitsFor, []string{"b", "c"}) {
		t.Errorf("it is %q, and its JSON waits for %q", node.Label(), node.WaitsFor)
	}
}

func TestSomeNodesGiveNoVerdictOnAll(t *testing.T) {
	members := ledger.Policy{Quorum: 2, Nodes: []ledger.PolicyNode{{ID: "a"}, {ID: "b"}, {ID: "c"}}}
	got := Assess(members, []Report{assessed(1, serving).Nodes[0].Report})
	if got.Nodes[0].State != Serving || got.Finality != "" || got.Nodes[0].Restart != "" {
		t.Errorf("got %+v", got)
	}
}

func TestASilentPeerIsToldOnce(t *testing.T) {
	missesC := both(hears("c", 20_000), alarm("member_silent"))
	if alarms := assessed(2, missesC, serving, silent).Nodes[0].Alarms; len(alarms) != 0 {
		t.Errorf("the table says that c is down, and so do %v", alarms)
	}
	if alarms := assessed(2, missesC, serving, serving).Nodes[0].Alarms; len(alarms) != 1 {
		t.Errorf("only a's alarm tells of the broken line to c, but it has %v", alarms)
	}
}

func TestANodesWordsStayOneLine(t *testing.T) {
	got := assessed(1, refuses(custodyv1.Hindrance_HINDRANCE_WAITING, "b\n\x1b[2J\tc")).Nodes[0]
	if !slices.Equal(got.WaitsFor, []string{"b  [2J c"}) {
		t.Errorf("got %q", got.WaitsFor)
	}
}
