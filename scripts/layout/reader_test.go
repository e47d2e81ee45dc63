package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

// The reader of stock lists grows with every odd list, so it has limits that other packages do without.
const (
	readerRoot       = clientRoot + "files/stocklist"
	readerMethodsMax = 60
	unnamedTermsMax  = 3
)

// readerImports has, for each package of the reader, those that it may import. No step sees a later one, and neither
// proposing nor raising doubts can assemble goods.
var readerImports = map[string]string{
	"terms":     "",
	"dialog":    "terms",
	"readout":   "terms dialog",
	"table":     "terms dialog readout",
	"propose":   "terms dialog readout table",
	"cells":     "terms dialog readout table",
	"draft":     "terms dialog readout table cells",
	"assemble":  "terms dialog readout table cells draft",
	"doubt":     "terms dialog readout table cells draft",
	"recheck":   "terms dialog readout table draft",
	"stocklist": "terms dialog readout table propose cells draft assemble doubt recheck",
}

func parseReader(t *testing.T) (*token.FileSet, []*ast.File) {
	t.Helper()
	positions := token.NewFileSet()
	var files []*ast.File
	for name, source := range texts(t) {
		if !below(name, readerRoot) || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		t.Fatal("no Go file is below ", readerRoot)
	}
	return positions, files
}

func TestReaderFlowsOneWay(t *testing.T) {
	t.Parallel()
	positions, files := parseReader(t)
	for _, file := range files {
		for _, spec := range file.Imports {
			imported := strings.Trim(spec.Path.Value, `"`)
			isAllowed := slices.Contains(strings.Fields(readerImports[file.Name.Name]), path.Base(imported))
			if below(imported, module+"/"+readerRoot) && !isAllowed {
				t.Errorf("%s: imports %s, against the order of the reader's steps", positions.Position(spec.Pos()), path.Base(imported))
			}
		}
	}
}

// TestReaderTypesHaveOneJob counts the methods that each type declares.
func TestReaderTypesHaveOneJob(t *testing.T) {
	t.Parallel()
	_, files := parseReader(t)
	counts := map[string]int{}
	for _, file := range files {
		for _, declaration := range file.Decls {
			if method, ok := declaration.(*ast.FuncDecl); ok && method.Recv != nil {
				counts[file.Name.Name+"."+readerTypeName(method.Recv.List[0].Type)]++
			}
		}
	}
	t.Log(counts)
	for name, count := range counts {
		if count > readerMethodsMax {
			t.Errorf("%s has %d methods, and may have %d; give one of its jobs a type of its own", name, count, readerMethodsMax)
		}
	}
}

func readerTypeName(receiver ast.Expr) string {
	switch e := receiver.(type) {
	case *ast.StarExpr:
		return readerTypeName(e.X)
	case *ast.IndexExpr:
		return readerTypeName(e.X)
	}
	return receiver.(*ast.Ident).Name
}

// TestReaderNamesLongConditions looks at the conditions of if, for and case. A condition that is assigned to a
// variable, or returned by a function, has that name.
func TestReaderNamesLongConditions(t *testing.T) {
	t.Parallel()
	positions, files := parseReader(t)
	for _, file := range files {
		ast.Inspect(file, func(node ast.Node) bool {
			var conditions []ast.Expr
			switch n := node.(type) {
			case *ast.IfStmt:
				conditions = []ast.Expr{n.Cond}
			case *ast.ForStmt:
				conditions = []ast.Expr{n.Cond}
			case *ast.CaseClause:
				conditions = n.List
			}
			for _, condition := range conditions {
				if terms := countTerms(condition); terms > unnamedTermsMax {
					t.Errorf("%s: a condition of %d terms; give it, or some of its terms, a name", positions.Position(condition.Pos()), terms)
				}
			}
			return true
		})
	}
}

// countTerms counts the operands of && and ||.
func countTerms(condition ast.Expr) int {
	switch e := condition.(type) {
	case *ast.ParenExpr:
		return countTerms(e.X)
	case *ast.UnaryExpr:
		return countTerms(e.X)
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return countTerms(e.X) + countTerms(e.Y)
		}
	}
	return 1
}
