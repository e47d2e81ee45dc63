package layout

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// A read of the book that fails must never look like a book that has nothing to say. The check in this file finds the
// calls that can return an error of the book, and whose error is then thrown away or only compared with nil.

// discardsFile lists the calls that may go on without an error of the book, in groups that begin with the reason.
const discardsFile = "testdata/discards.txt"

// allowedDiscards returns the keys in discardsFile. A key has the folder and the name of a function, and the name of
// the function that it calls.
func allowedDiscards(t *testing.T) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(discardsFile)
	if err != nil {
		t.Fatal(err)
	}
	allowed := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if key := strings.TrimSpace(line); key != "" && !strings.HasPrefix(key, "#") {
			allowed[key] = true
		}
	}
	return allowed
}

// discard is a call whose error goes nowhere.
type discard struct{ place, key string }

var errorType = types.Universe.Lookup("error").Type()

// returnsError reports whether the last result of a function or of a variable that holds one is an error.
func returnsError(function types.Object) bool {
	signature, ok := function.Type().Underlying().(*types.Signature)
	return ok && signature.Results().Len() > 0 && signature.Results().At(signature.Results().Len()-1).Type() == errorType
}

// functions calls visit with each function that a package declares.
func (p typedPackage) functions(visit func(*types.Func, *ast.FuncDecl)) {
	for _, file := range p.files {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
				visit(p.info.Defs[function.Name].(*types.Func), function)
			}
		}
	}
}

// bookReaders returns the full names of the functions that return an error, and that query the book directly or
// through other such functions.
func (c *typedClient) bookReaders() map[string]bool {
	callers := map[string][]string{}
	for _, p := range c.packages {
		p.functions(func(caller *types.Func, declaration *ast.FuncDecl) {
			if !returnsError(caller) {
				return
			}
			for node := range ast.Preorder(declaration.Body) {
				name, _ := node.(*ast.Ident)
				if callee, ok := p.info.Uses[name].(*types.Func); ok {
					callers[callee.Origin().FullName()] = append(callers[callee.Origin().FullName()], caller.FullName())
				}
			}
		})
	}
	readers := map[string]bool{}
	var add func(name string)
	add = func(name string) {
		if !readers[name] {
			readers[name] = true
			for _, caller := range callers[name] {
				add(caller)
			}
		}
	}
	add("(*" + bookPath + ".Book).each")
	return readers
}

// calledReader returns the name of the function that an expression calls, if that function can return an error of the
// book. Package stock keeps such functions in fields, so every field of that package counts.
func (p typedPackage) calledReader(expression ast.Expr, readers map[string]bool) string {
	call, isCall := expression.(*ast.CallExpr)
	if !isCall {
		return ""
	}
	name, _ := call.Fun.(*ast.Ident)
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	switch callee := p.info.Uses[name].(type) {
	case *types.Func:
		if readers[callee.Origin().FullName()] {
			return callee.Name()
		}
	case *types.Var:
		if callee.IsField() && callee.Pkg().Name() == "stock" && returnsError(callee) {
			return callee.Name()
		}
	}
	return ""
}

// passedOn returns the variables that a function uses for more than assignments and comparisons with nil.
func (p typedPackage) passedOn(function *ast.FuncDecl) map[types.Object]bool {
	passed := map[types.Object]bool{}
	isIdle := map[ast.Expr]bool{}
	for node := range ast.Preorder(function) {
		switch node := node.(type) {
		case *ast.FuncType: // a named result is returned
			if node.Results != nil {
				for _, result := range node.Results.List {
					for _, name := range result.Names {
						passed[p.info.Defs[name]] = true
					}
				}
			}
		case *ast.BinaryExpr:
			isIdle[node.X] = (node.Op == token.EQL || node.Op == token.NEQ) && p.info.Types[node.Y].IsNil()
		case *ast.AssignStmt:
			for _, target := range node.Lhs {
				isIdle[target] = true
			}
		case *ast.Ident:
			if used := p.info.Uses[node]; used != nil && !isIdle[node] {
				passed[used] = true
			}
		}
	}
	return passed
}

// discards returns the calls of readers in a package whose errors go nowhere.
func (c *typedClient) discards(p typedPackage, readers map[string]bool) (found []discard) {
	folder := strings.TrimPrefix(p.Path(), module+"/"+clientRoot)
	p.functions(func(function *types.Func, declaration *ast.FuncDecl) {
		passed := p.passedOn(declaration)
		check := func(call, target ast.Expr) {
			name, isName := target.(*ast.Ident)
			isLost := target == nil || isName && (name.Name == "_" || !passed[p.info.ObjectOf(name)])
			if reader := p.calledReader(call, readers); reader != "" && isLost {
				found = append(found, discard{c.place(call), folder + " " + function.Name() + " " + reader})
			}
		}
		for node := range ast.Preorder(declaration.Body) {
			switch node := node.(type) {
			case *ast.ExprStmt:
				check(node.X, nil)
			case *ast.BinaryExpr:
				check(node.X, nil)
			case *ast.AssignStmt:
				if len(node.Rhs) == 1 {
					check(node.Rhs[0], node.Lhs[len(node.Lhs)-1])
					continue
				}
				for i, value := range node.Rhs {
					check(value, node.Lhs[i])
				}
			}
		}
	})
	return found
}

func TestNoErrorOfTheBookIsDiscarded(t *testing.T) {
	suitetest.NeedLong(t)
	client := loadClient(t)
	readers := client.bookReaders()
	allowed := allowedDiscards(t)
	unused := maps.Clone(allowed)
	for _, p := range client.packages {
		for _, d := range client.discards(p, readers) {
			delete(unused, d.key)
			if !allowed[d.key] {
				t.Errorf("%s discards an error of the book; return it, or add %q to %s", d.place, d.key, discardsFile)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(unused)) {
		t.Errorf("remove %q from %s", key, discardsFile)
	}

	// The check itself must find each way to lose an error.
	for body, want := range map[string]int{
		`_, err := b.Contacts(); return err`:                               0,
		`if _, err := b.Contacts(); err != nil { return err }; return nil`: 0,
		`_, _ = b.Contacts(); return nil`:                                  1,
		`b.Contacts(); return nil`:                                         1,
		`_, _ = book.FormWording.Get(b, "memo"); return nil`:               1,
		`if _, err := b.Contacts(); err == nil { println() }; return nil`:  1,
		`if _, err := b.Contacts(); err != nil { return nil }; return nil`: 1,
	} {
		if found := client.discards(client.sample(t, "func read() error {"+body+"}"), readers); len(found) != want {
			t.Errorf("%s: the check finds %q, want %d", body, found, want)
		}
	}
}
