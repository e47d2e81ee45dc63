package words

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

//go:embed glossary.txt
var glossary string

// Glossary lists the technical words with their meanings.
func Glossary() string { return Meanings(glossary) }

// Meanings gives a line for each technical word in a text, except the known ones.
func Meanings(text string, known ...string) string {
	var b strings.Builder
	for line := range strings.Lines(glossary) {
		forms, meaning, _ := strings.Cut(line, ": ")
		word, _, _ := strings.Cut(forms, "|")
		if !slices.Contains(known, word) && regexp.MustCompile(`(?i)\b(`+forms+`)(s|ed|ation|ature)?\b`).MatchString(text) {
			fmt.Fprintf(&b, "  %-17s %s", word+":", meaning)
		}
	}
	return b.String()
}
