package admin

import (
	"cmp"
	"errors"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// joinComputer is 'custody join' on a business's second computer.
func joinComputer(a *cli.App, path string, f joinFlags) (err error) {
	if f.code == "" && a.Interactive() {
		f.code, err = a.Ask("The eight words that the first computer showed", "")
	}
	if f.code == "" {
		return cmp.Or(err, errors.New("this file opens with eight words from the first computer; say them with --code"))
	}
	result, err := enroll.JoinComputer(&a.Account, enroll.ComputerJoinRequest{File: path, Code: f.code, Key: f.Key})
	if err != nil {
		return err
	}
	name := ""
	if !result.Selected {
		name = " Commands here act with it after 'custody profile use " + result.Profile + "'."
	}
	return a.Say("This computer has its own key and a copy of the private book.%s\nTake %s back to the first computer, and type there:\n\n    custody computer admit %s",
		name, result.AnswerFile, words.Quote(filepath.Base(result.AnswerFile)))
}
