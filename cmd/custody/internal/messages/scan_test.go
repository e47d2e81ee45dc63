package messages

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// message is one error as the source writes it, with … for what is filled in.
type message struct{ place, cause, step string }

// scanner finds the messages of one package.
type scanner struct {
	files  *token.FileSet
	named  map[string]ast.Expr // constants and sentinel errors
	hints  map[ast.Expr]string // of errors inside a cli.ExitError
	begins map[ast.Expr]bool   // sentinels that other messages wrap, and are listed with
}

func scan(files *token.FileSet, sources []*ast.File) (found []message) {
	s := scanner{files, map[string]ast.Expr{}, map[ast.Expr]string{}, map[ast.Expr]bool{}}
	each := func(visit func(ast.Node)) {
		for _, source := range sources {
			for node := range ast.Preorder(source) {
				visit(node)
			}
		}
	}
	each(s.noteName)
	each(s.noteHint)
	each(func(node ast.Node) { s.message(node) }) // fills begins
	each(func(node ast.Node) {
		if m, ok := s.message(node); ok {
			found = append(found, m)
		}
	})
	return found
}

func (s scanner) noteName(node ast.Node) {
	if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
		s.named[spec.Names[0].Name] = spec.Values[0]
	}
}

func (s scanner) noteHint(node ast.Node) {
	literal, ok := node.(*ast.CompositeLit)
	if !ok {
		return
	}
	fields := map[string]ast.Expr{}
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok {
			fields[types.ExprString(field.Key)] = field.Value
		}
	}
	if fields["Err"] != nil && fields["Hint"] != nil {
		s.hints[fields["Err"]] = s.text(fields["Hint"])
	}
}

// wrapped stands for the error that a message wraps.
const wrapped = "(another message)"

func (s scanner) message(node ast.Node) (m message, ok bool) {
	expr, _ := node.(ast.Expr)
	function := ""
	if call, ok := node.(*ast.CallExpr); ok {
		function = strings.TrimPrefix(types.ExprString(call.Fun), "cli.")
	}
	text := wrapped
	if slices.Contains([]string{"errors.New", "fmt.Errorf", "Usage"}, function) {
		text = s.text(expr)
	} else if s.hints[expr] == "" {
		return m, false
	}
	m.place = s.files.Position(node.Pos()).Filename
	m.cause, m.step = Split(text)
	switch {
	case s.hints[expr] != "":
		m.cause, m.step = text, s.hints[expr]
	case !strings.ContainsFunc(strings.ReplaceAll(text, wrapped, ""), unicode.IsLetter):
		return m, false // it has no words of its own
	case m.step != "":
		m.cause = cmp.Or(m.cause, "(a value that cannot be read)")
	case function == "Usage":
		m.step = "'custody COMMAND --help' says how it is used."
	case Step(text) != "":
		m.step = Step(text)
	case s.begins[expr]:
		return m, false
	case expectations.MatchString(filepath.ToSlash(m.place)) && !strings.Contains(text, wrapped):
		m.cause, m.step = "(a value that cannot be read)", "expected "+text
	case strings.Contains(text, wrapped):
		m.step = "(that message's step)"
	}
	return m, true
}

// expectations are the files whose errors name a right value; their callers write "expected" before them.
var expectations = regexp.MustCompile(`/parse/|/stocklist/(check|kind|origin)\.go$`)

var verb = regexp.MustCompile(`%[-+# 0-9.*\[\]]*[a-zA-Z]`)

func (s scanner) text(expr ast.Expr) string {
	switch e := expr.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.BinaryExpr:
		return s.text(e.X) + s.text(e.Y)
	case *ast.Ident:
		return s.text(s.named[e.Name])
	case *ast.CallExpr:
		switch strings.TrimPrefix(types.ExprString(e.Fun), "cli.") {
		case "errors.New":
			return s.text(e.Args[0])
		case "fmt.Errorf", "fmt.Sprintf":
			return s.formatted(e.Args[0], e.Args[1:])
		case "Usage":
			return s.formatted(e.Args[1], e.Args[2:])
		}
	}
	return "…"
}

func (s scanner) formatted(format ast.Expr, args []ast.Expr) string {
	next := 0
	return verb.ReplaceAllStringFunc(s.text(format), func(verb string) string {
		if next++; verb != "%w" || next > len(args) {
			return "…"
		}
		if sentinel := s.text(args[next-1]); sentinel != "…" {
			s.begins[s.named[types.ExprString(args[next-1])]] = true
			return sentinel
		}
		return wrapped
	})
}
