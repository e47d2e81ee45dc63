package layout

import (
	"fmt"
	"go/scanner"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// coreParts are the packages of the group core. A part imports only earlier ones.
var coreParts = []string{
	"core/business", "core/records", "core/lineage", "core/unrecorded", "core/syncing", "core/stock",
	"core/holding", "core/planning", "core/outbox", "core",
}

// flowsBackward reports whether an import inside the core goes against the direction of its data.
func flowsBackward(importer, imported string) bool {
	if groupOf(importer) != "core" || groupOf(imported) != "core" {
		return false
	}
	listSyncs := importer == "core/stock" && imported == "core/syncing" // only the book is between them
	return listSyncs || slices.Index(coreParts, imported) > slices.Index(coreParts, importer)
}

var commandLineLibraries = []string{"github.com/spf13/cobra", "github.com/spf13/pflag", "golang.org/x/term"}

func groupOf(name string) string {
	group, _, _ := strings.Cut(name, "/")
	return group
}

// checkClient returns the violations of a file below clientRoot.
func checkClient(f file) (bad []string) {
	name, ok := strings.CutPrefix(f.dir, clientRoot)
	if !ok {
		return nil
	}
	for _, imported := range f.imports {
		other, ours := strings.CutPrefix(imported, module+"/"+clientRoot)
		if ours && flowsBackward(name, other) {
			bad = append(bad, fmt.Sprintf("%s: imports %s, against the order of the core's parts", f, other))
		}
		if slices.Contains(commandLineLibraries, imported) && groupOf(name) != "cli" {
			bad = append(bad, fmt.Sprintf("%s: imports %s, which only cli may", f, imported))
		}
	}
	return bad
}

func TestCheckerKeepsTheOrderOfTheCore(t *testing.T) {
	for _, c := range []struct {
		dir, name, imported string
		want                int
	}{
		{"core/syncing", "a.go", "core/outbox", 1},
		{"core/stock", "a.go", "core/syncing", 1},
		{"core/outbox", "a.go", "core/planning", 0},
	} {
		f := file{dir: clientRoot + c.dir, name: c.name, imports: []string{module + "/" + clientRoot + c.imported}}
		if bad := check([]file{f}); len(bad) != c.want {
			t.Errorf("%s imports %s: complaints %q, want %d", f, c.imported, bad, c.want)
		}
	}
}

func TestOnlyShopOpensTheCore(t *testing.T) {
	suitetest.NeedLong(t)
	opens := regexp.MustCompile(`\bcore\.(Open\(|Hooks\{)`)
	for path, source := range texts(t) {
		if strings.HasSuffix(path, ".go") && filepath.ToSlash(filepath.Dir(path)) != clientRoot+"shop" && opens.MatchString(source) {
			t.Errorf("%s opens or connects the core; use package shop", path)
		}
	}
}

func TestCheckerKeepsTheCommandLineOut(t *testing.T) {
	for name, want := range map[string]int{"core": 1, "enroll": 1, "web": 1, "cli/trade": 0} {
		for _, imported := range []string{module + "/" + clientRoot + "cli", "github.com/spf13/cobra"} {
			if bad := check([]file{{dir: clientRoot + name, name: "a.go", imports: []string{imported}}}); len(bad) != want {
				t.Errorf("%s imports %s: complaints %q, want %d", name, imported, bad, want)
			}
		}
	}
}

// What a service says reaches the page too, where a flag or a command is of no use.
func TestServicesNameNoFlag(t *testing.T) {
	flagOrCommand := regexp.MustCompile(`[ '"(]--[a-z]{2}|'custody[ ']`)
	for path, source := range texts(t) {
		// Reports tell their readers how to verify them, and the style sheets of both packages have two hyphens.
		isExempt := within(path, []string{clientRoot + "cli", clientRoot + "paper/report", clientRoot + "paper/certificate"}) != ""
		if !strings.HasPrefix(path, clientRoot) || isExempt || !strings.HasSuffix(path, ".go") {
			continue
		}
		var tokens scanner.Scanner
		file := token.NewFileSet().AddFile(path, -1, len(source))
		tokens.Init(file, []byte(source), nil, 0)
		for at, kind, text := tokens.Scan(); kind != token.EOF; at, kind, text = tokens.Scan() {
			if kind == token.STRING && flagOrCommand.MatchString(text) {
				t.Errorf("%s: %.200s names a flag or a command; return a code, and add advice to package cli", file.Position(at), text)
			}
		}
	}
}
