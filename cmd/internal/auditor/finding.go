package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/auditstore"
)

// concludeWithFinding saves what the finding needs, and prints it. No failure to write changes the exit code: a service
// would take any other code for a reason to restart.
func (s *session) concludeWithFinding(r *auditResult) error {
	// The sources without a finding may have brought a new final checkpoint.
	state := s.auditor.State
	err := s.store.SaveCheckpoint(state)
	s.warnUnsaved("the newest checkpoint", err)
	if err != nil || state.Expected() != nil {
		r.withholdFinal()
	}
	if s.flags.evidence != "" {
		s.warnUnsaved("the evidence", r.saveEvidence(s.flags.evidence))
	}

	// Nobody may be reading a watch's output, so the watch keeps its finding for the next start.
	verdict := r.conviction()
	if s.flags.watch && s.flags.state != "" {
		err := s.saveFinding(r, verdict)
		s.warnUnsaved("the finding", err)
		if err == nil {
			verdict.Hint += " " + untilMovedAway(s.store)
		}
	}
	fmt.Fprint(s.app.Err, s.remark)
	s.warnUnsaved("the result", s.app.Print(r))
	return verdict
}

func (s *session) warnUnsaved(what string, err error) {
	if err != nil {
		fmt.Fprintf(s.app.Err, "warning: could not write %s: %v\n", what, err)
	}
}

func (s *session) saveFinding(r *auditResult, verdict *cli.ExitError) error {
	result, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return s.store.SaveFinding(auditstore.Finding{
		FoundAt: s.app.Now().UTC(), Message: verdict.Error(), Remark: s.remark, Advice: verdict.Hint, Result: result,
	})
}

func untilMovedAway(store *auditstore.Store) string {
	return fmt.Sprintf("The watch repeats this finding at every start. When the matter is settled, move %s away.", store.FindingPath())
}

// repeatFinding ends a watch with the finding that an earlier watch saved, whatever the sources show by now.
// A single audit only warns, because it is the way to examine the sources.
func repeatFinding(a *cli.App, store *auditstore.Store, watch bool) error {
	finding, err := store.Finding()
	if finding == nil && err == nil {
		return nil
	}
	if !watch {
		fmt.Fprintf(a.Err, "warning: a watch has stopped at a finding, which is kept in %s; this audit judges only what its sources show now\n",
			store.FindingPath())
		return nil
	}
	var r auditResult
	if err == nil {
		err = json.Unmarshal(finding.Result, &r)
	}
	if err != nil {
		return &cli.ExitError{
			Code: cli.ExitTampered, Err: fmt.Errorf("audit: an earlier watch stopped at a finding, but its record cannot be read: %w", err),
			Hint: "Read the log of that watch. " + untilMovedAway(store),
		}
	}
	for _, source := range r.Sources {
		if source.Finding != nil {
			r.findings++
		}
	}
	fmt.Fprintf(a.Err, "the watch found this at %s, and has not read the sources again\n%s", finding.FoundAt.Format(time.RFC3339), finding.Remark)
	if err := a.Print(&r); err != nil {
		fmt.Fprintf(a.Err, "warning: could not write the result: %v\n", err)
	}
	return &cli.ExitError{Code: cli.ExitTampered, Err: errors.New(finding.Message), Hint: finding.Advice + " " + untilMovedAway(store)}
}
