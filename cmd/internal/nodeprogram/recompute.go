package nodeprogram

import (
	"bytes"
	"cmp"
	"context"
	"encoding/gob"
	"fmt"
	"os/exec"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
)

// Recomputer is a custodyd that computes summaries from the entries that an audit has verified.
type Recomputer struct {
	run            *exec.Cmd
	in             *gob.Encoder
	output, stderr bytes.Buffer
	err            error // the first one
}

// StartRecomputer starts one for a genesis file. It ends with Finish or with ctx.
func StartRecomputer(ctx context.Context, genesis []byte) (*Recomputer, error) {
	run, err := command(ctx, "recompute")
	if err != nil {
		return nil, fmt.Errorf("--summaries: %w", err)
	}
	input, err := run.StdinPipe()
	if err != nil {
		return nil, err
	}
	r := &Recomputer{run: run, in: gob.NewEncoder(input)}
	run.Stdout = &r.output
	run.Stderr = &r.stderr
	if err := run.Start(); err != nil {
		return nil, err
	}
	r.send(contract.RecomputeInput{Genesis: genesis})
	return r, nil
}

func (r *Recomputer) send(input contract.RecomputeInput) {
	if r.err == nil {
		r.err = r.in.Encode(input)
	}
}

// Feed passes on the next verified entries. Finish reports any error.
func (r *Recomputer) Feed(block rules.Block) {
	var input contract.RecomputeInput
	for _, e := range block.Entries {
		input.Entries = append(input.Entries, e.Bytes)
	}
	r.send(input)
}

// Finish returns the summary for each head.
func (r *Recomputer) Finish(heads []signed.Head) (results []contract.Recomputed, err error) {
	if len(heads) == 0 {
		return nil, nil
	}
	r.send(contract.RecomputeInput{Heads: heads})
	if err = cmp.Or(r.run.Wait(), r.err); err == nil {
		err = gob.NewDecoder(&r.output).Decode(&results)
	}
	if err != nil {
		return nil, fmt.Errorf("custodyd did not compute the summaries (%w: %s); check that it is of the same release as this program",
			err, bytes.TrimSpace(r.stderr.Bytes()))
	}
	return results, nil
}
