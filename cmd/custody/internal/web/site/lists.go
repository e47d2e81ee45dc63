package site

import (
	"strings"
)

// Excerpt is the start of a list.
type Excerpt[T any] struct {
	Shown []T
	More  int
}

// FirstOf returns an excerpt of at most limit values.
func FirstOf[T any](all []T, limit int) Excerpt[T] {
	shown := min(len(all), limit)
	return Excerpt[T]{all[:shown], len(all) - shown}
}

// SplitList splits text at any of the separators, trims the parts, and drops empty ones.
func SplitList(text, separators string) (parts []string) {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if part = strings.TrimSpace(part); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}
