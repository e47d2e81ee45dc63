package office

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// certificateWarning is how long before its end a certificate that was not renewed is a problem.
const certificateWarning = 7 * 24 * time.Hour

// Operations returns what the association's own node says of backups, public site and e-mail, or nil if it does not.
func (s *Service) Operations(ctx context.Context) *custodyv1.GetOperationsResponse {
	operations, _ := s.askOperations(ctx) // Health shows the reason
	return operations
}

func (s *Service) askOperations(ctx context.Context) (*custodyv1.GetOperationsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, ProofTimeout)
	defer cancel()
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	return o.Operations(ctx)
}

// ownNodeCannotTell is the error for an association's own node whose state keeps it from checking a login.
type ownNodeCannotTell struct{ health.Node }

func (e ownNodeCannotTell) Error() string { return e.Problem() }

// askOperationsOf spends no time on a node that is known to be unable to answer. own may be nil.
func (s *Service) askOperationsOf(ctx context.Context, own *health.Node) (*custodyv1.GetOperationsResponse, error) {
	if own != nil && own.State != health.Serving && own.State != health.NotReady {
		return nil, ownNodeCannotTell{*own}
	}
	return s.askOperations(ctx)
}

// operationChecks takes the results of askOperationsOf.
func operationChecks(o *custodyv1.GetOperationsResponse, err error) []HealthCheck {
	var why string
	own, cannotTell := errors.AsType[ownNodeCannotTell](err)
	switch refusal, isRefused := errors.AsType[*client.Refused](err); {
	case cannotTell && own.State != health.Unreachable:
		why = "Your own node cannot tell while it is " + own.Label() + "."
	case cannotTell:
		why = NodeSilent
	case isRefused:
		why = "Your own node refuses to tell: " + words.OneLine(refusal.Message) + "."
	case errors.Is(err, client.ErrUnreachable), errors.Is(err, context.DeadlineExceeded):
		why, _ = Outage(err)
	case err != nil:
		why = "Your own node could not be asked: " + words.OneLine(err.Error()) + "."
	default:
		return []HealthCheck{checkBackups(o.Backups), checkSite(o.Site, o.NowMs), checkEmail(o.Email)}
	}
	return []HealthCheck{{"Backups", HealthUnknown, why}, {"Public links", HealthUnknown, why}, {"E-mail", HealthUnknown, why}}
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
		return HealthCheck{topic, HealthProblem, "Your node reports a problem with its backups: " + words.OneLine(b.Problem) + ". " + last}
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
		return HealthCheck{topic, HealthProblem, "Your node's last attempt to use its mail server failed: " + words.OneLine(e.Problem) + "."}
	}
	return HealthCheck{topic, HealthGood, "Your node is set up to send e-mail, and reports no failure. That does not show that messages arrive."}
}
