// Package nodeprogram starts custodyd for the work that needs a node's code, such as reading its database. So neither
// custody nor custody-audit has to link that code.
package nodeprogram

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
)

// Path returns the path of the custodyd beside this program, or else of the one on PATH.
func Path() (string, error) {
	path, err := os.Executable()
	if err == nil {
		path, err = exec.LookPath(filepath.Join(filepath.Dir(path), "custodyd"))
	}
	if err != nil {
		path, err = exec.LookPath("custodyd")
	}
	if err != nil {
		return "", errors.New("this needs the program custodyd, which is missing; install it in the same folder as this program")
	}
	return path, nil
}

// command prepares a run of custodyd.
func command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	path, err := Path()
	if err != nil {
		return nil, err
	}
	return exec.CommandContext(ctx, path, args...), nil
}
