package audit

import (
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger/evidence"
)

func verifyEvidence(file []byte, trust proof.Trust) (cli.Result, error) {
	e, err := evidence.Parse(file)
	if err != nil {
		return nil, err
	}
	return judgeEvidence(e, trust)
}

func judgeEvidence(e *evidence.Evidence, trust proof.Trust) (*evidenceResult, error) {
	with, err := trust.Evidence()
	if err != nil {
		return nil, err
	}
	v, err := e.Verify(with)
	if err != nil {
		return nil, err
	}
	return &evidenceResult{
		Kind: "evidence", Evidence: string(v.Kind), Convicted: newAccused(v.Convicted), Answerable: newAccused(v.Answerable),
		Proves: v.Proves, NotShown: v.DoesNotProve,
	}, nil
}

type evidenceResult struct {
	Kind       string    `json:"kind"`
	Evidence   string    `json:"evidence"`
	Convicted  []accused `json:"convicted"`
	Answerable []accused `json:"answerable,omitempty"`
	Proves     []string  `json:"proves"`
	NotShown   []string  `json:"does_not_prove"`
	File       string    `json:"evidence_file,omitempty"` // where it was just written
}

type accused struct {
	Name        string   `json:"name"`
	Association string   `json:"association,omitempty"`
	Keys        []string `json:"keys"`
}

func newAccused(from []evidence.Accused) []accused {
	var to []accused
	for _, a := range from {
		to = append(to, accused{a.Name, a.Association, a.Keys})
	}
	return to
}

func (r *evidenceResult) Text(w io.Writer) {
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
	writeVerdict(w, r.Proves, r.NotShown)
}
