package office

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// finalityTimeout is how long entries may wait for their cosignatures before that is a problem.
	finalityTimeout = time.Minute
	// certificateWarning is how long before its end a certificate that was not renewed is a problem.
	certificateWarning = 7 * 24 * time.Hour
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
			{"Nodes", HealthProblem, "No node answers. Check this computer's connection, then call whoever runs your node."},
			{"Finality", HealthUnknown, "No node answers."},
		}
		return append(checks, operationChecks(nil)...)
	}
	progress, _ := s.Client.Progress(ctx) // an older node has none
	if isFinalityOld(status) {            // it is so for a moment after the first entry of a quiet day too
		status = s.awaitFinality(ctx, status)
	}
	return append([]HealthCheck{checkNodes(status, progress), checkFinality(status)}, operationChecks(s.Operations(ctx))...)
}

// HealthProblems returns the checks that need attention.
func HealthProblems(checks []HealthCheck) []HealthCheck {
	return slices.DeleteFunc(slices.Clone(checks), func(c HealthCheck) bool { return c.State != HealthProblem })
}

// Operations returns what the association's own node says of backups, public site and e-mail, or nil if it does not.
func (s *Service) Operations(ctx context.Context) *custodyv1.GetOperationsResponse {
	ctx, cancel := context.WithTimeout(ctx, ProofTimeout)
	defer cancel()
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return nil
	}
	defer o.Close()
	operations, err := o.Operations(ctx)
	if err != nil {
		return nil
	}
	return operations
}

func checkNodes(status *custodyv1.GetStatusResponse, progress *custodyv1.GetProgressResponse) HealthCheck {
	var problems Sentences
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

func checkFinality(status *custodyv1.GetStatusResponse) HealthCheck {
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

func operationChecks(o *custodyv1.GetOperationsResponse) []HealthCheck {
	if o == nil {
		const why = "Your own node does not tell: it is of an older release, or does not answer."
		return []HealthCheck{{"Backups", HealthUnknown, why}, {"Public links", HealthUnknown, why}, {"E-mail", HealthUnknown, why}}
	}
	return []HealthCheck{checkBackups(o.Backups), checkSite(o.Site, o.NowMs), checkEmail(o.Email)}
}

func checkBackups(b *custodyv1.BackupState) HealthCheck {
	const topic = "Backups"
	if b == nil {
		return HealthCheck{topic, HealthOff, "Your node makes no backups by itself. Ask whoever runs it how it is backed up."}
	}
	last := "There is no good backup yet."
	if b.GoodMs > 0 {
		last = "The last good backup is of " + telling.Moment(b.GoodMs) + "."
	}
	switch {
	case b.Problem != "":
		return HealthCheck{topic, HealthProblem, "The last backup failed: " + words.OneLine(b.Problem) + ". " + last}
	case b.Overdue:
		return HealthCheck{topic, HealthProblem, "A backup is overdue. " + last}
	case b.GoodMs == 0:
		return HealthCheck{topic, HealthUnknown, last}
	}
	return HealthCheck{topic, HealthGood, last}
}

func checkSite(site *custodyv1.SiteState, nowMs uint64) HealthCheck {
	const topic = "Public links"
	address := words.OneLine(site.GetUrl())
	switch {
	case site == nil:
		return HealthCheck{topic, HealthOff, "Your node knows no public address, so nobody checks that printed QR codes work."}
	case site.Problem != "":
		return HealthCheck{topic, HealthProblem, "Printed QR codes may not work. Your node cannot open " + address + ": " + words.OneLine(site.Problem) + "."}
	case site.CheckedMs == 0:
		return HealthCheck{topic, HealthUnknown, "Your node has not tried " + address + " yet."}
	case site.CertificateExpiresMs > 0 && site.CertificateExpiresMs < nowMs+uint64(certificateWarning.Milliseconds()):
		return HealthCheck{topic, HealthProblem, "Printed QR codes stop working on " + telling.Day(site.CertificateExpiresMs) +
			", when the certificate of " + address + " ends. Have it renewed."}
	}
	return HealthCheck{topic, HealthGood, "Printed QR codes lead to " + address + ", which your node can open."}
}

func checkEmail(e *custodyv1.EmailState) HealthCheck {
	const topic = "E-mail"
	switch {
	case e == nil:
		return HealthCheck{topic, HealthOff, "Your node sends no e-mail. Send invitations with your own mail program."}
	case e.Problem != "":
		return HealthCheck{topic, HealthProblem, "The last e-mail was not sent: " + words.OneLine(e.Problem) + "."}
	}
	return HealthCheck{topic, HealthGood, "Your node is set up to send e-mail, and reports no failure."}
}
