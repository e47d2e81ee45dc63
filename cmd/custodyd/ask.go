package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// asker puts a question to a person and returns the answer in lower case. It is nil without a terminal.
type asker func(question string) (string, error)

func terminalAsker(command *cobra.Command) asker {
	if !term.IsTerminal(int(os.Stdin.Fd())) || !term.IsTerminal(int(os.Stderr.Fd())) {
		return nil
	}
	lines := bufio.NewReader(os.Stdin)
	return func(question string) (string, error) {
		command.PrintErr(question, " ")
		type answer struct {
			line string
			err  error
		}
		answered := make(chan answer, 1)
		go func() {
			line, err := lines.ReadString('\n')
			answered <- answer{line, err}
		}()
		select {
		case a := <-answered:
			if a.err != nil {
				return "", fmt.Errorf("no answer, so nothing was changed: %w", a.err)
			}
			return strings.ToLower(strings.TrimSpace(a.line)), nil
		case <-command.Context().Done():
			return "", command.Context().Err()
		}
	}
}
