package strict

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"

	"github.com/goccy/go-yaml/token"
)

// The parser recurses, and keeps with every value the path of keys that leads to it. Without
// these limits a small file takes all memory, which no recover catches.
const (
	YAMLDepthMax    = 16
	YAMLKeyBytesMax = 128
)

// YAMLError says what is wrong in which line; 0 if that is not known.
type YAMLError struct {
	Line int
	Text string
}

func (e *YAMLError) Error() string {
	if e.Line == 0 {
		return e.Text
	}
	return fmt.Sprintf("line %d: %s", e.Line, e.Text)
}

// ParseYAML gives the one document of a file, nil if it is empty.
func ParseYAML(b []byte, options ...parser.Option) (document ast.Node, problem *YAMLError) {
	defer recoverYAML(&problem)
	tokens := lexer.Tokenize(strings.TrimPrefix(string(b), "\uFEFF")) // editors on Windows add a byte order mark
	if line, err := checkYAMLLimits(tokens); err != nil {
		return nil, &YAMLError{line, err.Error()}
	}
	file, err := parser.Parse(tokens, 0, options...)
	if err != nil {
		return nil, yamlError("not YAML: ", err)
	}
	for _, doc := range file.Docs {
		switch {
		case doc.Body == nil || doc.Body.Type() == ast.DirectiveType:
		case document != nil:
			return nil, &YAMLError{doc.GetToken().Position.Line, "a second document; one is expected"}
		default:
			document = doc.Body
		}
	}
	return document, nil
}

// DecodeYAML reads a node that has no key which into does not have.
func DecodeYAML(node ast.Node, into any) (problem *YAMLError) {
	defer recoverYAML(&problem)
	if aliases := ast.Filter(ast.AliasType, node); len(aliases) > 0 { // they let a small file expand without bound
		return &YAMLError{aliases[0].GetToken().Position.Line, "anchors and aliases are not read; write the value where it belongs"}
	}
	if err := yaml.NodeToValue(node, into, yaml.Strict()); err != nil {
		return yamlError("", err)
	}
	return nil
}

// recoverYAML makes a problem of a panic, which the library has for some text that is no YAML.
func recoverYAML(problem **YAMLError) {
	if fault := recover(); fault != nil {
		*problem = &YAMLError{Text: fmt.Sprintf("not YAML that can be read: %v", fault)}
	}
}

func yamlError(prefix string, err error) *YAMLError {
	if e, ok := errors.AsType[yaml.Error](err); ok && e.GetToken() != nil {
		return &YAMLError{e.GetToken().Position.Line, prefix + e.GetMessage()}
	}
	return &YAMLError{Text: prefix + err.Error()}
}

// checkYAMLLimits returns the first line that is beyond a limit.
func checkYAMLLimits(tokens token.Tokens) (line int, err error) {
	var (
		brackets int
		indents  []int // columns of the open mappings and lists outside brackets
		prefixes int   // tags, anchors and the like in a row, each of which wraps what follows
	)
	for _, t := range tokens {
		isKey := t.NextType() == token.MappingValueType || t.PreviousType() == token.MappingKeyType
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			brackets++
		case token.SequenceEndType, token.MappingEndType:
			brackets = max(0, brackets-1)
		case token.TagType, token.AnchorType, token.AliasType, token.MappingKeyType, token.SequenceEntryType:
			prefixes++
		case token.CommentType:
		default:
			if t.PreviousType() != token.AnchorType {
				prefixes = 0
			}
		}
		if brackets == 0 && (isKey || t.Type == token.SequenceEntryType) {
			for len(indents) > 0 && indents[len(indents)-1] >= t.Position.Column {
				indents = indents[:len(indents)-1]
			}
			indents = append(indents, t.Position.Column)
		}
		if brackets+len(indents) > YAMLDepthMax || prefixes > YAMLDepthMax {
			return t.Position.Line, fmt.Errorf("nested more than %d levels deep", YAMLDepthMax)
		}
		if isKey && len(t.Value) > YAMLKeyBytesMax {
			return t.Position.Line, fmt.Errorf("a key of %d bytes, at most %d", len(t.Value), YAMLKeyBytesMax)
		}
	}
	return 0, nil
}
