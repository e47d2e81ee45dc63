package agreement

import (
	"encoding/csv"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var update = flag.Bool("update", false, "rewrite the files in testdata/golden")

// TestGoldenOutputs plays testdata/shop.txt, and compares all that the product says with the files in testdata/golden.
// The files record behavior, right or wrong. After an intended change, run the test with -update and review the diff.
func TestGoldenOutputs(t *testing.T) {
	suitetest.NeedLong(t)
	// Papers word a story of two days differently, so the story is played again if midnight passes.
	firstDay := time.Now().YearDay()
	transcripts := playShop(t)
	if time.Now().YearDay() != firstDay {
		transcripts = playShop(t)
	}
	for _, name := range slices.Sorted(maps.Keys(transcripts)) {
		path, got := filepath.Join("testdata", "golden", name+".txt"), transcripts[name]
		if *update {
			must(0, os.WriteFile(path, []byte(got), 0o644))
		} else if want := read(path); got != want {
			t.Errorf("if this change is intended, run with -update:\n%s", diff.Diff(path, []byte(want), "now", []byte(got)))
		}
	}
}

// playShop plays testdata/shop.txt on a new ledger, and returns the transcript of each section by the section's name.
func playShop(t *testing.T) map[string]string {
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "holder": w.holder, "prospect": w.prospect})
	transcripts := map[string]string{}
	for _, section := range strings.Split(read("testdata", "shop.txt"), "\n== ")[1:] {
		name, script, _ := strings.Cut(section, "\n")
		transcripts[name] = "# Made-up data, recorded by TestGoldenOutputs.\n"
		for line := range strings.Lines(script) {
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
				try(t, line, func() { transcripts[name] += p.play(line) })
			}
		}
	}
	return transcripts
}

// player runs the lines of a script. The head of testdata/shop.txt describes their syntax.
type player struct {
	*company  // the one that runs the next line
	t         *testing.T
	companies map[string]*company
	itemIDs   map[string]string // by the owner's stock number
	apis      map[*company]func(path string) string
}

func newPlayer(t *testing.T, companies map[string]*company) *player {
	return &player{
		t:         t,
		company:   companies["owner"],
		companies: companies,
		itemIDs:   map[string]string{},
		apis:      map[*company]func(string) string{},
	}
}

// play runs one line, and returns its transcript.
func (p *player) play(line string) (transcript string) {
	switch verb, rest, _ := strings.Cut(line, " "); verb {
	case "each":
		values, template, _ := strings.Cut(rest, " ")
		for value := range strings.SplitSeq(values, ",") {
			transcript += p.play(strings.ReplaceAll(template, "%", value))
		}
		return transcript
	case "both":
		return p.play(rest) + p.play(rest+" -o json")
	default:
		return "\n$ " + line + "\n" + p.output(line)
	}
}

// output runs a line that repeats nothing, and returns what the product says, normalized.
func (p *player) output(line string) string {
	switch verb, rest, _ := strings.Cut(line, " "); verb {
	case "as":
		p.company = p.companies[rest]
		return ""
	case "page":
		if p.site == "" {
			p.openPage(p.t)
		}
		return p.normalize(visibleText(p.page(p.expand(rest, "")), "main"))
	case "api":
		if p.apis[p.company] == nil {
			p.apis[p.company] = p.openAPI(p.t, "read,prices")
		}
		answer := p.apis[p.company](p.expand(rest, ""))
		if isList := !strings.Contains(rest, "/"); isList {
			answer = sortLists(answer)
		}
		return p.normalize(answer)
	case "!":
		return p.command(rest, true)
	default:
		return p.command(line, false)
	}
}

// command returns what a command line prints, followed by the files that it writes.
func (p *player) command(line string, mayFail bool) string {
	folder := p.path("")
	must(0, os.Mkdir(folder, 0o700))
	splitter := csv.NewReader(strings.NewReader(line))
	splitter.Comma = ' '
	args := must(splitter.Read())
	for i, arg := range args {
		args[i] = p.expand(arg, folder)
	}

	r := p.run(args...)
	if r.code != 0 && !mayFail {
		panic(fmt.Sprintf("exit code %d: %s", r.code, r.stderr))
	}
	text := p.normalize(r.stdout)
	if r.stderr != "" {
		text += "-- standard error\n" + p.normalize(r.stderr)
	}
	if r.code != 0 {
		text += fmt.Sprintln("-- exit code", r.code)
	}
	must(0, filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			text += p.normalize("-- file "+entry.Name()) + p.normalize(fileText(path))
		}
		return err
	}))
	return text
}

var placeholder = regexp.MustCompile(`\{[^}]+\}`)

// expand replaces the placeholders in one argument. {out} becomes a path in outFolder.
func (p *player) expand(arg, outFolder string) string {
	return placeholder.ReplaceAllStringFunc(arg, func(match string) string {
		switch name := strings.Trim(match, "{}"); {
		case name == "out":
			return filepath.Join(outFolder, "out")
		case name == "site":
			return "http://" + p.net.Nodes()[0].HTTPAddress
		case name == "letter":
			path := filepath.Join(p.t.TempDir(), "letter.txt")
			must(0, os.WriteFile(path, []byte("Made-up letter "+p.unique()), 0o600))
			return path
		case p.companies[name] != nil:
			return p.companies[name].dealer.Party().String()
		default:
			if p.itemIDs[name] == "" {
				p.itemIDs[name] = decode[struct{ Item string }](p.companies["owner"].json("show", name)).Item
			}
			return p.itemIDs[name]
		}
	})
}
