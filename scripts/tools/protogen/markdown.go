package main

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	// codeSpan is the only markup that a comment may have: a name between two backquotes.
	codeSpan = regexp.MustCompile("`[\\w.]+`")
	// listMarker matches the start of a paragraph that Markdown would take for a list or a rule.
	listMarker  = regexp.MustCompile(`^(\d*)([-+.)])`)
	blankLines  = regexp.MustCompile(`\n(?:[ \t]*\n)+`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// inline returns a comment as one line of Markdown, which is also safe in a cell of a table.
func inline(comment string) string {
	text := strings.Join(strings.Fields(comment), " ")
	var out strings.Builder
	end := 0
	for _, span := range codeSpan.FindAllStringIndex(text, -1) {
		out.WriteString(escape(text[end:span[0]]))
		out.WriteString(text[span[0]:span[1]])
		end = span[1]
	}
	out.WriteString(escape(text[end:]))
	return out.String()
}

// escape puts a backslash before each character that Markdown could take for markup.
// An underscore inside a word, as in not_after_ms, is never markup.
func escape(text string) string {
	runes := []rune(text)
	isInWord := func(i int) bool {
		return i >= 0 && i < len(runes) && (unicode.IsLetter(runes[i]) || unicode.IsDigit(runes[i]))
	}
	var out strings.Builder
	for i, r := range runes {
		couldEmphasize := r == '_' && !(isInWord(i-1) && isInWord(i+1))
		if couldEmphasize || strings.ContainsRune("\\`*[]<>|&~#$", r) {
			out.WriteByte('\\')
		}
		out.WriteRune(r)
	}
	return out.String()
}

// blocks returns the paragraphs of a comment as Markdown. An indented paragraph, such as a diagram, keeps its layout.
func blocks(comment string) (markdown []string) {
	for _, paragraph := range blankLines.Split(comment, -1) {
		if strings.TrimSpace(paragraph) == "" {
			continue
		}
		// The first space of a line only separates the text from the slashes.
		lines := strings.Split(strings.Trim(paragraph, "\n"), "\n")
		isProse := slices.ContainsFunc(lines, func(line string) bool { return !strings.HasPrefix(line, "  ") })
		if isProse {
			markdown = append(markdown, listMarker.ReplaceAllString(inline(paragraph), `$1\$2`))
			continue
		}
		fence := "```"
		for strings.Contains(paragraph, fence) {
			fence += "`"
		}
		markdown = append(markdown, fence+"text\n"+strings.Join(lines, "\n")+"\n"+fence)
	}
	return markdown
}

// anchor returns the anchor that GitHub derives from a heading.
func anchor(heading string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// table returns a table whose cells are Markdown already.
func table(header []string, rows [][]string) string {
	lines := []string{"| " + strings.Join(header, " | ") + " |", strings.Repeat("|---", len(header)) + "|"}
	for _, row := range rows {
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
	}
	return strings.Join(lines, "\n")
}
