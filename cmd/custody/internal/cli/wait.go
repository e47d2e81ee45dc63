package cli

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
)

// waitFlag is the value of --wait. It is empty by default.
type waitFlag string

const (
	waitCommitted waitFlag = "committed"
	waitFinal     waitFlag = "final"
)

func (f *waitFlag) String() string { return string(*f) }

func (f *waitFlag) Set(text string) error {
	if *f = waitFlag(text); *f != waitCommitted && *f != waitFinal {
		return fmt.Errorf("%q: expected committed or final", text)
	}
	return nil
}

func (*waitFlag) Type() string { return "word" }

// Waits adds --wait.
func (a *App) Waits(cmd *cobra.Command, help string) {
	cmd.Flags().Var(&a.wait, "wait", help)
	complete(cmd, "wait", string(waitCommitted), string(waitFinal))
}

// WaitsFinal reports whether the command line has --wait final.
func (a *App) WaitsFinal() bool { return a.wait == waitFinal }

// limitWait applies --wait to the command's request.
func (a *App) limitWait() {
	switch a.wait {
	case waitCommitted:
		a.request.SetLimit(0)
	case waitFinal:
		a.request.SetLimit(a.Timeout)
	}
}

// awaitWrites waits as --wait says for what the command has recorded, and completes the results that describe those
// writes. It returns nil if the command has recorded nothing.
func (a *App) awaitWrites() *finality.Verdict {
	v := a.request.Await(a.Context())
	if v == nil {
		return nil
	}
	for _, w := range a.written {
		w.conclude(v)
	}
	if warning := business.NotFinalWarning(v); warning != nil && a.wait == "" && len(a.written) > 0 {
		last := a.written[len(a.written)-1]
		last.Warnings = append(last.Warnings, warning.Coded())
	}
	a.written = nil
	return v
}

// notFinalError returns the error of a command that must not succeed unless its writes are final, or else nil.
func (a *App) notFinalError(v *finality.Verdict) error {
	switch {
	case v == nil || v.Degree == finality.Final || a.wait == waitCommitted:
		return nil
	case a.wait == waitFinal:
		return cmp.Or(v.Contradiction, a.notFinal(v.Receipt.Event, v.Degree == finality.NotWitnessed))
	case !v.IsAcceptance || v.Contradiction != nil:
		return business.NotFinalError(v)
	}
	// The hint does not say to repeat the command, because a line's number may name another offer by then.
	hint := fmt.Sprintf("'custody receipt %s --wait final' goes on waiting. If that lasts, ask your association.", v.Receipt.Event)
	return &ExitError{Code: ExitUnknown, Err: business.NotFinalError(v), Hint: hint}
}

// concludeWrites ends a command whose work is done: with an error or a warning, if its writes are not final.
func (a *App) concludeWrites() error {
	v := a.awaitWrites()
	if err := a.notFinalError(v); err != nil {
		return err
	}
	isInResult := a.Output == "json" // a script may read its JSON together with standard error
	if warning := business.NotFinalWarning(v); warning != nil && a.wait == "" && !isInResult {
		a.Warn(errors.New(warning.Message))
	}
	return nil
}
