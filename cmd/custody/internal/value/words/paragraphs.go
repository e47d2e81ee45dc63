package words

import "strings"

// Paragraphs is like OneLine, but keeps single line breaks. It drops empty lines.
func Paragraphs(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		lines = append(lines, OneLine(line))
	}
	return Join("\n", lines...)
}
