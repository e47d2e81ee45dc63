package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Go evaluates every argument of a call, so cmp.Or(err, write()) writes even after a failure. The check in this file
// reads syntax only. It takes every call that can fail for an effect, unless the function's name says otherwise.

// onlyLooks matches the names of functions that return an error and change nothing but the value that they parse.
var onlyLooks = regexp.MustCompile(`^(` + strings.Join([]string{
	// Checks, by convention and by name.
	`[cC]heck\w*`, `[mM]ay[A-Z]\w*`, `MustBeNew`, `[nN]eed\w*`, `Witnessed`, `agrees`, `exactly`, `withoutLeader`,
	// Functions that make an error, or return a stored one.
	`Err`, `Errorf`, `New`, `At`, `NotProvenWith`, `Refusal`, `Usage`, `error`, `err[A-Z]\w*`, `failed`, `failure`,
	`invalid`, `notRecorded`, `verdict`,
	// Parsers.
	`Unmarshal`, `JSON`, `decode`, `normalize\w+`, `parseField`, `find`, `line`,
}, "|") + `)$`)

// libraryEffects are functions of other modules that return only an error. The module's own are found in its source.
var libraryEffects = []string{
	"AddFS", "Chmod", "Close", "Commit", "Encode", "Flush", "Mkdir", "MkdirAll", "Remove", "RemoveAll", "Rename",
	"SetDeadline", "Signal", "Sync", "Wait", "WriteFile",
}

// errorVariable matches the names that the module gives to errors.
var errorVariable = regexp.MustCompile(`(^err|\.err|Err|^failure|\.Obstacle)$`)

// fallibleNames returns the names of all functions, methods and function fields whose only result is an error.
func fallibleNames(files []*ast.File) map[string]bool {
	names := map[string]bool{}
	add := func(name *ast.Ident, signature ast.Expr) {
		function, ok := signature.(*ast.FuncType)
		if ok && function.Results.NumFields() == 1 && types.ExprString(function.Results.List[0].Type) == "error" {
			names[name.Name] = true
		}
	}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.FuncDecl:
				add(node.Name, node.Type)
			case *ast.Field:
				for _, name := range node.Names {
					add(name, node.Type)
				}
			}
		}
	}
	for _, name := range libraryEffects {
		names[name] = true
	}
	return names
}

// calledName returns the name of the function or method that an expression calls, or "" if it is no such call.
func calledName(expression ast.Expr) string {
	call, ok := expression.(*ast.CallExpr)
	if !ok {
		return ""
	}
	switch function := call.Fun.(type) {
	case *ast.Ident:
		return function.Name
	case *ast.SelectorExpr:
		return function.Sel.Name
	}
	return ""
}

// choosesError reports whether the arguments of a call of cmp.Or are errors. One error variable settles that.
// One fallible name does not, because functions of different packages share names.
func choosesError(arguments []ast.Expr, fallible map[string]bool) bool {
	fallibleCalls := 0
	for _, argument := range arguments {
		if calledName(argument) == "Compare" {
			return false
		}
		if errorVariable.MatchString(types.ExprString(argument)) {
			return true
		}
		if fallible[calledName(argument)] {
			fallibleCalls++
		}
	}
	return fallibleCalls >= 2
}

// effectsAfterFailure returns the arguments of cmp.Or in a file that have an effect although an earlier one failed.
func effectsAfterFailure(file *ast.File, fallible map[string]bool) (effects []ast.Expr) {
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok || !strings.HasPrefix(types.ExprString(call.Fun), "cmp.Or") {
			continue
		}
		if !choosesError(call.Args, fallible) {
			continue
		}
		for _, argument := range call.Args[1:] {
			if name := calledName(argument); name != "" && !onlyLooks.MatchString(name) {
				effects = append(effects, argument)
			}
		}
	}
	return effects
}

func parseSource(t *testing.T, positions *token.FileSet, name, source string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEffectsAfterFailureAreFound(t *testing.T) {
	for expression, want := range map[string]int{
		`cmp.Or(err, write())`:               1,
		`cmp.Or(readErr, err, b.unknown())`:  1,
		`cmp.Or(write(), f.Sync(), write())`: 2,
		`cmp.Or(write(), err)`:               0,
		`cmp.Or(err, ctx.Err(), checkAll())`: 0,
		`cmp.Or(name, defaultName())`:        0,
	} {
		file := parseSource(t, token.NewFileSet(), "a.go", "package a; func write() error; var _ = "+expression)
		if got := effectsAfterFailure(file, fallibleNames([]*ast.File{file})); len(got) != want {
			t.Errorf("%s: found %d effects, want %d", expression, len(got), want)
		}
	}
}

func TestNoEffectAfterFailure(t *testing.T) {
	suitetest.NeedLong(t)
	positions := token.NewFileSet()
	var files []*ast.File
	for name, source := range texts(t) {
		if strings.HasSuffix(name, ".go") {
			files = append(files, parseSource(t, positions, name, source))
		}
	}
	fallible := fallibleNames(files)
	for _, file := range files {
		for _, effect := range effectsAfterFailure(file, fallible) {
			t.Errorf("%s: cmp.Or calls %s even after a failure; check the error with an if first, "+
				"or make the call in a statement of its own if it must run anyway",
				positions.Position(effect.Pos()), calledName(effect))
		}
	}
}
