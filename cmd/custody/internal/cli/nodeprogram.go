package cli

import (
	"context"
	"os/exec"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

// This file starts custodyd for the work that needs a node's code, so that the
// program which every shop downloads does not carry it.

// command prepares a run of the custodyd beside this program, or else of the one on PATH.
func command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	path, err := account.NodeProgram()
	if err != nil {
		return nil, err
	}
	return exec.CommandContext(ctx, path, args...), nil
}
