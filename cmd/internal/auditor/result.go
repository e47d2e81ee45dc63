package auditor

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Result is what an audit prints.
type Result struct {
	OK         bool              `json:"ok"`
	Ledger     string            `json:"ledger_id"`
	From       uint64            `json:"from"`
	Size       uint64            `json:"size"`
	Root       string            `json:"root"`
	Final      *audit.TreeHead   `json:"final,omitempty"` // the largest final checkpoint that is verified
	Items      int               `json:"items"`
	Sources    []SourceResult    `json:"sources"`
	State      string            `json:"state_file,omitempty"`
	Recoveries anchor.Recoveries `json:"recoveries,omitempty"`
	Summaries  *SummariesResult  `json:"summaries,omitempty"`
	verdict    Verdict           // empty in a result that was read from a file
	program    string            // that prints the result
}

// SourceResult is what an audit found at one source.
type SourceResult struct {
	Name     string              `json:"name"`
	Standing Standing            `json:"standing,omitempty"` // missing from the saved finding of release 0.7.0
	Size     uint64              `json:"size"`
	Root     merkle.Hash         `json:"root"`
	Final    *audit.SignedReport `json:"final,omitempty"`
	Own      *audit.SignedReport `json:"own,omitempty"`
	Behind   bool                `json:"behind,omitempty"`
	Unread   uint64              `json:"unread,omitempty"` // first entries, which only an earlier audit read
	Finding  *audit.Finding      `json:"finding,omitempty"`
	// Evidence is the file that shows the finding to others.
	Evidence string `json:"evidence_file,omitempty"`
	Problem  string `json:"problem,omitempty"`
}

// newResult turns a report into the command's result.
func newResult(program string, report *audit.Report, state *audit.State) *Result {
	r := &Result{
		Ledger: report.Ledger.String(), From: report.From, Size: report.Head.Size, Root: report.Head.Root.String(),
		Final: report.Final, Items: state.Items(), Recoveries: state.Recoveries(), verdict: Judge(report), program: program,
	}
	for _, s := range r.verdict.Sources {
		line := SourceResult{
			Name: s.Name, Standing: s.Standing, Size: s.Head.Size, Root: s.Head.Root, Final: s.Final, Own: s.Own,
			Behind: s.Behind, Unread: s.Unread, Finding: s.Finding,
		}
		if s.Standing == Unreachable {
			line.Problem = s.Err.Error()
		}
		r.Sources = append(r.Sources, line)
	}
	r.OK = r.err() == nil
	return r
}

// withholdFinal removes the final checkpoints from a result, because the saved checkpoint does not cover them.
func (r *Result) withholdFinal() {
	r.Final = nil
	for i := range r.Sources {
		if r.Sources[i].Finding == nil {
			r.Sources[i].Final = nil
		}
	}
}

// saveEvidence writes the evidence of the findings into a folder.
func (r *Result) saveEvidence(folder string) error {
	for i, s := range r.Sources {
		if s.Finding == nil || s.Finding.Evidence == nil {
			continue
		}
		path, err := KeepEvidence(folder, s.Finding.Evidence)
		if err != nil {
			return err
		}
		r.Sources[i].Evidence = path
	}
	return nil
}

// Text prints the result for a person.
func (r *Result) Text(w io.Writer) {
	for _, s := range r.Sources {
		s.text(w, r.program)
	}
	fmt.Fprint(w, r.Recoveries)
	hasFinding := slices.ContainsFunc(r.Sources, func(s SourceResult) bool { return s.Finding != nil })
	if !hasFinding && r.verdict.HasSoundSource() {
		verdict := "ok"
		if r.verdict.Has(Unreachable) {
			verdict = "not every source"
		} else if !r.OK {
			verdict = "the entries hold"
		}
		fmt.Fprintf(w, "audit: %s: %s, %d items, root %s\n", verdict, r.verified(), r.Items, r.Root)
	}
	if r.Final != nil && !hasFinding {
		fmt.Fprintf(w, "final: entries 0 to %d, root %s\n", r.Final.Size-1, r.Final.Root)
	}
	if r.Summaries != nil {
		r.Summaries.Text(w)
	}
	if r.State != "" {
		fmt.Fprintf(w, "verified state saved in %s\n", r.State)
	}
}

// OnlyCompared says what an audit did with a source of the standing Compared.
const OnlyCompared = "its association has not admitted you, so only its checkpoints were compared; they agree with the verified ledger"

