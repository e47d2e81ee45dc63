package auditor

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// JudgeEvidence verifies evidence of misbehavior.
func JudgeEvidence(e *evidence.Evidence, trust anchor.Trust) (*EvidenceResult, error) {
	with, err := trust.Evidence()
	if err != nil {
		return nil, err
	}
	v, err := e.Verify(with)
	if err != nil {
		return nil, err
	}
	return &EvidenceResult{
		Kind: "evidence", Evidence: string(v.Kind), Convicted: newAccused(v.Convicted), Answerable: newAccused(v.Answerable),
		Proves: v.Proves, NotShown: v.DoesNotProve,
	}, nil
}

// EvidenceResult says whom a piece of evidence convicts.
type EvidenceResult struct {
	Kind       string    `json:"kind"`
	Evidence   string    `json:"evidence"`
	Convicted  []Accused `json:"convicted"`
	Answerable []Accused `json:"answerable,omitempty"`
	Proves     []string  `json:"proves"`
	NotShown   []string  `json:"does_not_prove"`
	File       string    `json:"evidence_file,omitempty"` // where it was just written
}

// Accused is a node or a party that evidence names.
type Accused struct {
	Name        string   `json:"name"`
	Association string   `json:"association,omitempty"`
	Keys        []string `json:"keys"`
}

func newAccused(from []evidence.Accused) []Accused {
	var to []Accused
	for _, a := range from {
		to = append(to, Accused{a.Name, a.Association, a.Keys})
	}
	return to
}

// Text prints the result for a person.
func (r *EvidenceResult) Text(w io.Writer) {
	fmt.Fprintf(w, "The evidence holds: %s.\n", r.Evidence)
	for _, a := range r.Convicted {
		fmt.Fprintf(w, "  convicted      %s\n", a.Name)
	}
	for _, a := range r.Answerable {
		fmt.Fprintf(w, "  has to explain %s\n", a.Name)
	}
	if r.File != "" {
		fmt.Fprintf(w, "  saved in       %s\n", r.File)
	}
	WriteVerdict(w, r.Proves, r.NotShown)
}

// WriteVerdict prints what a verified file proves, and what it does not prove.
func WriteVerdict(w io.Writer, proves, notShown []string) {
	fmt.Fprintln(w, "\nThis proves")
	for _, s := range proves {
		fmt.Fprintf(w, "  %s\n", s)
	}
	fmt.Fprintln(w, "\nThis does not prove")
	for _, s := range notShown {
		fmt.Fprintf(w, "  %s\n", s)
	}
}

// KeepEvidence writes a file into a folder, unless one about the same fact is
// there, and gives its path.
func KeepEvidence(folder string, e *evidence.Evidence) (string, error) {
	b, err := e.Encode()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", fmt.Errorf("keep evidence: %w", err)
	}
	path := filepath.Join(folder, e.Name())
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	if err := keyfile.WriteNew(path, b, 0o600); err != nil {
		return "", fmt.Errorf("keep evidence: %w", err)
	}
	return path, nil
}
