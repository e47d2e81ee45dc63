package messages

import (
	"cmp"
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

var update = flag.Bool("update", false, "write ../messages.md")

const header = `# Messages of custody

Every error and warning with its cause and next step; … stands for a name or a value.
'go generate ./cmd/custody/internal/messages' writes this page from the source.
`

func TestEveryMessageSaysTheNextStep(t *testing.T) {
	page := header + section(t, "Refusals by the ledger or a node", refusals()) + `
Where an item's history explains a refusal, that is told instead: "you sold it to North Gems
today at 04:17". Where no node answers, the message names the association to call.
`
	err := filepath.WalkDir("..", func(dir string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			page += section(t, filepath.ToSlash(strings.TrimLeft(dir, `./\`)), scanDir(t, dir))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	var others []message
	for part, step := range table() {
		if !strings.Contains(page, part) {
			others = append(others, message{"steps.txt", "… " + part + " …", step})
		}
	}
	page += section(t, "From the system and from libraries", others)
	if *update && !t.Failed() {
		if err := os.WriteFile("../../messages.md", []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if written, _ := os.ReadFile("../../messages.md"); string(written) != page {
		t.Error("cmd/custody/messages.md is out of date; run: go generate ./cmd/custody/internal/messages")
	}
}

func refusals() (found []message) {
	for _, reason := range words.Reasons() {
		cause, step := Split(words.Sentence(reason))
		found = append(found, message{"words", string(reason) + ": " + cause, cmp.Or(step, Step(string(reason)))})
	}
	return found
}

func scanDir(t *testing.T, dir string) []message {
	files := token.NewFileSet()
	var sources []*ast.File
	paths, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, path := range paths {
		if !strings.HasSuffix(path, "_test.go") {
			source, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			sources = append(sources, source)
		}
	}
	return scan(files, sources)
}

func section(t *testing.T, title string, found []message) string {
	cell := strings.NewReplacer("|", `\|`, "\n", " ").Replace
	var rows []string
	for _, m := range found {
		if m.step == "" {
			t.Errorf("%s: %q has no next step; add \"; what to do\" to it, or a line to steps.txt", m.place, m.cause)
		}
		rows = append(rows, "| "+cell(m.cause)+" | "+cell(m.step)+" |\n")
	}
	if slices.Sort(rows); rows == nil {
		return ""
	}
	return "\n## " + title + "\n\n| cause | next step |\n|---|---|\n" + strings.Join(slices.Compact(rows), "")
}

func TestMessageWithoutStepIsFound(t *testing.T) {
	for code, step := range map[string]string{
		`errors.New("the stone is blue")`:                           "",
		`fmt.Errorf("%s is blue; it was red", name)`:                "",
		`fmt.Errorf("%w: %s", errBlue, name)`:                       "",
		`fmt.Errorf("%s is blue; choose a red one", name)`:          "choose a red one",
		`fmt.Errorf("%q: expected " + colour, name)`:                "expected red",
		`&cli.ExitError{Err: errors.New("blue"), Hint: "Wash it."}`: "Wash it.",
	} {
		files := token.NewFileSet()
		source, err := parser.ParseFile(files, "new.go", `package p; const colour = "red"; var errBlue = errors.New("blue"); var _ = `+code, 0)
		if err != nil {
			t.Fatal(err)
		}
		if found := scan(files, []*ast.File{source}); found[len(found)-1].step != step {
			t.Errorf("%s: %q, expected the step %q", code, found, step)
		}
	}
}
