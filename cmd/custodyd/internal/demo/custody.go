package demo

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// custody runs the program custody in the demo's folder, as somebody at a
// keyboard would, and fails unless it exits with a status.
func (p *play) custody(ctx context.Context, status int, arguments ...string) *story.Output {
	return p.run(ctx, ".", p.environment(), status, arguments...)
}

// asAuditor runs a command with the auditor's key, which reads every entry.
func (p *play) asAuditor(ctx context.Context, arguments ...string) *story.Output {
	return p.custody(ctx, 0, append(arguments, "--key", auditorKey)...)
}

// run runs the program custody in a folder of the demo, with an environment.
func (p *play) run(ctx context.Context, folder string, environment []string, status int, arguments ...string) *story.Output {
	return p.runProgram(ctx, p.options.Custody, folder, environment, status, arguments...)
}

func (p *play) runProgram(ctx context.Context, program, folder string, environment []string, status int, arguments ...string) *story.Output {
	var printed, warned bytes.Buffer
	command := exec.CommandContext(ctx, program, arguments...)
	command.Dir = p.path(folder)
	command.Env = append(inherited(), environment...)
	command.Stdout, command.Stderr = &printed, &printed
	if slices.Contains(arguments, "json") { // its warnings are not JSON
		command.Stderr = &warned
	}
	err := command.Run()
	output := &story.Output{
		Command: strings.TrimSuffix(filepath.Base(program), ".exe") + " " + commandLine(arguments...),
		Text:    strings.TrimSpace(printed.String()),
		Status:  command.ProcessState.ExitCode(),
	}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		failf("%s: %w", output.Command, err)
	}
	if output.Status != status {
		failf("%s: exit status %d, expected %d:\n%s%s", output.Command, output.Status, status, &warned, output.Text)
	}
	return output
}

// inherited returns the environment without the settings that would point custody at the user's own business.
func inherited() []string {
	return slices.DeleteFunc(os.Environ(), func(setting string) bool { return strings.HasPrefix(setting, "CUSTODY_") })
}

// environment says to the program custody which ledger is meant and where the
// passphrase of the demo's keys lies.
func (p *play) environment() []string {
	return []string{
		p.home(homeDir),
		"CUSTODY_GENESIS=" + genesisPath,
		keyfile.PassphraseFileVariable + "=" + passphraseFile,
	}
}

// home keeps custody away from the profiles and logins of whoever runs the demo.
func (p *play) home(folder string) string { return "CUSTODY_HOME=" + p.path(folder) }
