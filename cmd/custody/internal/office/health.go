package office

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/cmd/internal/witnessed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Limits of the question to all nodes. A clerk's line to a distant node may be slow.
const (
	surveyTimeout = 10 * time.Second
	surveyGrace   = 2 * time.Second
)

// clockTolerance is how far a node's clock may be from the clerk's before that is a problem.
const clockTolerance = 5 * time.Minute

// What a clerk reads when the node cannot be reached.
const (
	NodeSilent   = "Your association's own node does not answer."
	TellOperator = "Check this computer's connection, then tell whoever runs your node."
)

// Outage words for a clerk why no node has served a call, and what to do.
func Outage(err error) (happened, next string) {
	if outage, ok := errors.AsType[*client.Unreachable](err); ok && outage.Answered() {
		return "The nodes cannot serve just now.", "Health says why, and whom to call."
	}
	return NodeSilent, TellOperator
}

// HealthState is the verdict of a HealthCheck.
type HealthState string

// The states of a check.
const (
	HealthGood    HealthState = "good"
	HealthProblem HealthState = "problem"
	HealthOff     HealthState = "off" // the node is not set up for it
	HealthUnknown HealthState = "unknown"
)

// Verdict returns the state in words.
func (s HealthState) Verdict() string {
	return map[HealthState]string{HealthGood: "in order", HealthProblem: "needs attention", HealthOff: "not set up", HealthUnknown: "not known"}[s]
}

// HealthCheck says in plain words how one thing is. It is a node's word.
type HealthCheck struct {
	Topic string      `json:"topic"`
	State HealthState `json:"state"`
	Text  string      `json:"text"`
}

// Health is what a clerk is told about the ledger and about the association's own node.
type Health struct {
	// Trade says whether members can trade, and whom to call.
	Trade string `json:"trade"`
	// ToCall has the associations whose operators must act.
	ToCall   []string        `json:"to_call,omitzero"`
	Nodes    []health.Node   `json:"nodes"`
	Checks   []HealthCheck   `json:"checks"`
	Finality health.Finality `json:"finality"`
}

// Health checks nodes, finality, backups, public links and e-mail. What no node tells is HealthUnknown.
func (s *Service) Health(ctx context.Context) Health {
	cluster := s.askNodes(ctx)
	own := s.ownNode(ctx, cluster)
	operations, err := s.askOperationsOf(ctx, own)
	status := preferredStatus(cluster, own)
	nodes := checkNodes(cluster, cmp.Or(compareClocks(status, s.Account.Now()), loginProblem(err)))
	checks := slices.Concat([]HealthCheck{nodes, checkFinality(cluster)}, operationChecks(operations, err), checkWitnesses(status))
	trade := cluster.TradeText(cmp.Or(own, &health.Node{}).Association)
	isOwnNodeOut := own != nil && own.State != health.Serving && !own.HeardByPeers
	if isOwnNodeOut && cluster.Finality == health.FinalityWorks {
		trade += " " + withoutOwnNode
	}
	return Health{Trade: trade, ToCall: cluster.ToCall, Nodes: cluster.Nodes, Checks: checks, Finality: cluster.Finality}
}

const withoutOwnNode = "Until your own node serves again, goods reach your members without invoices and sellers' warnings, " +
	"and your members' books are not backed up."

// IsTroubled reports whether trade has stopped, or some association's operator must act.
func (h Health) IsTroubled() bool { return h.Finality != health.FinalityWorks || len(h.ToCall) > 0 }

// askNodes asks each member's node at every address that it may have.
func (s *Service) askNodes(ctx context.Context) health.Cluster {
	members, _ := s.Client.RecentMembers(ctx) // without an answer, the members are those known before
	known := s.Account.KnownAddresses(s.Client)
	var questions []health.Question
	for _, node := range members.InForce.Nodes {
		addresses := slices.Concat([]string{node.ClientAddress}, known[node.ID])
		questions = append(questions, health.Question{Node: node.ID, Addresses: slices.Compact(addresses)})
	}
	genesis, _, _ := s.Account.Genesis() // the client was made from it
	survey := health.Survey{Genesis: genesis, Members: members, UserAgent: "custody", Timeout: min(s.Account.Timeout, surveyTimeout), Grace: surveyGrace}
	return health.Assess(members.InForce, survey.AskAll(ctx, questions))
}

