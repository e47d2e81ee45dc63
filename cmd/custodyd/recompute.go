package main

import (
	"context"
	"encoding/gob"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/summaries"
)

// recomputeCommand is what an audit with --summaries starts; see contract.RecomputeInput.
func recomputeCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "recompute",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return recompute(cmd.Context(), gob.NewDecoder(cmd.InOrStdin()), gob.NewEncoder(cmd.OutOrStdout()))
		},
	}
}

func recompute(ctx context.Context, in *gob.Decoder, out *gob.Encoder) error {
	var input contract.RecomputeInput
	if err := in.Decode(&input); err != nil {
		return err
	}
	log, err := summaries.NewCopy(input.Genesis)
	for err == nil && len(input.Heads) == 0 {
		input = contract.RecomputeInput{} // the log keeps the entries
		if err = in.Decode(&input); err == nil {
			err = log.Append(input.Entries...)
		}
	}
	if err != nil {
		return err
	}
	results, err := log.Recompute(ctx, input.Heads)
	if err != nil {
		return err
	}
	return out.Encode(results)
}
