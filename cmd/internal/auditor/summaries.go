package auditor

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/cmd/internal/nodeprogram"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// summaryCheck compares signed summaries with those that the audited log gives.
type summaryCheck struct {
	paths    []string
	given    []givenSummary
	computer *nodeprogram.Recomputer
}

// start has an auditor, which begins at the genesis, pass its entries on. That work ends with ctx.
func (c *summaryCheck) start(ctx context.Context, replay *audit.Auditor) (err error) {
	genesis := replay.State.GenesisFile()
	if c.given, err = readSummaries(c.paths, genesis); err != nil {
		return err
	}
	if c.computer, err = nodeprogram.StartRecomputer(ctx, genesis); err != nil {
		return err
	}
	replay.Apply = func(block rules.Block) {
		c.computer.Feed(block)
		replay.State.Apply(block)
	}
	return nil
}

// SummariesResult is the verdict on the given summaries.
type SummariesResult struct {
	Equal int `json:"equal"`
	// NotChecked counts those that are newer than the audited log, or whose entries a recovery lost.
	NotChecked int            `json:"not_checked"`
	False      []falseSummary `json:"false,omitempty"`
}

// falseSummary is a signed summary that the log does not give.
type falseSummary struct {
	File     string           `json:"file"`
	Item     string           `json:"item"`
	CutOff   uint64           `json:"cut_off"`
	Size     uint64           `json:"size"`
	SignedBy []string         `json:"signed_by"`
	Differs  string           `json:"differs"` // "goods", "checkpoint" or "content"
	Signed   *summary.Summary `json:"signed"`
	Computed *summary.Summary `json:"computed,omitempty"`
	Evidence string           `json:"evidence_file,omitempty"`

	SignedBody   jsonout.SummaryBody `json:"signed_body"`
	ComputedBody jsonout.SummaryBody `json:"computed_body,omitzero"`
}

var differences = map[string]string{
	"goods":      "the log has no such goods at that entry",
	"checkpoint": "it names another root or time than the log has",
	"content":    "the log gives another summary",
}

// finish returns the verdict. It writes evidence into a folder unless that is "", and passes a failed write to unsaved.
func (c *summaryCheck) finish(state *audit.State, folder string, unsaved func(error)) (*SummariesResult, error) {
	checked := slices.DeleteFunc(slices.Clone(c.given), func(s givenSummary) bool { return s.Size > state.Head().Size || s.isLost(state) })
	var heads []signed.Head
	for _, s := range checked {
		heads = append(heads, s.Head)
	}
	computed, err := c.computer.Finish(heads)
	if err != nil {
		return nil, err
	}
	r := &SummariesResult{NotChecked: len(c.given) - len(checked)}
	for i, s := range checked {
		if bytes.Equal(s.Payload, computed[i].Payload) {
			r.Equal++
			continue
		}
		finding := s.against(computed[i].Payload)
		if folder != "" {
			if finding.Evidence, err = s.keep(folder, finding); err != nil {
				unsaved(err)
			}
		}
		r.False = append(r.False, finding)
	}
	return r, nil
}

// isLost reports whether the summary was signed before a recovery that may have lost some of its entries.
func (s givenSummary) isLost(state *audit.State) bool {
	later := state.Recoveries()[min(len(s.members.Recoveries), len(state.Recoveries())):]
	return slices.ContainsFunc(later, func(r bundle.Recovery) bool { return s.Size > r.Index })
}

func (s givenSummary) against(payload []byte) falseSummary {
	f := falseSummary{File: s.path, Item: s.Item.String(), CutOff: s.CutOff, Size: s.Size, Differs: "goods", Signed: s.Body}
	f.SignedBody = jsonout.BodyOf(s.Summary)
	for _, signature := range s.Signatures {
		f.SignedBy = append(f.SignedBy, s.members.Policy.Nodes[signature.Node].Association)
	}
	if computed, err := signed.Parse(payload); err == nil {
		f.Computed = computed.Body
		f.ComputedBody = jsonout.BodyOf(computed)
		f.Differs = "content"
		if computed.Head != s.Head {
			f.Differs = "checkpoint"
		}
	}
	return f
}

// keep writes the summary alone, with its signatures, and the finding beside it. It returns the path of the former.
func (s givenSummary) keep(folder string, finding falseSummary) (string, error) {
	file, err := signed.EncodeFile(s.proof, []*signed.Summary{s.Summary})
	if err != nil {
		return "", err
	}
	text, err := json.MarshalIndent(finding, "", "  ")
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	name := filepath.Join(folder, fmt.Sprintf("false-summary-%.8x", sha256.Sum256(s.Payload)))
	if err := os.WriteFile(name+".json", text, 0o600); err != nil {
		return "", err
	}
	if err := os.WriteFile(name+signed.Extension, file, 0o600); err != nil {
		return "", err
	}
	return name + signed.Extension, nil
}

// Text prints the verdict for a person.
func (r *SummariesResult) Text(w io.Writer) {
	for _, f := range r.False {
		fmt.Fprintf(w, "%s: false summary of item %s at %d entries: %s\n  signed by %s\n",
			f.File, f.Item, f.Size, differences[f.Differs], strings.Join(f.SignedBy, ", "))
		if f.Evidence == "" {
			fmt.Fprintln(w, "  --evidence DIR keeps it as a file; -o json shows both summaries")
		} else {
			fmt.Fprintf(w, "  evidence: %s; any auditor can give it to --summaries\n", f.Evidence)
		}
	}
	fmt.Fprintf(w, "summaries: %d equal to the log's, %d false, %d not checked\n", r.Equal, len(r.False), r.NotChecked)
}

// verdict returns the error that decides the exit code.
func (r *SummariesResult) verdict() error {
	switch {
	case len(r.False) > 0:
		return &exit.Error{Code: exit.Tampered, Err: fmt.Errorf("audit: does not hold: false summaries: %d", len(r.False))}
	case r.NotChecked > 0:
		return &exit.Error{
			Code: exit.Unreachable, Err: fmt.Errorf("audit: not finished: summaries of entries that the audited log lacks: %d", r.NotChecked),
			Hint: "Audit a newer copy of the ledger. If a recovery lost those entries, ask for new summaries.",
		}
	}
	return nil
}
