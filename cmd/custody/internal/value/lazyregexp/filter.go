package lazyregexp

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

// filteredMax bounds the bytes that are copied in vain for a pattern that matches early.
const filteredMax = 512

// A filter reports whether ASCII text, given in lower case, has the literals that any match needs. Nil admits all.
// Package regexp looks ahead only for a literal prefix, which patterns such as (?i)\b(sold|repair)\b lack.
type filter func(lower string) bool

// mayMatch is true of every text that has a match.
func (r *Regexp) mayMatch(s string) bool {
	if len(s) > filteredMax || strings.ContainsFunc(s, func(c rune) bool { return c > unicode.MaxASCII }) {
		return true
	}
	admits := r.filter()
	return admits == nil || admits(strings.ToLower(s))
}

func newFilter(pattern string) filter {
	if strings.HasPrefix(strings.TrimPrefix(pattern, "(?i)"), "^") { // it fails fast anyway
		return nil
	}
	re, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil { // compiling reports it
		return nil
	}
	return filterOf(re)
}

func filterOf(re *syntax.Regexp) filter {
	var subs []filter
	for _, sub := range re.Sub {
		if f := filterOf(sub); f != nil {
			subs = append(subs, f)
		}
	}
	switch {
	case re.Op == syntax.OpLiteral:
		literal := strings.ToLower(string(re.Rune))
		return func(s string) bool { return strings.Contains(s, literal) }
	case subs == nil:
	case re.Op == syntax.OpCapture, re.Op == syntax.OpPlus:
		return subs[0]
	case re.Op == syntax.OpConcat:
		return func(s string) bool { return !slices.ContainsFunc(subs, func(f filter) bool { return !f(s) }) }
	case re.Op == syntax.OpAlternate && len(subs) == len(re.Sub):
		return func(s string) bool { return slices.ContainsFunc(subs, func(f filter) bool { return f(s) }) }
	}
	return nil
}