// ownNode returns the association's own node, or nil if that is not known.
func (s *Service) ownNode(ctx context.Context, cluster health.Cluster) *health.Node {
	ctx, cancel := context.WithTimeout(ctx, ProofTimeout)
	defer cancel()
	association, err := s.Account.OwnAssociation(ctx, s.Client)
	if err != nil {
		return nil
	}
	member, _ := s.Client.Members().InForce.NodeOf(association.Name)
	return cluster.Node(member.ID)
}

// preferredStatus returns the status of the association's own node or, if that node gave none, of another node.
func preferredStatus(cluster health.Cluster, own *health.Node) *custodyv1.GetStatusResponse {
	if own != nil && own.Report.Err == nil {
		return own.Report.Status
	}
	for _, node := range cluster.Nodes {
		if node.Report.Err == nil {
			return node.Report.Status
		}
	}
	return nil
}

// checkWitnesses returns no check for a node that names no witness.
func checkWitnesses(status *custodyv1.GetStatusResponse) []HealthCheck {
	witnesses := witnessed.Of(status)
	if len(witnesses) == 0 {
		return nil
	}
	text := fmt.Sprintf("The last checkpoint is %s.", witnesses)
	if !witnesses.Complete() {
		return []HealthCheck{{"Witness", HealthProblem, text + " Dealers who demand a missing witness get no final receipts. Call whoever runs it."}}
	}
	return []HealthCheck{{"Witness", HealthGood, text}}
}

// compareClocks returns a problem if the clock of the node that has just answered is far from this computer's, or else "".
// The only node of a ledger has no peers that would notice.
func compareClocks(status *custodyv1.GetStatusResponse, now time.Time) string {
	if status.GetTimeMs() == 0 || now.Sub(time.UnixMilli(int64(status.TimeMs))).Abs() <= clockTolerance {
		return ""
	}
	return fmt.Sprintf("The clock of node %s says %s, and this computer's says %s. "+
		"If this computer's is right, have the node's clock set: a wrong clock can lock members out.",
		words.OneLine(status.NodeId), telling.Moment(status.TimeMs), telling.Moment(uint64(now.UnixMilli())))
}

// loginProblem returns a problem if the association's own node has taken a valid login for ended, or else "".
func loginProblem(err error) string {
	if !errors.Is(err, &client.Refused{Reason: client.ReasonLoginEnded}) {
		return ""
	}
	return "Your own node takes this computer's login for ended, so the clock of one of the two is wrong."
}

// HealthProblems returns the checks that need attention.
func HealthProblems(checks []HealthCheck) []HealthCheck {
	return slices.DeleteFunc(slices.Clone(checks), func(c HealthCheck) bool { return c.State != HealthProblem })
}

func checkNodes(cluster health.Cluster, clockProblem string) HealthCheck {
	var problems Sentences
	if clockProblem != "" {
		problems.Add("%s", clockProblem)
	}
	for _, node := range cluster.Nodes {
		if node.State != health.Serving {
			problems.Add("%s", node.Problem())
		}
		for _, alarm := range node.Alarms {
			isToldElsewhere := alarm.Kind == "witness" && len(node.Report.Status.Witnesses) > 0 // by checkWitnesses
			if !isToldElsewhere {
				problems.Add("Node %s warns: %s.", node.ID, alarm.Text)
			}
		}
	}
	switch {
	case problems != nil:
		if len(cluster.ToCall) == 0 && cluster.Finality == health.FinalityWorks { // otherwise Health.Trade says whom to call
			problems.Add("Tell whoever runs your node.")
		}
		return HealthCheck{"Nodes", HealthProblem, words.Join(" ", problems...)}
	case len(cluster.Nodes) == 1:
		return HealthCheck{"Nodes", HealthGood, "The ledger's only node answers."}
	}
	return HealthCheck{"Nodes", HealthGood, fmt.Sprintf("All %d nodes answer.", len(cluster.Nodes))}
}

func checkFinality(cluster health.Cluster) HealthCheck {
	state := HealthProblem
	switch cluster.Finality {
	case health.FinalityWorks:
		state = HealthGood
	case health.FinalityUnknown:
		state = HealthUnknown
	}
	return HealthCheck{"Finality", state, cluster.FinalityText()}
}
