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
func Glossary() string { return meanings(func(string, string) bool { return true }) }

// Meanings gives a line for each technical word in a text, except the known ones.
func Meanings(text string, known ...string) string {
	return meanings(func(word, forms string) bool {
		return !slices.Contains(known, word) && regexp.MustCompile(`(?i)\b(`+forms+`)(s|ed|ation|ature)?\b`).MatchString(text)
	})
}

func meanings(wanted func(word, forms string) bool) string {
	var b strings.Builder
	for line := range strings.Lines(glossary) {
		forms, meaning, _ := strings.Cut(line, ": ")
		word, _, _ := strings.Cut(forms, "|")
		if wanted(word, forms) {
			fmt.Fprintf(&b, "  %-17s %s", word+":", meaning)
		}
	}
	return b.String()
}
