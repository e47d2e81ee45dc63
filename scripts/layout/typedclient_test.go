package layout

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"testing"
)

const bookPath = module + "/" + clientRoot + "local/book"

// typedPackage is a package below clientRoot, without its tests.
type typedPackage struct {
	*types.Package
	info  *types.Info
	files []*ast.File
}

// typedClient has the packages that can use the private book.
type typedClient struct {
	fileSet  *token.FileSet
	imports  types.Importer
	packages []typedPackage
}

// checkedClient keeps the result of loadClient for the next test.
var checkedClient *typedClient

func loadClient(t *testing.T) *typedClient {
	t.Helper()
	if checkedClient != nil {
		return checkedClient
	}
	client := &typedClient{fileSet: token.NewFileSet()}
	groups := []string{"cli", "web", "office", "enroll", "shop", "core", "paper/declaration", "local"}
	var packages [][]*ast.File
	packages, client.imports = loadGroups(t, client.fileSet, groups)
	for _, files := range packages {
		client.packages = append(client.packages, client.check(t, files))
	}
	checkedClient = client
	return client
}

func (c *typedClient) check(t *testing.T, files []*ast.File) typedPackage {
	t.Helper()
	info := &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
	}
	importPath := module + "/" + clientRoot + path.Dir(c.fileSet.Position(files[0].Pos()).Filename)
	checked, err := (&types.Config{Importer: c.imports}).Check(importPath, c.fileSet, files, info)
	if err != nil {
		t.Fatal(err)
	}
	return typedPackage{checked, info, files}
}

// sample returns a package of the group shop that imports book and has some declarations.
func (c *typedClient) sample(t *testing.T, declarations string) typedPackage {
	t.Helper()
	source := fmt.Sprintf("package sample\nimport %q\nvar b *book.Book\n%s", bookPath, declarations)
	return c.check(t, []*ast.File{parseInto(t, c.fileSet, "shop/sample/sample.go", source)})
}

// place returns the file and line of a node.
func (c *typedClient) place(node interface{ Pos() token.Pos }) string {
	at := c.fileSet.Position(node.Pos())
	return fmt.Sprintf("%s:%d", at.Filename, at.Line)
}

// bookType returns a type of package book, or nil for any other type.
func bookType(t types.Type) *types.Named {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil || named.Obj().Pkg().Path() != bookPath {
		return nil
	}
	return named
}
