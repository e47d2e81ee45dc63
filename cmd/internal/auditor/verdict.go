package auditor

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/fork"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Standing is the verdict on one source.
type Standing string

// The standings.
const (
	Holding     Standing = "holding"     // the source has the verified checkpoint, and no fault
	Lagging     Standing = "lagging"     // it ends before a verified checkpoint that another source has, or may have
	Compared    Standing = "compared"    // it gives the auditor no entries, and its heads agree with the verified ledger
	Unreachable Standing = "unreachable" // it could not be read to its end
	Faulty      Standing = "faulty"      // it has a finding
)

// AnswerContradicts is the kind of finding about a node whose answers contradict each other or what was asked.
const AnswerContradicts audit.Kind = "answer-contradicts"

// Verdict is what one run of an audit means. The audit, the watch, the report and Replay all take it from Judge.
type Verdict struct {
	Sources []SourceVerdict // in the order of the audit's sources
}

// SourceVerdict is the report on a source, with its standing. Only a faulty source has a Finding, and only an
// unreachable source has an Err.
type SourceVerdict struct {
	audit.SourceReport
	Standing Standing
	// Excused means that the source lags, and that no source which could be read has the verified checkpoint.
	Excused bool
}

// Judge classifies the sources of a run.
//
// A source that ends before a verified checkpoint is lagging if another source has that checkpoint, or cannot be read.
// If all sources answer and none has the checkpoint, that is a finding. Contradicting signatures or answers always are.
func Judge(report *audit.Report) Verdict {
	hasOutage := slices.ContainsFunc(report.Sources, func(s audit.SourceReport) bool { return s.Err != nil })
	var v Verdict
	for _, s := range report.Sources {
		source := SourceVerdict{SourceReport: s, Standing: Holding}
		falseAnswer, answersFalsely := errors.AsType[*client.Tampered](s.Err)
		switch {
		case s.Finding != nil && isOnlyShorter(s.Finding) && hasOutage:
			source.Standing, source.Excused, source.Behind, source.Finding = Lagging, true, true, nil
		case s.Finding != nil:
			source.Standing, source.Err = Faulty, nil
		case answersFalsely:
			source.Standing, source.Err = Faulty, nil
			source.Finding = &audit.Finding{Source: s.Name, Index: falseAnswer.Index, Kind: AnswerContradicts, Message: falseAnswer.Error()}
		case s.Err != nil:
			source.Standing = Unreachable
		case s.Refusal != nil:
			source.Standing = Compared
		case s.Behind, report.Final != nil && s.Head.Size < report.Final.Size:
			source.Standing = Lagging
		}
		v.Sources = append(v.Sources, source)
	}
	return v
}

// isOnlyShorter reports whether an honest node that lags could get this finding.
func isOnlyShorter(f *audit.Finding) bool {
	return (f.Kind == audit.SizeShrunk || f.Kind == audit.CheckpointWentBack) && f.Evidence == nil && !f.Damaged
}

// IsSound reports whether the source was read to its end, and supports the verified ledger.
func (s SourceVerdict) IsSound() bool {
	return s.Standing == Holding || s.Standing == Lagging && !s.Excused
}

// StoppedAtFork reports whether the source is a node which says that it has stopped because of a fork.
func (s SourceVerdict) StoppedAtFork() bool {
	unreachable, ok := errors.AsType[*client.Unreachable](s.Err)
	return ok && slices.ContainsFunc(unreachable.Causes, func(cause client.NodeError) bool {
		notice, ok := errors.AsType[*contract.NotServing](cause.Err)
		return ok && notice.Status.GetHindrance() == custodyv1.Hindrance_HINDRANCE_FORKED
	})
}

// stoppedAtForkHint replaces the advice for an outage, because trying again cannot help.
const stoppedAtForkHint = "A node says that it has stopped because its ledger contradicts another node's. There may be two histories, " +
	"and this audit has not compared them. Keep your files, tell all associations, and ask for an export of each history to audit with --dir."

// Has reports whether any source has a standing.
func (v Verdict) Has(standing Standing) bool {
	return slices.ContainsFunc(v.Sources, func(s SourceVerdict) bool { return s.Standing == standing })
}

// HasSoundSource reports whether any source was read to its end, and supports the verified ledger.
func (v Verdict) HasSoundSource() bool { return slices.ContainsFunc(v.Sources, SourceVerdict.IsSound) }

// Fork describes the two histories behind a fault. It returns nil if there is no fault, or one of another kind.
// sources are those of the audit, and policies those that it has verified.
func (v Verdict) Fork(ctx context.Context, sources []audit.Source, genesis []byte, policies []ledger.Policy) *fork.Fork {
	if !v.Has(Faulty) {
		return nil
	}
	var copies []fork.Copy
	for i, s := range v.Sources {
		showsNoHistory := s.Finding != nil && (s.Finding.Damaged || s.Finding.Kind == AnswerContradicts || isAboutGenesis(s.Finding))
		if s.Standing != Unreachable && s.Standing != Compared && !showsNoHistory {
			copies = append(copies, fork.Copy{Source: sources[i], Size: s.Head.Size, Finding: s.Finding})
		}
	}
	return fork.Examine(ctx, genesis, policies, copies)
}

// Err returns the error that decides the exit code, or nil if the ledger holds. A fault outranks an outage.
// The error gets the hint for a fault, or the hint for an outage.
func (v Verdict) Err(faultHint, outageHint string) error {
	var findings []error
	var unread error
	for _, s := range v.Sources {
		switch {
		case s.Standing == Faulty:
			findings = append(findings, s.Finding)
		case s.Refusal != nil && unread != nil: // an outage says more than the refusal of another node
		case s.Standing == Unreachable && exit.NewerRules(unread) == nil: // a program that is too old matters most
			unread = s.Err
		}
	}
	if len(findings) > 0 {
		return &exit.Error{Code: exit.Tampered, Err: fmt.Errorf("audit: does not hold: %w", errors.Join(findings...)), Hint: faultHint}
	}
	if unread == nil {
		return nil
	}
	if newer := exit.NewerRules(unread); newer != nil {
		return newer
	}
	if at := slices.IndexFunc(v.Sources, SourceVerdict.StoppedAtFork); at >= 0 {
		unread, outageHint = v.Sources[at].Err, stoppedAtForkHint
	}
	return &exit.Error{Code: exit.Unreachable, Err: fmt.Errorf("audit: not finished: %w", unread), Hint: outageHint}
}
