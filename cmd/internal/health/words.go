package health

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Limits on what is shown of a node's own words.
const (
	textRunesMax = 600
	textsMax     = 32
)

func printableAll(texts []string) (shown []string) {
	for _, text := range texts[:min(len(texts), textsMax)] {
		shown = append(shown, Printable(text))
	}
	return shown
}

// Printable makes a node's text fit for one line of a terminal.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, fmt.Sprintf("%.*s", textRunesMax, text))
}

// list joins ids as a sentence does.
func list(ids []string) string {
	if len(ids) < 2 {
		return strings.Join(ids, "")
	}
	return strings.Join(ids[:len(ids)-1], ", ") + " and " + ids[len(ids)-1]
}

// Name is the node's id, with its address if the id alone fits two servers.
func (n Node) Name() string {
	if n.HasCopy {
		return n.ID + " at " + n.Address
	}
	return n.ID
}

// Label is the node's state in a few words, for a table.
func (n Node) Label() string {
	switch n.State {
	case Waiting:
		return "waiting for " + list(n.neededPeers())
	case NoLeader:
		return "without a leader"
	case Forked:
		return "stopped after a fork"
	case OldCopy:
		return "stopped as an old copy"
	case Removed:
		return "not a member"
	case Unreachable:
		return "no answer"
	}
	return strings.ReplaceAll(string(n.State), "-", " ")
}

// Problem says in a sentence why the node does not serve. It is empty if the node serves.
func (n Node) Problem() string {
	var what string
	switch n.State {
	case Serving:
		return ""
	case CatchingUp:
		what = strings.Join(append([]string{"is catching up"}, n.Reasons...), "; ")
	case Waiting:
		what = "runs, but serves nobody until it has heard from " + list(n.neededPeers())
	case NoLeader:
		what = "answers, but knows no leader"
	case Replaced:
		what = "has lost its vote to a restored or rejoined copy of itself"
	case Forked:
		what = "has stopped, because its ledger contradicts another node's"
	case OldCopy:
		what = "has stopped, because its data folder is an old copy"
	case Removed:
		what = "is not among today's members"
	case NotReady:
		what = "is not ready: " + strings.Join(n.Reasons, "; ")
	case Unreachable:
		what = "does not answer"
		if n.HeardByPeers {
			what = "does not answer this computer, although other nodes heard it a moment ago"
		}
	}
	return "Node " + n.Name() + " " + what + "."
}

// Advice is Problem for a node's operator, who also gets the next step.
func (n Node) Advice() string { return strings.TrimSpace(n.Problem() + " " + n.nextStep()) }

func (n Node) nextStep() string {
	see := func(section string) string { return fmt.Sprintf("See %q in docs/association/runbook.md.", section) }
	switch n.State {
	case Waiting:
		return "If a peer stays away, `custodyd stop-waiting PEER` ends the wait. " + see("A node that waits for a peer")
	case NoLeader:
		return "Bring back the nodes that are down. " + see("No leader")
	case Replaced:
		return see("A replaced node")
	case Forked:
		return "Delete nothing. " + see("A node that disagrees")
	case OldCopy:
		return see("Old copies")
	case Removed:
		return "If it was voted out, keep it running for 90 days, so that dealers can fetch the backups of their books."
	}
	return ""
}

// RestartText says in a sentence whether the node may be restarted now.
func (n Node) RestartText() string {
	const unsafe = "A restart of %s is not safe now: "
	switch n.Restart {
	case RestartSafe:
		return fmt.Sprintf("A restart of %s is safe now.", n.Name())
	case RestartWouldPause:
		return fmt.Sprintf("A restart of %s is possible now: without %s, trade pauses meanwhile, and then resumes by itself.", n.Name(), list(n.RestartNeeds))
	case RestartWouldWait:
		if n.Report.Status == nil {
			return fmt.Sprintf(unsafe+"unless it has tickets, it would wait for %s.", n.Name(), list(n.RestartNeeds))
		}
		text := fmt.Sprintf(unsafe+"it would serve nobody until it has heard from %s.", n.Name(), list(n.RestartNeeds))
		if n.serves() && n.Report.Status.Peers != nil {
			text += " Unless a node runs release 0.9.0, tickets usually change that 15 seconds after a peer has gone."
		}
		return text
	case RestartWouldHalt:
		return fmt.Sprintf(unsafe+"without %s, the other nodes are too few to go on meanwhile.", n.Name(), list(n.RestartNeeds))
	case RestartRefused:
		return fmt.Sprintf("A restart of %s does not help: its data folder must be dealt with first.", n.Name())
	}
	return ""
}

// RestartLabel is RestartText for a table.
func (n Node) RestartLabel() string {
	switch {
	case n.State == Unreachable:
		return "-" // whoever can start it should
	case n.Restart == RestartSafe:
		return "safe"
	case n.Restart == RestartWouldPause:
		return "pauses trade"
	}
	return "not now"
}

// FinalLabel is the node's final size for a table.
func (n Node) FinalLabel() string {
	if n.Report.Status == nil {
		return "not known"
	}
	return fmt.Sprint(n.FinalSize)
}

// TradeText says whether members can trade, and whom to call. own is the reader's association, or "".
// The text is empty unless every member was asked.
func (c Cluster) TradeText(own string) string {
	var verdict, next string
	switch c.Finality {
	case "":
		return ""
	case FinalityWorks:
		verdict = "Members can trade."
	case FinalityUnknown:
		verdict, next = "This computer cannot tell whether members can trade.", "Check this computer's connection, and then call whoever runs your node."
	case EntriesLost:
		return "Members should not trade. Call whoever runs your node now."
	default:
		verdict, next = "Members cannot trade.", "If that lasts a minute, call whoever runs your node."
	}
	if len(c.ToCall) > 0 {
		next = "Call " + operators(c.ToCall, own) + "."
		var waiting []string
		for _, id := range c.members(func(n Node) bool { return n.State == Waiting || n.serves() && n.lacksHolder() }) {
			waiting = append(waiting, c.Node(id).Association)
		}
		if c.Finality != FinalityWorks && len(waiting) > 0 {
			next += " If a missing node cannot come back soon, " + operators(waiting, own) + " can end the wait for it."
		}
	}
	return strings.TrimSpace(verdict + " " + next)
}

// operators names whoever runs the nodes of some associations.
func operators(associations []string, own string) string {
	names := slices.Clone(associations)
	if at := slices.Index(names, own); at >= 0 {
		names[at] = "whoever runs your node"
	}
	return list(names)
}

// FinalityText says in a sentence or two whether new entries become final.
func (c Cluster) FinalityText() string {
	switch c.Finality {
	case FinalityWorks:
		return "New entries become final: enough associations sign them."
	case FinalityUnknown:
		return "Too few nodes answer this computer to tell whether new entries become final."
	case Halted:
		return "No node leads, so nothing can be recorded or become final. More than half of the nodes must be ready to serve, and reach each other."
	case TooFewSigners:
		return fmt.Sprintf("New entries do not become final: %d associations must sign them, and only %d can.", c.Quorum, c.Signers)
	case FinalityLate:
		return "Entries have waited for over a minute to become final. Trade is recorded, but cannot be proven yet."
	case EntriesLost:
		return "A member has proven that the ledger has lost final entries."
	}
	return ""
}
