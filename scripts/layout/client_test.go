package layout

import (
	"fmt"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const clientRoot = "cmd/custody/internal/"

// clientLayers is the import order below clientRoot. A package imports only later layers.
var clientLayers = [][]string{
	{"agreement", "shoptest/features"},
	{"cli/trade", "cli/admin", "cli/audit"},
	{"cli"},
	{"web"},
	{"web/shop", "web/association"},
	{"web/site"},
	{"office", "shoplives"},
	{"enroll"},
	{"businesstest"},
	{"business"},
	{"intake", "received", "carry", "stocktake", "till", "oversight", "papers", "undo"},
	{"supplier", "registry", "recovery"},
	{"documents", "shipping"},
	{"screening", "retail"},
	{"workshop", "delivery"},
	{"dealer"},
	{"declaration"},
	{"importer", "proof", "restate", "shopbackup", "shopdata", "watchlist"},
	{"account", "declaration/released"},
	{"booksync"},
	{"book", "mail"},
	{"keylog", "grid"},
	{"builtinrules", "stocklist", "inquiry", "sanctions", "orderfile"},
	{"format", "platform"},
	{"money"},
	{"parse"},
	{"sheet", "tag", "words"},
	{"fault", "lazyregexp", "meter", "wire"},
}

var commandLineLibraries = []string{"github.com/spf13/cobra", "github.com/spf13/pflag", "golang.org/x/term"}

func clientLayer(name string) int {
	return slices.IndexFunc(clientLayers, func(layer []string) bool { return slices.Contains(layer, name) })
}

// isBusiness reports whether a package is the core, a feature, or joins them. Their tests run a whole business.
func isBusiness(name string) bool {
	return clientLayer("businesstest") <= clientLayer(name) && clientLayer(name) <= clientLayer("dealer")
}

// checkClient returns the violations of a file below clientRoot.
func checkClient(f file) (bad []string) {
	name, ok := strings.CutPrefix(f.dir, clientRoot)
	if !ok {
		return nil
	}
	if clientLayer(name) < 0 {
		return []string{fmt.Sprintf("%s: has no layer in scripts/layout", f.dir)}
	}
	for _, imported := range f.imports {
		other, ours := strings.CutPrefix(imported, module+"/"+clientRoot)
		testsBusiness := f.isTest() && isBusiness(name) && isBusiness(other)
		if ours && other != name && !testsBusiness && clientLayer(other) <= clientLayer(name) {
			bad = append(bad, fmt.Sprintf("%s: imports %s, which is not in a later layer", f, other))
		}
		if slices.Contains(commandLineLibraries, imported) && !below(name, "cli") {
			bad = append(bad, fmt.Sprintf("%s: imports %s, which only cli may", f, imported))
		}
	}
	return bad
}

func TestCheckerKeepsFeaturesOutOfTheCore(t *testing.T) {
	for _, feature := range slices.Concat(clientLayers[clientLayer("business"):clientLayer("dealer")]...) {
		for _, c := range []struct {
			dir, name, imported string
			want                int
		}{
			{"dealer", "a.go", feature, 1},
			{"dealer", "a_test.go", feature, 0},
			{"book", "a_test.go", feature, 1},
			{feature, "a.go", "dealer", 0},
		} {
			f := file{dir: clientRoot + c.dir, name: c.name, imports: []string{module + "/" + clientRoot + c.imported}}
			if bad := check([]file{f}); len(bad) != c.want {
				t.Errorf("%s imports %s: complaints %q, want %d", f, c.imported, bad, c.want)
			}
		}
	}
}

func TestOnlyBusinessOpensTheCore(t *testing.T) {
	opens := regexp.MustCompile(`\bdealer\.(Open\(|Hooks\{)`)
	for path, source := range texts(t) {
		if strings.HasSuffix(path, ".go") && !below(path, clientRoot+"business") && opens.MatchString(source) {
			t.Errorf("%s opens or connects the core; use package business", path)
		}
	}
}

func TestCheckerKeepsTheCommandLineOut(t *testing.T) {
	for name, want := range map[string]int{"dealer": 1, "enroll": 1, "web": 1, "unlisted": 1, "cli/trade": 0} {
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
		if !strings.HasPrefix(path, clientRoot) || below(path, clientRoot+"cli") || !strings.HasSuffix(path, ".go") {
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