func (s SourceResult) text(w io.Writer, program string) {
	switch {
	case s.Finding != nil && s.Finding.Damaged:
		fmt.Fprintf(w, "%s: does not hold: it is damaged or was altered, which is no fault of the businesses in it\n", s.Name)
		return
	case s.Finding != nil:
		fmt.Fprintf(w, "%s: does not hold\n", s.Name)
		switch {
		case s.Evidence != "":
			fmt.Fprintf(w, "  evidence: %s; '%s verify' checks it offline\n", s.Evidence, program)
		case s.Finding.Evidence != nil:
			fmt.Fprintf(w, "  signatures prove it, but no file could be written; audit again with --evidence DIR\n")
		case s.Finding.NoEvidence != "":
			fmt.Fprintf(w, "  no evidence for others: %s\n", s.Finding.NoEvidence)
		}
		if convicted := s.Finding.Convicted(); len(convicted) > 0 {
			fmt.Fprintf(w, "  the signatures convict %s\n", telling.List(convicted, "and"))
		}
		return
	case s.Problem != "":
		fmt.Fprintf(w, "%s: could not be read: %s\n", s.Name, s.Problem)
		return
	case s.Standing == Compared:
		fmt.Fprintf(w, "%s: %s\n", s.Name, OnlyCompared)
		return
	case s.Behind:
		fmt.Fprintf(w, "%s: %d entries, behind what was verified before\n", s.Name, s.Size)
	default:
		fmt.Fprintf(w, "%s: %d entries, root %s\n", s.Name, s.Size, s.Root)
	}
	if s.Unread > 0 {
		fmt.Fprintf(w, "  not read again: entries 0 to %d; an audit without --state reads them\n", s.Unread-1)
	}
	if s.Final != nil {
		fmt.Fprintf(w, "  final: %d entries, cosigned by %s\n", s.Final.Size, cosigners(s.Final))
		for _, line := range s.Final.Unchecked {
			fmt.Fprintf(w, "  not checked: a line of %s, a key that the policy does not have, such as a witness's\n", line)
		}
	}
}

func cosigners(final *audit.SignedReport) string {
	var names []string
	for _, c := range final.Cosigned {
		names = append(names, c.Name)
	}
	return strings.Join(names, ", ")
}

// verified says which entries this audit went through. The genesis is the one
// of the file, so that an audit from it begins with entry 0.
func (r *Result) verified() string {
	switch {
	case r.From == 1:
		return fmt.Sprintf("entries 0 to %d verified", r.Size-1)
	case r.From == r.Size:
		return fmt.Sprintf("%d entries verified before, nothing new", r.Size)
	}
	return fmt.Sprintf("entries %d to %d verified, those before them earlier", r.From, r.Size-1)
}

// replaceCopy is the next step for a damaged export.
const replaceCopy = "Export into a new folder, and do not use this one to recover a ledger."

// keepAndTell is the next step for a finding without evidence.
const keepAndTell = "Keep the source and what your audits have saved, audit the other nodes, and tell all associations."

// nextStep says what to do about the finding.
func (s SourceResult) nextStep() string {
	switch f := s.Finding; {
	case f.Evidence != nil:
		return "Send the evidence to all associations."
	case f.Damaged:
		return replaceCopy + " For a node or its data folder, tell its association instead."
	case isAboutGenesis(f):
		return "Check that the genesis file is of this ledger. If it is, the source is damaged: export into a new folder, or tell the node's association."
	case isOnlyShorter(f):
		return "If the source is an old export, extend it, or audit it without --state. " + keepAndTell
	}
	return keepAndTell
}

// isAboutGenesis reports whether an honest source would get this finding from an auditor with another ledger's genesis.
func isAboutGenesis(f *audit.Finding) bool {
	return f.Evidence == nil && slices.Contains([]audit.Kind{audit.CheckpointInvalid, audit.GenesisDiffers, audit.NotFinal}, f.Kind)
}

// err returns the verdict as an error, which decides the exit code.
func (r *Result) err() error { return r.verdict.Err(r.faultHint(), r.outageHint()) }

// faultHint says what to do about the findings.
func (r *Result) faultHint() string {
	var steps []string
	for _, s := range r.Sources {
		if s.Finding != nil && !slices.Contains(steps, s.nextStep()) {
			steps = append(steps, s.nextStep())
		}
	}
	return strings.Join(steps, " ")
}

// outageHint says what became of the other sources, and what to do about those that could not be read.
func (r *Result) outageHint() string {
	hint := "Nothing was audited."
	switch {
	case r.verdict.HasSoundSource():
		hint = "The other sources were audited, and hold."
	case r.verdict.Has(Lagging):
		hint = "No source that answers has all that was verified before. They may only lag, or entries may be lost."
	}
	if r.State != "" {
		hint += " What was verified is kept."
	}
	isOpen := func(s SourceVerdict) bool { return s.Refusal == nil }
	if !slices.ContainsFunc(r.verdict.Sources, isOpen) {
		return hint + " No node admits you. Give your key with --key, and ask an association to admit you as an auditor."
	}
	return hint + " Check that the source can be reached (--node), and that the genesis file is its own; then audit again."
}
