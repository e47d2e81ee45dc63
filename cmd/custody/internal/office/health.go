package office

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/witnessed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// finalityTimeout is how long entries may wait for their cosignatures before that is a problem.
const finalityTimeout = time.Minute

// clockTolerance is how far a node's clock may be from the clerk's before that is a problem.
const clockTolerance = 5 * time.Minute

// What a clerk reads when the node cannot be reached.
const (
	NodeSilent   = "Your association's own node does not answer."
	TellOperator = "Check this computer's connection, then tell whoever runs your node."
)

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

// Health checks nodes, finality, backups, public links and e-mail. What no node tells is HealthUnknown.
func (s *Service) Health(ctx context.Context) []HealthCheck {
	status, err := s.Client.Status(ctx)
	if err != nil {
		checks := []HealthCheck{
			{"Nodes", HealthProblem, NodeSilent + " " + TellOperator},
			{"Finality", HealthUnknown, "No node answers."},
		}
		return append(checks, operationChecks(nil, err)...)
	}
	clockProblem := compareClocks(status, s.Account.Now())
	progress, _ := s.Client.Progress(ctx) // an older node has none
	if isFinalityOld(status) {            // it is so for a moment after the first entry of a quiet day too
		status = s.awaitFinality(ctx, status)
	}
	operations, err := s.askOperations(ctx)
	nodes := checkNodes(status, progress, cmp.Or(clockProblem, loginProblem(err)))
	return slices.Concat([]HealthCheck{nodes, checkFinality(status)}, operationChecks(operations, err), checkWitnesses(status))
}

// checkWitnesses returns no check for a node that names no witness, as a node of an earlier release never does.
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
	if status.TimeMs == 0 || now.Sub(time.UnixMilli(int64(status.TimeMs))).Abs() <= clockTolerance {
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

func checkNodes(status *custodyv1.GetStatusResponse, progress *custodyv1.GetProgressResponse, clockProblem string) HealthCheck {
	var problems Sentences
	if clockProblem != "" {
		problems.Add("%s", clockProblem)
	}
	if status.LeaderNodeId == "" {
		problems.Add("No node leads, so nothing can be recorded. More than half of the nodes must run and reach each other.")
	}
	if status.State == custodyv1.NodeState_NODE_STATE_CATCHING_UP {
		problems.Add("Node %s is catching up.", words.OneLine(status.NodeId))
	}
	for _, n := range progress.GetNodes() {
		switch name := words.OneLine(n.NodeId); {
		case n.SilentMs > 0:
			problems.Add("Node %s does not answer; call whoever runs it.", name)
		case n.RulesVersion > 0 && n.RulesVersion < status.RulesVersion:
			problems.Add("Node %s stands still until its program is updated.", name)
		}
	}
	for _, alarm := range status.Alarms {
		if len(status.Witnesses) > 0 && strings.HasPrefix(alarm, "witness:") { // checkWitnesses tells it
			continue
		}
		problems.Add("Node %s warns: %s.", words.OneLine(status.NodeId), words.OneLine(alarm))
	}
	switch count := len(progress.GetNodes()); {
	case problems != nil:
		return HealthCheck{"Nodes", HealthProblem, words.Join(" ", problems...)}
	case count == 0:
		return HealthCheck{"Nodes", HealthUnknown, "Entries can be recorded. This node does not tell whether all others answer."}
	case count == 1:
		return HealthCheck{"Nodes", HealthGood, "The ledger's only node answers."}
	default:
		return HealthCheck{"Nodes", HealthGood, fmt.Sprintf("All %d nodes answer.", count)}
	}
}

func isFinalityOld(status *custodyv1.GetStatusResponse) bool {
	return status.FinalSize < status.Size && status.TimeMs > status.FinalReceivedMs+uint64(finalityTimeout.Milliseconds())
}

// awaitFinality returns the status after a short wait for the next final checkpoint.
func (s *Service) awaitFinality(ctx context.Context, status *custodyv1.GetStatusResponse) *custodyv1.GetStatusResponse {
	ctx, cancel := context.WithTimeout(ctx, ProofTimeout)
	defer cancel()
	for isFinalityOld(status) && ctx.Err() == nil {
		time.Sleep(10 * ProofInterval)
		if next, err := s.Client.Status(ctx); err == nil {
			status = next
		}
	}
	return status
}

// stopsSigning reports whether a node's alarm is of a kind during which the node signs no checkpoint.
func stopsSigning(alarm string) bool {
	kind, _, _ := strings.Cut(alarm, ":")
	return kind == "recall" || kind == "not_signing"
}

func checkFinality(status *custodyv1.GetStatusResponse) HealthCheck {
	if slices.ContainsFunc(status.Alarms, func(alarm string) bool { return strings.HasPrefix(alarm, "entries_lost:") }) {
		return HealthCheck{"Finality", HealthProblem, "A member has proven that the ledger has lost final entries. Call whoever runs your node now."}
	}
	if !isFinalityOld(status) && slices.ContainsFunc(status.Alarms, stopsSigning) {
		return HealthCheck{"Finality", HealthProblem, "The node that answered does not sign. New entries become final only if enough other nodes do."}
	}
	if !isFinalityOld(status) {
		return HealthCheck{"Finality", HealthGood, "New entries become final: enough associations sign them."}
	}
	since := ""
	if status.FinalReceivedMs > 0 {
		since = " since " + telling.Moment(status.FinalReceivedMs)
	}
	return HealthCheck{"Finality", HealthProblem, "Nothing has become final" + since +
		". Trade is recorded, but cannot be proven until enough associations' nodes run."}
}
