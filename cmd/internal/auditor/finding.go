package auditor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditstore"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
)

// examineFor is how long the description of a fork may delay the end of an audit or a watch.
const examineFor = time.Minute

// concludeWithFinding saves what the finding needs, and prints it. No failure to write changes the exit code: a service
// would take any other code for a reason to restart.
func (s *session) concludeWithFinding(r *Result) error {
	// The sources without a finding may have brought a new final checkpoint.
	state := s.auditor.State
	err := s.store.SaveCheckpoint(state)
	s.warnUnsaved("the newest checkpoint", err)
	if err != nil || state.Expected() != nil {
		r.withholdFinal()
	}
	if s.options.Evidence != "" {
		s.warnUnsaved("the evidence", r.saveEvidence(s.options.Evidence))
	}

	// Nobody may be reading a watch's output, so the watch keeps its finding for the next start.
	hint := r.faultHint() + s.memoryHint()
	if s.options.Watch && s.options.State != "" && !s.mayHaveWrongGenesis(r) {
		err := s.saveFinding(r, hint)
		s.warnUnsaved("the finding", err)
		if err == nil {
			hint += " " + untilMovedAway(s.store)
		}
	}
	fmt.Fprint(s.program.Err, s.remark)
	s.warnUnsaved("the result", s.program.Print(r))
	return r.verdict.Err(hint, "")
}

// mayHaveWrongGenesis reports whether this auditor has never verified anything, and the genesis of another ledger would
// explain all its findings. Such a first start must not condemn the ledger in every later start and report.
func (s *session) mayHaveWrongGenesis(r *Result) bool {
	state := s.auditor.State
	if _, hasFinal := state.Final(); hasFinal || state.Expected() != nil || s.loadedSize > 1 {
		return false
	}
	return !slices.ContainsFunc(r.Sources, func(source SourceResult) bool {
		return source.Finding != nil && !isAboutGenesis(source.Finding)
	})
}

func (s *session) warnUnsaved(what string, err error) {
	if err != nil {
		fmt.Fprintf(s.program.Err, "warning: could not write %s: %v\n", what, err)
	}
}

// saveFinding writes the journal's note and the finding's file. The journal reports its own failures.
func (s *session) saveFinding(r *Result, advice string) error {
	result, err := json.Marshal(r)
	finding := auditstore.SavedFinding{
		FoundAt: s.program.Now().UTC(), Message: r.err().Error(), Remark: s.remark, Advice: advice, Result: result,
	}
	s.journal.NoteFinding(finding.Faults(), finding.Message, finding.Convicted()...)
	if err != nil {
		return err
	}
	return s.store.SaveFinding(finding)
}

// noteFork writes into the journal what each history of a fork held, because the nodes will show only one of them
// after a recovery. The finding itself is saved or printed by then.
func (s *session) noteFork(ctx context.Context, report *audit.Report, policyBefore ledger.Policy) {
	if s.options.State == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, examineFor)
	defer cancel()
	state := s.auditor.State
	policies := []ledger.Policy{policyBefore, state.Policy().InForce}
	switch found := Judge(report).Fork(ctx, s.auditor.Sources, state.GenesisFile(), policies); {
	case found == nil:
	case s.options.Watch:
		s.journal.NoteFork(*found)
	default:
		s.warnUnsaved("the journal", journal.AppendFork(s.options.State, s.program.Now(), *found))
	}
}

func untilMovedAway(store *auditstore.Store) string {
	return fmt.Sprintf("The watch repeats this finding at every start. When the matter is settled, move %s away. "+
		"If the associations confirm that verified entries are gone, also move the state file and its .checkpoint, and keep them.", store.FindingPath())
}

// repeatFinding ends a watch with the finding that an earlier watch saved, whatever the sources show by now.
// A single audit only warns, because it is the way to examine the sources.
func repeatFinding(p Program, store *auditstore.Store, watch bool) error {
	finding, err := store.Finding()
	if finding == nil && err == nil {
		return nil
	}
	if !watch {
		fmt.Fprintf(p.Err, "warning: a watch has stopped at a finding, which is kept in %s; this audit judges only what its sources show now\n",
			store.FindingPath())
		return nil
	}
	r := Result{program: p.Name}
	if err == nil {
		err = json.Unmarshal(finding.Result, &r)
	}
	if err != nil {
		return &exit.Error{
			Code: exit.Tampered, Err: fmt.Errorf("audit: an earlier watch stopped at a finding, but its record cannot be read: %w", err),
			Hint: "Read the log of that watch. " + untilMovedAway(store),
		}
	}
	fmt.Fprintf(p.Err, "the watch found this at %s, and has not read the sources again\n%s", finding.FoundAt.Format(time.RFC3339), finding.Remark)
	if err := p.Print(&r); err != nil {
		fmt.Fprintf(p.Err, "warning: could not write the result: %v\n", err)
	}
	return &exit.Error{Code: exit.Tampered, Err: errors.New(finding.Message), Hint: finding.Advice + " " + untilMovedAway(store)}
}
