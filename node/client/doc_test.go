package client_test

import (
	"go/ast"
	"go/doc"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// readDocumentation returns the documentation of the package in a folder, and the text of each of its comments.
func readDocumentation(t *testing.T, dir string) (*doc.Package, []string) {
	t.Helper()
	fileSet := token.NewFileSet()
	var files []*ast.File
	var comments []string
	for _, name := range must(filepath.Glob(filepath.Join(dir, "*.go"))) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file := must(parser.ParseFile(fileSet, name, nil, parser.ParseComments))
		files = append(files, file)
		for _, group := range file.Comments {
			comments = append(comments, group.Text())
		}
	}
	return must(doc.NewFromFiles(fileSet, files, dir)), comments
}

// spansOf returns the pieces of text in paragraphs and lists. It leaves out code and headings.
func spansOf(blocks []comment.Block) (spans []comment.Text) {
	for _, block := range blocks {
		switch block := block.(type) {
		case *comment.Paragraph:
			spans = append(spans, block.Text...)
		case *comment.List:
			for _, item := range block.Items {
				spans = append(spans, spansOf(item.Content)...)
			}
		}
	}
	return spans
}

func TestDocLinksResolve(t *testing.T) {
	const module = "github.com/custodyledger/custodyledger/"
	bracketedName := regexp.MustCompile(`\[\*?[A-Za-z][\w.]*\]`)
	imported := map[string]*comment.Parser{}
	for _, dir := range []string{".", "../keyfile"} {
		documentation, comments := readDocumentation(t, dir)
		linkParser := documentation.Parser()
		for _, text := range comments {
			for _, span := range spansOf(linkParser.Parse(text).Content) {
				switch span := span.(type) {
				case comment.Plain: // the parser leaves a link to an unknown name as text
					for _, name := range bracketedName.FindAllString(string(span), -1) {
						t.Errorf("%s: %s is not a link to anything", dir, name)
					}
				case *comment.DocLink: // the parser does not look into other packages
					path, isOurs := strings.CutPrefix(span.ImportPath, module)
					if !isOurs || span.Name == "" {
						continue
					}
					if imported[path] == nil {
						other, _ := readDocumentation(t, filepath.Join("../..", path))
						imported[path] = other.Parser()
					}
					if !imported[path].LookupSym(span.Recv, span.Name) {
						t.Errorf("%s: a link names %s %s, which package %s lacks", dir, span.Recv, span.Name, path)
					}
				}
			}
		}
	}
}

func TestOverviewGroupsEveryMethod(t *testing.T) {
	documentation, _ := readDocumentation(t, ".")
	_, groups, _ := strings.Cut(documentation.Doc, "# All calls by task")
	var grouped []string
	for _, span := range spansOf(documentation.Parser().Parse(groups).Content) {
		if link, ok := span.(*comment.DocLink); ok {
			grouped = append(grouped, link.Recv+"."+link.Name)
		}
	}
	for _, name := range []string{"Client", "Dealer", "Author"} {
		at := slices.IndexFunc(documentation.Types, func(found *doc.Type) bool { return found.Name == name })
		for _, method := range documentation.Types[at].Methods {
			if !slices.Contains(grouped, name+"."+method.Name) {
				t.Errorf("doc.go lacks [%s.%s] under \"All calls by task\"", name, method.Name)
			}
		}
	}
}
