package layout

import (
	"flag"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
)

// kindsFile declares every kind of note of the private book.
const kindsFile = "local/book/notekinds.go"

var update = flag.Bool("update", false, "rewrite testdata/notes.txt")

// isBookType reports whether a type is one of some types of package book.
func isBookType(t types.Type, names ...string) bool {
	named := bookType(t)
	return named != nil && slices.Contains(names, named.Obj().Name())
}

// strayNotes returns the places at which a package makes up a kind of note, or builds a note without its kind's types.
func (c *typedClient) strayNotes(p typedPackage) (found []string) {
	isBook := p.Path() == bookPath
	for _, file := range p.files {
		filename := c.fileSet.Position(file.Pos()).Filename
		if filename == kindsFile || filename == "local/book/notekind.go" {
			continue
		}
		ast.Inspect(file, func(node ast.Node) bool {
			isStray := false
			switch node := node.(type) {
			case *ast.BasicLit:
				isStray = node.Value != `""` && isBookType(p.info.TypeOf(node), "Kind", "NoteKind", "FeatureNote")
			case *ast.Ident: // a constant without a type takes the type of the place where it is used
				named, isConstant := p.info.Uses[node].(*types.Const)
				isStray = isConstant && bookType(named.Type()) == nil && isBookType(p.info.TypeOf(node), "Kind", "NoteKind", "FeatureNote")
			case *ast.CallExpr:
				isStray = p.info.Types[node.Fun].IsType() && isBookType(p.info.TypeOf(node), "Kind", "NoteKind", "FeatureNote")
			case *ast.CompositeLit:
				isStray = !isBook && len(node.Elts) > 0 && isBookType(p.info.TypeOf(node), "Note", "Slot")
			case *ast.AssignStmt:
				field, isField := node.Lhs[0].(*ast.SelectorExpr)
				isStray = !isBook && isField && isBookType(p.info.TypeOf(field.X), "Note", "Slot")
			}
			if isStray {
				found = append(found, c.place(node))
			}
			return true
		})
	}
	return slices.Compact(found)
}

func TestKindsOfNotesAreDeclaredInOnePlace(t *testing.T) {
	client := loadClient(t)
	for _, p := range client.packages {
		for _, place := range client.strayNotes(p) {
			t.Errorf("%s makes a note or its kind by hand; declare the kind in %s, and use its methods", place, kindsFile)
		}
	}

	// The check itself must find each way around the list of kinds.
	for declaration, want := range map[string]int{
		`var _ = book.FormWording.Note("memo", "text")`:        0,
		`var _ = book.Bind[int](book.Manifest)`:                0,
		`const _ book.Kind = "new"`:                            1,
		`const _ book.NoteKind[string, int] = "new"`:           1,
		`const name = "new"; var _ book.Kind = name`:           1,
		`var _ = book.FeatureNote[string](b.Path)`:             1,
		`var _ = book.Note{Kind: book.Manifest.Kind()}`:        1,
		`func _(note book.Note) { note.Value = "not JSON" }`:   1,
		`var _ = book.NoteKind[string, int](book.FormWording)`: 1,
	} {
		if found := client.strayNotes(client.sample(t, declaration)); len(found) != want {
			t.Errorf("%s: the check finds %q, want %d", declaration, found, want)
		}
	}
}

// TestStoredNotesStayTheSame pins the name of each kind of note, the type of its key, and the encoding of its value.
// Books keep their notes for good, and computers with different releases merge them. A line of the file may therefore
// gain a JSON field, and a new kind adds a line, but nothing else in the file may change.
func TestStoredNotesStayTheSame(t *testing.T) {
	client := loadClient(t)
	var lines []string
	isBound := map[string]bool{}
	describe := func(name constant.Value, kind *types.Named) {
		key := types.TypeString(types.Unalias(kind.TypeArgs().At(0)), (*types.Package).Name)
		lines = append(lines, fmt.Sprintf("%s by %s: %s\n", name, key, encodingOf(kind.TypeArgs().At(1))))
	}

	// The kinds of features get the types of their values from calls of Bind.
	for _, p := range client.packages {
		for expression, typed := range p.info.Types {
			call, isCall := expression.(*ast.CallExpr)
			if !isCall || len(call.Args) != 1 || !isBookType(typed.Type, "NoteKind") {
				continue
			}
			if name := p.info.Types[call.Args[0]]; name.Value != nil && isBookType(name.Type, "FeatureNote") {
				isBound[name.Value.String()] = true
				describe(name.Value, bookType(typed.Type))
			}
		}
	}

	// All other kinds name that type themselves.
	at := slices.IndexFunc(client.packages, func(p typedPackage) bool { return p.Path() == bookPath })
	scope := client.packages[at].Scope()
	for _, name := range scope.Names() {
		switch kind, isConstant := scope.Lookup(name).(*types.Const); {
		case isConstant && isBookType(kind.Type(), "NoteKind"):
			describe(kind.Val(), bookType(kind.Type()))
		case isConstant && isBookType(kind.Type(), "FeatureNote") && !isBound[kind.Val().String()]:
			t.Errorf("no package binds book.%s to a type", name)
		}
	}

	slices.Sort(lines)
	got := []byte(strings.Join(lines, ""))
	const path = "testdata/notes.txt"
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if changes := diff.Diff(path, want, "now", got); changes != nil {
		t.Errorf("if you have only added kinds or JSON fields, run this test with -update:\n%s", changes)
	}
}

// encodingOf describes how a NoteKind stores values of a type.
func encodingOf(value types.Type) string {
	switch types.TypeString(types.Unalias(value), (*types.Package).Name) {
	case "string":
		return "text"
	case "bool":
		return "yes or empty"
	case "ledger.ItemID", "ledger.EventID":
		return "id"
	}
	return "JSON " + jsonShape(value, nil)
}

// jsonShape describes the JSON of a type. It leaves out the names of Go types, except those that encode themselves.
func jsonShape(t types.Type, enclosing []types.Type) string {
	if slices.ContainsFunc(enclosing, func(outer types.Type) bool { return types.Identical(outer, t) }) {
		return "recursive"
	}
	enclosing = append(enclosing, t)
	for _, method := range []string{"MarshalJSON", "MarshalText"} {
		if found, _, _ := types.LookupFieldOrMethod(t, true, nil, method); found != nil {
			return types.TypeString(types.Unalias(t), (*types.Package).Name)
		}
	}
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		return jsonShape(t.Elem(), enclosing)
	case *types.Slice:
		return "[]" + jsonShape(t.Elem(), enclosing)
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), jsonShape(t.Elem(), enclosing))
	case *types.Map:
		return "map[" + jsonShape(t.Key(), enclosing) + "]" + jsonShape(t.Elem(), enclosing)
	case *types.Struct:
		var fields []string
		for i := range t.NumFields() {
			field, tag := t.Field(i), reflect.StructTag(t.Tag(i)).Get("json")
			switch {
			case field.Embedded() && tag == "":
				fields = append(fields, jsonShape(field.Type(), enclosing))
			case field.Exported() && tag != "-":
				if tag == "" || tag[0] == ',' {
					tag = field.Name() + tag
				}
				fields = append(fields, tag+" "+jsonShape(field.Type(), enclosing))
			}
		}
		return "{" + strings.Join(fields, "; ") + "}"
	default:
		return t.String()
	}
}
