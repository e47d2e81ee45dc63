//go:build unix

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// ownNodes returns the nodes of the self-kept ledgers in a settings folder.
func ownNodes(home string) (dirs []ownnode.Dir) {
	for _, pattern := range []string{"profiles/*/node", "sample/node"} {
		for _, name := range sure(fs.Glob(os.DirFS(home), pattern)) {
			dirs = append(dirs, ownnode.Dir(filepath.Join(home, name)))
		}
	}
	return dirs
}

func stopOwnNodes(home string) {
	for _, d := range ownNodes(home) {
		sure(0, d.Stop(context.Background()))
	}
}

// closedFor makes it seem that the records in a settings folder were last used some months ago.
func closedFor(home string, months int) {
	stopOwnNodes(home)
	sure(0, ownNodes(home)[0].NoteTime(time.Now().AddDate(0, -months, 0)))
}

// readmeCommands returns the arguments of the README's commands for a shop on its own, with the list in the
// working folder.
func readmeCommands(t *testing.T) (commands [][]string) {
	for _, match := range regexp.MustCompile(`(?m)^custody ((?:start|import|declare) .*)`).FindAllSubmatch(sure(os.ReadFile("../../README.md")), -1) {
		var args []string
		for _, arg := range regexp.MustCompile(`"[^"]*"|\S+`).FindAllString(string(match[1]), -1) {
			args = append(args, strings.TrimPrefix(strings.Trim(arg, `"`), "docs/examples/"))
		}
		commands = append(commands, args)
	}
	if len(commands) != 3 {
		t.Fatalf("the README has the commands %q, want three", commands)
	}
	commands[0] = append(commands[0], "--work-factor=4")
	return commands
}

func exampleList(name string) []byte { return sure(os.ReadFile("../../docs/examples/" + name)) }

// loneComputer runs commands without a terminal. Its goods and names are made up.
type loneComputer struct {
	t    *testing.T
	home string
}

func newLoneComputer(t *testing.T) *loneComputer {
	c := &loneComputer{t, t.TempDir()}
	c.write("passphrase", []byte(testPassphrase))
	c.write("stock.csv", exampleList("stock.csv"))
	t.Cleanup(func() { stopOwnNodes(c.home) })
	return c
}

func (c *loneComputer) path(name string) string { return filepath.Join(c.home, name) }

func (c *loneComputer) write(name string, content []byte) {
	sure(0, os.WriteFile(c.path(name), content, 0o600))
}

func (c *loneComputer) try(args ...string) (string, error) {
	env := []string{"CUSTODY_HOME=" + c.home, "CUSTODY_PASSPHRASE_FILE=passphrase"}
	output, err := newInvocation(c.t, c.home, env, args...).CombinedOutput()
	return string(output), err
}

func (c *loneComputer) run(args ...string) string {
	c.t.Helper()
	output, err := c.try(args...)
	if err != nil {
		c.t.Fatalf("custody %q: %v\n%s", args, err, output)
	}
	return output
}

func (c *loneComputer) fails(code fault.Code, args ...string) {
	c.t.Helper()
	if output, err := c.try(append(args, "-o", "json")...); err == nil || !strings.Contains(output, strconv.Quote(string(code))) {
		c.t.Fatalf("custody %q: %v, want the code %s\n%s", args, err, code, output)
	}
}

func (c *loneComputer) backup() (status backup.Status) {
	c.t.Helper()
	sure(0, json.Unmarshal([]byte(c.run("book", "status", "-o", "json")), &status))
	return status
}

func TestAloneStartsOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := newLoneComputer(t)
	wantText(t, c.run("start"), "Start:")
	c.fails(fault.Invalid, "start", "--name=Corner Shop", "--country=Atlantis")
	commands := readmeCommands(t)
	outputs := make(chan string, 2)
	for range 2 {
		go func() {
			output, _ := c.try(slices.Concat(commands[0], []string{"-o", "json"})...)
			outputs <- output
		}()
	}
	if both := <-outputs + <-outputs; strings.Count(both, string(enroll.AlreadyStarted)) != 1 || len(ownNodes(c.home)) != 1 {
		t.Fatalf("two starts at once made %v:\n%s", ownNodes(c.home), both)
	}
	c.run(commands[1]...)
	wantText(t, c.run(commands[2]...), "Botswana")
	wantText(t, c.run("--help"), "custody sell")
	for _, command := range []string{"help", "help dealers", "help problems", "show D-101", "history D-101", "status", "contact list"} {
		if output := c.run(strings.Fields(command)...); regexp.MustCompile(`member|joining|self-kept\.invalid|countersign`).MatchString(output) {
			t.Errorf("custody %s speaks of members:\n%s", command, output)
		}
	}
	for flag, want := range map[string]bool{"--output=text": false, "--details": true, "--ids": true} {
		if output := c.run("show", "D-101", flag); strings.Contains(output, "last entry") != want {
			t.Errorf("show %s: want entries: %v\n%s", flag, want, output)
		}
	}
	wantText(t, c.run("show", "D-101", "--final"), "natural diamond, 1.01 ct")
	if mode := sure(os.Stat(string(ownNodes(c.home)[0]))).Mode().Perm(); mode != 0o700 {
		t.Errorf("the node's folder has the mode %v", mode)
	}
	c.fails(enroll.OneComputer, "computer", "invite", "Desk", "desk.invitation")

	closedFor(c.home, 12)
	c.fails(account.ClockJumped, "sell", "D-101")
	c.fails(fault.Invalid, "start", "--today", time.Now().AddDate(-1, 0, 0).Format(time.DateOnly))
	c.run("start", "--today", time.Now().Format(time.DateOnly))
	sure(0, errors.Join(os.RemoveAll(c.path("logins")), os.Remove(c.path("passphrase"))))
	wantText(t, c.run("list"), "D-101")

	c.write("passphrase", []byte("another made-up passphrase"))
	c.run("recover", "recovery-corner-shop.txt", "--work-factor=4")
	c.run("sell", "D-101")
}

func TestAloneBackup(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	old := newLoneComputer(t)
	for _, args := range readmeCommands(t)[:2] {
		old.run(args...)
	}
	wantText(t, old.run("inbox"), "book backup FOLDER")
	drive := t.TempDir()
	old.run("book", "backup", drive)
	old.write("invoice.txt", []byte("A made-up invoice."))
	old.run("bought", "D-102", "--supplier=Example Makers", "--file=invoice.txt")
	file := old.backup().File
	earlier := sure(os.ReadFile(file))

	sure(0, os.Rename(drive, drive+"-unplugged"))
	old.run("sell", "D-101", "--to=Customer A")
	if status := old.backup(); status.Problem == "" || !status.Unsent {
		t.Errorf("without the drive: %+v", status)
	}
	wantText(t, old.run("inbox"), drive)
	sure(0, os.Rename(drive+"-unplugged", drive))
	old.run("list")
	if status := old.backup(); status.Problem != "" || status.Unsent || status.File != file {
		t.Errorf("with the drive: %+v", status)
	}
	wantText(t, old.run("inbox"), "Your backup works again")
	latest := sure(os.ReadFile(file))

	c := newLoneComputer(t)
	sheet := old.path("recovery-corner-shop.txt")
	c.write("earlier", earlier)
	c.write("cut", latest[:len(latest)-1])
	c.write("other-sheet", []byte(enroll.EncodePaperKey(sure(sign.GenerateKey(rand.Reader)))))
	c.fails(fault.Missing, "recover", sheet)
	c.fails(backup.Damaged, "recover", sheet, "--backup=cut")
	c.fails(backup.WrongSheet, "recover", "other-sheet", "--backup", file)
	c.run("recover", sheet, "--backup=earlier", "--work-factor=4")
	wantText(t, c.run("files", "D-102"), "invoice.txt")
	c.fails(backup.Newer, "book", "backup", drive)
	c.run("label", "D-103", "--name=Renamed")
	second := c.backup()
	if second.Newer != file || !bytes.Equal(sure(os.ReadFile(file)), latest) {
		t.Errorf("an older copy replaced the newer backup, or does not name it: %+v", second)
	}

	c.run("recover", sheet, "--backup", file, "--work-factor=4")
	wantText(t, c.run("sales"), "Customer A")
	wantText(t, c.run("list", "--profile=corner-shop"), "D-101") // what was here is kept
}
