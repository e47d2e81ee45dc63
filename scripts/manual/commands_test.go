package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const (
	commandReference = "docs/reference/commands.md"
	referenceHead    = "# Commands\n\n" +
		"This page is generated from the help of the programs. To change it, edit the help, and run `make generate-commands`.\n\n" +
		"[Script the commands](../developer/scripts.md) has the exit codes, the environment and the conventions of the output.\n"
)

// limitFiles are the files with the limits of each program's commands.
var limitFiles = []string{"cmd/custody/internal/cli/limits.txt", "cmd/custodyd/limits.txt", "cmd/custody-audit/limits.txt"}

var (
	// repeatedSection matches what many pages of help have in common. The appendix has the flags once, and the
	// glossary has the words.
	repeatedSection = regexp.MustCompile(`(?m)^(Global Flags|Words):\n(  .*\n)+\n?|^  -h, --help .*\n|^Use ".*" for more information about a command\.\n`)
	emptyFlags      = regexp.MustCompile(`(?m)^Flags:\n(\n|\z)`)
	globalFlags     = regexp.MustCompile(`(?m)^Global Flags:\n(  .*\n)+`)
)

// helpPage is what a command prints with --help.
type helpPage struct{ command, text string }

// helpBelow returns the help of a command and of all the subcommands that the program offers to a shell's completion.
func (s *stage) helpBelow(command string) []helpPage {
	pages := []helpPage{{command, s.mustRun("reader", command+" --help")}}
	program, path, _ := strings.Cut(command, " ")
	if hasSubcommands := path == "" || strings.Contains(pages[0].text, command+" [command]"); !hasSubcommands {
		return pages
	}
	for line := range strings.Lines(s.mustRun("reader", fmt.Sprintf(`%s __complete %s ""`, program, path))) {
		name, _, isDescribed := strings.Cut(line, "\t")
		isOurs := name != "help" && name != "completion"
		if isDescribed && isOurs && !strings.HasPrefix(name, "-") {
			pages = append(pages, s.helpBelow(command+" "+name)...)
		}
	}
	return pages
}

func TestCommandReference(t *testing.T) {
	suitetest.NeedLong(t)
	s := &stage{t: t, dir: t.TempDir()}
	var page strings.Builder
	page.WriteString(referenceHead)
	var all []string
	for _, program := range []string{"custody", "custodyd", "custody-audit"} {
		pages := s.helpBelow(program)
		shared := globalFlags.FindString(pages[1].text)
		fmt.Fprintf(&page, "\n## %s\n\n```text\n%s\n```\n", program, strings.TrimSpace(ownHelp(pages[0].text)+"\n\n"+shared))
		for _, help := range pages[1:] {
			fmt.Fprintf(&page, "\n### %s\n\n```text\n%s\n```\n", help.command, ownHelp(help.text))
			all = append(all, help.command)
		}
	}
	if *update {
		must(t, os.WriteFile(filepath.Join(root, commandReference), []byte(page.String()), 0o644))
	} else if readPage(t, commandReference) != page.String() {
		t.Errorf("%s is stale; run 'make generate-commands'", commandReference)
	}

	listed := s.mustRun("reader", "custody help all")
	for _, command := range all {
		if name, isCustody := strings.CutPrefix(command, "custody "); isCustody && !strings.Contains(listed, "\n  "+name+" ") {
			t.Errorf("'custody help all' lacks %q", name)
		}
	}
	for _, file := range limitFiles {
		for line := range strings.Lines(readPage(t, file)) {
			if command, isHeading := strings.CutPrefix(strings.TrimSpace(line), "== "); isHeading && !slices.Contains(all, command) {
				t.Errorf("%s has limits for %q, which is no command", file, command)
			}
		}
	}
}

// ownHelp returns a page of help without the sections that other pages have too.
func ownHelp(help string) string {
	return strings.TrimSpace(emptyFlags.ReplaceAllString(repeatedSection.ReplaceAllString(help, ""), ""))
}
