package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Interactive tells whether a person is there to answer.
func (a *App) Interactive() bool {
	file, ok := a.In.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Ask asks a person for one line. An empty one is otherwise, which the question shows. Ctrl-C
// ends it; nothing may be asked after it has failed.
func (a *App) Ask(question, otherwise string) (string, error) {
	return a.AskUntil(a.Context(), question, otherwise)
}

// AskUntil is Ask that ends with ctx.
func (a *App) AskUntil(ctx context.Context, question, otherwise string) (string, error) {
	if otherwise != "" {
		question += " [" + otherwise + "]"
	}
	fmt.Fprintf(a.Err, "%s: ", question)
	answer, err := until(ctx, func() ([]byte, error) { return bufio.NewReader(a.In).ReadBytes('\n') })
	if err != nil {
		fmt.Fprintln(a.Err)
		return "", fmt.Errorf("no answer (%w); run the command again when you are ready", err)
	}
	return cmp.Or(strings.TrimSpace(string(answer)), otherwise), nil
}

// until leaves a read behind when ctx ends: one from a terminal cannot be cancelled.
func until(ctx context.Context, read func() ([]byte, error)) ([]byte, error) {
	var answer []byte
	answered := make(chan error, 1)
	go func() {
		var err error
		answer, err = read()
		answered <- err
	}()
	select {
	case err := <-answered:
		return answer, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// TerminalPrompt is keyfile.TerminalPrompt that ends with ctx, and turns the echo on again.
func TerminalPrompt(ctx context.Context) keyfile.Prompt {
	return func(question string) ([]byte, error) {
		terminal := int(os.Stdin.Fd())
		if state, err := term.GetState(terminal); err == nil {
			defer term.Restore(terminal, state)
		}
		answer, err := until(ctx, func() ([]byte, error) { return keyfile.TerminalPrompt(question) })
		if ctx.Err() != nil {
			fmt.Fprintln(os.Stderr)
		}
		return answer, err
	}
}

// Agrees asks until a person says yes or no.
func (a *App) Agrees(ctx context.Context, question string) (bool, error) {
	for {
		answer, err := a.AskUntil(ctx, question+" (yes or no)", "no")
		switch strings.ToLower(answer) {
		case "y", "yes":
			return true, nil
		case "n", "no", "":
			return false, err
		}
	}
}

// Confirm fails unless a person says yes.
func (a *App) Confirm(question string) error {
	if !a.Interactive() {
		return errors.New("nobody is there to confirm; say --yes once you have read what it signs")
	}
	if yes, err := a.Agrees(a.Context(), question); !yes {
		return cmp.Or(err, errors.New("not confirmed, so nothing was signed or sent; run the command again if you change your mind"))
	}
	return nil
}
